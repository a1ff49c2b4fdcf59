/** The statements of the source that polls. */
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { Shape } from "../../../model/record/mod.ts";
import { RowFormat } from "../../../databases/changes/row_format.ts";
import type { Cursor } from "../../../databases/polling/cursor.ts";
import type {
  Facts,
  Inspection,
  Newest,
  Polled,
  PolledRow,
  ReadOptions,
  Relation,
} from "../../../databases/polling/polled.ts";
import { PermanentError, type StepContext } from "../../../steps/step.ts";
import { TimeLimitError } from "../../../steps/time_limit.ts";
import type { Client, Database } from "../connection/database.ts";
import type { Link, Server } from "../connection/link.ts";
import { applyServerSettings, passOnWarnings } from "../connection/session_settings.ts";
import { compareKey } from "../columns/key_order.ts";
import { waitForTransactions } from "../connection/open_transactions.ts";
import { lacksCursor } from "../../../databases/polling/options.ts";
import { parseQuery, partsOf, quoteTable, quoteText } from "../connection/quote.ts";
import { converterOf, ROW_TRAITS } from "../columns/read_values.ts";
import { type NamedColumn, toColumn } from "../columns/result_columns.ts";
import {
  checkRepeatedHours,
  CLOCKS,
  explainRepeatedName,
  factsOfQuery,
  factsOfTable,
  readFiles,
} from "./cursor_facts.ts";
import { columnOf, listOf } from "./row_reader.ts";
import { isTable, type MysqlTable, readTable } from "../columns/table.ts";
import { toField } from "../columns/types.ts";
import { MYSQL_LIMITS } from "../limits.ts";

const NOW = "utc_timestamp(6)";
/** Local times are at most 14 hours ahead of UTC. */
const LATEST_LOCAL = "utc_timestamp(6) + interval 14 hour";
const CLOCK_SKEW = "interval 1 minute";
/** A scan of fewer costs little. */
const MANY_ROWS = 10_000;

export class MysqlPolled implements Polled {
  relation!: Relation;
  #from = "";
  #table: MysqlTable | undefined;
  #columns: readonly NamedColumn[] = [];
  #isInZone = false;
  /** The connections that have the settings for a query or view. */
  readonly #prepared = new WeakSet<Link>();
  #format!: RowFormat;
  #limitMs: number = STEP_LIMITS.callTimeoutMs;

  private constructor(
    private readonly options: ReadOptions,
    private readonly database: Database,
    private readonly context: StepContext,
    private readonly signal: AbortSignal,
  ) {}

