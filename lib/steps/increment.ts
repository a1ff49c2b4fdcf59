/** What a job with a data directory exchanges with a source and a sink, to load only what the target lacks. */

import type { TableColumns } from "./capabilities/hides.ts";
import type { Millis, Problem, ProblemCode, Warning } from "../base/mod.ts";
import type { RecordList, SourceRecords, StepRecord, StepResult } from "../model/record/mod.ts";
import type { LoadChecks } from "./options/load_checks.ts";
import type { LoadSession } from "./capabilities/target.ts";
import type { FileLoad, Load, TableLoad } from "./loads.ts";
import type { InputTable } from "./plan/facts.ts";
import type { Ranges } from "./ranges.ts";
import type { ResumePoint } from "./source_run.ts";
import type { ListedTarget, SyncRound } from "./capabilities/sync_ports.ts";

export type Increment = FileIncrement | TableIncrement;

/** What the rest of its pipeline means for a source. */
export type LoadRules = {
  readonly checks: LoadChecks;
  /**
   * Whether the pipeline comes from `copy`, as its name or `loadChecks` shows. A copy reads its input again in place of storing waiting
   * records. Any other pipeline can also run on a node, so one table or query gives the same records as there.
   */
  readonly isCopy: boolean;
  /** Whether a step drops the records that earlier runs have had. */
  readonly dropsRepeats: boolean;
  /** The key by which all sinks update rows, if their options name one. */
  readonly key: readonly string[];
  /** Whether all sinks update rows, by `key` or by the key of the source's table. */
  readonly updates: boolean;
  /** Whether each table has targets of its own, which all sinks can replace. */
  readonly canReplace: boolean;
  /** Whether tables of one name in different schemas have different targets. */
  readonly namesSchemas: boolean;
  /** Whether an expression reads the name of a record's file, so that the rows of a copy can differ. */
  readonly readsFileNames: boolean;
  /** Whether the source has the option `sync`. */
  readonly syncs: boolean;
};

/** When the engine stores the records of a source: if they wait, before their delivery, or not at all. */
export type Storage = "late" | "first" | "never";

/** The records of one push, and what they change in their entry. A part without records marks an end. */
export interface LoadPart<L extends Load = Load> {
  readonly id: string;
  readonly count: number;
  /** `indexes` counts the records of the part from 1. */
  onWritten?(load: L, indexes: Ranges): L;
  /** All earlier parts, and the first `count` records, are finished. */
  onSettled(load: L, count: number): L;
  /** Returns the metadata `load` of the dead letter of a record. */
  stampOf?(index: number, payload: Uint8Array): string;
}

/** Returns the records of the part with their numbers and positions. The source must push them next. */
export type AddPart<L extends Load> = (part: LoadPart<L>, records?: SourceRecords) => SourceRecords;

/** The positions in a data directory that has no list of loads yet. */
export type EarlierProgress = {
  /** The paths of the source, as they were written then. */
  readonly paths: readonly string[];
  /** By partition. `written` is the highest number in the target, which differs after a kill or a restore. */
  readonly points: ReadonlyMap<number, ResumePoint & { readonly written?: bigint | undefined }>;
  /** Whether the target was restored, so that it has only the rows up to `written`. */
  readonly isRestored: boolean;
  /** The files and objects that copies of 0.6.0 without a key have begun to load. */
  readonly files: readonly { readonly name: string; readonly version?: number | undefined }[];
};

export type LoadResult = {
  readonly name: string;
  readonly action:
    | "new"
    | "continued"
    | "reread"
    | "replaced"
    | "replayed"
    | "unchanged"
    | "synced"
    | "equal"
    | "failed";
  /** The rows that a sync has found to differ. */
  readonly added?: number;
  readonly changed?: number;
  readonly deleted?: number;
  readonly rows?: number | undefined;
  readonly dead?: number | undefined;
};

