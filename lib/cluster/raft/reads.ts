import type { NodeId } from "../../base/mod.ts";
import { quorumValue } from "./membership.ts";
import type { Leader, Raft } from "./raft.ts";
import type { PendingRead } from "./read_index.ts";
import { sendReadHeartbeats } from "./replication.ts";

/** Queues a linearizable read of this node, or of a follower that forwarded it. */
export function addRead(raft: Raft, role: Leader, read: PendingRead): void {
  role.reads.add(read);
  startReadRound(raft, role);
}

/** Until the first commit of its term a leader does not know the commit index (thesis 6.4). */
export function startReadRound(raft: Raft, role: Leader): void {
  if (raft.log.commitIndex < role.termStartIndex) return;
  if (!role.reads.startRound(raft.log.commitIndex)) return;
  sendReadHeartbeats(raft, role);
  completeReadRound(raft, role);
}

export function completeReadRound(raft: Raft, role: Leader): void {
  const roundOf = (id: NodeId) =>
    id === raft.config.id ? role.reads.round : role.progress.get(id)?.ackedRound ?? 0;
  const ready = role.reads.completeRound(quorumValue(raft.membership!, roundOf));
  if (ready === undefined) return;
  const own = ownReadIds(raft, ready.reads);
  if (own.length > 0) raft.emit({ type: "read_ready", ids: own, index: ready.index });
  replyToFollowers(raft, ready.reads, ready.index);
  startReadRound(raft, role);
}

/** Fails every pending read because this node is no longer the leader. */
export function failPendingReads(raft: Raft, role: Leader): void {
  const reads = role.reads.takeAll();
  const own = ownReadIds(raft, reads);
  if (own.length > 0) raft.emit({ type: "read_failed", ids: own });
  replyToFollowers(raft, reads, undefined);
}

function ownReadIds(raft: Raft, reads: readonly PendingRead[]): number[] {
  return reads.filter((read) => read.from === raft.config.id).map((read) => read.id);
}

function replyToFollowers(
  raft: Raft,
  reads: readonly PendingRead[],
  index: number | undefined,
): void {
  for (const { from, id } of reads) {
    if (from === raft.config.id) continue;
    raft.send(from, { type: "read_reply", term: raft.term, id, index });
  }
}
