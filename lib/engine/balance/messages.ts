/** What the leader and the other nodes exchange about the plan. Only sent from `BALANCE_VERSION` on. */
import type { NodeId, Revision } from "../../base/mod.ts";
import type { PartitionEpoch, PartitionId } from "../../cluster/state/mod.ts";

export type Move = PartitionEpoch & { readonly target: NodeId };

export type MoveRequest = {
  readonly moves: readonly Move[];
  /** Voters that do not respond. The next owner has to do without their copies. */
  readonly absentVoters: readonly NodeId[];
};

export type AssignRequest = {
  /** With the epochs that the leader has found without a running owner. */
  readonly partitions: readonly PartitionEpoch[];
  readonly minRevision: Revision;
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
};

export type WorkloadReport = Workload & { readonly nodeId: NodeId };
