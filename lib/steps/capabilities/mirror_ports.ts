/** What a mirror needs of its source, its sinks and the node. */
import type { Field, FieldType, Shape, StepRecord } from "../../model/record/mod.ts";

/** The values of a key as a JSON list, such as `[7,"eu"]`. */
export type Key = string;

/** The keys above `after`, up to and including `upTo`, in the order of the database. */
export type KeyRange = { readonly after?: Key | undefined; readonly upTo?: Key | undefined };

/**
 * How a server writes a value so that every dialect has the same text for it. A `clock` is a date and time as the
 * session shows it, and an `instant` is in UTC.
 */
export type CommonText =
  | "integer"
  | "decimal"
  | "boolean"
  | "string"
  | "bytes"
  | "uuid"
  | "date"
  | "time"
  | "clock"
  | "instant";

/** Some of `count` buckets. The bucket of a row is the hash of its key, modulo `count`. */
export type Buckets = { readonly count: number; readonly numbers: readonly number[] };

/** The rows of a range of keys; with `buckets`, only those in one of them. */
export type Slice = KeyRange & { readonly buckets?: Buckets | undefined };

/** The number of rows in a bucket, and the sum of their hashes. */
export type BucketSum = { readonly bucket: number; readonly count: number; readonly sum: string };

export type HashedRow = RowDigest & { readonly hash: string; readonly keyHash: number };

/** What is compared of a table. */
export type View = {
  /** As the reader names it. */
  readonly table: string;
  readonly key: readonly string[];
  /** `isConverted`: the other table has another type, so the values are compared as JSON. */
  readonly columns: readonly { readonly name: string; readonly isConverted: boolean }[];
  /** The digest of a row is the JSON list of its values. */
  readonly givesValues?: boolean;
  /** A value of these columns is put into a list, which tells JSON null from SQL null. */
  readonly wrapped?: ReadonlySet<string>;
  /** The conversions by column. A reader returns these keys and values in the terms of the source. */
  readonly conversions?: ReadonlyMap<string, ColumnConversion>;
  /**
   * The columns that the server hashes, in the same order for both tables. They include the key. Without any, a hash
   * covers `columns`, and is comparable only within a dialect.
   */
  readonly texts?: ReadonlyMap<string, CommonText> | undefined;
};

export type RowDigest = {
  readonly key: Key;
  readonly digest: string;
  /** Changes with every write of the row. */
  readonly version?: string;
};

/** Each call sees the table as it is then, and holds nothing afterwards. */
export interface RowReader {
  /** Digests and checksums are comparable within a dialect. */
  readonly dialect: string;
  /** Types by name; empty if there is no such table. */
  columns(table: string): Promise<ReadonlyMap<string, string>>;
  /** In the order of their keys. */
  list(view: View, slice: Slice, limit: number): Promise<readonly RowDigest[]>;
  find(view: View, keys: readonly Key[]): Promise<readonly (RowDigest | undefined)[]>;
  /** The key that ends the first `count` rows of a range; undefined if there are fewer. */
  endOfRange?(view: View, range: KeyRange, count: number): Promise<Key | undefined>;
  /** Sums the hashes of the rows in each of `bucketCount` buckets. */
  sumHashes?(view: View, range: KeyRange, bucketCount: number): Promise<readonly BucketSum[]>;
  /** Lists rows with the hashes that `sumHashes` would add: the first by their keys, or without a limit all in any order. */
  listHashed?(view: View, slice: Slice, limit?: number): Promise<readonly HashedRow[]>;
  /** Returns a condition in SQL for the rows with these keys. It names no table. */
  whereKeys?(view: View, keys: readonly Key[]): Promise<string>;
  /** Passes the digests of all rows, which need no key. */
  scan?(view: View, take: (digests: readonly string[]) => Promise<void>): Promise<void>;
  /** Returns each value as the column's type writes it, without rounding. A value that it refuses stays. */
  parse?(table: string, column: string, values: readonly string[]): Promise<readonly string[]>;
}

