import { CHECKPOINT_LIMITS, type Millis } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";
import type { OffsetsBySource } from "./commands.ts";

/** The latest checkpoint of a service. */
export type Checkpoint = {
  readonly serviceId: string;
  readonly checkpointId: string;
  readonly createdAt: Millis;
  /** In order, split at any point. */
  readonly data: readonly Uint8Array[];
  readonly sourceOffsets: OffsetsBySource;
};

/** Staged data of a checkpoint that is too large for one command. */
export type CheckpointUpload = {
  readonly uploadId: string;
  /** Size of all parts together, including those to come: reserved from the start. */
  readonly bytes: number;
  /** By part number, in the order of arrival. */
  readonly parts: ReadonlyMap<number, Uint8Array>;
  readonly updatedAt: Millis;
};

export type ReadonlyCheckpointTable = Pick<
  CheckpointTable,
  "size" | "memoryBytes" | "get" | "startingAt"
>;

export type FrozenCheckpoints = {
  /** In code-unit order of the service ids. */
  readonly checkpoints: readonly Checkpoint[];
  /** The longest idle first. */
  readonly uploads: readonly CheckpointUpload[];
};

/** Checkpoints by service, and uploads. No change takes O(n). */
export class CheckpointTable {
  readonly #byService = new Map<string, Checkpoint>();
  readonly #sorted = new SortedRecords<Checkpoint>((checkpoint) => checkpoint.serviceId);
  /** The longest idle first. */
  readonly #uploads = new Map<string, CheckpointUpload>();
  #memoryBytes = 0;

  get size(): number {
    return this.#byService.size;
  }

  /** Estimated size of all checkpoints and uploads, limited by `CHECKPOINT_LIMITS.totalBytes`. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  get(serviceId: string): Checkpoint | undefined {
    return this.#byService.get(serviceId);
  }

  /** In code-unit order of the service ids. */
  startingAt(serviceId: string): Iterable<Checkpoint> {
    return this.#sorted.startingAt(serviceId);
  }

  put(checkpoint: Checkpoint): void {
    this.#memoryBytes += this.growthBy(checkpoint);
    this.#byService.set(checkpoint.serviceId, checkpoint);
    this.#sorted.put(checkpoint);
  }

  /** Returns false if the service has no checkpoint. */
  remove(serviceId: string): boolean {
    const checkpoint = this.#byService.get(serviceId);
    if (checkpoint === undefined) return false;
    this.#memoryBytes -= estimateBytes(checkpoint);
    this.#byService.delete(serviceId);
    this.#sorted.remove(serviceId);
    return true;
  }

  /** By how much `put` would change `memoryBytes`. */
  growthBy(checkpoint: Checkpoint): number {
    const previous = this.#byService.get(checkpoint.serviceId);
    return estimateBytes(checkpoint) - (previous === undefined ? 0 : estimateBytes(previous));
  }

  getUpload(uploadId: string): CheckpointUpload | undefined {
    return this.#uploads.get(uploadId);
  }

  putUpload(upload: CheckpointUpload): void {
    this.removeUpload(upload.uploadId);
    this.#uploads.set(upload.uploadId, upload);
    this.#memoryBytes += upload.bytes;
  }

  /** Returns false if there is no such upload. */
  removeUpload(uploadId: string): boolean {
    this.#memoryBytes -= this.#uploads.get(uploadId)?.bytes ?? 0;
    return this.#uploads.delete(uploadId);
  }

  /** Removes uploads whose sender has stopped. */
  removeIdleUploads(time: Millis): void {
    for (const { uploadId, updatedAt } of this.#uploads.values()) {
      // The time goes back when a clock is corrected.
      if (Math.abs(time - updatedAt) <= CHECKPOINT_LIMITS.uploadIdleMs) return;
      this.removeUpload(uploadId);
    }
  }

  /** O(n), but copies only pointers. */
  freeze(): FrozenCheckpoints {
    return { checkpoints: this.#sorted.toArray(), uploads: [...this.#uploads.values()] };
  }
}

function estimateBytes({ data, sourceOffsets }: Checkpoint): number {
  const { recordBytes, offsetBytes } = CHECKPOINT_LIMITS;
  let bytes = recordBytes;
  for (const chunk of data) bytes += chunk.length;
  for (const offsets of sourceOffsets.values()) bytes += recordBytes + offsets.size * offsetBytes;
  return bytes;
}
