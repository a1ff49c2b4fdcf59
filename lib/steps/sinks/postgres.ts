import { z } from "zod";
import { sink } from "../define_step.ts";
import { integer } from "../options/schema.ts";
import { connect, messageOf, query, type Sql, sqlState, unavailable } from "../postgres/client.ts";
import { checkNames, prepareTable } from "../postgres/table.ts";
import { quoteName, quoteTable } from "../sql/column_types.ts";
import { groupByColumns, type Row, splitByKey, toRows } from "../sql/rows.ts";
import { type TableShape, upsertStatement } from "../sql/table_shape.ts";
import { DONE, rejected, type Step, type StepResult, StepUnavailableError } from "../step.ts";

const OPTIONS = z.strictObject({
  url: z.string().regex(/^postgres(ql)?:\/\//, {
    error: "must be a URL such as postgres://user@host:5432/database",
  }).meta({ description: "Connection URL; with a password it must be a reference" }),
  table: z.string().min(1).meta({ description: "Name of the table, or `schema.table`" }),
  key: z.array(z.string().min(1)).default([]).meta({
    description:
      "Columns that identify a row; a record with the same key replaces its members. They " +
      "need a primary key or unique index",
  }),
  create: z.boolean().default(false).meta({
    description: "Whether to create the table and columns that are missing",
  }),
  connections: integer(1, 64).default(4).meta({ description: "Maximum number of connections" }),
});

type Options = z.output<typeof OPTIONS>;

export const POSTGRES_SINK = sink({
  name: "postgres",
  summary: "Writes records to a PostgreSQL table",
  details:
    `Members of the JSON payload become columns of the same name; nested ones are stored as JSON.
With a \`key\`, a record that is repeated changes nothing, and members that a record does not have keep
their value. Without a \`key\` a repeated record adds another row.

\`create\` makes columns of the types \`numeric\`, \`text\`, \`boolean\`, \`timestamptz\` and \`jsonb\`, by the first
value that is not null. A column that is renamed or dropped while the step runs is not created again.

A value that does not fit its column and a violated constraint are errors of the record, which becomes a
dead letter. Everything else, such as a missing column, blocks the stage until it is repaired.`,
  example: `postgres:
  url: { env: DATABASE_URL }
  table: orders
  key: [id]
  create: true`,
  options: OPTIONS,
  create: (options, _context, previous) => new PostgresSink(options, previous),
});

class PostgresSink implements Step {
  #sql: Promise<Sql> | undefined;
  #shape: TableShape | undefined;
  /** After a failure the table may have changed. */
  #isShapeCurrent = false;

  constructor(private readonly options: Options, previous: Step | undefined) {
    if (previous instanceof PostgresSink) this.#shape = previous.#shape;
  }

  async call(...[records, signal]: Parameters<Step["call"]>): Promise<readonly StepResult[]> {
    const results: StepResult[] = records.map(() => DONE);
    const rows = toRows(records, this.options.key, checkNames, results);
    if (rows.length === 0) return results;
    try {
      const sql = await this.#connect();
      const shape = await this.#prepare(sql, rows, signal);
      for (const part of splitByKey(rows)) {
        for (const [columns, group] of groupByColumns(part, shape, results)) {
          // PostgreSQL converts the JSON itself, so that numbers keep all their digits.
          const table = quoteTable(this.options.table);
          const values = `select ${columns.map(quoteName).join(", ")} ` +
            `from json_populate_recordset(null::${table}, $1::text::json)`;
          const statement = upsertStatement(this.options, columns, values);
          await write(group, results, (json) => query(sql, statement, [json], signal));
        }
      }
      return results;
    } catch (error) {
      throw error instanceof StepUnavailableError ? error : unavailable(error);
    }
  }

  async probe(signal: AbortSignal): Promise<void> {
    try {
      await query(await this.#connect(), "select 1", [], signal);
    } catch (error) {
      throw unavailable(error);
    }
  }

  async close(): Promise<void> {
    const sql = await this.#sql;
    await sql?.end({ timeout: 1 });
  }

  #connect(): Promise<Sql> {
    return this.#sql ??= connect(this.options.url, this.options);
  }

  async #prepare(sql: Sql, rows: readonly Row[], signal: AbortSignal): Promise<TableShape> {
    if (this.#isShapeCurrent && this.#shape?.hasAll(rows)) return this.#shape;
    this.#shape = await prepareTable(sql, this.options, rows, this.#shape, signal);
    this.#isShapeCurrent = true;
    return this.#shape;
  }
}

/** Writes rows together. If one of them is at fault, they are halved until it is alone. */
async function write(
  rows: readonly Row[],
  results: StepResult[],
  insert: (json: string) => Promise<unknown>,
): Promise<void> {
  const [first] = rows;
  if (first === undefined) return;
  try {
    await insert(`[${rows.map(({ json }) => json).join(",")}]`);
  } catch (error) {
    if (!isRecordError(error)) throw error;
    if (rows.length === 1) {
      results[first.index] = rejected(messageOf(error));
      return;
    }
    const half = Math.ceil(rows.length / 2);
    await write(rows.slice(0, half), results, insert);
    await write(rows.slice(half), results, insert);
  }
}

/** Class 22: invalid value; 23: violated constraint; 21000: one key in different notations, as 1 and 1.0. */
function isRecordError(error: unknown): boolean {
  return /^2[23]|^21000/.test(sqlState(error) ?? "");
}
