import type { Millis, Revision } from "../../../base/mod.ts";
import type { PipelineSpec } from "../../../model/pipeline/mod.ts";

/** Immutable: every change replaces the whole record. */
export type Pipeline = {
  readonly spec: PipelineSpec;
  /** Starts at 1; incremented by every change, including enabling and disabling. */
  readonly version: number;
  /** Wall-clock times of the leader. */
  readonly createdAt: Millis;
  readonly updatedAt: Millis;
  /** The revision of the last change of this record. */
  readonly modifiedRevision: Revision;
  readonly pauses: Pauses;
  /** Distinguishes pipelines that have had the same id. Undefined before `CREATION_REVISIONS_VERSION`. */
  readonly createdRevision?: Revision | undefined;
};

/** By stage; `WHOLE_PIPELINE` pauses all of them. */
export type Pauses = ReadonlyMap<string, Pause>;

export type Pause = { readonly reason: string; readonly since: Millis };

export const WHOLE_PIPELINE = "";

export const NO_PAUSES: Pauses = new Map();

/** Why records do not enter the stage; undefined if it is not paused. */
export function getPause({ pauses }: Pipeline, stageId: string): Pause | undefined {
  return pauses.get(WHOLE_PIPELINE) ?? pauses.get(stageId);
}

/** A change of one pipeline. A command causes at most one. */
export type PipelineChange = {
  /** Undefined if the pipeline was deleted. */
  readonly pipeline: Pipeline | undefined;
  /** Undefined if the pipeline is new. */
  readonly previous: Pipeline | undefined;
};
