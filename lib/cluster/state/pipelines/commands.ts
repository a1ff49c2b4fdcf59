/** Commands that change pipelines, and their results. Their specs are validated before. */
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";
import type { NamedPartition } from "./pipeline.ts";

/**
 * Adds a pipeline, at version 1. Changes nothing if it exists and differs at most in its metadata.
 * Errors: `already_exists`, `resource_exhausted` (limit of pipelines reached).
 */
export type CreatePipeline = { readonly type: "create_pipeline"; readonly spec: PipelineSpec };

/**
 * Replaces the pipeline with the spec's id and increments its version if that changes anything.
 * Errors: `not_found`, `aborted` (the version is not the expected one).
 */
export type UpdatePipeline = {
  readonly type: "update_pipeline";
  readonly spec: PipelineSpec;
  /** 0 for any. */
  readonly expectedVersion: bigint;
};

/**
 * Removes a pipeline.
 * Errors: `not_found`, `aborted` (the version is not the expected one), `failed_precondition` (it
 * is enabled, and `force` is not set).
 */
export type DeletePipeline = {
  readonly type: "delete_pipeline";
  readonly pipelineId: string;
  /** Allows removing an enabled pipeline. */
  readonly force: boolean;
  /** 0 for any. */
  readonly expectedVersion: bigint;
};

/**
 * Enables or disables a pipeline, and increments its version if that changes anything.
 * Errors: `not_found`.
 */
export type SetPipelineEnabled = {
  readonly type: "set_pipeline_enabled";
  readonly pipelineId: string;
  readonly enabled: boolean;
};

/**
 * Pauses the delivery of a pipeline or of one stage, until `resume_pipeline`. Changes neither the
 * spec nor the version, and an update does not end it. Pausing again keeps the first reason.
 * Errors: `not_found` (no such pipeline or stage).
 */
export type PausePipeline = {
  readonly type: "pause_pipeline";
  readonly pipelineId: string;
  /** "" for the whole pipeline. */
  readonly stageId: string;
  /** Such as "1000 dead letters in a row"; "" for a pause by an operator. */
  readonly reason: string;
  /** Pauses only this partition, unless `PIPELINE_LIMITS.pausedPartitions` are paused already. */
  readonly only?: NamedPartition | undefined;
};

/**
 * Ends the pauses of one stage and of its partitions, or all pauses of a pipeline.
 * Errors: `not_found` (no such pipeline or stage), `failed_precondition` (one stage of a pipeline
 * that is paused as a whole).
 */
export type ResumePipeline = {
  readonly type: "resume_pipeline";
  readonly pipelineId: string;
  /** "" for all pauses. */
  readonly stageId: string;
};

export type PipelineCommand =
  | CreatePipeline
  | UpdatePipeline
  | DeletePipeline
  | SetPipelineEnabled
  | PausePipeline
  | ResumePipeline;

/** Result of the commands that store a pipeline. */
export type PipelineVersion = { readonly pipelineVersion: number };
