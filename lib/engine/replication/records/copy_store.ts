import {
  ConveyorError,
  COPY_LIMITS,
  NO_BYTES,
  type NodeId,
  type Revision,
} from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import {
  getCopiesOffset,
  getOwnership,
  isInternalSource,
  type PartitionEpoch,
  type PartitionId,
  publicSourceOf,
} from "../../../cluster/state/mod.ts";
import type { DiskUse, NoteChange } from "../../../cluster/storage/mod.ts";
import { partitionKey } from "../../ownership/partition_queue.ts";
import { toBinaryString } from "../../store/idempotency_key_log.ts";
import { type CopyHead, encodeCopyHead } from "../../store/item_head.ts";
import type { StoredCopy } from "../../store/recovery.ts";
import { decodeBatch } from "../../wire/record_batch.ts";
import {
  decodeContent,
  type Inventory,
  type PartitionSpans,
  type RecordCopy,
  recordsOfCopy,
} from "../nodes/messages.ts";
import { groupCopies, packSpan, unpackSpan } from "../nodes/spans.ts";
import type { StoreParts } from "../../store_parts.ts";

export type CopyStoreOptions = StoreParts & {
  readonly storedCopies: readonly StoredCopy[];
};

/** The holder's side of copies. They stay on disk until the committed offset has passed them. */
export class CopyStore {
  /** By partition, in the order of their last numbers. */
  readonly #copies = new Map<string, StoredCopy[]>();
  readonly #writes = new Set<Promise<unknown>>();
  /** After a start, the state can still have an epoch for which this node has settled. */
  #hasCaughtUp = false;
  /** They count for no owner. They stay, so that a takeover reports what it cannot read. */
  readonly #damaged = new WeakSet<StoredCopy>();
  /** The last inventory for each owner. */
  readonly #listings = new Map<NodeId, { token: string; copies: WeakSet<StoredCopy> }>();
  #listingCount = 0;

  constructor(private readonly options: CopyStoreOptions) {
    for (const copy of options.storedCopies) this.#add(copy);
  }

  get isEmpty(): boolean {
    return this.#copies.size === 0;
  }

  get partitionCount(): number {
    return this.#copies.size;
  }

  /** Whether copies are being written that `of` does not return yet. */
  get isWriting(): boolean {
    return this.#writes.size > 0;
  }

