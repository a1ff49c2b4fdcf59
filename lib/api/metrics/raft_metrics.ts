import type { NodeStats, PeerStats } from "../../cluster/node/mod.ts";
import { type MetricFamilies, type Sample, single } from "./metric_families.ts";

/** Returns undefined until the node has started. */
export type GetNodeStats = () => NodeStats | undefined;

export function addRaftMetrics(families: MetricFamilies, getStats: GetNodeStats): void {
  addRaftState(families, getStats);
  addProposals(families, getStats);
  addPeers(families, getStats);
  addSnapshots(families, getStats);
}

function addRaftState(families: MetricFamilies, getStats: GetNodeStats): void {
  const raft = () => getStats()?.raft;
  const flag = (value: boolean | undefined) => single(value ? 1 : 0);
  families.gauge({
    name: "conveyor_raft_has_leader",
    help: "1 if this node knows the leader, otherwise 0.",
    read: () => flag(raft()?.hasLeader),
  });
  families.gauge({
    name: "conveyor_raft_is_leader",
    help: "1 if this node is the leader, otherwise 0.",
    read: () => flag(raft()?.isLeader),
  });
  families.gauge({
    name: "conveyor_raft_term",
    help: "Current Raft term of this node.",
    read: () => single(raft()?.term),
  });
  families.gauge({
    name: "conveyor_raft_commit_index",
    help: "Index of the last log entry that this node knows to be committed.",
    read: () => single(raft()?.commitIndex),
  });
  families.gauge({
    name: "conveyor_raft_applied_index",
    help: "Index of the last applied log entry, which is the revision of this node's state.",
    read: () => single(raft()?.appliedIndex),
  });
  families.gauge({
    name: "conveyor_raft_last_index",
    help: "Index of the last entry in this node's log.",
    read: () => single(raft()?.lastIndex),
  });
  families.counter({
    name: "conveyor_raft_leader_changes_total",
    help: "Number of leader changes that this node has seen.",
    read: () => single(raft()?.leaderChanges ?? 0),
  });
  families.gauge({
    name: "conveyor_raft_voters",
    help: "Number of voting members.",
    read: () => single(raft()?.voters),
  });
  families.gauge({
    name: "conveyor_raft_healthy_voters",
    help: "Number of healthy voters, including the leader. Reported by the leader only.",
    read: () => single(raft()?.healthyVoters),
  });
}

function addProposals(families: MetricFamilies, getStats: GetNodeStats): void {
  const proposals = () => getStats()?.proposals;
  families.counter({
    name: "conveyor_raft_proposals_total",
    help: "Writes submitted to this node as the leader.",
    read: () => single(proposals()?.submitted ?? 0),
  });
  families.counter({
    name: "conveyor_raft_proposals_failed_total",
    help: "Submitted writes that were rejected or whose outcome is unknown.",
    read: () => single(proposals()?.failed ?? 0),
  });
  families.gauge({
    name: "conveyor_raft_proposals_waiting",
    help: "Writes that are not committed and applied yet.",
    read: () => single(proposals()?.waitingCount),
  });
  families.gauge({
    name: "conveyor_raft_proposals_waiting_bytes",
    help: "Size of the writes that are not committed and applied yet.",
    read: () => single(proposals()?.waitingBytes),
  });
}

function addPeers(families: MetricFamilies, getStats: GetNodeStats): void {
  const perPeer = (getValue: (peer: PeerStats) => number | undefined) => (): Sample[] =>
    (getStats()?.raft.peers ?? []).flatMap((peer): Sample[] => {
      const value = getValue(peer);
      return value === undefined ? [] : [[{ peer: String(peer.nodeId) }, value]];
    });
  const labels = ["peer"];
  families.gauge({
    name: "conveyor_raft_peer_round_trip_seconds",
    help:
      "Time between the last heartbeat to a member and its response. Reported by the leader only.",
    labels,
    read: perPeer(({ roundTripMs }) => roundTripMs === undefined ? undefined : roundTripMs / 1_000),
  });
  families.gauge({
    name: "conveyor_raft_peer_last_contact_seconds",
    help: "Time since the last response of a member. Reported by the leader only.",
    labels,
    read: perPeer(({ sinceLastContactMs }) => sinceLastContactMs / 1_000),
  });
  families.gauge({
    name: "conveyor_raft_peer_lag_entries",
    help: "Number of log entries that a member has not confirmed yet. Reported by the leader only.",
    labels,
    read: perPeer(({ lagEntries }) => lagEntries),
  });
}

function addSnapshots(families: MetricFamilies, getStats: GetNodeStats): void {
  const snapshots = () => getStats()?.snapshots;
  families.counter({
    name: "conveyor_snapshots_taken_total",
    help: "Snapshots that this node has taken of its state.",
    read: () => single(snapshots()?.taken ?? 0),
  });
  families.counter({
    name: "conveyor_snapshots_received_total",
    help: "Snapshots received from the leader because this node was too far behind.",
    read: () => single(snapshots()?.received ?? 0),
  });
  families.gauge({
    name: "conveyor_snapshot_last_index",
    help: "Index of the last log entry in the newest snapshot; 0 without a snapshot.",
    read: () => single(snapshots()?.lastIndex),
  });
  families.gauge({
    name: "conveyor_snapshot_last_size_bytes",
    help: "Size of the newest snapshot taken by this node.",
    read: () => single(snapshots()?.lastBytes),
  });
  families.gauge({
    name: "conveyor_snapshot_last_duration_seconds",
    help: "Time to take the newest snapshot, including pauses in which requests are served.",
    read: () => single(snapshots() && snapshots()!.lastDurationMs / 1_000),
  });
}
