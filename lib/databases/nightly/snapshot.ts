/** What a database gives `copy --data-dir`. */
import type { Advice } from "../../steps/advice.ts";
import type { LoadRules } from "../../steps/step.ts";
import type { TableCursor } from "../whole/options.ts";
import type { ScannedRows, Tuple } from "../changes/ports.ts";
import type { RowFormat } from "../changes/row_format.ts";
import type { TableName } from "../changes/selection.ts";
import type { Cursor } from "../polling/cursor.ts";
import type { Facts, Relation } from "../polling/polled.ts";

/** What the options of a source, and the rest of its pipeline, say about its tables. */
export type TableRules = LoadRules & {
  readonly hasSeveralTables: boolean;
  readonly cursors: readonly TableCursor[];
  /** The key of a table that has no primary key. */
  readonly otherKey: readonly string[];
  readonly overlapMs: number;
  readonly timeoutMs: number;
  readonly advice: Advice;
};

export interface NightDatabase {
  /** Takes a new snapshot. */
  open(rules: TableRules, cleanUp: AsyncDisposableStack): Promise<Snapshot>;
  /** Waits for the transactions that can add rows before the visible ones. `hasTies`: a cursor has several columns. */
  waitForTransactions(hasTies: boolean): Promise<void>;
  toError(error: unknown): Error;
}

export interface Snapshot {
  /** In the order in which they are read. */
  readonly tables: readonly SnapshotTable[];
  /** The tables that are selected, but cannot be read. */
  readonly skipped: readonly { readonly sqlName: string; readonly problem: string }[];
  select(statement: string): Promise<readonly Tuple[]>;
  /** Returns the facts of the first cursor column of each table. */
  readFacts(columns: readonly (readonly [SnapshotTable, string])[]): Promise<readonly Facts[]>;
  /** Ends the work on a table, also after an error. Throws if the snapshot is lost. */
  reset(): Promise<void>;
  /** Is called after the last `prepare`. */
  release?(): void;
}

export type SnapshotColumn = {
  readonly name: string;
  /** Changes if the values of old rows can have changed. */
  readonly type: string;
  readonly isNullable: boolean;
  /** SQL for the column, and for its text in a cursor. */
  readonly sql: string;
  readonly textSql: string;
};

/** A table, view or query. */
export interface SnapshotTable {
  /** Undefined for a query. */
  readonly name: TableName | undefined;
  readonly columns: readonly SnapshotColumn[];
  readonly key: readonly string[];
  /** For a `from` clause. */
  readonly from: string;
  /** A select list that changes with any value of a row. */
  readonly rowSql: string;
  /** Gives the session the settings of a view or query, until `reset`. */
  enter?(): Promise<void>;
  orderBy(columns: readonly SnapshotColumn[]): Promise<Order>;
  prepare(scans: readonly Scan[]): Promise<PreparedTable>;
}

/** The order of rows by the columns of a cursor. */
export type Order = {
  readonly clock: Relation["clock"];
  /** Returns SQL that compares as many columns as `cursor` has values. */
  compare(operator: ">" | ">=" | "<=", cursor: Cursor): string;
  /**
   * Returns SQL for whether the first column has a time in the future. A local time can be of any zone: `possibly` is the
   * earlier of UTC and the server's time, `probably` the later one, and `certainly` that of the last zone.
   */
  isFuture(certainty: "possibly" | "probably" | "certainly"): string;
};

export type Scan = {
  readonly where: string;
  readonly order: readonly SnapshotColumn[];
};

export type PreparedTable = {
  readonly format: RowFormat;
  /** See `InputTable.lastId`. */
  readonly lastId?: bigint | undefined;
  /** Is called once for each of the scans. */
  read(scan: Scan): AsyncIterable<OrderedRows>;
};

export type OrderedRows = {
  readonly rows: ScannedRows;
  /** Set if the texts of a cursor are not those of its row. */
  readonly cursorAt?: (index: number) => Cursor;
};

/** Returns the clauses of a scan, from `from` on. */
export function clausesOf({ from }: Pick<SnapshotTable, "from">, { where, order }: Scan): string {
  const orderBy = order.length > 0 ? ` order by ${order.map(({ sql }) => sql)}` : "";
  return `from ${from} where ${where}${orderBy}`;
}

export function subjectOf({ name }: Pick<SnapshotTable, "name">): string {
  return name === undefined ? "the query" : `table ${name.name}`;
}
