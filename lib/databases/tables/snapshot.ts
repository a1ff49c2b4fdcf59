/** What a database gives the reader of tables. */
import type { Advice } from "../../steps/advice.ts";
import type { RowReader } from "../../steps/capabilities/mirror_ports.ts";
import type { LoadRules } from "../../steps/loads.ts";
import type { SourceContext } from "../../steps/step.ts";
import type { TableCursor } from "./options.ts";
import type { ScannedRows, Tuple } from "../changes/ports.ts";
import type { RowFormat } from "../changes/row_format.ts";
import type { Selection, SkippedTable, TableName } from "../changes/selection.ts";
import type { Cursor, Origin } from "./cursor.ts";
import type { Millis } from "../../base/mod.ts";

/** What the options of a source, and the rest of its pipeline, say about its tables. */
export type TableRules = LoadRules & {
  /**
   * `whole` keeps no position. `polled` is one table or query on a node, or in a job that is no copy. Its stored positions
   * have only the primary key, and its records have the JSON of the server and no ids of columns.
   */
  readonly form: "whole" | "copied" | "polled";
  /** Whether the read is repeated in short snapshots, as on a node. */
  readonly repeats: boolean;
  /** Whether a later read is expected, for which rows in the future wait. */
  readonly follows: boolean;
  readonly hasSeveralTables: boolean;
  readonly selection: Selection;
  readonly cursors: readonly TableCursor[];
  /** The key of a table that has no primary key. */
  readonly otherKey: readonly string[];
  readonly overlapMs: number;
  /** The time limit of a statement if the read repeats, and otherwise of the wait for a lock. */
  readonly timeoutMs: number;
  readonly advice: Advice;
  /** Whether `copy` has made the pipeline. */
  readonly isCopy: boolean;
};

export type Reading = { readonly context: SourceContext<"changes">; readonly signal: AbortSignal };

export interface TableDatabase {
  /** Connects, takes a snapshot and reads the catalog. A whole read also locks its tables. */
  open(rules: TableRules, cleanUp: AsyncDisposableStack): Promise<Snapshot>;
  toError(error: unknown): Error;
}

export interface Snapshot {
  /** In the order in which they are read. */
  readonly tables: readonly SnapshotTable[];
  /** The tables that are selected, but cannot be read. */
  readonly skipped: readonly SkippedTable[];
  /** Between `end` and `begin` of a repeated read, it takes one round trip, with the settings of the table. */
  select(statement: string): Promise<readonly Tuple[]>;
  /** Whether the server has closed the connection. */
  isClosed?(): boolean;
  /** Returns the facts of the first cursor column of each table. */
  readFacts(columns: readonly (readonly [SnapshotTable, string])[]): Promise<readonly Facts[]>;
  /** Ends the work on a table, also after an error. Throws if the snapshot is lost. */
  reset(): Promise<void>;
  /** Is called after the last `prepare`. */
  release?(): void;
  /** Ends the transaction with its locks, and keeps the connection. */
  end(): Promise<void>;
  /** Takes a new snapshot after `end`, without reading the catalog again. */
  begin(): Promise<void>;
  /** Two snapshots with the same version have the same content. */
  readVersion?(): Promise<string | undefined>;
  /**
   * Waits after `end` for the transactions that can add rows before the visible ones. Returns the reason if some outlast
   * the limit. `hasTies`: a cursor has several columns.
   */
  waitForTransactions(limitMs: Millis, hasTies: boolean): Promise<string | undefined>;
}

/** What the catalog says about a table and its first cursor column. */
export type Facts = Origin & {
  readonly isStandby: boolean;
  /** See `Statement.isLimited`. */
  readonly isLimited?: boolean | undefined;
  readonly isRandom: boolean | null;
  /** Whether a new row gets the highest value plus 1, and so the value of a deleted last row. */
  readonly reusesValues?: boolean;
  /** Whether a table of some size has no index that starts with the column. */
  readonly lacksIndex: boolean | null;
  /** The sequence that fills the column. */
  readonly sequence:
    | { readonly name: string; readonly cache: number; readonly rises: boolean }
    | null;
};

/** A scan of fewer rows costs too little to need an index. */
export const MANY_ROWS = 10_000;

export type SnapshotColumn = {
  readonly name: string;
  /** Changes if the values of old rows can have changed. */
  readonly type: string;
  readonly isNullable: boolean;
  readonly isNumber?: boolean;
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
  /** The columns that the primary key only includes. Early positions have them too. */
  readonly included?: readonly string[];
  /** Whether a whole read ignores the order of its scan. */
  readonly hasOwnOrder?: boolean;
  /** For a `from` clause. */
  readonly from: string;
  /** A select list that changes with any value of a row. */
  readonly rowSql: string;
  /** An aggregate that changes with any value of its rows. Only a repeated read needs it. */
  readonly checksumSql?: string;
  /** Set if a sync can compare the table. It then also reads scans that `prepare` has not got. */
  readonly rows?: SnapshotRows | undefined;
  /** Keeps migrations out until `reset`. Throws CatalogChanged if there was one since the catalog was read. */
  lock?(): Promise<void>;
  /** The setting of the server in which a view or query runs by default, such as `the time zone Europe/Berlin`. */
  readonly unstatedSetting?: string | undefined;
  /** Gives the session the settings of a view or query, until `reset`. */
  enter?(): Promise<void>;
  orderBy(columns: readonly SnapshotColumn[]): Promise<Order>;
  prepare(scans: readonly Scan[]): Promise<PreparedTable>;
}

/** A reader that sees the snapshot, and its name for the table. */
export type SnapshotRows = { readonly reader: RowReader; readonly sqlName: string };

/** The order of rows by the columns of a cursor. */
export type Order = {
  /** `instant` if the first column has a zone, `local` for a time in an unknown zone. */
  readonly clock: "instant" | "date" | "local" | undefined;
  /** Set if the database does not sort the values by their meaning: why, and the remedy. */
  readonly whyUnsorted?: string | undefined;
  /** Returns SQL that compares as many columns as `cursor` has values. */
  compare(operator: ">" | ">=" | "<=", cursor: Cursor): string;
  /**
   * Returns SQL for whether the first column, or `value`, is in the future. A local time can be of any zone: `possibly` is the
   * earlier of UTC and the server's time, `probably` the later one, and `certainly` that of the last zone.
   */
  isFuture(certainty: "possibly" | "probably" | "certainly", value?: string): string;
};

export type Scan<Column = SnapshotColumn> = {
  readonly where: string;
  readonly order: readonly Column[];
  readonly limit?: number;
};

export type PreparedTable = {
  readonly format: RowFormat;
  /** See `InputTable.lastId`. */
  readonly lastId?: bigint | undefined;
  /** Is called for each of the scans. A repeated read names none in advance. */
  read(scan: Scan): AsyncIterable<OrderedRows>;
};

export type OrderedRows = {
  readonly rows: ScannedRows;
  /** Set if the texts of a cursor are not those of its row. */
  readonly cursorAt?: (index: number) => Cursor;
};

/** Returns the clauses of a scan, from `from` on. */
export function clausesOf(
  { from }: Pick<SnapshotTable, "from">,
  { where, order, limit }: Scan<{ readonly sql: string }>,
): string {
  const orderBy = order.length > 0 ? ` order by ${order.map(({ sql }) => sql)}` : "";
  return `from ${from} where ${where}${orderBy}${limit === undefined ? "" : ` limit ${limit}`}`;
}

export function subjectOf({ name }: Pick<SnapshotTable, "name">): string {
  return name === undefined ? "the query" : `table ${name.name}`;
}
