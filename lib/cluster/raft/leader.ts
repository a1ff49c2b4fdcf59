import { type LogIndex, type Millis, NO_BYTES, type NodeId } from "../../base/mod.ts";
import { becomeFollower } from "./follower.ts";
import type { Input } from "./input.ts";
import { isQuorum, isSingleChange, quorumValue, voters } from "./membership.ts";
import { decodeMembership } from "./membership_codec.ts";
import type { Message, MessageOf } from "./message.ts";
import { Progress } from "./progress.ts";
import type { Leader, Raft } from "./raft.ts";
import { ReadIndex } from "./read_index.ts";
import { addRead, completeReadRound, startReadRound } from "./reads.ts";
import {
  broadcastHeartbeat,
  probeStalledFollower,
  replicate,
  replicateToAll,
  sendHeartbeat,
} from "./replication.ts";
import type { Entry, LogPosition } from "./types.ts";

export function becomeLeader(raft: Raft): void {
  const next = raft.log.lastIndex + 1;
  const role: Leader = {
    name: "leader",
    progress: new Map(raft.peers().map((id) => [id, new Progress(id, next, raft.now)])),
    reads: new ReadIndex(),
    termStartIndex: next,
    nextHeartbeatAt: raft.now + raft.config.heartbeatInterval,
    resumedAt: -Infinity,
    transfer: undefined,
  };
  raft.role = role;
  // A leader can commit earlier entries only together with one of its own term (Raft paper 5.4.2).
  appendToLog(raft, role, [{ kind: "noop", data: NO_BYTES }]);
}

type Proposal = Extract<Input, { type: "propose" }>["entries"];

/** Appends to the leader's log and replicates to all followers. Returns the first new index. */
function appendToLog(raft: Raft, role: Leader, proposal: Proposal): LogIndex {
  const { term } = raft;
  const first = raft.log.lastIndex + 1;
  const entries: Entry[] = proposal.map((p, i) => ({ index: first + i, term, ...p }));
  raft.log.append(entries);
  for (const entry of entries) {
    if (entry.kind === "membership") adoptMembership(raft, role, entry);
  }
  // Followers write in parallel with this node, which counts itself only after its own write.
  replicateToAll(raft, role);
  raft.persist(entries);
  return first;
}

function adoptMembership(raft: Raft, role: Leader, entry: Entry): void {
  raft.memberships.append(decodeMembership(entry));
  const peers = raft.peers();
  for (const id of role.progress.keys()) if (!peers.includes(id)) role.progress.delete(id);
  for (const id of peers) {
    if (!role.progress.has(id)) role.progress.set(id, new Progress(id, entry.index, raft.now));
  }
  // Without a removed voter, a majority can have answered already; there may be no voter left that answers later.
  completeReadRound(raft, role);
}

export function onPropose(raft: Raft, role: Leader, proposal: Proposal): void {
  if (!canAppend(raft, role, proposal)) return raft.emit({ type: "proposal_rejected" });
  const { term } = raft;
  const first = raft.log.lastIndex + 1;
  raft.emit({ type: "proposed", first, term, count: proposal.length });
  appendToLog(raft, role, proposal);
}

/**
 * A membership change must add or remove at most one voter, and must wait until the previous one
 * and an entry of this term are committed (thesis 4.1 and its correction of 2015).
 */
function canAppend(raft: Raft, role: Leader, proposal: Proposal): boolean {
  if (role.transfer !== undefined) return false;
  const changes = proposal.filter(({ kind }) => kind === "membership");
  const change = changes[0];
  if (change === undefined) return true;
  const { commitIndex } = raft.log;
  const before = raft.membership!;
  const isSettled = commitIndex >= role.termStartIndex && commitIndex >= before.index;
  const after = decodeMembership({ index: raft.log.lastIndex + 1, data: change.data });
  return changes.length === 1 && isSettled && isSingleChange(before, after) &&
    voters(after).length > 0;
}

