/** Finds the rows of a batch's keys in PostgreSQL, with one statement. */
import { unstatedSettings, withJobSettings } from "../../../steps/options/server_settings.ts";
import type { FieldType } from "../../../model/record/mod.ts";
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
import { Database, describe, type Query } from "../connection/database.ts";
import { messageOf, sqlState, unavailable } from "../connection/errors.ts";
import { readFields } from "../read/fields.ts";
import { warnOfPolicies } from "../read/policies.ts";
import { findComputed, readFrom } from "../read/relation.ts";
import { chooseZone } from "../connection/server_zone.ts";
import {
  type FoundRow,
  type KeyColumn,
  type KeyInput,
  parseKeys,
  selectRows,
  toInputs,
  toParameters,
} from "./statement.ts";

/** The table or query as it was last described. */
type Relation = {
  readonly from: string;
  /** The names and types of all columns, to notice a change. */
  readonly description: string;
  readonly keyColumns: readonly KeyColumn[];
  readonly type: FieldType;
  readonly isInServerZone: boolean;
};

/** The columns differ from their last description. */
class AlteredError extends Error {}

const APPLICATION_NAME = "conveyor-etl-router lookup";
const READ_ONLY_TRANSACTION = "25006";
const NO_SUCH_PARAMETER = "42P02";
/** Invalid input has one of these states, by its type. */
const INVALID_INPUT = /^(22|42601)/;

const PLAIN_TYPES = `select format_type(it, -1) as name
  from unnest($1::oid[]) with ordinality listed (it, position) order by position`;

export class PostgresRowFinder implements RowFinder {
  readonly #database: Database;
  #relation: Relation | undefined;

  constructor(
    private readonly options: ServerTableOptions,
    private readonly columns: readonly string[],
    private readonly context: StepContext,
  ) {
    this.#database = new Database(
      { ...options, connections: 1, applicationName: APPLICATION_NAME },
      context,
    );
  }

  async find(keys: readonly TableKey[], signal: AbortSignal): Promise<ReadonlyMap<number, Rows>> {
    for (;;) {
      try {
        const relation = this.#relation ??= await this.#read(signal, (it) => this.#describe(it));
        return await this.#findValid(relation, toInputs(relation.keyColumns, keys), signal);
      } catch (error) {
        if (!(error instanceof AlteredError)) throw explain(error);
        this.#relation = undefined;
      }
    }
  }

  get rowType(): FieldType | undefined {
    return this.#relation?.type;
  }

  close(): Promise<void> {
    return this.#database.close();
  }

  /** Selects the rows. If an invalid key fails the statement, repeats it with only the valid keys. */
  async #findValid(
    relation: Relation,
    keys: readonly KeyInput[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<number, Rows>> {
    try {
      return await this.#select(relation, keys, signal);
    } catch (error) {
      if (!INVALID_INPUT.test(sqlState(error) ?? "")) throw error;
      const valid = await keepValid(keys, (some) => this.#canParse(relation, some, signal));
      if (valid.length === keys.length) throw error;
      return await this.#select(relation, valid, signal);
    }
  }

  #select(
    { from, description, keyColumns, type, isInServerZone }: Relation,
    keys: readonly KeyInput[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<number, Rows>> {
    return this.#read(signal, async (query) => {
      const described = describe(query, `select r.* from ${from}`);
      const rows = query<FoundRow>(selectRows(from, keyColumns), toParameters(keyColumns, keys));
      if (JSON.stringify(await described) !== description) throw new AlteredError();
      return new Map(
        (await rows).map((row) => [(keys[row.at - 1] as KeyInput).index, toRows(row, type)]),
      );
    }, isInServerZone);
  }

  async #canParse(
    { keyColumns }: Relation,
    keys: readonly KeyInput[],
    signal: AbortSignal,
  ): Promise<boolean> {
    try {
      const parameters = toParameters(keyColumns, keys);
      await this.#read(signal, (query) => query(parseKeys(keyColumns), parameters));
      return true;
    } catch (error) {
      if (INVALID_INPUT.test(sqlState(error) ?? "")) return false;
      throw error;
    }
  }

  async #describe(query: Query): Promise<Relation> {
    const computed = await findComputed(query, this.options);
    const from = await readFrom(query, this.options);
    const described = await describe(query, `select r.* from ${from}`);
    await warnOfPolicies(query, this.options.table ?? "the query", from, this.context.status);
    const { fields } = await readFields(query, described);
    const oids = described.map(({ type }) => type);
    const names = await query<{ readonly name: string }>(PLAIN_TYPES, [`{${oids.join()}}`]);
    const columns = fields.map((field, i) => ({ ...field, sqlType: names[i]?.name ?? "" }));
    return {
      from,
      description: JSON.stringify(described),
      keyColumns: findColumns(this.columns, columns, this.options),
      type: rowTypeOf(fields),
      isInServerZone: computed !== undefined && await this.#needsServerZone(query, computed),
    };
  }

  async #needsServerZone(query: Query, subject: string): Promise<boolean> {
    const options = withJobSettings(this.options, this.context);
    const zone = await chooseZone(query, options);
    if (zone === undefined || options.serverSettings) return zone !== undefined;
    throw unstatedSettings(subject, `the time zone ${zone}`);
  }

  #read<T>(
    signal: AbortSignal,
    body: (query: Query) => Promise<T>,
    isInServerZone = false,
  ): Promise<T> {
    return this.#database.transaction(signal, body, { isReadOnly: true, isInServerZone });
  }
}

function toRows({ count, json }: FoundRow, type: FieldType): Rows {
  if (count > 1) return { kind: "several", count };
  return json === null ? { kind: "too_large" } : { kind: "one", json, type };
}

function explain(error: unknown): Error {
  const outage = unavailable(error);
  const state = sqlState(error);
  if (state === READ_ONLY_TRANSACTION || /data-modifying/.test(messageOf(error))) {
    return new PermanentError(`${outage.message}; ${ONLY_READS}`);
  }
  return state === NO_SUCH_PARAMETER ? new PermanentError(NO_PARAMETERS) : outage;
}
