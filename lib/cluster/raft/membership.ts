import type { Incarnation, LogIndex, NodeId } from "../../base/mod.ts";
import type { Member, Membership } from "./types.ts";

/** Incarnation of a member that was added but has never started. */
export const AWAITED = "" as Incarnation;

/** Whether the member was added but has never started: nothing is sent to it. */
export function isAwaited({ incarnation }: Pick<Member, "incarnation">): boolean {
  return incarnation === AWAITED;
}

export function startedMembers(membership: Membership | undefined): NodeId[] {
  return membership?.members.filter((member) => !isAwaited(member)).map(({ id }) => id) ?? [];
}

export function findMember(membership: Membership, id: NodeId): Member | undefined {
  return membership.members.find((member) => member.id === id);
}

export function voters(membership: Membership): NodeId[] {
  return membership.members.filter((member) => member.voter).map((member) => member.id);
}

/** The number of voters that form a majority. */
export function quorum(membership: Membership): number {
  return Math.floor(voters(membership).length / 2) + 1;
}

/** Whether the voters that satisfy `predicate` form a majority. */
export function isQuorum(membership: Membership, predicate: (id: NodeId) => boolean): boolean {
  return voters(membership).filter(predicate).length >= quorum(membership);
}

/** The highest value that a majority of voters has reached. */
export function quorumValue(membership: Membership, valueOf: (id: NodeId) => number): number {
  const values = voters(membership).map(valueOf).sort((a, b) => b - a);
  return values[quorum(membership) - 1] ?? 0;
}

/**
 * Whether at most one voter is added or removed. Then majorities before and after the change always
 * overlap (thesis 4.1).
 */
export function isSingleChange(before: Membership, after: Membership): boolean {
  const [oldVoters, newVoters] = [voters(before), voters(after)];
  const removed = oldVoters.filter((id) => !newVoters.includes(id));
  const added = newVoters.filter((id) => !oldVoters.includes(id));
  return removed.length + added.length <= 1;
}

/**
 * The memberships in the log, in order. The newest applies as soon as it is in the log, committed
 * or not (thesis 4.1), and is dropped again if the log is truncated.
 */
export class MembershipHistory {
  #history: Membership[];

  constructor(history: readonly Membership[]) {
    this.#history = [...history];
  }

  get current(): Membership | undefined {
    return this.#history.at(-1);
  }

  append(membership: Membership): void {
    this.#history.push(membership);
  }

  truncateFrom(index: LogIndex): void {
    this.#history = this.#history.filter((membership) => membership.index < index);
  }

  /** The membership that applies at `index`. */
  at(index: LogIndex): Membership | undefined {
    return this.#history.findLast((membership) => membership.index <= index);
  }

  /**
   * All memberships that may apply while the log is known to be committed only up to `committed`.
   */
  since(committed: LogIndex): readonly Membership[] {
    const from = this.#history.findLastIndex((membership) => membership.index <= committed);
    return this.#history.slice(Math.max(from, 0));
  }

  /** Drops memberships that were replaced at or before `index`. */
  compactTo(index: LogIndex): void {
    const keep = this.#history.findLastIndex((membership) => membership.index <= index);
    if (keep > 0) this.#history.splice(0, keep);
  }

  resetTo(membership: Membership): void {
    this.#history = [membership];
  }
}
