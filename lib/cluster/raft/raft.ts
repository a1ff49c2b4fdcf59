import { integerBetween, type Millis, type NodeId, type Rng, type Term } from "../../base/mod.ts";
import type { Effect, RaftStatus, RoleName } from "./effect.ts";
import { RaftLog } from "./log.ts";
import { findMember, isAwaited, MembershipHistory, voters } from "./membership.ts";
import type { Message } from "./message.ts";
import type { Progress } from "./progress.ts";
import type { ReadIndex } from "./read_index.ts";
import type {
  Entry,
  HardState,
  LogPosition,
  Membership,
  RaftConfig,
  RecoveredState,
} from "./types.ts";

export type Follower = {
  readonly name: "follower";
  leader: NodeId | undefined;
  electionDeadline: Millis;
};

export type Candidate = {
  readonly name: "pre_candidate" | "candidate";
  /** Votes received so far, including this node's own. */
  readonly votes: Map<NodeId, boolean>;
  readonly electionDeadline: Millis;
};

export type Leader = {
  readonly name: "leader";
  readonly progress: Map<NodeId, Progress>;
  readonly reads: ReadIndex;
  /** Index of the no-op entry that starts the term. Once it is committed, the leader can serve. */
  readonly termStartIndex: number;
  nextHeartbeatAt: Millis;
  /** When the process went on after a pause. What arrived meanwhile is still unread. */
  resumedAt: Millis;
  /** Leadership transfer in progress; it is aborted at `deadline`. */
  transfer: { readonly target: NodeId; readonly deadline: Millis } | undefined;
};

export type Role = Follower | Candidate | Leader;

/** A write that takes this many election timeouts counts as hung. */
const HUNG_DISK_TIMEOUTS = 6;

/** State shared by all roles, and the effects of the current step. */
export class Raft {
  readonly log: RaftLog;
  readonly memberships: MembershipHistory;
  role: Role;
  term: Term;
  votedFor: NodeId | undefined;
  /** Time of the last message from a leader of the current term. */
  lastLeaderContactAt: Millis = -Infinity;
  /** Reads forwarded to the leader, by request id, oldest first. */
  readonly forwardedReads: Map<number, { readonly id: number; readonly at: Millis }> = new Map();
  #lastReadRequestId: number;
  #persistedTerm: Term;
  #persistedVote: NodeId | undefined;
  /** Since when the disk has finished no write although one is due. */
  #writePendingSince: Millis | undefined;
  #effects: Effect[] = [];

  constructor(
    readonly config: RaftConfig,
    readonly rng: Rng,
    recovered: RecoveredState,
    public now: Millis,
  ) {
    this.log = new RaftLog(recovered, config.cacheBytes);
    this.memberships = new MembershipHistory(recovered.memberships);
    this.term = recovered.hardState.term;
    this.votedFor = recovered.hardState.votedFor;
    this.#persistedTerm = this.term;
    this.#persistedVote = this.votedFor;
    // Starts at a random id, so that a reply to a request from before a restart matches no new one.
    this.#lastReadRequestId = integerBetween(rng, 0, 2 ** 48);
    // A sole voter can start its election at once.
    const electionDeadline = this.isSoleVoter() ? now : this.drawElectionDeadline();
    this.role = { name: "follower", leader: undefined, electionDeadline };
  }

  get membership(): Membership | undefined {
    return this.memberships.current;
  }

  /** The ids of the other members that have started, including learners. */
  peers(): NodeId[] {
    return (this.membership?.members ?? [])
      .filter((member) => member.id !== this.config.id && !isAwaited(member))
      .map(({ id }) => id);
  }

  isVoter(): boolean {
    return isVoterOf(this.membership, this.config.id);
  }

  /**
   * Whether this node can start an election. A voter whose removal is not yet committed can,
   * because the other voters may need its vote and may have shorter logs (thesis 4.2.2).
   */
  canCampaign(): boolean {
    return this.memberships.since(this.log.commitIndex)
      .some((membership) => isVoterOf(membership, this.config.id));
  }

