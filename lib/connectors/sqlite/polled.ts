/** The statements of a job that continues by a cursor. */
import type { Shape } from "../../model/record/mod.ts";
import type { Run } from "../../databases/changes/ports.ts";
import type { Cursor } from "../../databases/polling/cursor.ts";
import { nameOf } from "../../databases/polling/cursor_warnings.ts";
import { lacksCursor } from "../../databases/polling/options.ts";
import type {
  Facts,
  Inspection,
  Newest,
  Polled,
  PolledRow,
  ReadOptions,
  Relation,
} from "../../databases/polling/polled.ts";
import { findCursor } from "../../databases/whole/read_whole.ts";
import { Slices } from "../../steps/in_slices.ts";
import { ColumnProfile } from "./column_profile.ts";
import { compareCursor, factsOf, isPlainRowId, waitForWriter } from "./cursor_facts.ts";
import { CursorNotation } from "./cursor_notation.ts";
import { beginReading, type ReadOnlyFile } from "./read_only_file.ts";
import { findTables, type SourceTable } from "./source_tables.ts";
import { type Oversized, readRows, type Stored } from "./stored_values.ts";
import { foldCase } from "./table.ts";
import { formatTable, isOversized, type TableFormat, toSpooled } from "./table_format.ts";

/** Local times are at most 14 hours ahead of UTC. */
const LATEST = "julianday('now', '+14 hours')";
/** A scan of fewer costs little. */
const MANY_ROWS = 10_000;

export class SqlitePolled implements Polled {
  relation!: Relation;
  #table!: SourceTable;
  #profiles: readonly ColumnProfile[] = [];
  #format!: TableFormat;
  /** The cursor columns, by their names in `relation.from`. */
  #cursor: readonly string[] = [];
  #rowCount = 0;

  private constructor(
    private readonly options: ReadOptions,
    private readonly file: ReadOnlyFile,
    private readonly run: Run,
  ) {}

  /** Scans all rows, so that each run gives a column the type of all its values. */
  static async open(options: ReadOptions, file: ReadOnlyFile, run: Run): Promise<SqlitePolled> {
    const polled = new SqlitePolled(options, file, run);
    await polled.#inTransaction(() => polled.#survey());
    return polled;
  }

  async readFacts(): Promise<Facts> {
    const { name } = this.#table;
    const plan = await this.#select(`explain query plan ${this.#ordered("*", "true", "asc")}`);
    const isSorted = plan.some(({ detail }) => /TEMP B-TREE FOR ORDER BY/.test(String(detail)));
    return {
      ...factsOf(this.#table),
      reusesValues: await this.#inTransaction(() =>
        isPlainRowId(this.file.database, this.#table, this.relation.columns[0])
      ),
      lacksIndex: name !== undefined && isSorted && this.#rowCount > MANY_ROWS,
    };
  }

  async findNewest(last: Cursor | undefined): Promise<Newest | undefined> {
    const list = `${this.#literals} as cursor, ${this.#compare(">", last)} as is_new, ` +
      `${this.#compare(">=", last)} as is_reached`;
    // A position in the future would hide all rows until then.
    const where = `${this.#hasCursor} and not ${this.#isFuture}`;
    const [row] = await this.#select(`${this.#ordered(list, where, "desc")} limit 1`);
    if (row === undefined) return undefined;
    return { cursor: String(row.cursor), isNew: row.is_new === 1, isReached: row.is_reached === 1 };
  }

  async inspect(): Promise<Inspection> {
    const [row] = await this.#select(
      `select total(not (${this.#hasCursor})) as nulls, total(${this.#isFuture}) as held ` +
        `from ${this.relation.from}`,
    );
    return { nullCount: Number(row?.nulls), isHeld: Number(row?.held) > 0, isAhead: false };
  }

