/** Finds the rows of a batch's keys in MySQL or MariaDB, with one statement unless that exceeds a packet. */
import type { FieldType } from "../../../model/record/mod.ts";
import { RowFormat } from "../../../databases/changes/row_format.ts";
import { ANSWER_BYTES } from "../../../transforms/lookup_systems/system.ts";
import {
  findColumns,
  keepValid,
  NO_PARAMETERS,
  ONLY_READS,
  type RowFinder,
  type Rows,
  rowTypeOf,
  type TableKey,
} from "../../../transforms/lookup_systems/table_finder.ts";
import type { ServerTableOptions } from "../../../transforms/lookup_systems/table_options.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { converterOf } from "../columns/read_values.ts";
import { type NamedColumn, toColumn } from "../columns/result_columns.ts";
import { type MysqlTable, readTable } from "../columns/table.ts";
import { toField } from "../columns/types.ts";
import { type Client, Database } from "../connection/database.ts";
import { errorNumber, MISFITS, READ_ONLY, unavailable } from "../connection/errors.ts";
import type { TextRow } from "../connection/link.ts";
import { parseQuery, quoteTable } from "../connection/quote.ts";
import { unstatedSettings, withJobSettings } from "../../../steps/options/server_settings.ts";
import { applyServerSettings, findUnstatedSetting } from "../connection/session_settings.ts";
import { avoidRepeatedHours } from "../read/repeated_hours.ts";
import { columnOf } from "../read/row_reader.ts";
import {
  type KeyLiterals,
  selectFound,
  selectRows,
  type Source,
  splitKeys,
  toLiterals,
} from "./statement.ts";

type Relation = Source & { readonly format: RowFormat; readonly type: FieldType };

/** The server cannot compare a literal with its column: an invalid date, or a character that its set lacks. */
const INVALID_LITERAL: readonly number[] = [...MISFITS, 1271];
const DUPLICATE_COLUMN = 1060;
const SYNTAX_ERROR = 1064;

export class MysqlRowFinder implements RowFinder {
  readonly #database: Database;
  #table: MysqlTable | undefined;
  #relation: Relation | undefined;

  constructor(
    private readonly options: ServerTableOptions,
    private readonly columns: readonly string[],
    private readonly context: StepContext,
  ) {
    this.#database = new Database(options, 1, context);
  }

  async find(keys: readonly TableKey[], signal: AbortSignal): Promise<ReadonlyMap<number, Rows>> {
    try {
      return await this.#database.use({ signal }, async (client) => {
        try {
          await client.execute("start transaction read only");
          const found = await this.#findAll(client, keys);
          await client.execute("rollback");
          return found;
        } catch (error) {
          client.link[Symbol.dispose]();
          throw error;
        }
      });
    } catch (error) {
      const outage = unavailable(error);
      const remedy = findRemedy(errorNumber(error), outage.message);
      throw remedy === undefined ? outage : new PermanentError(`${outage.message}; ${remedy}`);
    }
  }

  get rowType(): FieldType | undefined {
    return this.#relation?.type;
  }

  close(): Promise<void> {
    return Promise.resolve(this.#database[Symbol.dispose]());
  }

  async #findAll(client: Client, keys: readonly TableKey[]): Promise<ReadonlyMap<number, Rows>> {
    const relation = await this.#describe(client);
    const found = new Map<number, Rows>();
    // The other half of a packet is for the query and the list of columns.
    const maxBytes = client.server.maxPacketBytes / 2;
    for (const some of splitKeys(relation, toLiterals(relation, keys), maxBytes)) {
      for (const [index, rows] of await selectValid(client, relation, some)) found.set(index, rows);
    }
    return found;
  }

  /** Returns whether the session has left UTC. The rows of a table are the same in all zones. */
  async #applySettings(client: Client): Promise<boolean> {
    const options = withJobSettings(this.options, this.context);
    const { table } = options;
    if (table !== undefined && !this.#table?.isView) return false;
    const setting = findUnstatedSetting(client, options);
    if (setting === undefined) return await applyServerSettings(client, options);
    throw unstatedSettings(table === undefined ? "the query" : `view ${table}`, setting);
  }

  async #describe(client: Client): Promise<Relation> {
    const { table, query = "" } = this.options;
    const from = table === undefined
      ? `(${parseQuery(query, client.server).text}) t`
      : quoteTable(table);
    if (table !== undefined) this.#table = await readTable(client, table, this.#table);
    const isInZone = await this.#applySettings(client);
    const found: readonly NamedColumn[] = this.#table?.columns ??
      (await client.link.describe(`select * from ${from}`, client.wait)).map(toColumn);
    const columns = isInZone ? found.map((it) => ({ ...it, isInZone })) : found;
    if (columns.length === 0) throw new PermanentError(`there is no table ${table}`);
    const known = this.#relation;
    if (known && JSON.stringify(columns) === JSON.stringify(known.columns)) return known;
    const fields = columns.map((it) => toField(it.name, it, true));
    return this.#relation = {
      from,
      columns,
      keyColumns: findColumns(this.columns, columns, this.options),
      format: new RowFormat(columns, [], { fields, key: [] }, columns.map(converterOf)),
      type: rowTypeOf(fields),
    };
  }
}

