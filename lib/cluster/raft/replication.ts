import type { Input } from "./input.ts";
import type { Progress } from "./progress.ts";
import type { Leader, Raft } from "./raft.ts";
import type { Entry, LogPosition } from "./types.ts";

export function replicateToAll(raft: Raft, role: Leader): void {
  for (const progress of role.progress.values()) replicate(raft, role, progress);
}

/** Sends the entries that the follower lacks, up to its window; while probing, a single message. */
export function replicate(raft: Raft, role: Leader, progress: Progress): void {
  while (progress.canSend(raft.config.inflightMessages)) {
    if (progress.nextIndex > raft.log.lastIndex && progress.state.kind !== "probe") return;
    if (!sendNext(raft, role, progress)) return;
  }
}

/**
 * Sends an empty append to a follower that lags and was sent nothing for a heartbeat interval,
 * because earlier messages may be lost. It carries no entries, so a slow follower still has at most
 * a window of entries to process.
 */
export function probeStalledFollower(raft: Raft, role: Leader, progress: Progress): void {
  const { state } = progress;
  if (raft.now - progress.lastAppendAt < raft.config.heartbeatInterval) return;
  switch (state.kind) {
    case "probe":
      state.paused = false;
      return replicate(raft, role, progress);
    case "replicate": {
      const index = progress.nextIndex - 1;
      const term = raft.log.termAt(index);
      if (term !== undefined) return sendAppend(raft, role, progress, { index, term }, []);
      // The entry was compacted meanwhile.
      progress.probeFrom(progress.matchIndex + 1);
      return replicate(raft, role, progress);
    }
    case "snapshot":
      // The follower rejects this; once it has the snapshot, its hint is the snapshot's position.
      return sendAppend(raft, role, progress, raft.log.lastPosition, []);
    case "load":
      return;
    default: {
      const rest: never = state;
      return rest;
    }
  }
}

/**
 * Sends one append message, or requests the load or snapshot that must come first. Returns false if
 * nothing more can be sent now.
 */
function sendNext(raft: Raft, role: Leader, progress: Progress): boolean {
  const prevIndex = progress.nextIndex - 1;
  const prevTerm = raft.log.termAt(prevIndex);
  if (prevTerm === undefined) {
    progress.state = { kind: "snapshot", position: undefined };
    raft.emit({ type: "send_snapshot", to: progress.id, term: raft.term });
    return false;
  }
  const { messageEntries, messageBytes } = raft.config;
  const entries = raft.log.read(progress.nextIndex, messageEntries, messageBytes);
  if (entries === undefined) {
    const to = Math.min(raft.log.lastIndex, progress.nextIndex + messageEntries - 1);
    progress.startLoad();
    raft.emit({ type: "load", peer: progress.id, term: raft.term, from: progress.nextIndex, to });
    return false;
  }
  sendAppend(raft, role, progress, { index: prevIndex, term: prevTerm }, entries);
  return true;
}

function sendAppend(
  raft: Raft,
  role: Leader,
  progress: Progress,
  prev: LogPosition,
  entries: readonly Entry[],
): void {
  const { term } = raft;
  const { round } = role.reads;
  const commit = raft.log.commitIndex;
  raft.send(progress.id, { type: "append", term, prev, entries, commit, round });
  const last = prev.index + entries.length;
  progress.sentCommitIndex = Math.min(commit, last);
  progress.recordSent(last, raft.now);
}

/** Sends the entries loaded from disk, then continues with the entries in memory. */
export function onLoaded(
  raft: Raft,
  role: Leader,
  { peer, term, entries }: Extract<Input, { type: "loaded" }>,
): void {
  const progress = role.progress.get(peer);
  if (term !== raft.term || progress?.state.kind !== "load") return;
  progress.finishLoad();
  const prev = { index: progress.nextIndex - 1, term: raft.log.termAt(progress.nextIndex - 1) };
  if (entries[0]?.index === progress.nextIndex && prev.term !== undefined) {
    sendAppend(raft, role, progress, { index: prev.index, term: prev.term }, entries);
  }
  replicate(raft, role, progress);
}

export function broadcastHeartbeat(raft: Raft, role: Leader): void {
  role.nextHeartbeatAt = raft.now + raft.config.heartbeatInterval;
  for (const progress of role.progress.values()) sendHeartbeat(raft, role, progress);
}

/** Workers confirm no read, so they get only the regular heartbeats. */
export function sendReadHeartbeats(raft: Raft, role: Leader): void {
  const members = raft.membership?.members ?? [];
  if (!members.some(({ worker }) => worker)) return broadcastHeartbeat(raft, role);
  for (const { id, worker } of members) {
    const progress = worker ? undefined : role.progress.get(id);
    if (progress !== undefined) sendHeartbeat(raft, role, progress);
  }
}

export function sendHeartbeat(raft: Raft, role: Leader, progress: Progress): void {
  const commit = Math.min(progress.matchIndex, raft.log.commitIndex);
  progress.sentCommitIndex = commit;
  const { term } = raft;
  raft.send(progress.id, { type: "heartbeat", term, commit, round: role.reads.round });
}
