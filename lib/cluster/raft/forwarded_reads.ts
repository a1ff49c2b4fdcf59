import type { NodeId } from "../../base/mod.ts";
import type { MessageOf } from "./message.ts";
import type { Raft } from "./raft.ts";

/** Asks the leader for the read index of a linearizable read on this follower. */
export function forwardRead(raft: Raft, leader: NodeId, id: number): void {
  const requestId = raft.nextReadRequestId();
  raft.forwardedReads.set(requestId, { id, at: raft.now });
  raft.send(leader, { type: "read_request", term: raft.term, id: requestId });
}

export function onReadReply(raft: Raft, message: MessageOf<"read_reply">): void {
  const read = raft.forwardedReads.get(message.id);
  if (read === undefined) return;
  raft.forwardedReads.delete(message.id);
  const ids = [read.id];
  if (message.index === undefined) raft.emit({ type: "read_failed", ids });
  else raft.emit({ type: "read_ready", ids, index: message.index });
}

/**
 * Fails reads without a reply for an election timeout. Call it only while the leader sends messages:
 * then the request or its reply was lost.
 */
export function failTimedOutReads(raft: Raft): void {
  const sentBefore = raft.now - raft.config.electionTimeout;
  const timedOut: number[] = [];
  for (const [requestId, { at }] of raft.forwardedReads) {
    if (at > sentBefore) break;
    timedOut.push(requestId);
  }
  failForwardedReads(raft, timedOut);
}

export function failAllForwardedReads(raft: Raft): void {
  failForwardedReads(raft, [...raft.forwardedReads.keys()]);
}

function failForwardedReads(raft: Raft, requestIds: readonly number[]): void {
  const ids: number[] = [];
  for (const requestId of requestIds) {
    const read = raft.forwardedReads.get(requestId);
    if (read !== undefined) ids.push(read.id);
    raft.forwardedReads.delete(requestId);
  }
  if (ids.length > 0) raft.emit({ type: "read_failed", ids });
}