  /** Those that an owner may need, in the order of their first numbers. */
  of(id: PartitionId): StoredCopy[] {
    const copies = this.#copies.get(partitionKey(id)) ?? [];
    return copies.filter((copy) => this.#isNeeded(copy)).sort((a, b) => a.first < b.first ? -1 : 1);
  }

  /** Those with copies, which may be finished. */
  partitions(): Iterable<PartitionId> {
    return this.#copies.values().flatMap((copies) => copies.slice(0, 1));
  }

  /** Whether `of` returns any. */
  has(id: PartitionId): boolean {
    return this.#copies.get(partitionKey(id))?.some((copy) => this.#isNeeded(copy)) === true;
  }

  /** Resolves when all copies that were accepted so far are stored, and void ones are known as such. */
  async flush(): Promise<void> {
    if (!this.isEmpty) await this.#catchUp();
    await Promise.allSettled(this.#writes);
  }

  /** Returns the indexes of those whose epoch has ended. Fails with ConveyorError `unavailable`. */
  async store(copies: readonly RecordCopy[]): Promise<number[]> {
    await this.#catchUp();
    await this.#waitForRevision(copies.reduce((most, it) => Math.max(most, it.head.epoch), 0));
    this.#checkDisk(copies.reduce((sum, { content }) => sum + content.length, 0));
    // In the same turn as the write: what is accepted in an epoch is found by the next one.
    const isCurrent = copies.map(({ head }) => this.#isCurrent(head));
    const writing = this.#write(copies.filter((_, i) => isCurrent[i]));
    this.#writes.add(writing);
    await writing.finally(() => this.#writes.delete(writing));
    return copies.flatMap((_, i) => isCurrent[i] ? [] : [i]);
  }

  /** Reads the copies that the node had at its start. Returns the number of records in damaged ones. */
  async verify(isStopped: () => boolean): Promise<number> {
    let count = 0;
    const all = [...this.#copies.values()].flat();
    for (let at = 0; at < all.length && !isStopped();) {
      const some: StoredCopy[] = [];
      for (let bytes = 0; at < all.length && bytes < COPY_LIMITS.copyBytes; at++) {
        some.push(all[at] as StoredCopy);
        bytes += (all[at] as StoredCopy).bytes;
      }
      const contents = await this.read(some);
      for (const copy of some.filter((_, i) => !contents[i])) {
        if (this.#damaged.has(copy)) count += copy.count;
      }
    }
    return count;
  }

  /** Undefined for those that are damaged, or deleted. */
  async read(copies: readonly StoredCopy[]): Promise<readonly (Uint8Array | undefined)[]> {
    const contents = await this.options.writer.readItems(copies.map(({ position }) => position));
    for (const copy of copies.filter((_, i) => contents[i] === undefined)) {
      if (this.#copies.get(partitionKey(copy))?.includes(copy)) this.#damaged.add(copy);
    }
    return contents;
  }

  /** The content of a copy that has the record; empty if there is none. */
  async find(id: PartitionId, number: bigint): Promise<Uint8Array> {
    await this.flush();
    for (const copy of this.of(id).filter(({ first, last }) => first <= number && number <= last)) {
      const [content] = await this.read([copy]);
      if (content !== undefined && recordsOfCopy(content).has(number)) return content;
    }
    return NO_BYTES;
  }

  /** Lists the whole copies for the owner of these epochs. */
  async inventory(origin: NodeId, partitions: readonly PartitionEpoch[]): Promise<Inventory> {
    await this.#catchUp();
    await this.#waitForRevision(partitions.reduce((most, it) => Math.max(most, it.epoch), 0));
    const listed = partitions.map((id) =>
      this.#isCurrent(id) ? this.of(id).filter((copy) => !this.#damaged.has(copy)) : []
    );
    // With the revision, a token of before a start matches none after it.
    const token = `${this.options.plane.localState.revision} ${++this.#listingCount}`;
    this.#listings.set(origin, { token, copies: new WeakSet(listed.flat()) });
    return { token, spans: listed.map((copies) => groupCopies(copies).map(packSpan)) };
  }

  forgetRemovedOwners(): void {
    const { removedNodes } = this.options.plane.localState;
    for (const id of this.#listings.keys()) if (removedNodes.has(id)) this.#listings.delete(id);
  }

  /** A request that comes late must not delete what the owner has counted since. */
  async drop(origin: NodeId, token: string, partitions: readonly PartitionSpans[]): Promise<void> {
    const listing = this.#listings.get(origin);
    if (listing?.token !== token) return;
    await this.remove(
      partitions.filter((id) => this.#isCurrent(id)).flatMap((id) => {
        const spans = id.spans.map(unpackSpan);
        return this.of(id).filter((copy) =>
          listing.copies.has(copy) &&
          spans.some(({ first, last }) => first <= copy.first && copy.last <= last)
        );
      }),
    );
  }

  async remove(removed: readonly StoredCopy[]): Promise<void> {
    const gone = new Set(removed);
    for (const key of new Set(removed.map(partitionKey))) {
      const rest = this.#copies.get(key)?.filter((copy) => !gone.has(copy)) ?? [];
      if (rest.length > 0) this.#copies.set(key, rest);
      else this.#copies.delete(key);
    }
    if (gone.size > 0) await this.options.writer.write({ stateChanges: removed.map(removalOf) });
  }

  /** Visits the copies of each partition, the oldest first. */
  async sweep(visit: (copies: readonly [StoredCopy, ...StoredCopy[]]) => void): Promise<void> {
    let count = 0;
    // Partitions that get copies meanwhile must not keep it from ending.
    for (const copies of this.#copies.values().take(this.#copies.size)) {
      if (copies.length > 0) visit(copies as [StoredCopy]);
      if (++count % COPY_LIMITS.turnPartitions === 0) await sleep(this.options.timers, 0);
    }
  }

  #isCurrent(id: PartitionEpoch): boolean {
    return getOwnership(this.options.plane.localState, id).epoch === id.epoch;
  }

  /**
   * Remembers the idempotency keys of another node. They can use the reserve of the disk: a gap waits for them,
   * and only delivery frees space.
   */
  async storeKeys(sourceId: string, keys: readonly string[]): Promise<void> {
    this.#checkDisk(0, "outputs");
    if (!await this.options.writer.write({ notes: this.#addKeys(sourceId, keys) })) {
      throw stopping();
    }
  }

  /** What the committed offset has passed, and what is void. After a reset, void copies can have higher numbers. */
  finishedOf(copies: readonly StoredCopy[]): StoredCopy[] {
    const first = copies.findIndex((copy) => this.#isNeeded(copy));
    if (first < 0) return [...copies];
    if (copies.length === 1) return [];
    const last = copies.findLastIndex((copy) => this.#isNeeded(copy));
    return copies.slice(0, first).concat(copies.slice(last + 1));
  }

  async #catchUp(): Promise<void> {
    if (!this.#hasCaughtUp) {
      await this.options.plane.read(() => {}, { consistency: "linearizable" });
    }
    this.#hasCaughtUp = true;
  }

  #isNeeded(copy: StoredCopy): boolean {
    return copy.last >
      (getCopiesOffset(this.options.plane.localState, copy, copy.epoch) ?? copy.last);
  }

  async #write(copies: readonly RecordCopy[]): Promise<void> {
    const { writer } = this.options;
    const notes = copies.flatMap(({ head: { sourceId }, content }) => {
      if (!isInternalSource(sourceId)) return [];
      const { ranges } = decodeBatch(decodeContent(content).batch).records;
      const keys = ranges.flatMap(({ id }) => id ? toBinaryString(id.key) : []);
      return this.#addKeys(publicSourceOf(sourceId), keys);
    });
    const items = copies.map(({ head, content }) => {
      return { head: encodeCopyHead(head), state: 1, payload: content };
    });
    const positions = await writer.write({ items, notes });
    if (positions === undefined) throw stopping();
    const replaced = copies.flatMap(({ head, content: { length: bytes } }, i) => {
      const older = this.#takeReplacedBy(head);
      this.#add({ ...head, position: positions[i] as number, bytes });
      return older;
    });
    if (replaced.length > 0) void writer.write({ stateChanges: replaced.map(removalOf) });
  }

  #addKeys(sourceId: string, keys: readonly string[]): NoteChange[] {
    const window = this.options.buffer.source(sourceId).keys;
    const unknown = keys.filter((key) => !window.has(key));
    for (const key of unknown) window.add(key);
    return this.options.writer.notesForKeys(sourceId, unknown);
  }

  #add(copy: StoredCopy): void {
    const copies = this.#copies.getOrInsert(partitionKey(copy), []);
    copies.splice(copies.findLastIndex(({ last }) => last <= copy.last) + 1, 0, copy);
  }

  /** An owner that has started again sends its records a second time. */
  #takeReplacedBy(head: CopyHead): StoredCopy[] {
    const { first, last, count } = head;
    const copies = this.#copies.get(partitionKey(head)) ?? [];
    if ((copies.at(-1)?.last ?? 0n) < first) return [];
    const hasAll = BigInt(count) === last - first + 1n;
    const isReplaced = (old: CopyHead) =>
      old.epoch <= head.epoch && old.first >= first && old.last <= last &&
      (hasAll || (old.first === first && old.last === last && old.count === count));
    this.#copies.set(partitionKey(head), copies.filter((old) => !isReplaced(old)));
    return copies.filter(isReplaced);
  }

  #checkDisk(bytes: number, use: DiskUse = "records"): void {
    const { store } = this.options;
    if (store.failed) throw new ConveyorError("unavailable", "records cannot be written");
    if (store.hasDiskSpace(use, bytes)) return;
    throw new ConveyorError("unavailable", "the disk is nearly full");
  }

  async #waitForRevision(revision: Revision): Promise<void> {
    const { plane, timers } = this.options;
    const hasReached = () => plane.localState.revision >= revision;
    if (hasReached()) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    const unwatch = plane.watchState(() => hasReached() && resolve());
    const cancel = timers.after(COPY_LIMITS.catchUpMs, resolve);
    await promise;
    unwatch();
    cancel();
    if (!hasReached()) throw new ConveyorError("unavailable", "the node is behind the leader");
  }
}

function removalOf({ position }: StoredCopy): { readonly position: number; readonly state: 0 } {
  return { position, state: 0 };
}

function stopping(): ConveyorError {
  return new ConveyorError("unavailable", "the node is stopping");
}
