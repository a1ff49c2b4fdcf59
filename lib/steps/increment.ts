/** What `copy --data-dir` exchanges with its source and its sink. */
import type { Millis, ProblemCode, Warning } from "../base/mod.ts";
import type { RecordList, StepRecord, StepResult } from "../model/record/mod.ts";
import type { LoadSession } from "./capabilities/target.ts";
import type { FileLoad, Load, TableLoad } from "./loads.ts";
import type { InputTable } from "./plan/facts.ts";
import type { Ranges } from "./ranges.ts";
import type { PartitionRead, ResumePoint } from "./source_run.ts";

/** A copy of files is one job. A copy of tables has one job that holds the snapshot, and runs another for each table. */
export type Increment =
  | { readonly kind: "files"; readonly night: FileIncrement; readonly writes: LoadWrites }
  | { readonly kind: "tables"; readonly night: TableIncrement; readonly writes?: never }
  | {
    readonly kind: "table";
    readonly input: InputTable;
    readonly read: (read: PartitionRead) => Promise<void>;
    readonly writes: LoadWrites | undefined;
  };

export type NightRules = {
  /** Whether the target is a database. */
  readonly isDatabase: boolean;
  readonly key: readonly string[];
  readonly hasAppend: boolean;
  readonly hasSeveralTables: boolean;
  /** Whether tables of one name in different schemas have different targets. */
  readonly namesSchemas: boolean;
  /** The values of `--cursor`. */
  readonly cursors: readonly { readonly table?: string; readonly columns: readonly string[] }[];
  readonly overlapMs: Millis;
  readonly timeoutMs: Millis;
};

/** The records of one push, and what they change in their entry. A part without records marks an end. */
export interface LoadPart<L extends Load = Load> {
  readonly id: string;
  readonly count: number;
  /** `indexes` counts the records of the part from 1. */
  onWritten?(load: L, indexes: Ranges): L;
  /** All earlier parts, and the first `count` records, are written or dead letters. */
  onSettled(load: L, count: number): L;
  /** Returns the metadata `load` of the dead letter of a record. */
  stampOf?(index: number, payload: Uint8Array): string;
}

/** Returns the number after which the records of the part must be counted. */
export type AddPart<L extends Load> = (part: LoadPart<L>) => bigint;

/** What 0.6.0 has kept in its data directory. */
export type EarlierProgress = {
  /** FROM, as it was written then. */
  readonly from: string;
  /** By partition. `written` is the highest number in the target, which differs after a kill or a restore. */
  readonly points: ReadonlyMap<number, ResumePoint & { readonly written?: bigint | undefined }>;
  /** Whether the target was restored, so that it has only the rows up to `written`. */
  readonly isRestored: boolean;
  /** The files and objects that runs without a key have begun to load. */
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
    | "failed";
  readonly rows?: number | undefined;
  readonly dead?: number | undefined;
};

interface IncrementalLoad<L extends Load> {
  readonly rules: NightRules;
  /** Reads the list, and returns the entries of the source. Throws PermanentError. */
  open(convert: (earlier: EarlierProgress) => readonly L[]): Promise<readonly L[]>;
  addResult(result: LoadResult): void;
  /** Makes the run end with an error, without stopping it. */
  addError(text: string, code?: ProblemCode): void;
}

export interface FileIncrement extends IncrementalLoad<FileLoad> {
  /** The entry is stored with the next rows. `start` is the offset from which its file is read now. */
  put(load: FileLoad, start?: number): void;
  readonly addPart: AddPart<FileLoad>;
  /** The files that the list had at the end of the last run, in their order, with the start of their digests. */
  listLastFiles(): readonly (readonly [name: string, digest: string])[];
  /** Returns the records of a file that wait in the file of dead letters. */
  findDeadLetters(id: string): Promise<Ranges>;
}

export type TableJob = {
  /** The entry before the first row. */
  readonly load: TableLoad;
  readonly input: InputTable;
  readonly key: readonly string[];
  readonly replaces: boolean;
  readonly read: (read: PartitionRead, addPart: AddPart<TableLoad>) => Promise<void>;
};

export type TableOutcome = {
  /** Whether the target cannot be replaced, since another table refers to it. No row was read then. */
  readonly isReferred: boolean;
  readonly errors: readonly Warning[];
  readonly rows: number;
  readonly dead: number;
};

export interface TableIncrement extends IncrementalLoad<TableLoad> {
  /** Returns the targets that differ from what the last run has left. */
  findChangedTargets(): Promise<ReadonlyMap<string, "empty" | "changed">>;
  readTargetColumns(name: string): Promise<readonly string[] | undefined>;
  /** Throws only if the whole run must end. */
  runTable(job: TableJob, signal: AbortSignal): Promise<TableOutcome>;
  /** Set with `--replay`. */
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
  /** False if the list is kept in the data directory. */
  readonly isInTarget: boolean;
  /** Returns results for the records of a call that must not be written; undefined if there are none. */
  admit(
    records: RecordList,
    transact: (body: (session: LoadSession) => Promise<void>) => Promise<void>,
  ): Promise<readonly (StepResult | undefined)[] | undefined>;
  /** The sink calls the returned function after the commit. */
  note(session: LoadSession, written: WrittenRecords): Promise<() => void>;
}
