/** The conditions and queries on the cursor of one table. */
import { hash } from "node:crypto";
import type { Millis } from "../../base/mod.ts";
import type { Cursor } from "../polling/cursor.ts";
import type { Inspection } from "../polling/polled.ts";
import type { Order, Snapshot, SnapshotColumn, SnapshotTable } from "./snapshot.ts";
import { subtract } from "./table_rules.ts";

export type Newest = {
  readonly cursor: Cursor;
  readonly isNew: boolean;
  readonly isReached: boolean;
};

/** Up to this many rows around a position are known by their hashes. */
const RECENT_ROWS = 200;

export class CursorQueries {
  /** SQL for whether a row has null in the cursor. */
  readonly hasNull: string;
  readonly hasCursor: string;

  constructor(
    private readonly snapshot: Snapshot,
    private readonly table: SnapshotTable,
    private readonly columns: readonly SnapshotColumn[],
    readonly order: Order,
    private readonly overlapMs: Millis,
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
    const start = this.overlapMs > 0 ? subtract(value, this.overlapMs) : undefined;
    return this.order.compare(">=", [start ?? value]);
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
    const list = [...flags, ...columns.map(({ textSql }) => textSql)].map((it, i) =>
      `${it} as v${i}`
    );
    // A query can be much faster with a lower bound.
    const bound = this.after(name === undefined ? last : undefined);
    const [row] = await this.snapshot.select(
      `select ${list} from ${from} where ${this.hasCursor} and not (${
        order.isFuture(future)
      }) and ${bound}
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

  readDoubtful(position: Cursor): Promise<string[] | undefined> {
    return this.#readHashes(
      `${this.sinceDoubt(position)} and ${this.order.compare("<=", position)}`,
    );
  }

  /** Counts the rows up to a position that have its first value. */
  countTies(position: Cursor): Promise<number> {
    const { order, snapshot, table } = this;
    const since = order.compare(">=", position.slice(0, 1));
    return countRows(snapshot, table, `${since} and ${order.compare("<=", position)}`);
  }

  async exists(where: string): Promise<boolean> {
    return (await this.snapshot.select(`select 1 from ${this.table.from} where ${where} limit 1`))
      .length > 0;
  }

  async inspect(last: Cursor | undefined): Promise<Inspection> {
    const { order, snapshot, table } = this;
    const hasClock = order.clock !== undefined;
    return {
      nullCount: await countRows(snapshot, table, this.hasNull),
      isHeld: hasClock && await this.exists(order.isFuture("certainly")),
      isAhead: hasClock && last !== undefined &&
        await this.exists(`${order.isFuture("probably")} and ${order.compare("<=", last)}`),
    };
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
  { from }: SnapshotTable,
  where: string,
): Promise<number> {
  const [[count] = []] = await snapshot.select(`select count(*) from ${from} where ${where}`);
  return Number(count);
}
