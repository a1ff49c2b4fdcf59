/** What a database gives a source of changes. */
import type { Key, RowReader } from "../../steps/capabilities/mirror_ports.ts";
import { type PartitionRead, type SourceContext, StepUnavailableError } from "../../steps/step.ts";

export type Run = PartitionRead & { readonly context: SourceContext<"changes"> };

/** The text of each value; undefined for one that the log leaves out. */
export type Tuple = readonly (string | null | undefined)[];

/** Rows in the format of `row_lines.ts`. Each line ends with LF. */
export type RowLines = {
  readonly content: string;
  /** Start and end of each line without its LF, in bytes and in UTF-16 units. */
  readonly ranges: Uint32Array;
  readonly textRanges: Uint32Array;
};

/** Rows that have arrived together. */
export interface ScannedRows extends Iterable<Tuple> {
  /** Returns the rows as the lines in which they have arrived; undefined if one is longer. */
  toLines?(maxLineBytes: number): RowLines | undefined;
}

export type LoggedTable = {
  /** Identifies it in a position. */
  readonly oid: number;
  /** Stays the same when it is renamed; `oid` by default. */
  readonly stableId?: number;
  readonly schema: string;
  readonly name: string;
  /** With its schema. */
  readonly sqlName: string;
  readonly key: readonly string[];
  /** A transaction sees its latest rows, as with MyISAM. */
  readonly lacksSnapshots?: boolean;
  readonly columns: readonly {
    readonly name: string;
    readonly id: number;
    readonly isNullable: boolean;
  }[];
};

export type LogPosition = {
  /** Identifies the run that has made the position. */
  readonly run: string;
  /** All transactions before it were read. */
  readonly lsn: bigint;
  /** Tables whose existing rows were read. */
  readonly tables: readonly number[];
  /** Checksum of the option `tables` when all of them had been read. */
  readonly listed: number;
  /** Set while existing rows are read. `after`: the key of the last row of `table`. */
  readonly copy?: { readonly table: string; readonly after: readonly string[] } | undefined;
  /** `copy` runs between the changes, and not before the first one. */
  readonly isRereading?: boolean | undefined;
  /** Of `tables`, as they were read. */
  readonly marks?: ReadonlyMap<number, string> | undefined;
  /** During the first read: a checksum of the marks of all tables when the changes started. */
  readonly defined?: number | undefined;
  /** The server was seen while it did not log the changes of the tables. */
  readonly hasGap?: boolean | undefined;
};

export function isFirstRead({ copy, isRereading }: LogPosition): boolean {
  return copy !== undefined && !isRereading;
}

export type PositionFormat<P extends LogPosition> = {
  encode(position: P): Uint8Array;
  /** Undefined for the position of another source. */
  decode(bytes: Uint8Array): P | undefined;
  formatLsn(lsn: bigint): string;
};

/** Whether a snapshot has the changes of a transaction. */
export type IsVisible = (transaction: number | bigint) => boolean;

/** A connection that reads the rows of tables. */
export interface Scanner<T> extends Disposable {
  /** Starts a transaction that sees all that is committed. Changes wait for it, so its locks time out soon. */
  begin(table: T): Promise<IsVisible>;
  /** Keeps the table from being altered until `unlock`. Throws CatalogChanged if it was. */
  lock(table: T): Promise<void>;
  /** In the order of their key, if there is one. */
  scan(table: T, after: readonly string[], limit: number): AsyncIterable<ScannedRows>;
  unlock(): Promise<void>;
  commit(): Promise<void>;
}

/** The tables of a database beside its log. */
export interface LoggedDatabase<T> {
  /** Where the user finds the session that holds a lock. */
  readonly locksView: string;
  /** Changes with the table's definition. */
  markOf(table: T): string;
  /** Whether the log has its changes. */
  isLogged(table: T): boolean;
  estimateRows(table: T): Promise<number>;
  /** Waits for transactions that began before the log had the changes of the table. */
  waitForWriters(table: T, onWait: (names: string) => void): Promise<void>;
  /** A read that starts afterwards has no row that is older than the stream. */
  waitUntilVisible(): Promise<void>;
  /** A place in the log after every visible change. The stream reaches it without further ones. */
  currentLsn(): Promise<bigint>;
  rows(): RowReader;
  find(table: T, keys: readonly Key[]): Promise<readonly (Tuple | undefined)[]>;
  openScanner(): Promise<Scanner<T>>;
  isLocked(error: unknown): boolean;
  toError(error: unknown): Error;
}

/** A table has been altered since the catalog was read. */
export class CatalogChanged extends StepUnavailableError {
  constructor() {
    super("a table was altered just now; it is read again");
  }
}

/** A publication can leave out a part of the key. */
export function hasKey({ key, columns }: LoggedTable): boolean {
  return key.length > 0 && key.every((name) => columns.some((it) => it.name === name));
}
