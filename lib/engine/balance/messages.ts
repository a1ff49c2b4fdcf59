/** What the leader and the other nodes exchange about the plan. */
import type { Millis, NodeId, Revision } from "../../base/mod.ts";
import type { PartitionEpoch, PartitionId } from "../../cluster/state/mod.ts";
import type { NodeLoad, Standing } from "./core/mod.ts";

export type Move = PartitionEpoch & {
  readonly target: NodeId;
  /** The owner cannot run the partition. */
  readonly isRescue?: true;
};

/** A partition, under its public source, that has been blocked since it came from `target`. */
export type Return = PartitionId & { readonly target: NodeId };

export type OfferRequest = {
  readonly sourceIds: readonly string[];
  /** Set right before the transfer of partitions that flow. */
  readonly transfer?: { readonly from: NodeId; readonly partitions: readonly PartitionId[] };
};

export type MoveRequest = {
  readonly moves: readonly Move[];
  /** Voters that do not respond. The next owner has to do without their copies. */
  readonly absentVoters: readonly NodeId[];
};

export type AssignRequest = {
  /** With the epochs that the leader has found without a running owner. */
  readonly partitions: readonly PartitionEpoch[];
  readonly minRevision: Revision;
  /** Sources that no node can run. Their owner shows the reason. */
  readonly unrunnable?: readonly string[];
};

/** What only a node knows about its partitions. */
export type Workload = {
  /** False while the node starts, stops or leaves, or cannot store records. */
  readonly takesWork: boolean;
  /** Partitions of built-in sources that have ended, or whose input is gone. */
  readonly ended: readonly (readonly [sourceId: string, partitions: readonly number[]])[];
  readonly moving: readonly Move[];
  /** Partitions that could not move a moment ago. */
  readonly staying: readonly PartitionId[];
  readonly load?: NodeLoad;
  readonly standing?: Standing;
  /** The pipelines that the node cannot run. */
  readonly unfit?: readonly string[];
  readonly returning?: readonly Return[];
};

export type WorkloadReport = Workload & { readonly nodeId: NodeId };

/** Why a node gets less work. */
export type NodeProblems = {
  readonly crashCount: number;
  /** The rest of the wait after its crashes. */
  readonly waitMs: Millis;
  readonly unfit: readonly (readonly [pipelineId: string, reason: string])[];
};