/** A sink that applies changes to tables. */
export interface Replica {
  readonly creates: boolean;
  /** The table for changes with this metadata; undefined if that depends on more. */
  locate(metadata: ReadonlyMap<string, string>): string | undefined;
  /** Reads what the database has for changes with this metadata and shape. `table`: the name that a plan has found. */
  describe(
    metadata: ReadonlyMap<string, string>,
    shape: Shape,
    signal: AbortSignal,
    table?: string,
  ): Promise<TargetLayout>;
  /** Finds what would stop the rows of a table. It writes nothing. */
  plan(
    metadata: ReadonlyMap<string, string>,
    readSent: () => Promise<SentTable>,
    signal: AbortSignal,
  ): Promise<TargetTablePlan>;
  /** Returns the keys of the option `convert` that select no column of the table. */
  findUnused(sent: SentTable): readonly string[];
  reader(signal: AbortSignal): RowReader;
  /** For each sink of a mirror, the tables that it has filled in this database, by `conveyor_tables`. */
  tablesOf(sinks: readonly MirrorSink[], signal: AbortSignal): Promise<readonly string[][]>;
}

/** A table of the source as it reaches a sink. */
export type SentTable = {
  readonly sqlName: string;
  readonly metadata: ReadonlyMap<string, string>;
  readonly shape: Shape;
  /** A transform can add fields that the shape lacks. */
  readonly isTransformed: boolean;
};

/** An entry of the option `convert` that settles all columns of one kind. */
export type Shortcut = {
  readonly entry: string;
  /** What must be true of the columns, to follow "if". */
  readonly condition: string;
};

export type TargetObstacle = {
  /** The problem and its remedy. */
  readonly text: string;
  /** The obstacle stops every record of the table, every row, or the rows with a value in one of these fields. */
  readonly stops: "records" | "rows" | readonly string[];
  /** Narrows the values in those fields to the ones that it stops. */
  readonly isWrong?: (json: string) => boolean;
  readonly shortcut?: Shortcut | undefined;
};

/** The foreign keys of a target that fire, since the sink's role cannot turn them off. */
export type FiringKeys = {
  readonly tableId: string;
  /** The statement that lets the role turn them off. */
  readonly grant: string;
  readonly keys: readonly {
    readonly parentId: string;
    readonly columns: readonly string[];
    readonly parentColumns: readonly string[];
    /** The statements that remove the key, and add it again. */
    readonly drop: string;
    readonly restore: string;
  }[];
};

export type TargetTablePlan = {
  readonly obstacles: readonly TargetObstacle[];
  readonly firing?: FiringKeys | undefined;
};

/** `table`: the option, as it is written. */
export type MirrorSink = { readonly pipelineId: string; readonly table: string };

/** A table of a source of changes. */
export type MirroredTable = {
  /** For messages, and for the source's reader. */
  readonly sqlName: string;
  readonly schema: string;
  readonly name: string;
  /** The shape has only the names of the fields, since their types cost a query. */
  readonly shape: Shape;
  readonly readFields: () => Promise<readonly Field[]>;
};

/** Asks a source to read a table again, or only the rows with `keys`, which are as in its records. */
export type ReadRequest = {
  readonly schema: string;
  readonly name: string;
  readonly keys?: readonly string[] | undefined;
};

/** A source of changes, on any node. */
export interface MirrorSource {
  readonly reader: RowReader;
  tables(): Promise<readonly MirroredTable[]>;
  /** The selected tables that the last call of `tables` has left out, and why. */
  readonly skipped: readonly { readonly sqlName: string; readonly problem: string }[];
  /** Set by `tables`: the entries of `exclude` that match no table. */
  readonly unusedExcludes?: readonly string[] | undefined;
  /** Set by `tables` if the database may hide selected ones, with the remedy. */
  readonly whyHidden?: string | undefined;
  /** Resolves when the request is durable. The running source carries it out between its changes. */
  request(request: ReadRequest): Promise<void>;
  /** Returns a test for positions that are after all changes so far, and have all rows of `table`. */
  barrier(table: MirroredTable): Promise<(position: Uint8Array) => boolean>;
}

/** A conversion that the sink applies to a column. The functions take and return expressions in the sink's SQL. */
export type ColumnConversion = {
  /** The name in the option `convert`, such as `microseconds`. */
  readonly name: string;
  /** The type of a new column. */
  readonly type: string;
  readonly toTarget: (sql: string) => string;
  readonly toSource: (sql: string) => string;
  /** How values are compared if `toSource` does not restore them. Bytes use `toSource` only in a key. */
  readonly compares?: "number" | "json" | "bytes" | "bytes or hex" | "without nul" | undefined;
};

