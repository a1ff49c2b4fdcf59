import { crc32 } from "node:zlib";
import { ConveyorError, FatalError, STORAGE_LIMITS } from "../../../base/mod.ts";
import { Semaphore } from "../../../base/concurrency.ts";
import type { SnapshotMeta } from "../../raft/mod.ts";
import { KvBatch } from "../files/kv_batch.ts";
import { decodeKvValue, encodeKvValue } from "../files/kv_values.ts";
import type { SnapshotStore, SnapshotWriter, StoredSnapshot } from "./snapshot_store.ts";

const CURRENT_KEY = ["current"];

/** The value of the pointer key, which identifies the latest snapshot. */
type Pointer = { readonly id: number; readonly snapshot: StoredSnapshot };

/**
 * Stores snapshots in a Deno KV file: chunks under `["chunk", id, sequence]`, and a pointer key,
 * which is written last and publishes the snapshot.
 */
export class KvSnapshotStore implements SnapshotStore {
  /** Replaced and discarded snapshots, with an upper limit of their chunks. */
  #obsolete: { readonly id: number; readonly chunks: number }[] = [];
  /** Resolves when the pointer is loaded. Only this store changes it afterwards. */
  #loaded: Promise<void> | undefined;
  #current: Pointer | undefined;
  #orphansDeleted: Promise<void> | undefined;
  #lastId = 0;
  /** Serializes publications. */
  readonly #publishing = new Semaphore(1);

  /** `hasDiskSpace` keeps a reserve, because a node whose log cannot be written stops. */
  constructor(
    private readonly kv: Deno.Kv,
    private readonly hasDiskSpace: (bytes: number) => boolean = () => true,
  ) {}

  async latest(): Promise<StoredSnapshot | undefined> {
    await this.#load();
    return this.#current?.snapshot;
  }

  #load(): Promise<void> {
    return this.#loaded ??= this.#readPointer();
  }

  async #readPointer(): Promise<void> {
    const { value } = await this.kv.get(CURRENT_KEY).catch(throwUnreadable);
    if (value === null) return;
    this.#current = decodeKvValue<Pointer>(
      "snapshot",
      value,
      "the pointer to the latest snapshot",
    );
    this.#lastId = this.#current.id;
  }

  async read(
    snapshot: StoredSnapshot,
    from: number,
    limit: number,
  ): Promise<Uint8Array[] | undefined> {
    await this.#load();
    const pointer = this.#current;
    if (pointer === undefined || !isSameSnapshot(pointer.snapshot, snapshot)) return undefined;
    const to = Math.min(from + limit, snapshot.chunks);
    if (from >= to) return [];
    const selector = { start: chunkKey(pointer.id, from), end: chunkKey(pointer.id, to) };
    const found = await Array.fromAsync(this.kv.list<Uint8Array>(selector)).catch(throwUnreadable);
    // The snapshot was replaced during the read, so chunks may be missing.
    if (this.#current !== pointer) return undefined;
    if (found.length < to - from) {
      throw new ConveyorError("data_loss", "chunks of the snapshot are missing");
    }
    return found.map(({ value }) => value);
  }

  async create(meta: SnapshotMeta): Promise<SnapshotWriter> {
    await this.#load();
    this.#orphansDeleted ??= this.#deleteOrphans();
    await this.#orphansDeleted;
    const id = ++this.#lastId;
    return new KvSnapshotWriter(this.kv, id, meta, {
      hasDiskSpace: this.hasDiskSpace,
      publish: (snapshot) => this.#publish({ id, snapshot }),
      finished: (chunkCount) => {
        if (this.#current?.id !== id) this.#obsolete.push({ id, chunks: chunkCount });
        return this.#deleteObsolete();
      },
    });
  }

  /** Makes the snapshot the latest one, unless there is a newer one. Returns the latest. */
  #publish(pointer: Pointer): Promise<StoredSnapshot> {
    return this.#publishing.run(async () => {
      const before = this.#current;
      const index = pointer.snapshot.position.index;
      if (before !== undefined && before.snapshot.position.index > index) return before.snapshot;
      await this.kv.set(CURRENT_KEY, encodeKvValue("snapshot", pointer));
      this.#current = pointer;
      if (before !== undefined) {
        this.#obsolete.push({ id: before.id, chunks: before.snapshot.chunks });
      }
      return pointer.snapshot;
    });
  }

  /** Deletes by known keys, because listing them would read all values. */
  async #deleteObsolete(): Promise<void> {
    const batch = new KvBatch(this.kv);
    for (const { id, chunks } of this.#obsolete.splice(0)) {
      for (let sequence = 0; sequence < chunks; sequence++) {
        await batch.reserve(1, 0);
        batch.delete(chunkKey(id, sequence));
      }
    }
    await batch.commit();
  }

  /** Deletes chunks left by a crash. Must run before any snapshot is written. */
  async #deleteOrphans(): Promise<void> {
    const batch = new KvBatch(this.kv);
    const current = this.#current?.id ?? 0;
    for (const [from, end] of [[0, current], [current + 1, Infinity]] as const) {
      const selector = { start: ["chunk", from], end: ["chunk", end] };
      for await (const { key } of this.kv.list(selector, { batchSize: 100 })) {
        await batch.reserve(1, 0);
        batch.delete(key);
      }
    }
    await batch.commit();
  }
}