interface IncrementalLoad<L extends Load> {
  readonly rules: LoadRules;
  readonly storage: Storage;
  /** Reads the list, and returns the entries of the source. Throws PermanentError. */
  open(convert: (earlier: EarlierProgress) => readonly L[]): Promise<readonly L[]>;
  readonly addPart: AddPart<L>;
  addResult(result: LoadResult): void;
  /** Makes the run end with an error, without stopping it. */
  addError(
    text: string,
    code?: ProblemCode,
    about?: Pick<Problem, "subject" | "failureKind">,
  ): void;
}

export interface FileIncrement extends IncrementalLoad<FileLoad> {
  readonly kind: "files";
  /** Whether the data directory has no earlier run of the source. */
  readonly isFirstRun: boolean;
  /** The entry is stored with the next rows. `start` is the offset from which its file is read now. */
  put(load: FileLoad, start?: number): void;
  /** The files that the list had at the end of the last run, in their order, with the start of their digests. */
  listLastFiles(): readonly (readonly [name: string, digest: string])[];
  /** Returns the records of a file that wait in the file of dead letters. */
  findDeadLetters(id: string): Promise<Ranges>;
}

/** A table that is about to be read. A sink with `createKey` updates its rows by the key of its shape. */
export type TableStart = {
  /** The entry before the first row. */
  readonly load: TableLoad;
  readonly input: InputTable;
  readonly replaces: boolean;
};

/** What has become of a table so far. */
export type TableOutcome = {
  /** Whether the target cannot be replaced, since another table refers to it. */
  readonly isReferred: boolean;
  /** A table with an error is not read further. The source adds its own. */
  readonly errors: Warning[];
  readonly rows: number;
  readonly dead: number;
};

export interface TableIncrement extends IncrementalLoad<TableLoad> {
  readonly kind: "tables";
  /** For how long a table may wait for a lock. */
  readonly timeoutMs: Millis;
  /** The source calls it for each table whose entry has values of these columns, before it starts any. */
  onCursor(table: TableColumns): void;
  /** Returns the ids of the entries whose targets differ from what the last run has left. */
  findChangedTargets(): Promise<ReadonlyMap<string, "empty" | "changed">>;
  /** Undefined unless the target has the columns of its source. */
  readTargetColumns(name: string): Promise<readonly string[] | undefined>;
  /**
   * Prepares the sinks for as many of the first tables as they can take together, and returns an outcome for each of those.
   * The source then pushes their rows, and calls `endTables`. Both throw only if the whole run must end.
   */
  startTables(tables: readonly TableStart[]): Promise<readonly TableOutcome[]>;
  /** Resolves when the rows are finished, and the outcomes are final. */
  endTables(): Promise<void>;
  /** As `startTables`, for tables that are synced. They need no list. */
  startSync(tables: readonly TableStart[]): Promise<SyncRound>;
  /** Returns the targets that no round has planned or filled. */
  listUnclaimed(): readonly ListedTarget[];
  /** Set if `--replay` reads the keys of dead letters again. */
  readonly replay: {
    readonly letters: readonly StepRecord[];
    /** Removes dead letters from their file. The rows of `deleted` are kept in another one. */
    remove(letters: readonly StepRecord[], deleted: readonly StepRecord[]): Promise<void>;
  } | undefined;
}

export type WrittenRecords = {
  readonly count: number;
  /** The records are in the order of their numbers. */
  readonly recordAt: (index: number) => StepRecord;
  readonly tables: readonly string[];
};

/** What a SQL sink calls, so that each transaction has both rows and their entries. */
export interface LoadWrites {
  readonly kind: Increment["kind"];
  readonly syncs: boolean;
  /** False if the list is kept in the data directory. */
  readonly isInTarget: boolean;
  /** Whether a sink counts the rows that repeat a key. The rows of a table do so only after a step. */
  readonly countsKeys: boolean;
  /** Whether `exactlyOnce` applies. It cannot if records are read again under new numbers. */
  readonly keepsNumbers: boolean;
  /** Returns results for the records of a call that must not be written; undefined if there are none. */
  admit(
    records: RecordList,
    transact: (body: (session: LoadSession) => Promise<void>) => Promise<void>,
  ): Promise<readonly (StepResult | undefined)[] | undefined>;
  /** The sink calls the returned function after the commit. */
  note(session: LoadSession, written: WrittenRecords): Promise<() => void>;
}