  static async open(
    ...given: [ReadOptions, Database, StepContext, AbortSignal]
  ): Promise<MysqlPolled> {
    const polled = new MysqlPolled(...given);
    const { table, query = "", cursor } = polled.options;
    await polled.#use((client) => {
      polled.#from = table === undefined
        ? `(${parseQuery(query, client.server).text}) t`
        : `${quoteTable(table)} t`;
      return polled.#readColumns(client);
    }).catch(explainRepeatedName);
    const key = polled.#table?.primaryKey ?? [];
    const [first, ...rest] = new Set([...cursor, ...key].map((name) => polled.#find(name).name));
    if (first === undefined) throw lacksCursor(table);
    const clock = CLOCKS[polled.#find(first).family];
    polled.relation = { from: polled.#from, columns: [first, ...rest], key, included: [], clock };
    await polled.#use((client) => Promise.resolve(polled.#checkRepeatedHours(client.server)));
    return polled;
  }

  readFacts(): Promise<Facts> {
    return this.#use(async (client) => {
      await this.#readColumns(client);
      const { options: { table, query = "" }, relation: { columns: [first] } } = this;
      if (table === undefined) return factsOfQuery(client.server, query);
      const [name, schema = client.server.database ?? ""] = partsOf(table);
      const isRising = this.#table?.columns.some((it) => it.name === first && it.isAutoIncrement);
      const hasIndex = this.#table?.indexes.some(({ columns }) => columns[0] === first);
      const count = `select table_rows from information_schema.tables where ${isTable(table)}`;
      const [file = null] = await readFiles(client, isRising ? [{ schema, name }] : []);
      return {
        ...factsOfTable(
          client.server,
          { schema, name },
          isRising ? { column: first, file } : undefined,
        ),
        lacksIndex: !hasIndex && Number((await client.rows(count))[0]?.[0]) > MANY_ROWS,
      };
    });
  }

  async findNewest(last: Cursor | undefined): Promise<Newest | undefined> {
    const { options, relation: { clock } } = this;
    const cursor = this.#cursor;
    const conditions = [this.#hasCursor];
    // A query can be much faster with a lower bound.
    if (options.table === undefined) conditions.push(this.#compare(">", last));
    // A position in the future would hide all rows until then.
    if (clock !== undefined && options.follow) conditions.push(`${this.#first} <= ${this.#latest}`);
    const [row] = await this.#use(({ rows }) =>
      rows(
        `select ${this.#compare(">", last)} is_new, ${this.#compare(">=", last)} is_reached, ${
          listOf(cursor)
        }
        from ${this.#from} where ${conditions.join(" and ")}
        order by ${cursor.map((it) => `${columnOf(it)} desc`)} limit 1`,
      )
    );
    return row &&
      { cursor: JSON.stringify(row.slice(2)), isNew: isTrue(row[0]), isReached: isTrue(row[1]) };
  }

  async inspect(last: Cursor | undefined): Promise<Inspection> {
    const { options, relation: { clock } } = this;
    const hasNull = this.#cursor.filter(({ isNotNull }) => !isNotNull).map((it) =>
      `${columnOf(it)} is null`
    );
    const isHeld = clock !== undefined && options.follow
      ? `exists (select 1 from ${this.#from} where ${this.#first} > ${this.#latest} + ${CLOCK_SKEW})`
      : "false";
    const now = clock === "instant"
      ? NOW
      : `greatest(${NOW}, convert_tz(${NOW}, '+00:00', @@global.time_zone))`;
    const isAhead = clock !== undefined && last?.[0] !== undefined
      ? `${quoteText(last[0])} > ${now} + ${CLOCK_SKEW}`
      : "false";
    const [[nulls, held, ahead] = []] = await this.#use(({ rows }) =>
      rows(
        `select (select count(*) from ${this.#from} where ${
          ["false", ...hasNull].join(" or ")
        }) nulls,
        ${isHeld} held, ${isAhead} ahead`,
      )
    );
    return { nullCount: Number(nulls), isHeld: isTrue(held), isAhead: isTrue(ahead) };
  }

  waitForTransactions(): Promise<void> {
    return this.#use((client) => waitForTransactions(client, this.context));
  }

  readRows(last: Cursor | undefined, end: Cursor, limit: number): Promise<readonly PolledRow[]> {
    return this.#use(async (client) => {
      for (;;) {
        const [columns, cursor] = [this.#columns, this.#cursor];
        const places = cursor.map((it) => columns.indexOf(it));
        const rows = await client.rows(
          `select ${listOf(columns)} from ${this.#from}
           where ${this.#hasCursor} and ${this.#compare(">", last)} and ${this.#compare("<=", end)}
           order by ${cursor.map(columnOf)} limit ${limit}`,
        );
        if (this.#subject !== undefined) {
          await passOnWarnings(client, this.#subject, this.context.status);
        }
        // The rows would lack a column that was added meanwhile.
        await this.#readColumns(client);
        if (columns !== this.#columns) continue;
        return rows.map((row) => ({
          json: this.#format.payloadOf(row),
          cursor: JSON.stringify(places.map((i) => row[i])),
          literals: this.#format.literalsOf(row),
        }));
      }
    });
  }

  readShape(): Promise<Shape> {
    return Promise.resolve(this.#format.shape);
  }

  async #readColumns(client: Client): Promise<void> {
    const { table } = this.options;
    if (table !== undefined) this.#table = await readTable(client, table, this.#table);
    await this.#prepare(client);
    const found = this.#table?.columns ??
      (await client.link.describe(`select t.* from ${this.#from}`, client.wait)).map(toColumn);
    const columns = this.#isInZone ? found.map((it) => ({ ...it, isInZone: true })) : found;
    if (columns.length === 0) throw new PermanentError(`there is no table ${table}`);
    if (JSON.stringify(columns) === JSON.stringify(this.#columns)) return;
    const fields = columns.map((it) => toField(it.name, it, !it.isNotNull));
    this.#columns = columns;
    this.#format = new RowFormat(
      columns,
      [],
      { fields, key: this.#table?.primaryKey ?? [] },
      columns.map(converterOf),
      ROW_TRAITS,
    );
  }

  /** Undefined for a table, whose rows are the same in all zones. */
  get #subject(): string | undefined {
    const { table } = this.options;
    return table === undefined ? "the query" : this.#table?.isView ? `view ${table}` : undefined;
  }

  async #prepare(client: Client): Promise<void> {
    if (this.#subject === undefined || this.#prepared.has(client.link)) return;
    const isInZone = await applyServerSettings(
      client,
      this.options,
      this.#subject,
      this.context.status,
    );
    this.#prepared.add(client.link);
    if (isInZone === this.#isInZone) return;
    this.#isInZone = isInZone;
    this.#columns = this.#columns.map((it) => ({ ...it, isInZone }));
  }

  #checkRepeatedHours(server: Server): void {
    const read = { subject: this.#subject, columns: this.#columns, cursor: this.#cursor };
    if (this.#isInZone) checkRepeatedHours(read, server, this.context.status);
  }

  #find(name: string): NamedColumn {
    const column = this.#columns.find((it) => it.name.toLowerCase() === name.toLowerCase());
    if (column !== undefined) return column;
    throw new PermanentError(`there is no column "${name}"; correct cursor`);
  }

  get #cursor(): NamedColumn[] {
    return this.relation.columns.map((name) => this.#find(name));
  }

  get #first(): string {
    return columnOf(this.#find(this.relation.columns[0]));
  }

  get #latest(): string {
    return this.relation.clock === "instant" ? NOW : LATEST_LOCAL;
  }

  get #hasCursor(): string {
    return this.#cursor.map((it) => `${columnOf(it)} is not null`).join(" and ");
  }

  #compare(operator: ">" | ">=" | "<=", cursor: Cursor | undefined): string {
    return cursor
      ? compareKey(this.#cursor.map((it) => [columnOf(it), it]), operator, cursor)
      : "true";
  }

  /** A server that works but is too slow gets more time. */
  async #use<T>(task: (client: Client) => Promise<T>): Promise<T> {
    const { readMs } = MYSQL_LIMITS;
    for (;; this.#limitMs = Math.min(2 * this.#limitMs, readMs)) {
      try {
        return await this.database.use(
          { signal: this.signal, limitMs: this.#limitMs },
          async (client) => {
            await this.#prepare(client);
            return await task(client);
          },
        );
      } catch (error) {
        if (!(error instanceof TimeLimitError) || this.#limitMs === readMs) throw error;
      }
    }
  }
}

function isTrue(value: unknown): boolean {
  return String(value) === "1";
}