type WriterCallbacks = {
  hasDiskSpace(bytes: number): boolean;
  publish(snapshot: StoredSnapshot): Promise<StoredSnapshot>;
  /**
   * Called when the writer has finished. Its chunks are deleted unless it is the latest snapshot.
   */
  finished(chunkCount: number): Promise<void>;
};

class KvSnapshotWriter implements SnapshotWriter {
  readonly #batch: KvBatch;
  #bytes = 0;
  #checksum = 0;
  chunkCount = 0;

  constructor(
    kv: Deno.Kv,
    private readonly id: number,
    private readonly meta: SnapshotMeta,
    private readonly callbacks: WriterCallbacks,
  ) {
    this.#batch = new KvBatch(kv);
  }

  async write(chunk: Uint8Array): Promise<void> {
    if (chunk.length > STORAGE_LIMITS.valueBytes) {
      throw new RangeError(
        `snapshot chunk is ${chunk.length} bytes; the limit is ${STORAGE_LIMITS.valueBytes}`,
      );
    }
    if (!this.callbacks.hasDiskSpace(chunk.length)) {
      throw new ConveyorError("resource_exhausted", "not enough disk space for a snapshot");
    }
    this.#checksum = crc32(chunk, this.#checksum);
    this.#bytes += chunk.length;
    const sequence = this.chunkCount++;
    await this.#batch.reserve(1, chunk.length);
    this.#batch.set(chunkKey(this.id, sequence), chunk, chunk.length);
  }

  async publish(expected?: { chunks: number; checksum: number }): Promise<StoredSnapshot> {
    const [chunks, bytes, checksum] = [this.chunkCount, this.#bytes, this.#checksum];
    const isDamaged = expected !== undefined &&
      (expected.chunks !== chunks || expected.checksum !== checksum);
    if (isDamaged) {
      await this.discard();
      throw new ConveyorError("data_loss", "the snapshot does not match its checksum");
    }
    await this.#batch.commit();
    const snapshot = { ...this.meta, chunks, bytes, checksum };
    const newest = await this.callbacks.publish(snapshot);
    await this.callbacks.finished(this.chunkCount);
    return newest;
  }

  discard(): Promise<void> {
    return this.callbacks.finished(this.chunkCount);
  }
}

function chunkKey(id: number, sequence: number): Deno.KvKey {
  return ["chunk", id, sequence];
}

/** Snapshots at the same position contain the same state, but may be split differently. */
export function isSameSnapshot(a: StoredSnapshot, b: StoredSnapshot): boolean {
  return a.position.index === b.position.index && a.position.term === b.position.term &&
    a.checksum === b.checksum && a.chunks === b.chunks;
}

function throwUnreadable(error: unknown): never {
  throw new FatalError(`cannot read the snapshot database: ${error}`);
}
