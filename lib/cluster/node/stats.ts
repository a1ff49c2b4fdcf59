/** Counters and gauges of a node, for metrics. Cheap to read, whatever the size of the state. */
import type { LogIndex, Millis, NodeId, Term } from "../../base/mod.ts";
import type { ServiceCount, StateSizes } from "../state/mod.ts";

/** Another member as seen by the leader. */
export type PeerStats = {
  readonly nodeId: NodeId;
  /** Entries of the leader's log that the member has not confirmed. */
  readonly lagEntries: number;
  readonly sinceLastContactMs: Millis;
  /** Of a heartbeat; undefined before the first reply. */
  readonly roundTripMs: Millis | undefined;
};

export type RaftStats = {
  readonly hasLeader: boolean;
  readonly isLeader: boolean;
  readonly term: Term;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** How often a different leader has become known. */
  readonly leaderChanges: number;
  readonly voters: number;
  /** Including this node; undefined unless it is the leader. */
  readonly healthyVoters: number | undefined;
  /** Empty unless this node is the leader. */
  readonly peers: readonly PeerStats[];
};

/** Proposals that this node handled as the leader. */
export type ProposalStats = {
  readonly submitted: number;
  /** Rejected, or of unknown outcome. */
  readonly failed: number;
  readonly waitingCount: number;
  readonly waitingBytes: number;
};

export type SnapshotStats = {
  readonly taken: number;
  readonly received: number;
  readonly lastIndex: LogIndex;
  readonly lastBytes: number;
  /** Of the last snapshot that this process has taken; 0 if there is none. */
  readonly lastDurationMs: Millis;
};

/** Counted while this node was the leader. */
export type LeaseStats = {
  /** Current leases; 0 unless this node is the leader. */
  readonly active: number;
  readonly heartbeats: number;
  /** Leases that reached their TTL, which makes the service unhealthy. */
  readonly expired: number;
  /** Services removed because their lease stayed expired for another TTL. */
  readonly removed: number;
};

export type StateStats = {
  readonly services: readonly ServiceCount[];
  readonly groups: number;
  /** Groups that are moving partitions between members. */
  readonly rebalancingGroups: number;
  readonly pipelines: number;
  readonly enabledPipelines: number;
  /** Notices of vanished input, by pipeline. */
  readonly noticeCounts: ReadonlyMap<string, number>;
  readonly sidecars: number;
  /** Estimated memory size: the sum of `sizes`. */
  readonly bytes: number;
  readonly sizes: StateSizes;
  readonly maxBytes: number;
};

export type NodeStats = {
  readonly raft: RaftStats;
  readonly proposals: ProposalStats;
  readonly snapshots: SnapshotStats;
  readonly leases: LeaseStats;
  readonly state: StateStats;
  readonly serviceWatches: number;
  readonly assignmentWatches: number;
};
