import type { SnapshotMeta } from "../../raft/mod.ts";

/** A published snapshot. */
export type StoredSnapshot = SnapshotMeta & {
  readonly chunks: number;
  readonly bytes: number;
  /** CRC-32 of all chunks in order. */
  readonly checksum: number;
};

/** Writes one snapshot, which becomes visible with `publish`. */
export interface SnapshotWriter {
  /** Number of chunks written so far. */
  readonly chunkCount: number;
  /**
   * Appends a chunk of at most `STORAGE_LIMITS.valueBytes`. The caller must not modify it afterwards.
   */
  write(chunk: Uint8Array): Promise<void>;
  /**
   * Replaces the latest snapshot by this one and returns it. If the latest one is newer, discards
   * this one and returns the latest. With `expected`, throws ConveyorError `data_loss` if the number
   * of chunks or the checksum differs.
   */
  publish(expected?: { chunks: number; checksum: number }): Promise<StoredSnapshot>;
  /** Deletes the chunks written so far. */
  discard(): Promise<void>;
}

/** Stores the latest snapshot of a node. */
export interface SnapshotStore {
  latest(): Promise<StoredSnapshot | undefined>;
  /**
   * Reads at most `limit` chunks of `snapshot`, starting with chunk `from`. Returns undefined if the
   * snapshot has been replaced.
   */
  read(
    snapshot: StoredSnapshot,
    from: number,
    limit: number,
  ): Promise<Uint8Array[] | undefined>;
  create(meta: SnapshotMeta): Promise<SnapshotWriter>;
}
