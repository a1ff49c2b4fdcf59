import type { Millis, NodeId, Revision } from "../../../base/mod.ts";

/** The offsets of a source were deleted, or those of one partition. */
export type DeletedOffsets = {
  readonly sourceId: string;
  readonly partition: number | undefined;
  readonly revision: Revision;
};

/** Positions of dead letters whose replay is finished, or that were discarded. */
export type FinishedReplays = {
  readonly first: number;
  readonly last: number;
  /** The latest of them. A node with an older disk can use a position again, but only later. */
  readonly failedAt: Millis;
};

export type FrozenTombstones = {
  readonly offsets: readonly DeletedOffsets[];
  readonly replays: readonly (readonly [NodeId, readonly FinishedReplays[]])[];
};

export type ReadonlyTombstones = Pick<Tombstones, "deletedAt" | "replaysOf" | "isReplayed">;

/** Deletions, and spans of each node. The oldest are forgotten. */
const MAX_ENTRIES = 1_000;

/** What is finished, but can come back from a copy or an older disk. */
export class Tombstones {
  readonly #offsets = new Map<string, DeletedOffsets>();
  readonly #replays = new Map<NodeId, readonly FinishedReplays[]>();

  /** The revision of the last deletion of its offset; 0 if none is known. */
  deletedAt(sourceId: string, partition: number): Revision {
    if (this.#offsets.size === 0) return 0;
    const revisionOf = (key: string) => this.#offsets.get(key)?.revision ?? 0;
    return Math.max(revisionOf(` ${sourceId}`), revisionOf(`${partition} ${sourceId}`));
  }

  addDeletion(deletion: DeletedOffsets): void {
    const key = `${deletion.partition ?? ""} ${deletion.sourceId}`;
    this.#offsets.delete(key);
    this.#offsets.set(key, deletion);
    const [oldest = key] = this.#offsets.keys();
    if (this.#offsets.size > MAX_ENTRIES) this.#offsets.delete(oldest);
  }

  /** Ascending. */
  replaysOf(nodeId: NodeId): readonly FinishedReplays[] {
    return this.#replays.get(nodeId) ?? [];
  }

  isReplayed(nodeId: NodeId, position: number, failedAt: Millis): boolean {
    return isInSpans(this.replaysOf(nodeId), position, failedAt);
  }

  addReplays(nodeId: NodeId, replays: readonly FinishedReplays[]): void {
    if (replays.length === 0) return;
    this.#replays.set(nodeId, mergeReplays([...this.replaysOf(nodeId), ...replays]));
  }

  /** Drops the replays of matching nodes, except those of the last `count` nodes. */
  limitReplays(matches: (id: NodeId) => boolean, count: number): void {
    for (const id of [...this.#replays.keys()].filter(matches).slice(0, -count)) {
      this.#replays.delete(id);
    }
  }

  freeze(): FrozenTombstones {
    return { offsets: [...this.#offsets.values()], replays: [...this.#replays] };
  }
}

/** Whether ascending spans name the dead letter. */
export function isInSpans(
  spans: readonly FinishedReplays[],
  position: number,
  failedAt: Millis,
): boolean {
  const span = spans.find(({ last }) => last >= position);
  return span !== undefined && span.first <= position && failedAt <= span.failedAt;
}

export function mergeReplays(replays: readonly FinishedReplays[]): FinishedReplays[] {
  const merged: FinishedReplays[] = [];
  for (const span of replays.toSorted((a, b) => a.first - b.first)) {
    const before = merged.at(-1);
    if (before === undefined || span.first > before.last + 1) merged.push(span);
    else {
      merged[merged.length - 1] = {
        first: before.first,
        last: Math.max(before.last, span.last),
        failedAt: Math.max(before.failedAt, span.failedAt),
      };
    }
  }
  return merged.slice(-MAX_ENTRIES);
}
