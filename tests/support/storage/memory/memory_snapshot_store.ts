import { crc32 } from "node:zlib";
import { ConveyorError, STORAGE_LIMITS } from "../../../../lib/base/mod.ts";
import type { SnapshotMeta } from "../../../../lib/cluster/raft/mod.ts";
import { isSameSnapshot } from "../../../../lib/cluster/storage/snapshots/kv_snapshot_store.ts";
import type {
  SnapshotStore,
  SnapshotWriter,
  StoredSnapshot,
} from "../../../../lib/cluster/storage/snapshots/snapshot_store.ts";
import type { WriteScheduler } from "./write_scheduler.ts";

/** The disk of a simulated node, which survives its crashes. */
export class MemorySnapshotDisk {
  published: { snapshot: StoredSnapshot; chunks: readonly Uint8Array[] } | undefined;
}

const writeImmediately: WriteScheduler = (write) => Promise.resolve(write());

/** In-memory implementation for tests and the simulator. */
export class MemorySnapshotStore implements SnapshotStore {
  readonly #disk: MemorySnapshotDisk;
  readonly #schedule: WriteScheduler;

  constructor(
    disk: MemorySnapshotDisk = new MemorySnapshotDisk(),
    schedule: WriteScheduler = writeImmediately,
  ) {
    this.#disk = disk;
    this.#schedule = schedule;
  }

  latest(): Promise<StoredSnapshot | undefined> {
    return Promise.resolve(this.#disk.published?.snapshot);
  }

  read(
    snapshot: StoredSnapshot,
    from: number,
    limit: number,
  ): Promise<Uint8Array[] | undefined> {
    const { published } = this.#disk;
    if (published === undefined || !isSameSnapshot(published.snapshot, snapshot)) {
      return Promise.resolve(undefined);
    }
    return Promise.resolve(published.chunks.slice(from, from + limit));
  }

  create(meta: SnapshotMeta): Promise<SnapshotWriter> {
    const chunks: Uint8Array[] = [];
    const [disk, schedule] = [this.#disk, this.#schedule];
    return Promise.resolve({
      get chunkCount() {
        return chunks.length;
      },
      async write(chunk: Uint8Array) {
        if (chunk.length > STORAGE_LIMITS.valueBytes) {
          throw new RangeError(
            `snapshot chunk is ${chunk.length} bytes; the limit is ${STORAGE_LIMITS.valueBytes}`,
          );
        }
        await schedule(() => void chunks.push(chunk));
      },
      async publish(expected?: { chunks: number; checksum: number }) {
        const checksum = chunks.reduce((sum, chunk) => crc32(chunk, sum), 0);
        const isDamaged = expected !== undefined &&
          (expected.chunks !== chunks.length || expected.checksum !== checksum);
        if (isDamaged) {
          throw new ConveyorError("data_loss", "the snapshot does not match its checksum");
        }
        const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
        const snapshot = { ...meta, chunks: chunks.length, bytes, checksum };
        await schedule(() => {
          const newest = disk.published?.snapshot.position.index ?? 0;
          if (newest <= meta.position.index) disk.published = { snapshot, chunks };
        });
        return disk.published?.snapshot ?? snapshot;
      },
      discard() {
        chunks.length = 0;
        return Promise.resolve();
      },
    });
  }
}
