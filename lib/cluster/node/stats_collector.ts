import type { Clock, LogIndex, Millis } from "../../base/mod.ts";
import type { RaftCore, SnapshotMeta } from "../raft/mod.ts";
import { getStateBytes, getStateSizes } from "../state/mod.ts";
import type { StoredSnapshot } from "../storage/mod.ts";
import type { Applier } from "./consensus/applier.ts";
import type { Leadership } from "./consensus/leadership.ts";
import type { PeerHealth } from "./consensus/peer_health.ts";
import type { ProposalQueue } from "./consensus/proposal_queue.ts";
import { RoundTrips } from "./consensus/round_trips.ts";
import type { LeaseManager } from "./leases/lease_manager.ts";
import type { NodeStats, PeerStats, RaftStats, SnapshotStats, StateStats } from "./stats.ts";
import type { AssignmentHub } from "./watches/assignment_hub.ts";
import type { WatchHub } from "./watches/watch_hub.ts";

export type StatsSources = {
  readonly core: Pick<
    RaftCore,
    "status" | "membership" | "commitIndex" | "lastPosition" | "peers"
  >;
  readonly clock: Clock;
  readonly peerHealth: PeerHealth;
  readonly applier: Applier;
  readonly leadership: Leadership;
  readonly proposals: ProposalQueue;
  readonly leases: LeaseManager;
  readonly serviceWatches: WatchHub;
  readonly assignmentWatches: AssignmentHub;
  readonly maxStateBytes: number;
  /** The snapshot that the node started from. */
  readonly snapshot: StoredSnapshot | undefined;
};

/** Collects the node's stats from its components, and counts snapshots and round trips itself. */
export class StatsCollector {
  readonly roundTrips: RoundTrips;
  #snapshots: SnapshotStats;

  constructor(private readonly sources: StatsSources) {
    this.roundTrips = new RoundTrips(sources.clock);
    const { position, bytes } = sources.snapshot ?? { position: { index: 0 }, bytes: 0 };
    this.#snapshots = {
      taken: 0,
      received: 0,
      lastIndex: position.index,
      lastBytes: bytes,
      lastDurationMs: 0,
    };
  }

  onSnapshotTaken({ position, bytes }: StoredSnapshot, lastDurationMs: Millis): void {
    const taken = this.#snapshots.taken + 1;
    const lastIndex: LogIndex = position.index;
    this.#snapshots = { ...this.#snapshots, taken, lastIndex, lastBytes: bytes, lastDurationMs };
  }

  onSnapshotRestored({ position }: SnapshotMeta): void {
    const received = this.#snapshots.received + 1;
    this.#snapshots = { ...this.#snapshots, received, lastIndex: position.index };
  }

  collect(): NodeStats {
    const { proposals, leases, serviceWatches, assignmentWatches } = this.sources;
    return {
      raft: this.#raft(),
      proposals: proposals.stats,
      snapshots: this.#snapshots,
      leases: leases.stats,
      state: this.#state(),
      serviceWatches: serviceWatches.size,
      assignmentWatches: assignmentWatches.size,
    };
  }

  #raft(): RaftStats {
    const { core, peerHealth, applier, leadership } = this.sources;
    const { status, membership, lastPosition, commitIndex } = core;
    const isLeader = status.role === "leader";
    const voters = new Set(
      (membership?.members ?? []).filter(({ voter }) => voter).map(({ id }) => id),
    );
    const peers = core.peers().map(({ id, matchIndex }): PeerStats => ({
      nodeId: id,
      lagEntries: Math.max(0, lastPosition.index - matchIndex),
      sinceLastContactMs: peerHealth.sinceLastContactMs(id),
      roundTripMs: this.roundTrips.lastMs(id),
    }));
    const unhealthyVoters = peers.filter(({ nodeId }) =>
      voters.has(nodeId) && !peerHealth.isHealthy(nodeId)
    );
    return {
      hasLeader: status.leader !== undefined,
      isLeader,
      term: status.term,
      commitIndex,
      appliedIndex: applier.index,
      lastIndex: lastPosition.index,
      leaderChanges: leadership.changeCount,
      voters: voters.size,
      healthyVoters: isLeader ? voters.size - unhealthyVoters.length : undefined,
      peers,
    };
  }

  #state(): StateStats {
    const { state } = this.sources.applier;
    let enabledPipelines = 0;
    for (const { spec } of state.pipelines.values()) enabledPipelines += spec.enabled ? 1 : 0;
    return {
      services: state.services.counts(),
      groups: state.groups.size,
      rebalancingGroups: state.groups.rebalancing.size,
      pipelines: state.pipelines.size,
      enabledPipelines,
      noticeCounts: new Map(state.notices.values().map((it) => [it.pipelineId, it.count])),
      sidecars: state.sidecars.size,
      bytes: getStateBytes(state),
      sizes: getStateSizes(state),
      maxBytes: this.sources.maxStateBytes,
    };
  }
}
