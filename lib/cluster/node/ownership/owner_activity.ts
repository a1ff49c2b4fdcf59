import type { Clock, Millis, NodeId, Revision } from "../../../base/mod.ts";
import {
  type ClaimPartitions,
  encodeCommand,
  type Outcome,
  type ReplicatedState,
} from "../../state/mod.ts";
import type { Applier } from "../consensus/applier.ts";
import type { ProposalResult } from "../consensus/proposal_queue.ts";

export type OwnerActivityOptions = {
  readonly applier: Pick<Applier, "state" | "index">;
  readonly clock: Pick<Clock, "monotonic">;
  /** Resolves once a majority has confirmed that this node is the leader. */
  readonly confirmLeadership: () => Promise<void>;
  /** Those that can hold copies. */
  readonly members?: () => readonly NodeId[];
  /** The voters of the newest membership in the log. */
  readonly voters?: () => readonly NodeId[];
  /** An owner that was not confirmed for this long can be replaced. */
  readonly ownerTimeoutMs: Millis;
};

/** What the leader knows about owners during one term. */
type Term = {
  readonly startedAt: Millis;
  /** Monotonic time of the last request for a confirmation. */
  readonly askedAt: Map<NodeId, Millis>;
  /** Claims that were let through and have no outcome yet. */
  readonly claims: Set<Promise<unknown>>;
  /** The only voter at the last check. */
  soleVoter?: NodeId | undefined;
};

/**
 * The leader's part of record ownership: it confirms owners, and lets no node claim the partitions of
 * an owner that it has confirmed within the timeout. A confirmation is valid for half of that.
 *
 * A cluster's only voter does not renew its confirmation, so it counts as confirmed until there is a second voter.
 */
export class OwnerActivity {
  /** Undefined while this node is not the leader. */
  #term: Term | undefined;

  constructor(private readonly options: OwnerActivityOptions) {}

  /**
   * Call when this node becomes the leader. It does not know whom the previous one has confirmed, so
   * every owner counts as confirmed now.
   */
  start(): void {
    const startedAt = this.options.clock.monotonic();
    this.#term ??= { startedAt, askedAt: new Map(), claims: new Set() };
    this.#confirmSoleVoter(this.#term, startedAt);
  }

  /** Call when this node stops being the leader. */
  stop(): void {
    this.#term = undefined;
  }

  /**
   * Returns the revision that the owner must have applied before the confirmation counts: it includes
   * every claim that was let through before. Returns undefined if this node is not the leader, or
   * has lost leadership in the meantime.
   */
  async confirm(owner: NodeId): Promise<Revision | undefined> {
    const term = this.#term;
    if (term === undefined) return undefined;
    // First, so that no later claim is let through.
    const now = this.options.clock.monotonic();
    if (!term.askedAt.has(owner)) this.#forgetAbsent(term, now);
    term.askedAt.set(owner, now);
    this.#confirmSoleVoter(term, now);
    await Promise.all([this.options.confirmLeadership(), ...term.claims]);
    return this.#term === term ? this.options.applier.index : undefined;
  }

  /**
   * Proposes a claim without the partitions of confirmed owners, whose entries count as refused.
   * `submit` proposes an encoded command. An owner that is the `proposer` has stopped its deliveries.
   */
  async claim(
    command: ClaimPartitions,
    submit: (command: Uint8Array) => Promise<ProposalResult>,
    proposer: NodeId = command.nodeId,
  ): Promise<ProposalResult> {
    const { applier, members } = this.options;
    const isAllowed = this.#findAllowed(command, applier.state, proposer);
    const partitions = command.partitions.filter((_, i) => isAllowed[i]);
    if (partitions.length === 0) {
      return { outcome: appliedOutcome(isAllowed), revision: applier.index };
    }
    // The node that claims may not know all members.
    const copies = command.copies && { ...command.copies, members: members?.() ?? [] };
    const allowed = { ...command, partitions, ...(copies && { copies }) };
    const encoded = encodeCommand({ at: 0, command: allowed });
    const { outcome, revision } = await this.#track(submit(encoded));
    if (!outcome.ok || !("applied" in outcome.result)) return { outcome, revision };
    const results = outcome.result.applied.values();
    const applied = isAllowed.map((allowed) => allowed && results.next().value === true);
    return { outcome: appliedOutcome(applied), revision };
  }

  /** Whether the owner may still deliver records. */
  isActive(owner: NodeId): boolean {
    return !this.#isAbsent(owner, this.options.clock.monotonic());
  }

  #findAllowed(
    { nodeId, partitions }: ClaimPartitions,
    { offsets }: ReplicatedState,
    proposer: NodeId,
  ): boolean[] {
    const now = this.options.clock.monotonic();
    return partitions.map(({ sourceId, partition }) => {
      const { owner } = offsets.ownership(sourceId, partition);
      return owner === undefined || owner === nodeId || owner === proposer ||
        this.#isAbsent(owner, now);
    });
  }

  #isAbsent(owner: NodeId, now: Millis): boolean {
    if (this.#term === undefined) return false;
    this.#confirmSoleVoter(this.#term, now);
    const { askedAt, startedAt } = this.#term;
    return now - (askedAt.get(owner) ?? startedAt) >= this.options.ownerTimeoutMs;
  }

  /** Each worker has a new id, so the entries would only grow. */
  #forgetAbsent({ askedAt }: Term, now: Millis): void {
    for (const [owner, at] of askedAt) {
      if (now - at >= this.options.ownerTimeoutMs) askedAt.delete(owner);
    }
  }

  #confirmSoleVoter(term: Term, now: Millis): void {
    const voters = this.options.voters?.() ?? [];
    const current = voters.length === 1 ? voters[0] : undefined;
    // The second voter can have been added at any time since the last check.
    const confirmed = current ?? term.soleVoter;
    if (confirmed !== undefined) term.askedAt.set(confirmed, now);
    term.soleVoter = current;
  }

  #track<T>(claim: Promise<T>): Promise<T> {
    const claims = this.#term?.claims;
    const settled = claim.then(() => {}, () => {}).finally(() => claims?.delete(settled));
    claims?.add(settled);
    return claim;
  }
}

function appliedOutcome(applied: readonly boolean[]): Outcome {
  return { ok: true, result: { applied } };
}