/** Commits the entries that a majority has on disk, if the last of them is of the current term. */
export function advanceCommitIndex(raft: Raft, role: Leader): void {
  const matchOf = (id: NodeId) =>
    id === raft.config.id ? raft.log.persistedIndex : role.progress.get(id)?.matchIndex ?? 0;
  const index = quorumValue(raft.membership!, matchOf);
  if (index <= raft.log.commitIndex || raft.log.termAt(index) !== raft.term) return;
  const wasReady = raft.log.commitIndex >= role.termStartIndex;
  raft.log.commitIndex = index;
  raft.applyCommitted();
  // A leader that is no longer a voter steps down once its removal is committed (thesis 4.2.2).
  if (!raft.isVoter() && raft.membership!.index <= index) return becomeFollower(raft, undefined);
  if (!wasReady) startReadRound(raft, role);
  for (const progress of role.progress.values()) sendCommitIndexIfIdle(raft, role, progress);
}

/**
 * Sends a new commit index at once to a follower without messages in flight. Its watches and reads
 * would otherwise wait for the next heartbeat.
 */
function sendCommitIndexIfIdle(raft: Raft, role: Leader, progress: Progress): void {
  const isKnown = progress.sentCommitIndex >= Math.min(progress.matchIndex, raft.log.commitIndex);
  if (progress.isIdle() && !isKnown) sendHeartbeat(raft, role, progress);
}

export function onLeaderMessage(raft: Raft, role: Leader, from: NodeId, message: Message): void {
  const progress = role.progress.get(from);
  if (progress === undefined) return;
  progress.lastContactAt = raft.now;
  switch (message.type) {
    case "append_accepted":
      return onAccepted(raft, role, progress, message);
    case "append_rejected":
      return onRejected(raft, role, progress, message);
    case "heartbeat_reply":
      return onHeartbeatReply(raft, role, progress, message);
    case "read_request":
      return addRead(raft, role, { from, id: message.id });
    case "snapshot_ack":
      if (progress.state.kind === "snapshot") progress.state.position = message.position;
      raft.emit({ type: "snapshot_acked", from, position: message.position, next: message.next });
      return;
    default:
      return; // A late reply to an earlier role of this node.
  }
}

function onAccepted(
  raft: Raft,
  role: Leader,
  progress: Progress,
  message: MessageOf<"append_accepted">,
): void {
  recordRound(raft, role, progress, message.round);
  // A follower's log may be longer, but it cannot match beyond the leader's last entry.
  const match = Math.min(message.match, raft.log.lastIndex);
  if (progress.state.kind === "snapshot") {
    // If the log was compacted beyond the snapshot that was sent, the follower needs a newer one.
    const enough = Math.min(raft.log.base.index, progress.state.position?.index ?? Infinity);
    if (match >= enough) progress.probeFrom(match + 1);
  }
  const hasAdvanced = progress.advance(match);
  if (hasAdvanced) advanceCommitIndex(raft, role);
  if (raft.role !== role) return;
  replicate(raft, role, progress);
  sendCommitIndexIfIdle(raft, role, progress);
  if (role.transfer?.target === progress.id) continueTransfer(raft, role);
}

function onRejected(
  raft: Raft,
  role: Leader,
  progress: Progress,
  message: MessageOf<"append_rejected">,
): void {
  recordRound(raft, role, progress, message.round);
  // A late reply: a newer one has confirmed these entries.
  if (message.prev <= progress.matchIndex) return;
  const { state } = progress;
  switch (state.kind) {
    case "probe":
      if (message.prev !== progress.nextIndex - 1) return;
      break;
    case "replicate":
      break;
    case "load":
      state.inflight = undefined; // A message was lost: probe again after the load.
      return;
    case "snapshot":
      if (!hasRestored(raft, state.position, message.hint)) return;
      break;
    default: {
      const rest: never = state;
      return rest;
    }
  }
  progress.probeFrom(Math.min(findPossibleMatch(raft, message.hint), message.prev - 1) + 1);
  replicate(raft, role, progress);
}

/** The last index at which the two logs may match, given the follower's hint. */
function findPossibleMatch(raft: Raft, hint: LogPosition): LogIndex {
  // Compacted here: the follower will need a snapshot.
  if (hint.index < raft.log.base.index) return hint.index;
  return raft.log.findLastWithTermAtMost(hint.index, hint.term).index;
}

/** Whether a follower whose log ends at `hint` has installed the snapshot at `sent`. */
function hasRestored(raft: Raft, sent: LogPosition | undefined, hint: LogPosition): boolean {
  return raft.log.matches(hint) || (sent?.index === hint.index && sent.term === hint.term);
}

