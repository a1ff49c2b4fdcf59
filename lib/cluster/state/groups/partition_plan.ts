/** Which member of a consumer group should own which partition. */

export type PlanMember = {
  readonly serviceId: string;
  /** Preferred partitions, the most wanted first. */
  readonly preferences: readonly number[];
};

/** Ascending partitions by service id. */
export type PartitionPlan = ReadonlyMap<string, readonly number[]>;

/** A member's part of the plan that is being made. */
type MemberShare = {
  readonly serviceId: string;
  readonly preferences: readonly number[];
  /** Index in `preferences` by partition. */
  readonly ranks: ReadonlyMap<number, number>;
  partitions: number[];
  quota: number;
};

/**
 * Assigns each of the partitions 0 to `partitionCount` - 1 to one member.
 *
 * Balanced: shares differ by at most one. Sticky: as many partitions as balance allows stay with
 * their owner in `previousOwner`. Preferences decide which partitions move and to whom, but never
 * make more of them move. The result does not depend on the order of the members.
 *
 * A greedy assignment like Kafka's sticky assignor: choose quotas that move the fewest partitions,
 * release what exceeds them, and distribute the free partitions. O(n log n) in partitions, members
 * and preferences.
 */
export function planPartitions(
  partitionCount: number,
  members: readonly PlanMember[],
  previousOwner: (partition: number) => string | undefined,
): PartitionPlan {
  if (members.length === 0) return new Map();
  const shares = members.map(newShare).sort((a, b) => a.serviceId < b.serviceId ? -1 : 1);
  const free = keepPreviousOwners(partitionCount, shares, previousOwner);
  const wanted = preferencesOfUnderloaded(partitionCount, shares);
  setQuotas(partitionCount, shares, wanted, new Set(free));
  for (const share of shares) free.push(...releaseSurplus(share, wanted));
  distribute(free.sort(ascending), shares);
  return new Map(
    shares.map(({ serviceId, partitions }) => [serviceId, partitions.sort(ascending)]),
  );
}

function newShare({ serviceId, preferences }: PlanMember): MemberShare {
  const ranks = new Map(preferences.map((partition, index) => [partition, index]));
  return { serviceId, preferences, ranks, partitions: [], quota: 0 };
}

/** Returns the partitions without an owner, ascending. */
function keepPreviousOwners(
  partitionCount: number,
  shares: readonly MemberShare[],
  previousOwner: (partition: number) => string | undefined,
): number[] {
  const sharesById = new Map(shares.map((share) => [share.serviceId, share]));
  const free: number[] = [];
  for (let partition = 0; partition < partitionCount; partition++) {
    const owner = previousOwner(partition);
    const share = owner === undefined ? undefined : sharesById.get(owner);
    (share?.partitions ?? free).push(partition);
  }
  return free;
}

/** The preferences of members that own less than the average: they will get partitions. */
function preferencesOfUnderloaded(
  partitionCount: number,
  shares: readonly MemberShare[],
): ReadonlySet<number> {
  const average = partitionCount / shares.length;
  const wanted = new Set<number>();
  for (const { partitions, preferences } of shares) {
    if (partitions.length < average) {
      for (const partition of preferences) wanted.add(partition);
    }
  }
  return wanted;
}

/**
 * Every quota is the average, rounded down. The remaining partitions raise quotas by one: first of
 * overloaded members, so that fewer partitions move, preferring those that would release the fewest
 * wanted partitions; then of members that prefer the most free partitions.
 */
function setQuotas(
  partitionCount: number,
  shares: readonly MemberShare[],
  wanted: ReadonlySet<number>,
  free: ReadonlySet<number>,
): void {
  const minimum = Math.floor(partitionCount / shares.length);
  const ranked = shares.map((share) => {
    const isOverloaded = share.partitions.length > minimum;
    const cost = isOverloaded
      ? share.partitions.filter((partition) => wanted.has(partition) && !share.ranks.has(partition))
        .length
      : -share.preferences.filter((partition) => free.has(partition)).length;
    return { share, isOverloaded, cost };
  }).sort((a, b) => Number(b.isOverloaded) - Number(a.isOverloaded) || a.cost - b.cost);
  const remainder = partitionCount - minimum * shares.length;
  for (const [i, { share }] of ranked.entries()) share.quota = minimum + (i < remainder ? 1 : 0);
}

/**
 * Removes and returns the partitions that exceed the quota: first those that only others want, then
 * those that no member wants, then the least preferred; among equals, the highest numbers.
 */
function releaseSurplus(share: MemberShare, wanted: ReadonlySet<number>): number[] {
  const surplus = share.partitions.length - share.quota;
  if (surplus <= 0) return [];
  const cost = (partition: number) => {
    const rank = share.ranks.get(partition);
    if (rank !== undefined) return 2 + share.ranks.size - rank;
    return wanted.has(partition) ? 0 : 1;
  };
  const byCost = share.partitions.sort((a, b) => cost(a) - cost(b) || b - a);
  share.partitions = byCost.slice(surplus);
  return byCost.slice(0, surplus);
}

/** Fills all quotas: round robin with preferred partitions, then with the rest in order. */
function distribute(free: readonly number[], shares: readonly MemberShare[]): void {
  const left = new Set(free);
  let choosing = shares.map((share) => ({ share, nextPreference: 0 }));
  while (choosing.length > 0 && left.size > 0) {
    choosing = choosing.filter((chooser) => {
      const { share } = chooser;
      if (share.partitions.length >= share.quota) return false;
      while (chooser.nextPreference < share.preferences.length) {
        const partition = share.preferences[chooser.nextPreference++]!;
        if (!left.delete(partition)) continue;
        share.partitions.push(partition);
        return true;
      }
      return false;
    });
  }
  const rest = [...left];
  let next = 0;
  for (const share of shares) {
    while (share.partitions.length < share.quota) share.partitions.push(rest[next++]!);
  }
}

function ascending(a: number, b: number): number {
  return a - b;
}