export type TargetColumn = {
  readonly name: string;
  /** The type as `RowReader.columns` names it. */
  readonly typeName: string;
  /** The type of its values; undefined if no `FieldType` describes them. */
  readonly type: FieldType | undefined;
  /** A time without a zone is not taken for UTC. */
  readonly hasOtherZone: boolean;
  /** The column stores -0.0 as 0. */
  readonly lacksNegativeZero?: boolean | undefined;
  /** What the user has allowed the sink to do with a value of the source. It takes and returns JSON. */
  readonly change?: ((json: string) => string) | undefined;
  /** The conversion that its values have had. */
  readonly conversion: ColumnConversion | undefined;
  /** Why the column may give the source's values another meaning. */
  readonly problem: string | undefined;
};

/** The table of a sink as its database has it. Names can have another letter case than those of the source. */
export type TargetLayout = {
  readonly table: string;
  readonly exists: boolean;
  /** The column of each field, if there is one, and the conversion that the column has or is to get. */
  readonly fields: ReadonlyMap<string, {
    readonly column: TargetColumn | undefined;
    readonly conversion: ColumnConversion | undefined;
  }>;
  /** The generated columns that no field is meant for. */
  readonly computed: readonly TargetColumn[];
};

/** The table of one sink for one table of the source. */
export type TargetTable = {
  readonly stageId: string;
  readonly table: string;
  readonly creates: boolean;
  /** Names in the sink by those in the source, for the fields that no transform changes. */
  readonly names: ReadonlyMap<string, string>;
  /** Whether the sink gets the records of the source as they are. */
  readonly isDirect: boolean;
  /** Why its rows need not equal those of the source. */
  readonly obstacle: string | undefined;
  /** Another pipeline that writes to the table. */
  readonly sharedWith: string | undefined;
  readonly read: <T>(task: (reader: RowReader) => Promise<T>) => Promise<T>;
  /** Asks the sink's database for the names that a reader needs. */
  readonly find: () => Promise<FoundTable>;
  /** See `Replica` for these two. */
  readonly plan: () => Promise<TargetTablePlan>;
  readonly findUnused: () => Promise<readonly string[]>;
};

/** A target table with the names that its database has. */
export type FoundTable = TargetTable & Pick<TargetLayout, "exists" | "computed"> & {
  /** The columns that exist, by the names in the source. */
  readonly columns: ReadonlyMap<string, TargetColumn>;
  /** The conversions that columns have or are to get, by the names in the source. */
  readonly conversions: ReadonlyMap<string, ColumnConversion>;
  /** The types of the source's fields. */
  readonly sourceTypes: ReadonlyMap<string, FieldType>;
};

/** What a comparison needs of a target table. */
export type CopiedTable = Pick<
  FoundTable,
  | "table"
  | "exists"
  | "creates"
  | "obstacle"
  | "names"
  | "columns"
  | "computed"
  | "sourceTypes"
  | "read"
>;

/** The sinks of a pipeline that apply changes. */
export interface TargetTables extends AsyncDisposable {
  /** A string says why the table of a sink is not known. */
  of(table: MirroredTable): Promise<readonly (TargetTable | string)[]>;
}

/** What the sinks of a pipeline make of its changes. */
export type ChangeSinks = {
  /** One applies them to tables. */
  readonly hasReplica: boolean;
  /** One writes them to files, from which a query gives the table. */
  readonly hasLog: boolean;
  /** One writes them to Parquet files as plain rows. */
  readonly hasPlainFiles: boolean;
};

/** What a node lends the steps of a mirror. */
export interface MirrorAccess {
  sinksOf(pipelineId: string): ChangeSinks;
  /** Returns a text that changes with every edit of the pipeline. */
  versionOf(pipelineId: string): string;
  /** Returns a test for the tables that the source excludes now; undefined if it has no such option. */
  exclusionOf(
    sourceId: string,
  ): ((table: Pick<MirroredTable, "schema" | "name">) => boolean) | undefined;
  openTargetTables(pipelineId: string, signal: AbortSignal): TargetTables;
  /** Whether the record is a change that later ones may have passed. */
  isReplayed(record: StepRecord): boolean;
  request(sourceId: string, requests: readonly ReadRequest[], signal: AbortSignal): Promise<void>;
  /** Undefined unless it is a source of changes. */
  withMirrorSource<T>(
    sourceId: string,
    signal: AbortSignal,
    task: (mirrorSource: MirrorSource) => Promise<T>,
  ): Promise<T | undefined>;
}
