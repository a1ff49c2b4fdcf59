import type { NodeId } from "../../base/mod.ts";
import { failAllForwardedReads, failTimedOutReads } from "./forwarded_reads.ts";
import { decodeMembership } from "./membership_codec.ts";
import type { Append, Heartbeat, MessageOf } from "./message.ts";
import type { Raft } from "./raft.ts";
import { failPendingReads } from "./reads.ts";
import type { Entry, SnapshotMeta } from "./types.ts";

/** Becomes (or stays) a follower of the current term. `leader` is undefined while it is unknown. */
export function becomeFollower(raft: Raft, leader: NodeId | undefined): void {
  if (raft.role.name === "leader") failPendingReads(raft, raft.role);
  if (raft.role.name !== "follower" || raft.role.leader !== leader) failAllForwardedReads(raft);
  raft.role = { name: "follower", leader, electionDeadline: raft.drawElectionDeadline() };
}

/** Resets the election timeout after a message from the leader of the current term. */
export function recordLeaderContact(raft: Raft, leader: NodeId): void {
  raft.lastLeaderContactAt = raft.now;
  failTimedOutReads(raft);
  if (raft.role.name === "follower" && raft.role.leader === leader) {
    raft.role.electionDeadline = raft.drawElectionDeadline();
  } else {
    becomeFollower(raft, leader);
  }
}

export function onAppend(raft: Raft, from: NodeId, message: Append): void {
  const { term } = raft;
  const { prev, round } = message;
  if (prev.index < raft.log.commitIndex) {
    // Committed entries cannot conflict, so the whole committed log matches.
    const match = raft.log.commitIndex;
    raft.sendAfterPersist(from, { type: "append_accepted", term, match, round });
    return;
  }
  if (!raft.log.matches(prev)) {
    const hint = raft.log.findLastWithTermAtMost(prev.index, prev.term);
    raft.send(from, { type: "append_rejected", term, prev: prev.index, hint, round });
    return;
  }
  const match = prev.index + message.entries.length;
  appendMissing(raft, message.entries);
  advanceCommit(raft, Math.min(message.commit, match));
  raft.sendAfterPersist(from, { type: "append_accepted", term, match, round });
}

/** Appends the entries that the log lacks. Truncates only on a conflict (Raft paper 5.3). */
function appendMissing(raft: Raft, entries: readonly Entry[]): void {
  const at = entries.findIndex((entry) => !raft.log.matches(entry));
  if (at < 0) return;
  const missing = entries.slice(at);
  const first = missing[0]!;
  if (first.index <= raft.log.lastIndex) raft.memberships.truncateFrom(first.index);
  raft.log.append(missing);
  for (const entry of missing) {
    if (entry.kind === "membership") raft.memberships.append(decodeMembership(entry));
  }
  raft.persist(missing);
}

export function onHeartbeat(raft: Raft, from: NodeId, message: Heartbeat): void {
  // The leader sends at most what this follower has confirmed.
  if (message.commit > raft.log.lastIndex) {
    return raft.emit({ type: "data_lost", acknowledged: message.commit });
  }
  advanceCommit(raft, message.commit);
  raft.send(from, { type: "heartbeat_reply", term: raft.term, round: message.round });
}

function advanceCommit(raft: Raft, commit: number): void {
  if (commit <= raft.log.commitIndex) return;
  raft.log.commitIndex = commit;
  raft.applyCommitted();
}

export function onSnapshotChunk(
  raft: Raft,
  from: NodeId,
  chunk: MessageOf<"snapshot_chunk">,
): void {
  const { position } = chunk.snapshot;
  // A log with the snapshot's last entry contains the whole snapshot; keep its later entries.
  if (raft.log.matches(position)) advanceCommit(raft, position.index);
  if (position.index <= raft.log.commitIndex) {
    // This node already has the state. Acknowledging all chunks ends the transfer.
    const { term } = raft;
    raft.send(from, { type: "snapshot_ack", term, position, next: chunk.count });
    raft.sendAfterPersist(from, {
      type: "append_accepted",
      term,
      match: raft.log.commitIndex,
      round: 0,
    });
    return;
  }
  raft.emit({ type: "receive_snapshot", from, chunk });
}

/** The snapshot has replaced this node's state; the log restarts after it. */
export function onRestored(raft: Raft, snapshot: SnapshotMeta): void {
  if (snapshot.position.index <= raft.log.commitIndex) return;
  raft.log.resetTo(snapshot.position);
  raft.memberships.resetTo(snapshot.membership);
  if (raft.role.name === "follower" && raft.role.leader !== undefined) {
    raft.sendAfterPersist(raft.role.leader, {
      type: "append_accepted",
      term: raft.term,
      match: snapshot.position.index,
      round: 0,
    });
  }
}
