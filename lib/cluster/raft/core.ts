import type { LogIndex, Millis, NodeId, Rng } from "../../base/mod.ts";
import { onVoteReply, startElection, startPreVote } from "./candidate.ts";
import type { Effect, RaftStatus } from "./effect.ts";
import {
  becomeFollower,
  onAppend,
  onHeartbeat,
  onRestored,
  onSnapshotChunk,
  recordLeaderContact,
} from "./follower.ts";
import { forwardRead, onReadReply } from "./forwarded_reads.ts";
import type { Input } from "./input.ts";
import {
  advanceCommitIndex,
  continueTransfer,
  onLeaderMessage,
  onLeaderTick,
  onPropose,
  quorumContactDeadline,
  transferLeadership,
} from "./leader.ts";
import type { Message } from "./message.ts";
import type { ProgressState } from "./progress.ts";
import { Raft } from "./raft.ts";
import { addRead } from "./reads.ts";
import { onLoaded } from "./replication.ts";
import type { LogPosition, Membership, RaftConfig, RecoveredState } from "./types.ts";
import { onPreVote, onVote } from "./voting.ts";

/** Replication progress of one peer, as the leader knows it. */
export type PeerProgress = {
  readonly id: NodeId;
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  readonly state: ProgressState["kind"];
};

/**
 * The Raft state machine of one node. It is deterministic: the same inputs at the same times, with
 * the same random numbers, produce the same effects.
 */
export class RaftCore {
  readonly #raft: Raft;
  #status: RaftStatus;

  /** `now`, here and in `step`, is a reading of a monotonic clock. */
  constructor(config: RaftConfig, rng: Rng, recovered: RecoveredState, now: Millis) {
    this.#raft = new Raft(config, rng, recovered, now);
    this.#status = this.#raft.status();
  }

  /** Processes one input and returns the resulting effects, in order. */
  step(now: Millis, input: Input): Effect[] {
    const raft = this.#raft;
    raft.now = Math.max(raft.now, now);
    this.#dispatch(raft, input);
    this.#reportChange(raft);
    return raft.takeEffects();
  }

  /** The latest time at which a `tick` is due. */
  tickDeadline(): Millis {
    const { role } = this.#raft;
    if (role.name !== "leader") {
      return this.#raft.needsElectionTimer() ? role.electionDeadline : Infinity;
    }
    return Math.min(role.nextHeartbeatAt, quorumContactDeadline(this.#raft, role));
  }

  get status(): RaftStatus {
    return this.#status;
  }

  get membership(): Membership | undefined {
    return this.#raft.membership;
  }

  membershipAt(index: LogIndex): Membership | undefined {
    return this.#raft.memberships.at(index);
  }

  get commitIndex(): LogIndex {
    return this.#raft.log.commitIndex;
  }

  /** The last index handed out in an `apply` effect. */
  get appliedIndex(): LogIndex {
    return this.#raft.log.appliedIndex;
  }

  get persistedIndex(): LogIndex {
    return this.#raft.log.persistedIndex;
  }

  get lastPosition(): LogPosition {
    return this.#raft.log.lastPosition;
  }

  get basePosition(): LogPosition {
    return this.#raft.log.base;
  }

  termAt(index: LogIndex): number | undefined {
    return this.#raft.log.termAt(index);
  }

  /** The progress of the other members; empty unless this node leads. */
  peers(): PeerProgress[] {
    const { role } = this.#raft;
    if (role.name !== "leader") return [];
    return [...role.progress.values()].map(({ id, matchIndex, nextIndex, state }) => ({
      id,
      matchIndex,
      nextIndex,
      state: state.kind,
    }));
  }

  #dispatch(raft: Raft, input: Input): void {
    switch (input.type) {
      case "tick":
        return onTick(raft);
      case "receive":
        return receive(raft, input.from, input.message);
      case "propose":
        if (raft.role.name === "leader") return onPropose(raft, raft.role, input.entries);
        return raft.emit({ type: "proposal_rejected" });
      case "read":
        return onRead(raft, input.id);
      case "persisted":
        return onPersisted(raft, input);
      case "loaded":
        if (raft.role.name === "leader") onLoaded(raft, raft.role, input);
        return;
      case "compacted":
        raft.log.compactTo(input.base);
        return raft.memberships.compactTo(input.base.index);
      case "restored":
        return onRestored(raft, input.snapshot);
      case "snapshot_failed":
        return onSnapshotFailed(raft, input.peer);
      case "transfer_leadership":
        if (raft.role.name === "leader") transferLeadership(raft, raft.role, input.target);
        return;
      default: {
        const rest: never = input;
        return rest;
      }
    }
  }

  #reportChange(raft: Raft): void {
    const status = raft.status();
    const before = this.#status;
    const isSame = status.role === before.role && status.term === before.term &&
      status.leader === before.leader && status.ready === before.ready;
    if (isSame) return;
    this.#status = status;
    raft.emit({ type: "status_changed", status });
  }
}

