/** Lists of checkpoints, watermarks and group offsets, in code-unit order of the ids. */
import { CHECKPOINT_LIMITS } from "../../../base/mod.ts";
import type { ReplicatedState } from "../state.ts";
import type { Checkpoint } from "./checkpoint_table.ts";
import { getSourceWatermarks, type SourceWatermarks } from "./queries.ts";
import { isInternalSource } from "./unnumbered.ts";

export type IdPageQuery = {
  readonly limit: number;
  /** Starts after this id. */
  readonly after: string;
  readonly isSelected: (id: string) => boolean;
};

export type IdPage<Item> = {
  readonly items: readonly Item[];
  /** The `after` of the next page; "" if there is none. */
  readonly next: string;
};

export function listCheckpoints(state: ReplicatedState, query: IdPageQuery): IdPage<Checkpoint> {
  return takePage(
    state.checkpoints.startingAt(query.after),
    query,
    ({ serviceId }) => serviceId,
    ({ sourceOffsets }) => [...sourceOffsets.values()].reduce((sum, { size }) => sum + size, 0),
  );
}

export function listWatermarks(
  state: ReplicatedState,
  query: IdPageQuery,
): IdPage<SourceWatermarks & { readonly sourceId: string }> {
  const { items, next } = takePage(
    state.watermarks.startingAt(query.after),
    { ...query, isSelected: (id) => !isInternalSource(id) && query.isSelected(id) },
    ({ sourceId }) => sourceId,
    ({ partitions }) => partitions.size,
  );
  return {
    items: items.map(({ sourceId }) => ({ sourceId, ...getSourceWatermarks(state, sourceId) })),
    next,
  };
}

/** The items are ids. */
export function listGroupsWithOffsets(state: ReplicatedState, query: IdPageQuery): IdPage<string> {
  const { items, next } = takePage(
    state.groupOffsets.startingAt(query.after),
    query,
    ({ groupId }) => groupId,
    ({ offsets }) => offsets.size,
  );
  return { items: items.map(({ groupId }) => groupId), next };
}

function takePage<Item>(
  all: Iterable<Item>,
  { limit, after, isSelected }: IdPageQuery,
  idOf: (item: Item) => string,
  countPartitions: (item: Item) => number,
): IdPage<Item> {
  const items: Item[] = [];
  let lastId = after;
  let partitionCount = 0;
  for (const item of all) {
    const id = idOf(item);
    if (id === after || !isSelected(id)) continue;
    const isFull = items.length === limit || partitionCount >= CHECKPOINT_LIMITS.pagePartitions;
    if (isFull) return { items, next: lastId };
    items.push(item);
    lastId = id;
    partitionCount += countPartitions(item);
  }
  return { items, next: "" };
}
