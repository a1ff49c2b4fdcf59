import type { NodeId, Revision } from "../../../base/mod.ts";

/**
 * Which node accepts and delivers the records of a source partition. Immutable, and shared by all
 * partitions that a command changes in the same way: 100,000 of them need no object each.
 */
export type Ownership = {
  readonly owner: NodeId | undefined;
  /** Revision of the last change of owner or reset; 0 if the partition never had an owner. */
  readonly epoch: Revision;
  /** Nodes that may still hold records or copies from earlier epochs, ascending. Nearly always empty. */
  readonly earlier: readonly NodeId[];
  /** Set if the owner copies records to another node before it acknowledges them. */
  readonly copies?: Copies;
  /** Of an internal source: rises with every claim, and with it the numbers of records. */
  readonly generation?: number;
  /** Records of earlier generations belong to a pipeline that was deleted. */
  readonly firstGeneration?: number;
  /** Revision of the last reset in a cluster that reports starts. Records from before it are finished. */
  readonly resetAt?: Revision;
};

export type Copies = {
  /** Copies of earlier epochs are void: the offset may have been reset since. */
  readonly since: Revision;
  /** The `removalCount` when all unfinished records were on two disks. The mark holds until that rises. */
  readonly markedAt?: number;
  /** The `removalCount` when all records were on a voter, which the mark implies. Only in feature version 7. */
  readonly onVotersAt?: number;
  /** Nodes that are away, and without which all unfinished records were on two disks. Never empty. */
  readonly excused?: readonly NodeId[];
};

export const COPIES_CHANGES = ["start", "mark", "end", "unmark", "excuse"] as const;
export type CopiesChange = typeof COPIES_CHANGES[number];

/** What a claim needs besides the owner. */
export type ClaimContext = {
  readonly epoch: Revision;
  /** Those that have started. */
  readonly members: readonly NodeId[];
  readonly wantsCopies: boolean;
  readonly removalCount: number;
};

/** Whether every acknowledged record that is not finished is on two disks. */
export function isMarked({ copies }: Ownership, removalCount: number): boolean {
  return copies?.markedAt === removalCount;
}

/** Whether no acknowledged record depends on the disk of the node. */
export function isDispensable(ownership: Ownership, id: NodeId, removalCount: number): boolean {
  return isMarked(ownership, removalCount) || ownership.copies?.excused?.includes(id) === true;
}

/**
 * Whether an acknowledged record can be missing on the owner. One of two disks is enough, unless the other
 * node is present: then the first may be the bad one.
 */
export function hasGap(
  ownership: Ownership,
  removalCount: number,
  isAbsent: (id: NodeId) => boolean,
): boolean {
  const { earlier, copies } = ownership;
  const [first, second] = copies?.excused ? without(earlier, ...copies.excused) : earlier;
  if (first === undefined) return false;
  return second !== undefined || !isMarked(ownership, removalCount) || !isAbsent(first);
}

/** Whether no node has anything that an owner would need. */
export function isVacant({ owner, earlier }: Ownership): boolean {
  return owner === undefined && earlier.length === 0;
}

export const NEVER_OWNED: Ownership = { owner: undefined, epoch: 0, earlier: [] };

/** `owner` takes the partition over. The replaced owner joins `earlier`; with copies, every member does. */
export function claimOwnership(
  current: Ownership,
  owner: NodeId,
  { epoch, members, wantsCopies, removalCount: markedAt }: ClaimContext,
): Ownership {
  if (isVacant(current)) {
    const { copies: _, ...rest } = current;
    if (!wantsCopies) return { ...rest, owner, epoch };
    // Other nodes have the idempotency keys of an internal source.
    const earlier = without(earlierWithOwner(current, current.generation ? members : []), owner);
    return { ...rest, owner, epoch, earlier, copies: { since: epoch, markedAt } };
  }
  const earlier = without(earlierWithOwner(current, members), owner);
  const copies = current.copies ?? (wantsCopies ? { since: epoch } : undefined);
  return { ...current, owner, epoch, earlier, ...(copies && { copies }) };
}

