/** How a pipeline is run, and what a job adds. */
import type { Advice } from "./advice.ts";
import type { RecordList } from "../model/record/mod.ts";
import type { KeptKeys } from "./capabilities/keys.ts";
import type { JobOutput, JobSink, OpenSink } from "./capabilities/target.ts";
import type { Increment, LoadWrites } from "./increment.ts";
import type { InputStream } from "./input_stream.ts";
import type { Notice } from "./notice.ts";
import type { DeclaredTables } from "./plan/facts.ts";
import type { TablePlan } from "./plan/plan.ts";

export type Mode =
  /** A node runs the pipeline without an end: sources wait for new input. */
  | { readonly kind: "node"; readonly job?: never }
  /** `test` or the web editor runs it on samples. No sink is opened. */
  | { readonly kind: "trial"; readonly job?: never }
  /** A job with a data directory runs it. The next run continues where this one ends. */
  | { readonly kind: "continuing_job"; readonly job: JobContext }
  /** A job in memory runs it. Every run reads the whole input. */
  | { readonly kind: "whole_job"; readonly job: JobContext };

export const ON_NODE: Mode = { kind: "node" };
export const IN_TRIAL: Mode = { kind: "trial" };

/** Whether a source stops at the current end of its input, instead of waiting for more. */
export function endsWithInput(mode: Mode): boolean {
  return mode.kind !== "node";
}

/** Whether no run of the job continues the work of an earlier one. */
export function startsAfresh(mode: Mode): boolean {
  return mode.kind === "whole_job";
}

type StageInMode = { readonly mode: Mode; readonly pipelineId: string; readonly stageId: string };

export function incrementOf({ mode, pipelineId, stageId }: StageInMode): Increment | undefined {
  return mode.job?.incrementOf?.(pipelineId, stageId);
}

export function loadWritesOf({ mode, pipelineId, stageId }: StageInMode): LoadWrites | undefined {
  return mode.job?.loadWritesOf?.(pipelineId, stageId);
}

/** A text that a stage keeps in the data directory of a job. */
export type KeptText = {
  /** Undefined in the first run. */
  readonly earlier: string | undefined;
  /** Resolves when the text is on disk. */
  save(text: string): Promise<void>;
};

/** What `once` and `copy` provide to steps and to the engine. */
export type JobContext = {
  readonly standardInput?: InputStream;
  /** Set by a command whose user has written no manifest. */
  readonly advice?: Advice | undefined;
  /** Returns the store for the keys of a stage; undefined if they end with the job. */
  readonly keptKeys?: (pipelineId: string, stageId: string) => KeptKeys | undefined;
  /** Returns the store for the types that a source has detected; undefined if they end with the job. */
  readonly keptTypes?: (pipelineId: string, stageId: string) => KeptText | undefined;
  /** Whether a sink of the pipeline replaces rows by their key, so that the order of files decides which row stays. */
  readonly hasKey?: (pipelineId: string) => boolean;
  /** Returns the list of loads of a source, if it has one. */
  readonly incrementOf?: (pipelineId: string, stageId: string) => Increment | undefined;
  /** Returns the part of a sink in the list of loads of its only source. */
  readonly loadWritesOf?: (pipelineId: string, stageId: string) => LoadWrites | undefined;
  /** The engine calls it before it sends records to a stage or a dead-letter sink. */
  readonly onCall?: (serviceName: string, records: RecordList) => void;
  /** The engine calls it for each built-in sink that it opens, and delivers to the result. */
  readonly addSink?: (
    pipelineId: string,
    stageId: string,
    sink: JobSink,
    open: OpenSink,
  ) => JobSink;
  /** Registers what a sink writes at the end of the job. */
  readonly addOutput?: (pipelineId: string, stageId: string, output: JobOutput) => void;
  /**
   * A source calls it with all tables that it knows, before their first record. The sinks then make their plans, and can
   * refuse to write. Returns the plan of a sink that the source feeds directly. Throws PermanentError.
   */
  readonly declare?: (
    pipelineId: string,
    stageId: string,
    input: DeclaredTables,
  ) => Promise<readonly TablePlan[]>;
  /** A source that continues at a position calls it first. Throws PermanentError if a target has lost all its rows. */
  readonly checkTargets?: (pipelineId: string) => Promise<void>;
  /** A source calls it after `declare`, before it reads records. In a dry run, it throws when the job has ended. */
  readonly waitForStart?: () => Promise<void>;
  /**
   * Writes the dead letters so far to the rejects. Returns false while the finished records of the pipeline can still
   * be lost, since a sink writes them at the end of the job.
   */
  readonly secureFinished?: (pipelineId: string) => Promise<boolean>;
  /** Runs `task` when the delivery has stopped, and the outputs are written or discarded. Its error fails the job. */
  readonly atEnd?: (pipelineId: string, stageId: string, task: () => Promise<void>) => void;
  /** Whether the job delivers dead letters again. No source then declares its tables. */
  readonly isReplay?: boolean;
  /** Whether the job ends with its plans. No sink may then get a record. */
  readonly isDryRun?: boolean;
  /** The engine calls it for every notice that a stage reports. */
  readonly onNotice?: (pipelineId: string, stageId: string, notice: Notice) => void;
  /** Reports that a transform or sink has thrown PermanentError. */
  readonly onPermanentError?: (pipelineId: string, stageId: string, message: string) => void;
};
