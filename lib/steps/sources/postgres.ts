import { z } from "zod";
import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { source } from "../define_step.ts";
import { integer } from "../options/schema.ts";
import { connect, query, READER_NAME, type Sql, unavailable } from "../postgres/client.ts";
import { compareCursor, type Cursor, decodeCursor, encodeCursor } from "../postgres/cursor.ts";
import { OPEN_TRANSACTIONS, waitForTransactions } from "../postgres/open_transactions.ts";
import { quoteName, quoteTable } from "../sql/column_types.ts";
import {
  type Push,
  type ResumePoint,
  type SourceRecord,
  type StepContext,
  StepUnavailableError,
} from "../step.ts";

/** Until the size of the rows is known. */
const FIRST_BATCH_ROWS = 50;

const OPTIONS = z.strictObject({
  url: z.string().regex(/^postgres(ql)?:\/\//, {
    error: "must be a URL such as postgres://user@host:5432/database",
  }).meta({ description: "Connection URL; with a password it must be a reference" }),
  table: z.string().min(1).optional().meta({ description: "Name of the table, or `schema.table`" }),
  query: z.string().min(1).optional().meta({
    description: "A `select` to read in place of a table",
  }),
  cursor: z.array(z.string().min(1)).default([]).meta({
    description:
      "Columns by which new rows are found, such as `[updated_at]`; the primary key by default",
  }),
  follow: z.boolean().default(true).meta({
    description: "Whether to wait for more rows when the end is reached",
  }),
  intervalMs: integer(100, 86_400_000).default(1_000).meta({
    description: "Time between two looks for new rows",
  }),
}).refine(({ table, query }) => (table === undefined) !== (query === undefined), {
  error: "needs either table or query",
}).refine(({ query, cursor }) => query === undefined || cursor.length > 0, {
  path: ["cursor"],
  error: "is missing; a query needs columns that identify a row and rise with every change",
});

type Options = z.output<typeof OPTIONS>;

export const POSTGRES_SOURCE = source({
  name: "postgres",
  summary: "Reads new and changed rows of a PostgreSQL table or query",
  details:
    `A row becomes a JSON object with its columns, numbers with all their digits. Rows are read in the
order of the cursor columns, which must rise with every row that is to be read: a serial id finds new rows,
a column \`updated_at\` also changed ones. The primary key of a table is added to them. Rows where a cursor
column is null are not read, and deletions are not noticed.

A row is read only when every transaction that was open when it appeared has ended, since one of them may
still add a row before it. A transaction that stays open for hours holds the source back, which the log
says; backups by \`pg_dump\` do not. Read from the primary server: a replica does not know the open
transactions.`,
  example: `postgres:
  url: { env: DATABASE_URL }
  table: orders
  cursor: [updated_at]`,
  options: OPTIONS,
  create: (options, context) => ({
    partitions: () => Promise.resolve([0]),
    async run(_partition, from, push, signal) {
      const sql = await connect(options.url, { connections: 1, name: READER_NAME });
      try {
        await new Reader(sql, options, context, push, signal).run(from);
      } catch (error) {
        throw error instanceof StepUnavailableError || signal.aborted ? error : unavailable(error);
      } finally {
        await sql.end({ timeout: 1 });
      }
    },
  }),
});

type Row = { readonly json: string; readonly cursor: string };

class Reader {
  #sequence = 0n;
  #columns: readonly string[] = [];
  /** Of the last row that was read. */
  #last: Cursor | undefined;
  #batchRows = FIRST_BATCH_ROWS;

  constructor(
    private readonly sql: Sql,
    private readonly options: Options,
    private readonly context: StepContext,
    private readonly push: Push,
    private readonly signal: AbortSignal,
  ) {}

  async run(from: ResumePoint | undefined): Promise<void> {
    this.#columns = await this.#cursorColumns();
    this.#last = from && decodeCursor(from.position, this.#columns);
    // Numbers of an earlier run may belong to other rows, since rows can move. A clock is beyond them
    // as long as there is less than a row per microsecond.
    const now = BigInt(Math.floor(this.context.clock.wall())) * 1_000n;
    this.#sequence = from === undefined || now > from.sequence ? now : from.sequence;
    for (;;) {
      const end = await this.#findEnd();
      if (end !== undefined) await this.#readTo(end);
      if (!this.options.follow) return;
      await sleep(this.context.timers, this.options.intervalMs, this.signal);
    }
  }