function onTick(raft: Raft): void {
  const { role } = raft;
  if (role.name === "leader") return onLeaderTick(raft, role);
  if (raft.now < role.electionDeadline) return;
  if (raft.canCampaign() && !raft.hasHungDisk()) startPreVote(raft);
  else becomeFollower(raft, undefined);
}

function onRead(raft: Raft, id: number): void {
  if (raft.role.name === "leader") {
    return addRead(raft, raft.role, { from: raft.config.id, id });
  }
  const leader = raft.leaderId();
  if (leader === undefined) return raft.emit({ type: "read_failed", ids: [id] });
  forwardRead(raft, leader, id);
}

function onPersisted(raft: Raft, input: Extract<Input, { type: "persisted" }>): void {
  raft.onPersisted(input.last, input.hardState);
  if (raft.role.name === "leader") advanceCommitIndex(raft, raft.role);
  raft.applyCommitted();
  if (raft.role.name === "leader") continueTransfer(raft, raft.role);
}

function onSnapshotFailed(raft: Raft, peer: NodeId): void {
  if (raft.role.name !== "leader") return;
  const progress = raft.role.progress.get(peer);
  if (progress?.state.kind === "snapshot") progress.finishSnapshot();
}

/**
 * Compares terms, then passes the message to the current role (Raft paper, figure 2, "all
 * servers").
 */
function receive(raft: Raft, from: NodeId, message: Message): void {
  if (message.type === "pre_vote") return onPreVote(raft, from, message);
  // A partitioned node that comes back must not depose a working leader (thesis 4.2.3 and 9.6).
  const disturbs = message.type === "vote" && !message.transfer && message.term >= raft.term;
  if (disturbs && raft.hasLiveLeader()) return;
  if (message.term > raft.term) adoptNewerTerm(raft, message);
  if (message.term < raft.term) return replyToOldTerm(raft, from, message);
  dispatchToRole(raft, from, message);
}

function adoptNewerTerm(raft: Raft, message: Message): void {
  // A granted pre-vote carries the term of the future election, which has not started.
  if (message.type === "pre_vote_reply" && message.granted) return;
  becomeFollower(raft, undefined);
  raft.adoptTerm(message.term);
}

/** Replies with the current term, so that an outdated leader or candidate steps down. */
function replyToOldTerm(raft: Raft, from: NodeId, message: Message): void {
  const { term } = raft;
  switch (message.type) {
    case "append":
    case "heartbeat":
    case "snapshot_chunk":
      return raft.send(from, { type: "heartbeat_reply", term, round: 0 });
    case "vote":
      return raft.send(from, { type: "vote_reply", term, granted: false });
    case "read_request":
      return raft.send(from, { type: "read_reply", term, id: message.id, index: undefined });
    default:
      return;
  }
}

function dispatchToRole(raft: Raft, from: NodeId, message: Message): void {
  switch (message.type) {
    case "append":
      recordLeaderContact(raft, from);
      return onAppend(raft, from, message);
    case "heartbeat":
      recordLeaderContact(raft, from);
      return onHeartbeat(raft, from, message);
    case "snapshot_chunk":
      recordLeaderContact(raft, from);
      return onSnapshotChunk(raft, from, message);
    case "vote":
      return onVote(raft, from, message);
    case "pre_vote":
      return onPreVote(raft, from, message);
    case "vote_reply":
    case "pre_vote_reply":
      if (raft.role.name === "candidate" || raft.role.name === "pre_candidate") {
        onVoteReply(raft, raft.role, from, message);
      }
      return;
    case "read_reply":
      return onReadReply(raft, message);
    case "timeout_now":
      if (raft.role.name === "follower" && raft.canCampaign()) startElection(raft, true);
      return;
    case "read_request":
      if (raft.role.name !== "leader") {
        const { term } = raft;
        return raft.send(from, { type: "read_reply", term, id: message.id, index: undefined });
      }
      return onLeaderMessage(raft, raft.role, from, message);
    case "append_accepted":
    case "append_rejected":
    case "heartbeat_reply":
    case "snapshot_ack":
      if (raft.role.name === "leader") onLeaderMessage(raft, raft.role, from, message);
      return;
    default: {
      const rest: never = message;
      return rest;
    }
  }
}
