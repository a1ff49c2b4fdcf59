/** The conditions and queries on the cursor of one table. */
import { hash } from "node:crypto";
import type { Cursor } from "./cursor.ts";
import type { Order, Snapshot, SnapshotColumn, SnapshotTable, TableRules } from "./snapshot.ts";
import { subtract } from "./table_rules.ts";

export type Newest = {
  readonly cursor: Cursor;
  readonly isNew: boolean;
  readonly isReached: boolean;
};

export type Inspection = {
  readonly nullCount: number;
  /** Rows have times in the future. */
  readonly isHeld: boolean;
  /** The position is in the future. */
  readonly isAhead: boolean;
};

/** Up to this many rows around a position are known by their hashes. */
const RECENT_ROWS = 200;
/** A repeated read counts ties too often to count more. */
const POLLED_TIES = 100_000;

export class CursorQueries {
  /** SQL for whether a row has null in the cursor. */
  readonly hasNull: string;
  readonly hasCursor: string;

  constructor(
    private readonly snapshot: Snapshot,
    private readonly table: SnapshotTable,
    private readonly columns: readonly SnapshotColumn[],
    readonly order: Order,
    private readonly rules: TableRules,
  ) {
    const nullable = columns.filter(({ isNullable }) => isNullable);
    this.hasNull = `(${nullable.map(({ sql }) => `${sql} is null`).join(" or ") || "false"})`;
    this.hasCursor = nullable.map(({ sql }) => `${sql} is not null`).join(" and ") || "true";
  }

  after(position: Cursor | undefined): string {
    return position === undefined ? "true" : this.order.compare(">", position);
  }

  /** Returns SQL for the rows from the last value on, or from `--overlap` before it. */
  sinceDoubt([value = ""]: Cursor): string {
    const start = this.rules.overlapMs > 0 ? subtract(value, this.rules.overlapMs) : undefined;
    return this.order.compare(">=", [start ?? value]);
  }

  /** Returns SQL for the rows after `last`, or from those in doubt, up to `end`. */
  between(last: Cursor | undefined, hasDoubt: boolean, end: Cursor): string {
    const start = hasDoubt && last !== undefined ? this.sinceDoubt(last) : this.after(last);
    return `${this.hasCursor} and ${start} and ${this.order.compare("<=", end)}`;
  }

  /** Returns SQL for the rows that a position does not cover. */
  beyond(position: Cursor | undefined): string {
    return `(${this.after(position)} or ${this.hasNull})`;
  }

  /** A position in the future would hide all rows until then. */
  async findNewest(
    last: Cursor | undefined,
    future: "possibly" | "certainly",
  ): Promise<Newest | undefined> {
    const { table: { from, name }, columns, order } = this;
    const flags = [this.after(last), last === undefined ? "true" : order.compare(">=", last)]
      .map((condition) => `case when ${condition} then 1 else 0 end`);
    // `order by` prefers a name of the select list to that of a column, so these have a prefix.
    const list = [...flags, ...columns.map(({ textSql }) => textSql)].map((it, i) =>
      `${it} as __conveyor_${i}`
    );
    // A query can be much faster with a lower bound.
    const bound = this.after(name === undefined ? last : undefined);
    const isHeld = future === "possibly" || this.rules.follows ? order.isFuture(future) : "false";
    const [row] = await this.snapshot.select(
      `select ${list} from ${from} where ${this.hasCursor} and not (${isHeld}) and ${bound}
       order by ${columns.map(({ sql }) => `${sql} desc`)} limit 1`,
    );
    if (row === undefined) return undefined;
    const [isNew, isReached, ...cursor] = row.map(String);
    return { cursor, isNew: isNew === "1", isReached: isReached === "1" };
  }

  /** Returns the hashes of all rows that are in doubt or beyond the position; undefined if they are too many. */
  readRecent(position: Cursor): Promise<string[] | undefined> {
    return this.#readHashes(`${this.sinceDoubt(position)} or ${this.hasNull}`);
  }

  /** Many rows get one checksum in a repeated read, which would otherwise deliver its overlap at every poll. */
  async readDoubtful(position: Cursor): Promise<string[] | undefined> {
    const { table: { from, checksumSql }, rules: { repeats, overlapMs } } = this;
    const where = `${this.sinceDoubt(position)} and ${this.order.compare("<=", position)}`;
    const hashes = await this.#readHashes(where);
    if (hashes !== undefined || !repeats || overlapMs === 0) return hashes;
    return (await this.snapshot.select(`select ${checksumSql} from ${from} where ${where}`)).map(
      String,
    );
  }

  /** Returns a cursor that several of these rows have. */
  async findRepeated(where: string): Promise<Cursor | undefined> {
    const { columns, table: { from } } = this;
    const [row] = await this.snapshot.select(
      `select ${
        columns.map(({ textSql }, i) => `min(${textSql}) as __conveyor_${i}`)
      } from ${from} where ${where}
       group by ${columns.map(({ sql }) => sql)} having count(*) > 1 limit 1`,
    );
    return row?.map(String);
  }

  /** Counts the rows up to a position that have its first value. */
  countTies(position: Cursor): Promise<number> {
    const { order, snapshot, table } = this;
    const since = order.compare(">=", position.slice(0, 1));
    const where = `${since} and ${order.compare("<=", position)}`;
    if (!this.rules.repeats) return countRows(snapshot, table, where);
    const from = `(select 1 from ${table.from} where ${where} limit ${POLLED_TIES}) ties`;
    return countRows(snapshot, { from }, "true");
  }

  async exists(where: string): Promise<boolean> {
    return (await this.snapshot.select(`select 1 from ${this.table.from} where ${where} limit 1`))
      .length > 0;
  }

  async inspect(last: Cursor | undefined): Promise<Inspection> {
    const { order, snapshot, table: { from }, rules: { follows } } = this;
    const isHeld = follows
      ? `${order.isFuture("certainly")} and ${order.isFuture("probably")}`
      : "false";
    const isAhead = last?.[0] === undefined ? "false" : order.isFuture("probably", last[0]);
    const [row = []] = await snapshot.select(
      `select (select count(*) from ${from} where ${this.hasNull}) as v0,
         case when exists (select 1 from ${from} where ${isHeld}) then 1 else 0 end as v1,
         case when ${isAhead} then 1 else 0 end as v2`,
    );
    const [nullCount = 0, held, ahead] = row.map(Number);
    return { nullCount, isHeld: held === 1, isAhead: ahead === 1 };
  }

  async #readHashes(where: string): Promise<string[] | undefined> {
    const { from, rowSql } = this.table;
    const rows = await this.snapshot.select(
      `select ${rowSql} from ${from} where ${where} limit ${RECENT_ROWS + 1}`,
    );
    if (rows.length > RECENT_ROWS) return undefined;
    return rows.map((row) => hash("sha256", row.join(), "base64url").slice(0, 10)).sort();
  }
}

export async function countRows(
  snapshot: Snapshot,
  { from }: Pick<SnapshotTable, "from">,
  where: string,
): Promise<number> {
  const [[count] = []] = await snapshot.select(`select count(*) from ${from} where ${where}`);
  return Number(count);
}