  /** False for a follower that neither campaigns nor has a leader to lose. */
  needsElectionTimer(): boolean {
    return this.canCampaign() || this.role.name !== "follower" || this.role.leader !== undefined;
  }

  isSoleVoter(): boolean {
    return this.isVoter() && voters(this.membership!).length === 1;
  }

  leaderId(): NodeId | undefined {
    switch (this.role.name) {
      case "leader":
        return this.config.id;
      case "follower":
        return this.role.leader;
      default:
        return undefined;
    }
  }

  status(): RaftStatus {
    const role: RoleName = this.role.name;
    const ready = this.role.name === "leader" && this.log.commitIndex >= this.role.termStartIndex;
    return { role, term: this.term, leader: this.leaderId(), ready };
  }

  /** True while a leader of this term is in contact; vote requests are then ignored. */
  hasLiveLeader(): boolean {
    return this.role.name === "leader" ||
      this.now - this.lastLeaderContactAt < this.config.electionTimeout;
  }

  drawElectionDeadline(): Millis {
    const t = this.config.electionTimeout;
    return this.now + integerBetween(this.rng, t, 2 * t);
  }

  /** Returns an id that this node has never used before. */
  nextReadRequestId(): number {
    return ++this.#lastReadRequestId;
  }

  emit(effect: Effect): void {
    this.#effects.push(effect);
  }

  takeEffects(): Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }

  /**
   * Sends a message that does not depend on unwritten entries. It still waits for an unwritten term
   * or vote.
   */
  send(to: NodeId, message: Message): void {
    this.emit({ type: "send", to, message, afterPersist: this.#hardStateIsDirty() });
  }

  /** Sends a message that acknowledges entries: it must wait until they are on disk. */
  sendAfterPersist(to: NodeId, message: Message): void {
    this.emit({ type: "send", to, message, afterPersist: true });
  }

  persist(entries: readonly Entry[]): void {
    const hardState = this.#hardStateIsDirty()
      ? { term: this.term, votedFor: this.votedFor }
      : undefined;
    if (hardState === undefined && entries.length === 0) return;
    this.#writePendingSince ??= this.now;
    this.emit({ type: "persist", hardState, entries });
  }

  /** A write has finished. */
  onPersisted(last: LogPosition, hardState: HardState): void {
    this.#persistedTerm = hardState.term;
    this.#persistedVote = hardState.votedFor;
    // If the entry was replaced meanwhile, its term differs: this write does not persist the new one.
    if (this.log.matches(last) && last.index > this.log.persistedIndex) {
      this.log.persistedIndex = last.index;
    }
    const isComplete = this.log.persistedIndex >= this.log.lastIndex && !this.#hardStateIsDirty();
    this.#writePendingSince = isComplete ? undefined : this.now;
  }

  /** Whether the disk does not respond. Such a node can neither vote nor apply entries. */
  hasHungDisk(): boolean {
    return this.#writePendingSince !== undefined &&
      this.now - this.#writePendingSince >= HUNG_DISK_TIMEOUTS * this.config.electionTimeout;
  }

  /** A paused process does not see that its writes have finished. */
  onResumed(): void {
    if (this.#writePendingSince !== undefined) this.#writePendingSince = this.now;
  }

  /** Moves to a newer term, without a vote. */
  adoptTerm(term: Term): void {
    this.term = term;
    this.votedFor = undefined;
    this.lastLeaderContactAt = -Infinity;
    this.persist([]);
  }

  voteFor(id: NodeId): void {
    this.votedFor = id;
    this.persist([]);
  }

  /** Emits the entries that are committed and on this node's disk. */
  applyCommitted(): void {
    const entries = this.log.takeEntriesToApply();
    if (entries.length > 0) this.emit({ type: "apply", entries });
  }

  #hardStateIsDirty(): boolean {
    return this.term !== this.#persistedTerm || this.votedFor !== this.#persistedVote;
  }
}

function isVoterOf(membership: Membership | undefined, id: NodeId): boolean {
  return membership !== undefined && findMember(membership, id)?.voter === true;
}
