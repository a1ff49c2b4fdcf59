/** What a job gives to its loads. */
import type { Clock, Message, Millis, Problem, Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { RecordStore } from "../../cluster/storage/mod.ts";
import type { RecordRouter, WriteGate } from "../../engine/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type { Advice, StageProblem } from "../../steps/mod.ts";
import type { NamedOptions } from "./problems.ts";
import type { RejectPlace } from "./reject_place.ts";

export type JobSettings = {
  readonly dataDir: string | undefined;
  readonly input: JobInput;
  readonly isFromStart: boolean;
  readonly rejects: Rejects | undefined;
  /** For how long a stage may be blocked. */
  readonly timeoutMs: Millis;
  readonly listener: LoadListener;
  readonly advice?: Advice | undefined;
  readonly beforeWrite?: WriteGate | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
};

export type Job = JobSettings & {
  readonly node: JobStores;
  /** Whether the records of this run are the dead letters of earlier ones. No source is read then. */
  readonly replaysLetters: boolean;
  /** Aborted when the job stops reading. */
  readonly signal: AbortSignal;
};

/** The state and the records of the node that runs the job. */
export type JobStores = {
  /** The pipelines as they are stored. */
  readonly specs: readonly PipelineSpec[];
  /** The pipelines of the data directory before this run, by id; also those of other jobs. */
  readonly earlierSpecs: ReadonlyMap<string, PipelineSpec>;
  readonly plane: ControlPlane;
  readonly store: RecordStore;
  readonly records: RecordRouter;
};

/** What a run reads. */
export type JobInput =
  | { readonly kind: "sources" }
  /** Only as much as the plans need. Nothing is written. */
  | { readonly kind: "dry_run" }
  /** In place of the sources. `remove` gets the number of those that need not be kept any more. */
  | {
    readonly kind: "replay";
    readonly read: ReadRejects;
    /** Whether a record may overwrite a newer row. */
    readonly isForced: boolean;
    readonly remove: (count: number) => Promise<void>;
  };

/** The dead letters that their file had before this run. */
export type Rejects = {
  /** Whether they outlive the data directory, as those of a scheduled job do. */
  readonly areReplicated?: boolean;
  /** Returns the metadata `load` of each. */
  readStamps(pipelineId: string): Promise<readonly (string | undefined)[]>;
  remove(pipelineId: string, isRemoved: (index: number) => boolean): Promise<void>;
};

export type RejectedRecord = RejectPlace & {
  /** `FILE:LINE`. */
  readonly location: string;
  readonly pipelineId: string;
  /** An encoded `common.Record`. */
  readonly record: Uint8Array;
};

/** Reads the dead letters of the job's pipelines, each time from the first on. */
export type ReadRejects = () => AsyncGenerator<RejectedRecord>;

export type JobDeadLetter = RejectPlace & {
  /** A `router.DeadRecord` message. */
  readonly encoded: Uint8Array;
  /** The encoded `common.Record` of the dead letter; undefined if that is damaged. */
  readonly record: Uint8Array | undefined;
  readonly error: string;
  /** Is added to the metadata of the record. */
  readonly metadata?: Readonly<Record<string, string>>;
};

/** The output of a job. */
export interface LoadListener {
  /** Gets a problem that does not end the job, repeatedly while it stands. */
  onWarning(problem: StageProblem): void;
  /** Called repeatedly while a stage is blocked. If that ends the job, the result has it as an error. */
  onBlocked(problem: Problem): void;
  /** Gets a result that is no warning. */
  onNote(text: string, named?: NamedOptions): void;
  /** Gets the cause and options of an error, before a dead letter, a blockage or the result has its text. */
  onError(stageId: string, message: Message): void;
  /** The job deletes the dead letters from its store when this resolves. */
  onDeadLetters(letters: readonly JobDeadLetter[]): Promise<void>;
}