  async waitForTransactions(): Promise<void> {
    if (this.#cursor.length > 1) await waitForWriter(this.file, this.run);
  }

  readRows(last: Cursor | undefined, end: Cursor, limit: number): Promise<readonly PolledRow[]> {
    const where = `${this.#hasCursor} and ${this.#compare(">", last)} and ${
      this.#compare("<=", end)
    }`;
    const select = `${this.#ordered(`*, ${this.#literals}`, where, "asc")} limit ${limit}`;
    return this.#inTransaction(() => {
      const rows = [...readRows(this.file.database, select, this.#profiles.length + 1)];
      // A row that was written after the scan can need a wider type.
      for (const row of rows) this.#addToProfiles(row);
      const { format, toTuple } = this.#updateFormat();
      return rows.map((row) => {
        const tuple = toTuple(row.map(toSpooled));
        const cursor = String(row.at(-1));
        return { json: format.payloadOf(tuple), cursor, shape: format.shapeOf(tuple) };
      });
    });
  }

  readShape(): Promise<Shape> {
    return Promise.resolve(this.#format.format.shape);
  }

  async #survey(): Promise<void> {
    const { options, file: { database }, run: { context, signal } } = this;
    const table = this.#table = findTables(database, options, context.status)[0] as SourceTable;
    const names = table.columns.map(({ name }) => name);
    const given = findCursor(options.cursor, table.columns, foldCase);
    const [first, ...rest] = new Set([...given, ...table.key]);
    if (first === undefined) throw lacksCursor(options.table);
    this.#cursor = [first, ...rest].map((name) => `c${names.indexOf(name)}`);
    this.#profiles = table.columns.map(({ type, isCreated }) => new ColumnProfile(type, isCreated));
    const notation = new CursorNotation();
    const place = names.indexOf(first);
    const slices = new Slices(context);
    for (const row of readRows(database, table.select, names.length)) {
      this.#addToProfiles(row);
      notation.add(row[place]);
      if (++this.#rowCount % 64 > 0 || !slices.isOver()) continue;
      await slices.pause();
      signal.throwIfAborted();
    }
    const text = notation.findWarning(`column "${first}" of ${nameOf(options)}`);
    context.status.report({
      kind: "warning",
      code: "cursor_misses_rows",
      key: "cursor notation",
      text,
    });
    this.#updateFormat();
    const aliases = names.map((_, i) => `c${i}`);
    this.relation = {
      from:
        `(with conveyor_source (${aliases}) as (${table.select}) select * from conveyor_source)`,
      columns: [first, ...rest],
      key: table.key,
      included: [],
      clock: notation.clock,
    };
  }

  #addToProfiles(row: readonly (Stored | Oversized)[]): void {
    for (let i = 0; i < this.#profiles.length; i++) {
      const value = row[i] as Stored | Oversized;
      if (!isOversized(value)) this.#profiles[i]?.add(value);
    }
  }

  #updateFormat(): TableFormat {
    return this.#format = formatTable(this.#table, this.#profiles, this.run.context.status);
  }

  #ordered(list: string, where: string, direction: "asc" | "desc"): string {
    const order = this.#cursor.map((column) => `${column} ${direction}`);
    return `select ${list} from ${this.relation.from} where ${where} order by ${order}`;
  }

  get #literals(): string {
    return `json_array(${this.#cursor.map((column) => `quote(${column})`)})`;
  }

  get #hasCursor(): string {
    return this.#cursor.map((column) => `${column} is not null`).join(" and ");
  }

  get #isFuture(): string {
    if (this.relation.clock === undefined) return "false";
    return `coalesce(julianday(${this.#cursor[0]}) > ${LATEST}, false)`;
  }

  #compare(operator: ">" | ">=" | "<=", cursor: Cursor | undefined): string {
    return cursor === undefined ? "true" : compareCursor(this.#cursor, operator, cursor);
  }

  #select(statement: string): Promise<readonly Readonly<Record<string, unknown>>[]> {
    return this.#inTransaction(() => this.file.database.prepare(statement).all());
  }

  /** No lock is held while the rows wait for the sink. */
  async #inTransaction<T>(read: () => T | Promise<T>): Promise<T> {
    const { database } = this.file;
    await beginReading(database, this.run.context, this.run.signal);
    const result = await read();
    database.exec("commit");
    this.file.checkUnchanged();
    return result;
  }
}
