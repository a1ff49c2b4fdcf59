import { dirname } from "@std/path";
import type { DatabaseSync, SQLInputValue, StatementSync } from "node:sqlite";
import { z } from "zod";
import { sleep } from "../../base/wait.ts";
import { sink } from "../define_step.ts";
import { quoteTable } from "../sql/column_types.ts";
import { groupByColumns, type Row, splitByKey, toRows } from "../sql/rows.ts";
import { type Dialect, TableShape, upsertStatement } from "../sql/table_shape.ts";
import {
  DONE,
  rejected,
  type Step,
  type StepContext,
  type StepResult,
  StepUnavailableError,
} from "../step.ts";

/** Result codes of SQLite. */
const [BUSY, TOO_BIG, CONSTRAINT, MISMATCH] = [5, 18, 19, 20];
/** How often another process is waited for, which may hold the lock for a moment. */
const [BUSY_TRIES, BUSY_PAUSE_MS] = [50, 20];

const DIALECT: Dialect = {
  // Without a type, SQLite does not round integers of more than 64 bits.
  types: { number: "", string: "text", timestamp: "text", boolean: "boolean", json: "text" },
  isCaseSensitive: false,
  addColumns: (table, columns) =>
    columns.map((column) => `alter table ${table} add column ${column}`),
};

const OPTIONS = z.strictObject({
  path: z.string().min(1).meta({ description: "Path of the database file, which is created" }),
  table: z.string().min(1).meta({ description: "Name of the table" }),
  key: z.array(z.string().min(1)).default([]).meta({
    description:
      "Columns that identify a row; a record with the same key replaces its members. They " +
      "need a primary key or unique index",
  }),
  create: z.boolean().default(false).meta({
    description: "Whether to create the table and columns that are missing",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const SQLITE_SINK = sink({
  name: "sqlite",
  summary: "Writes records to a SQLite database, with nothing to install",
  details:
    `Members of the JSON payload become columns of the same name; nested ones are stored as JSON text,
booleans as 1 and 0. With a \`key\`, a record that is repeated changes nothing, and members that a record does
not have keep their value. Without a \`key\` a repeated record adds another row.

A violated constraint is an error of the record, which becomes a dead letter. Everything else, such as a
missing column, blocks the stage until it is repaired.`,
  example: `sqlite:
  path: orders.db
  table: orders
  key: [id]
  create: true`,
  isLocal: true,
  options: OPTIONS,
  create: (options, context, previous) => new SqliteSink(options, context, previous),
});

class SqliteSink implements Step {
  #database: DatabaseSync | undefined;
  /** As of the last commit. */
  #shape: TableShape | undefined;
  readonly #statements = new Map<string, StatementSync>();

  constructor(
    private readonly options: Options,
    private readonly context: StepContext,
    previous: Step | undefined,
  ) {
    if (previous instanceof SqliteSink) this.#shape = previous.#shape;
  }

  async call(...[records, signal]: Parameters<Step["call"]>): Promise<readonly StepResult[]> {
    const results: StepResult[] = records.map(() => DONE);
    const rows = toRows(records, this.options.key, checkNames, results);
    if (rows.length === 0) return results;
    const database = this.#database ??= await this.#open();
    for (let tries = 1;; tries++) {
      try {
        // One transaction without an await in between: calls of this node never wait for each other.
        this.#write(database, rows, results);
        return results;
      } catch (error) {
        if (error instanceof StepUnavailableError) throw error;
        if (codeOf(error) !== BUSY || tries === BUSY_TRIES) throw unavailable(error);
        await sleep(this.context.timers, BUSY_PAUSE_MS, signal);
      }
    }
  }

  close(): Promise<void> {
    this.#database?.close();
    this.#database = undefined;
    return Promise.resolve();
  }

  async #open(): Promise<DatabaseSync> {
    const path = await this.context.files.resolve(this.options.path);
    // Loaded when it is needed: a node without such a step saves the memory.
    const { DatabaseSync } = await import("node:sqlite");
    try {
      await Deno.mkdir(dirname(path), { recursive: true });
      // Waiting for a lock would stop the node.
      const database = new DatabaseSync(path, { timeout: 0 });
      database.exec("pragma journal_mode = wal; pragma synchronous = full");
      return database;
    } catch (error) {
      throw unavailable(error);
    }
  }

  #write(database: DatabaseSync, rows: readonly Row[], results: StepResult[]): void {
    // In Deno, errors of `exec` have no code.
    database.prepare("begin immediate").run();
    try {
      const shape = this.#prepareTable(database, rows);
      for (const part of splitByKey(rows)) {
        for (const [columns, group] of groupByColumns(part, shape, results)) {
          const statement = this.#statement(database, columns);
          for (const row of group) results[row.index] = writeRow(statement, columns, row);
        }
      }
      database.exec("commit");
      this.#shape = shape;
    } catch (error) {
      database.exec("rollback");
      throw error;
    }
  }

  #prepareTable(database: DatabaseSync, rows: readonly Row[]): TableShape {
    const shape = this.#readShape(database);
    const statements = shape.missingFor(rows);
    for (const statement of statements) database.exec(statement);
    return statements.length === 0 ? shape : this.#readShape(database);
  }

  #readShape(database: DatabaseSync): TableShape {
    const columns = database.prepare(`pragma table_info(${quoteTable(this.options.table)})`).all();
    return new TableShape(
      DIALECT,
      this.options,
      columns.map(({ name }) => String(name)),
      this.#shape,
    );
  }

  #statement(database: DatabaseSync, columns: readonly string[]): StatementSync {
    const sql = upsertStatement(
      this.options,
      columns,
      `values (${columns.map(() => "?").join(", ")})`,
    );
    const statement = this.#statements.get(sql) ?? database.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}

function checkNames(names: readonly string[]): string | undefined {
  if (names.some((name) => name.includes("\0"))) {
    return "the name of a member contains a null character";
  }
  const isAmbiguous = new Set(names.map((name) => name.toLowerCase())).size < new Set(names).size;
  return isAmbiguous
    ? "two members differ only in case, which SQLite ignores; rename one"
    : undefined;
}

/** An error of one row leaves the others of the transaction as they are. */
function writeRow(
  statement: StatementSync,
  columns: readonly string[],
  { object }: Row,
): StepResult {
  try {
    statement.run(...columns.map((column) => toValue(object.get(column) ?? "null")));
    return DONE;
  } catch (error) {
    if (![CONSTRAINT, MISMATCH, TOO_BIG].includes(codeOf(error) ?? 0)) throw error;
    return rejected((error as Error).message);
  }
}

function toValue(json: string): SQLInputValue {
  switch (json[0]) {
    case "n":
      return null;
    case "t":
      return 1;
    case "f":
      return 0;
    case '"':
      return String(JSON.parse(json));
    case "{":
    case "[":
      return json;
    default:
      return toNumber(json);
  }
}

/** Integers of more than 64 bits become text. */
function toNumber(json: string): SQLInputValue {
  if (!/^-?\d+$/.test(json)) return Number(json);
  const integer = BigInt(json);
  return BigInt.asIntN(64, integer) === integer ? integer : json;
}

/** The result code without its extension. */
function codeOf(error: unknown): number | undefined {
  const isCode = error instanceof Error && "errcode" in error && typeof error.errcode === "number";
  return isCode ? (error as { errcode: number }).errcode & 0xff : undefined;
}

function unavailable(error: unknown): StepUnavailableError {
  return new StepUnavailableError(`SQLite: ${(error as Error).message}`);
}