/** The owner gives the partition up, and may still hold records of it. */
export function releaseOwnership(current: Ownership, epoch: Revision): Ownership {
  return { ...current, owner: undefined, epoch, earlier: earlierWithOwner(current, []) };
}

/**
 * `nodeId` has started, and may have lost the records of a partition that it has released. Its settling would
 * make the partition vacant and all copies void, so every member has to settle.
 */
export function reopenReleased(
  current: Ownership,
  nodeId: NodeId,
  members: readonly NodeId[],
): Ownership {
  if (current.owner !== undefined || !current.earlier.includes(nodeId)) return current;
  const earlier = earlierWithOwner(current, members);
  return earlier.length === current.earlier.length ? current : { ...current, earlier };
}

/** Starts copies, marks them as complete, or ends them. Undefined if it cannot be done now. */
export function changeCopies(
  current: Ownership,
  change: CopiesChange,
  removalCount: number,
  away: readonly NodeId[] = [],
): Ownership | undefined {
  const { copies, ...rest } = current;
  switch (change) {
    case "start":
      return copies === undefined ? { ...rest, copies: { since: current.epoch } } : current;
    case "mark":
      return copies && { ...rest, copies: { ...copies, markedAt: removalCount } };
    case "excuse":
      return copies && { ...rest, copies: withExcused(copies, away) };
    case "unmark":
      return copies && { ...rest, copies: { since: copies.since } };
    case "end":
      return current.earlier.length === 0 ? rest : undefined;
  }
}

export function withExcused({ excused: _, ...copies }: Copies, excused: readonly NodeId[]): Copies {
  return excused.length === 0 ? copies : { ...copies, excused };
}

/** `nodeId` is back, and can hold copies again. */
export function endExcuse(current: Ownership, nodeId: NodeId): Ownership {
  const { copies } = current;
  if (!copies?.excused?.includes(nodeId)) return current;
  return { ...current, copies: withExcused(copies, without(copies.excused, nodeId)) };
}

/** `nodeId` holds no records any more. The epoch stays. */
export function settleOwnership(current: Ownership, nodeId: NodeId): Ownership {
  if (!current.earlier.includes(nodeId)) return current;
  return { ...current, earlier: without(current.earlier, nodeId) };
}

/** `nodeId` was removed from the cluster. `members` may have copies of what it owned. */
export function forgetOwner(
  current: Ownership,
  nodeId: NodeId,
  epoch: Revision,
  members: readonly NodeId[],
): Ownership {
  const mayHold = current.owner === nodeId || current.owner === undefined
    ? earlierWithOwner(current, members)
    : current.earlier;
  const earlier = without(mayHold, nodeId);
  if (current.owner !== nodeId) return { ...current, earlier };
  return { ...current, owner: undefined, epoch, earlier };
}

function earlierWithOwner(
  { owner, earlier, copies }: Ownership,
  members: readonly NodeId[],
): readonly NodeId[] {
  const all = [...earlier, ...(owner === undefined ? [] : [owner]), ...(copies ? members : [])];
  return all.length === earlier.length ? earlier : [...new Set(all)].sort((a, b) => a - b);
}

function without(nodeIds: readonly NodeId[], ...others: NodeId[]): readonly NodeId[] {
  const rest = nodeIds.filter((id) => !others.includes(id));
  return rest.length === 0 ? NEVER_OWNED.earlier : rest;
}

/** Returns the same result for the same object, so that partitions share it. */
export function share<T>(change: (current: Ownership) => T): (current: Ownership) => T {
  const results = new Map<Ownership, T>();
  return (current) => {
    const known = results.get(current);
    if (known !== undefined) return known;
    const result = change(current);
    results.set(current, result);
    return result;
  };
}