/** Returns undefined unless the query of the user has caused the error. */
function findRemedy(number: number, message: string): string | undefined {
  if (READ_ONLY.includes(number)) return ONLY_READS;
  if (number === DUPLICATE_COLUMN) return "list the columns of the query, each with its own name";
  return number === SYNTAX_ERROR && /'[?:]/.test(message) ? NO_PARAMETERS : undefined;
}

/** Selects the rows. If an invalid key fails the statement, repeats it with only the valid keys. */
async function selectValid(
  client: Client,
  relation: Relation,
  keys: readonly KeyLiterals[],
): Promise<ReadonlyMap<number, Rows>> {
  try {
    return await select(client, relation, keys);
  } catch (error) {
    if (!INVALID_LITERAL.includes(errorNumber(error))) throw error;
    const valid = await keepValid(keys, (some) => canCompare(client, relation, some));
    if (valid.length === keys.length) throw error;
    return valid.length === 0 ? new Map() : await select(client, relation, valid);
  }
}

async function canCompare(
  { link, wait }: Client,
  relation: Relation,
  keys: readonly KeyLiterals[],
): Promise<boolean> {
  try {
    await link.describe(selectRows(relation, keys), wait);
    return true;
  } catch (error) {
    if (INVALID_LITERAL.includes(errorNumber(error))) return false;
    throw error;
  }
}

/** The rows are streamed, and only the first of each key is kept. */
async function select(
  client: Client,
  relation: Relation,
  keys: readonly KeyLiterals[],
): Promise<ReadonlyMap<number, Rows>> {
  const { link, wait } = client;
  if (relation.columns[0]?.isInZone) {
    await avoidRepeatedHours(client, {
      subject: "the lookup",
      columns: relation.columns.map((it) => [columnOf(it), it]),
      selectOf: (list) => selectFound(list, relation, keys),
    });
  }
  const found = new Map<number, Rows>();
  for await (const rows of link.stream(selectRows(relation, keys), wait)) {
    for (const [indexes, ...row] of rows) {
      // A group gives an empty item if `in` has compared its numbers as doubles, and no key is equal.
      for (const index of indexes?.match(/\d+/g)?.map(Number) ?? []) {
        const before = found.get(index);
        const count = before?.kind === "several" ? before.count + 1 : 2;
        found.set(index, before ? { kind: "several", count } : toRows(row, relation));
      }
    }
  }
  return found;
}

function toRows([size, ...texts]: TextRow, { format, type }: Relation): Rows {
  const json = Number(size) > ANSWER_BYTES ? undefined : format.payloadOf(texts);
  if (json === undefined || json.length > ANSWER_BYTES) return { kind: "too_large" };
  return { kind: "one", json, type };
}