function onHeartbeatReply(
  raft: Raft,
  role: Leader,
  progress: Progress,
  message: MessageOf<"heartbeat_reply">,
): void {
  recordRound(raft, role, progress, message.round);
  if (role.transfer?.target === progress.id) continueTransfer(raft, role);
  if (progress.matchIndex < raft.log.lastIndex) probeStalledFollower(raft, role, progress);
}

function recordRound(raft: Raft, role: Leader, progress: Progress, round: number): void {
  if (round <= progress.ackedRound) return;
  progress.ackedRound = round;
  completeReadRound(raft, role);
}

export function onLeaderTick(raft: Raft, role: Leader): void {
  if (raft.now - role.nextHeartbeatAt >= raft.config.heartbeatInterval) {
    role.resumedAt = raft.now;
    raft.onResumed();
  }
  if (!hasQuorumContact(raft, role)) return becomeFollower(raft, undefined);
  if (raft.hasHungDisk() && !raft.isSoleVoter()) return giveUpLeadership(raft, role);
  if (role.transfer !== undefined && raft.now >= role.transfer.deadline) role.transfer = undefined;
  if (raft.now >= role.nextHeartbeatAt) broadcastHeartbeat(raft, role);
}

/**
 * Check-quorum (thesis 6.2): a leader steps down if a majority has not replied for an election
 * timeout.
 */
function hasQuorumContact(raft: Raft, role: Leader): boolean {
  return isQuorum(
    raft.membership!,
    (id) => raft.now - lastContactAt(raft, role, id) < raft.config.electionTimeout,
  );
}

/** After a pause, every member has the time of a heartbeat to be heard. */
function lastContactAt(raft: Raft, role: Leader, id: NodeId): Millis {
  if (id === raft.config.id) return Infinity;
  const { electionTimeout, heartbeatInterval } = raft.config;
  const lastContactAt = role.progress.get(id)?.lastContactAt ?? -Infinity;
  return Math.max(lastContactAt, role.resumedAt + heartbeatInterval - electionTimeout);
}

/** The time at which the leader loses its quorum if no further reply arrives. */
export function quorumContactDeadline(raft: Raft, role: Leader): number {
  return quorumValue(raft.membership!, (id) => lastContactAt(raft, role, id)) +
    raft.config.electionTimeout;
}

/**
 * Transfers leadership to `wanted`, by default to the most up-to-date voter, so that a planned stop
 * causes no election timeout.
 */
export function transferLeadership(raft: Raft, role: Leader, wanted: NodeId | undefined): void {
  const target = findSuccessor(raft, role, wanted);
  if (target === undefined || role.transfer !== undefined) return;
  const deadline = raft.now + TRANSFER_TIMEOUTS * raft.config.electionTimeout;
  role.transfer = { target: target.id, deadline };
  continueTransfer(raft, role);
}

/** While a transfer lasts, the leader accepts no proposals. */
const TRANSFER_TIMEOUTS = 3;

function findSuccessor(
  raft: Raft,
  role: Leader,
  wanted: NodeId | undefined,
): Progress | undefined {
  const candidates = [...role.progress.values()].filter(({ id, lastContactAt }) =>
    (wanted === undefined || id === wanted) &&
    raft.membership!.members.some((member) => member.id === id && member.voter) &&
    raft.now - lastContactAt < raft.config.electionTimeout
  );
  return candidates.sort((a, b) => b.matchIndex - a.matchIndex)[0];
}

/**
 * The target starts an election once it has the whole log, and this node has applied it: then the outcome
 * of every proposal is known.
 */
export function continueTransfer(raft: Raft, role: Leader): void {
  if (role.transfer === undefined) return;
  const { target } = role.transfer;
  const { lastIndex, appliedIndex } = raft.log;
  const match = role.progress.get(target)?.matchIndex ?? 0;
  if (Math.min(match, appliedIndex) < lastIndex) return;
  raft.send(target, { type: "timeout_now", term: raft.term });
}

/** This node can't write any more, so it cannot wait for its own log. */
function giveUpLeadership(raft: Raft, role: Leader): void {
  const successor = findSuccessor(raft, role, undefined);
  if (successor !== undefined) raft.send(successor.id, { type: "timeout_now", term: raft.term });
  becomeFollower(raft, undefined);
}