  async #cursorColumns(): Promise<readonly string[]> {
    const { table, cursor } = this.options;
    if (table === undefined) return cursor;
    const rows = await this.#query<{ readonly name: string | null }>(
      `select attname as name from (select to_regclass($1) as oid) named
       left join pg_index on indrelid = named.oid and indisprimary
       left join pg_attribute on attrelid = named.oid and attnum = any(indkey)
       where named.oid is not null order by array_position(indkey, attnum)`,
      [quoteTable(table)],
    );
    if (rows.length === 0) throw new StepUnavailableError(`there is no table ${table}`);
    const key = rows.flatMap(({ name }) => name ?? []);
    const columns = [...new Set([...cursor, ...key])];
    if (columns.length > 0) return columns;
    throw new StepUnavailableError(`table ${table} has no primary key; name its cursor columns`);
  }

  /** The cursor of the last row before which no other can appear any more. */
  async #findEnd(): Promise<Cursor | undefined> {
    const descending = this.#columns.map((column) => `${quoteName(column)} desc`);
    // The rows are those of the time at which the statement starts; the open transactions are read
    // after that, so that none is missed.
    const [last] = await this.#query<{ readonly cursor: string; readonly open: string }>(
      `select ${this.#cursorText()} as cursor, (${OPEN_TRANSACTIONS}) as open
       from ${this.#from()} where ${this.#isNew()} order by ${descending.join(", ")} limit 1`,
    );
    if (last === undefined) return undefined;
    await waitForTransactions(this.sql, last.open, this.context, this.signal);
    return JSON.parse(last.cursor);
  }

  async #readTo(end: Cursor): Promise<void> {
    for (let isAtEnd = false; !isAtEnd;) {
      const limit = this.#batchRows;
      // One row more shows whether the next batch starts with the same cursor, which it would skip.
      const rows = await this.#query<Row>(
        `select row_to_json(rows)::text as json, ${this.#cursorText()} as cursor
         from ${this.#from()}
         where ${this.#isNew()} and ${compareCursor(this.#columns, "<=", end)}
         order by ${this.#columns.map(quoteName).join(", ")} limit ${limit + 1}`,
      );
      this.#checkUnique(rows);
      isAtEnd = rows.length <= limit;
      const batch = rows.slice(0, limit);
      const last = batch.at(-1);
      if (last === undefined) return;
      await this.push(batch.map((row) => this.#toRecord(row)));
      this.#last = JSON.parse(last.cursor);
      const largest = Math.max(...batch.map(({ json }) => json.length));
      const { pushBytes, pushRecords } = STEP_LIMITS;
      this.#batchRows = Math.max(1, Math.min(pushRecords, Math.floor(pushBytes / largest)));
    }
  }

  #checkUnique(rows: readonly Row[]): void {
    const repeated = rows.find(({ cursor }, i) => cursor === rows[i + 1]?.cursor);
    if (repeated === undefined) return;
    throw new StepUnavailableError(
      `several rows have the same ${
        this.#columns.join(", ")
      }: ${repeated.cursor}; add a column to ` +
        "cursor that tells them apart",
    );
  }

  #toRecord({ json, cursor }: Row): SourceRecord {
    const position = encodeCursor(this.#columns, JSON.parse(cursor));
    return { sequence: ++this.#sequence, position, payload: new TextEncoder().encode(json) };
  }

  #from(): string {
    const { table, query } = this.options;
    return table === undefined
      ? `(${query?.replace(/;\s*$/, "")}\n) rows`
      : `${quoteTable(table)} rows`;
  }

  #isNew(): string {
    return this.#last === undefined
      ? this.#columns.map((column) => `${quoteName(column)} is not null`).join(" and ")
      : compareCursor(this.#columns, ">", this.#last);
  }

  #cursorText(): string {
    return `json_build_array(${
      this.#columns.map((column) => `${quoteName(column)}::text`).join(", ")
    })::text`;
  }

  #query<Row extends object>(
    statement: string,
    parameters: readonly string[] = [],
  ): Promise<readonly Row[]> {
    return query<Row>(this.sql, statement, parameters, this.signal);
  }
}
