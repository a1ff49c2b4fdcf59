/** What a database gives the reader of changes: a log of events, and the steps that are its own. */
import type { ReadRequest } from "../../steps/capabilities/mirror_ports.ts";
import type { MirroredTables } from "./mirrored_tables.ts";
import type {
  LoggedDatabase,
  LoggedTable,
  LogPosition,
  PositionFormat,
  Scanner,
  Tuple,
} from "./ports.ts";
import type { RowFormat } from "./row_format.ts";

export type Transaction = {
  readonly lsn: bigint;
  /** What `IsVisible` takes. */
  readonly id: number | bigint;
  /** Of its commit, since 1970. */
  readonly micros: number;
};

/** How the rows of an event become records. */
export type Relation<T> = {
  readonly table: T;
  readonly format: RowFormat;
  /** Positions of the columns that name a row whose key has changed. */
  readonly identity: readonly number[];
  /** Positions of the columns in a delete, and in the metadata `old`. */
  readonly oldColumns: readonly number[];
  /** Positions of a primary key that rows can share within a transaction. */
  readonly deferredKey?: readonly number[];
};

export type RowChange = {
  readonly type: "insert" | "update" | "delete";
  /** An update that keeps its key can lack it. */
  readonly before: Tuple | undefined;
  readonly after: Tuple | undefined;
};

/** What has happened to a table beside the changes of its rows. */
export type Difference =
  | { readonly kind: "none" }
  /** It has got columns that are null in all rows. */
  | { readonly kind: "extended"; readonly added: readonly string[] }
  /** Its rows can have other values. */
  | { readonly kind: "altered" }
  /** It can have other rows. */
  | { readonly kind: "missed" };

/** Changes that the log does not have in a usable form. */
export type Gap<T> = {
  readonly tables: readonly T[];
  readonly cause: string;
  /** What avoids the next one; empty if nothing does. */
  readonly remedy: string;
};

/** `index`: rises within the transaction, and is the same whenever that is read. */
export type Operation<T, P> =
  & { readonly index: number }
  & (
    | { readonly type: "rows"; readonly relation: Relation<T>; readonly rows: readonly RowChange[] }
    | { readonly type: "truncate"; readonly tables: readonly T[] }
    | {
      readonly type: "schema";
      /** The names that can be those of its tables, in lower case. */
      readonly names: ReadonlySet<string>;
      readonly place: Partial<P>;
      /** What the catalog cannot show. It is called after that was read again; `before` is the earlier one. */
      readonly doubts: (before: readonly T[]) => Iterable<readonly [T, Difference]>;
    }
    | { readonly type: "request"; readonly request: ReadRequest }
    | { readonly type: "gap" } & Gap<T>
  );

/** `place`: the fields of the position behind the event. */
export type LogEvent<T, P> =
  | Operation<T, P>
  /** `readCount`: the index up to which the position has passed it. */
  | { readonly type: "begin"; readonly transaction: Transaction; readonly readCount: number }
  | { readonly type: "commit"; readonly place: Partial<P> }
  /** The log has moved between transactions. */
  | { readonly type: "passed"; readonly place: Partial<P> };

/**
 * Decodes on demand, since an event can change the catalog for the next. A promise is awaited before the next
 * item is taken.
 */
export type LogEvents<T, P> = Iterable<LogEvent<T, P> | Promise<unknown>>;

/** For a generator of `LogEvents`: `const value = yield* awaited(promise)`. */
export function* awaited<R>(promise: Promise<R>): Generator<Promise<unknown>, R> {
  let result: R | undefined;
  yield promise.then((value) => result = value);
  return result as R;
}

/** One connection to the log, from the current position on. */
export interface LogStream<T, P> {
  /** An idle log yields at least once a second. After its end, a new stream continues. */
  batches(): AsyncIterable<LogEvents<T, P>>;
  /** The fields of the position behind an operation of the current transaction. */
  placeAfter(index: number): Partial<P>;
  /** Returns `row` with the values that the log has left out. */
  complete?(relation: Relation<T>, row: Tuple): Promise<Tuple>;
  /** Resolves when the server knows the committed position. */
  confirm?(): Promise<void>;
}

/** What a log sees of its reader. */
export interface LogCursor<P> {
  readonly position: P;
  /** Up to which the log can be released; 0 for nothing. */
  readonly committedLsn: bigint;
}

export type Opened<P> = {
  readonly position: P;
  /** The time of the server, which is the same for all nodes. */
  readonly micros: bigint;
};

export interface ChangeLog<T extends LoggedTable, P extends LogPosition> {
  readonly format: PositionFormat<P>;
  readonly database: LoggedDatabase<T>;
  readonly tables: MirroredTables<T>;
  /** The remedy when changes are gone. */
  readonly startAgain: string;
  /** Throws unless the server has a log, and `stored` is a place in it. Without one, the position is blank. */
  open(stored: Uint8Array | undefined): Promise<Opened<P>>;
  /** In place of `open`, to read rows without changes. */
  openWithoutLog(): Promise<Opened<P>>;
  /**
   * Chooses where the changes start. `snapshot` has exactly the rows up to there, for the tables of the last
   * call of `readCatalog`.
   */
  start(
    readCatalog: () => Promise<void>,
  ): Promise<{ readonly place: Partial<P>; readonly snapshot: Scanner<T> | undefined }>;
  /** Throws if the log no longer continues at the position. */
  checkPosition(): Promise<void>;
  /** Warns of the catalog that was just read. Throws if the log cannot serve it. */
  checkCatalog(): Promise<void>;
  /** Returns the step that makes the log have the changes of the tables; undefined if it has them. */
  planLogging(): Promise<(() => Promise<void>) | undefined>;
  /** `mark`: of the table when it was read. `before`: the table in the previous catalog of this run. */
  compare(mark: string | undefined, before: T | undefined, table: T): Difference;
  /** In a transaction that sees all that is committed. */
  openSnapshot(): Promise<Scanner<T>>;
  openStream(): LogStream<T, P>;
  /** The end of the log, and its distance from `lsn`. It writes nothing. */
  measure(lsn: bigint): Promise<{ readonly end: bigint; readonly bytes: number }>;
  /** Called regularly, also while the pipeline is stalled. It can set `tables.isOutdated`. */
  inspect(): Promise<void>;
}
