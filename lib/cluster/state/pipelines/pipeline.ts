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
  /** Distinguishes pipelines that have had the same id. Undefined before feature version 6. */
  readonly createdRevision?: Revision | undefined;
  /** The oldest comes first. Undefined if there are none. */
  readonly partitionPauses?: readonly PartitionPause[] | undefined;
};

/** By stage; `WHOLE_PIPELINE` pauses all of them. */
export type Pauses = ReadonlyMap<string, Pause>;

export type Pause = { readonly reason: string; readonly since: Millis };

export type NamedPartition = {
  readonly sourceId: string;
  readonly partition: number;
  /** The name of its input, such as a file; "" if it is unknown. */
  readonly name: string;
};

/** The pipeline delivers no records of the partition, since too many have failed in the stage. */
export type PartitionPause = NamedPartition & Pause & { readonly stageId: string };

export const WHOLE_PIPELINE = "";

export const NO_PAUSES: Pauses = new Map();

/** Why records of some or all partitions do not enter the stage; undefined if none is paused. */
export function getPause(pipeline: Pipeline, stageId: string): Pause | undefined {
  const pauses = getStagePauses(pipeline);
  return pauses.get(WHOLE_PIPELINE) ?? pauses.get(stageId);
}

/** Returns `pauses`, and for each other stage the oldest pause of a partition. */
export function getStagePauses({ pauses, partitionPauses }: Pipeline): Pauses {
  if (partitionPauses === undefined) return pauses;
  const ofPartitions = partitionPauses.toReversed().map((it) => [it.stageId, it] as const);
  return new Map<string, Pause>([...ofPartitions, ...pauses]);
}

/** A change of one pipeline. A command causes at most one. */
export type PipelineChange = {
  /** Undefined if the pipeline was deleted. */
  readonly pipeline: Pipeline | undefined;
  /** Undefined if the pipeline is new. */
  readonly previous: Pipeline | undefined;
};
