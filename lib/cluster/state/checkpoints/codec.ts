/** The stored form of offsets, watermarks and checkpoints, and of the commands that change them. */
import type { Timestamp } from "../../../base/mod.ts";
import * as c from "../encoding/codec.ts";
import { DecodeError, type FieldReader } from "../encoding/record_codec.ts";
import type { Checkpoint, CheckpointTable, CheckpointUpload } from "./checkpoint_table.ts";
import type {
  CheckpointCommand,
  CheckpointContent,
  Watermark,
  WatermarkReport,
} from "./commands.ts";
import { type CommittedOffset, newCommittedOffset } from "./offset_table.ts";

const timestamp = c.nullable(c.record<Timestamp>({ seconds: c.int64, nanos: c.integer }));
const sourceOffsets = c.map(c.string, c.map(c.integer, c.uint64));
const PARTITION = { sourceId: c.string, partition: c.integer };
const COMMIT = { ...PARTITION, offset: c.uint64, timestamp, reset: c.boolean };
const WATERMARK = { position: c.uint64, timestamp };

/** [data], or [null, upload id, part count] */
const content: c.Codec<CheckpointContent> = {
  pack(it, fields) {
    if (it.kind === "inline") return c.bytes.pack(it.data, fields);
    fields.push(null);
    c.string.pack(it.uploadId, fields);
    c.integer.pack(it.parts, fields);
  },
  read: (fields) =>
    fields.skipNull()
      ? { kind: "staged", uploadId: fields.string(), parts: fields.integer() }
      : { kind: "inline", data: fields.bytes() },
};

export const CHECKPOINT_COMMANDS: c.CommandCodecs<CheckpointCommand> = c.byType<CheckpointCommand>({
  commit_offset: { ...COMMIT, knownResetRevision: c.tail(c.integer) },
  commit_group_offset: { groupId: c.string, ...COMMIT, serviceId: c.string, generation: c.uint64 },
  report_watermark: { ...PARTITION, ...WATERMARK },
  stage_checkpoint: { uploadId: c.string, bytes: c.integer, part: c.integer, data: c.bytes },
  save_checkpoint: {
    serviceId: c.string,
    checkpointId: c.string,
    sourceOffsets,
    content,
    registrationId: c.tail(c.string),
  },
  drop_upload: { uploadId: c.string },
  delete_checkpoint: { serviceId: c.string, registrationId: c.tail(c.string) },
});

/** Without `ownership`. Version 0.1.0 left out a revision of 0. */
export const STORED_OFFSET: c.Codec<CommittedOffset> = c.converted(
  c.inline<CommittedOffset>({ offset: c.uint64, timestamp, resetRevision: c.tail(c.integer) }),
  ({ offset, timestamp, resetRevision = 0 }: CommittedOffset) => ({
    offset,
    timestamp,
    resetRevision,
  }),
  (it) => newCommittedOffset(it.offset, it.timestamp, it.resetRevision || undefined),
);

export const STORED_WATERMARK: c.Codec<Watermark> = c.inline(WATERMARK);

export const WATERMARK_REPORT: c.Codec<WatermarkReport> = c.inline({
  accepted: c.boolean,
  global: c.inline({ partition: c.integer, ...WATERMARK }),
});

/** The data follows, each chunk in its own record. */
export const CHECKPOINT_HEAD: c.Codec<Omit<Checkpoint, "data"> & { readonly chunkCount: number }> =
  c.inline({
    serviceId: c.string,
    checkpointId: c.string,
    createdAt: c.number,
    sourceOffsets,
    chunkCount: c.integer,
  });

/** The parts with these numbers follow, each in its own record. */
export const UPLOAD_HEAD: c.Codec<
  Omit<CheckpointUpload, "parts"> & { readonly numbers: readonly number[] }
> = c.inline({
  uploadId: c.string,
  bytes: c.integer,
  updatedAt: c.number,
  numbers: c.integers,
});

/** Reads checkpoints and uploads from their own records and those of their data. */
export class CheckpointReader {
  #missingChunks = 0;
  #chunks: Uint8Array[] = [];
  #finish: (chunks: readonly Uint8Array[]) => void = () => {};

  constructor(private readonly table: CheckpointTable) {}

  /** True if the next record must be data. */
  get expectsData(): boolean {
    return this.#missingChunks > 0;
  }

  readCheckpoint(fields: FieldReader): void {
    const { chunkCount, ...head } = CHECKPOINT_HEAD.read(fields);
    this.#expectData(chunkCount, (data) => this.table.put({ ...head, data }));
  }

  readUpload(fields: FieldReader): void {
    const { numbers, ...head } = UPLOAD_HEAD.read(fields);
    this.#expectData(numbers.length, (chunks) => {
      const parts = new Map(chunks.map((chunk, i) => [numbers[i] ?? 0, chunk]));
      this.table.putUpload({ ...head, parts });
    });
  }

  readData(fields: FieldReader): void {
    if (!this.expectsData) throw new DecodeError("data does not belong to a checkpoint");
    this.#chunks.push(fields.bytes());
    this.#missingChunks--;
    if (this.#missingChunks === 0) this.#finish(this.#chunks);
  }

  #expectData(count: number, finish: (chunks: readonly Uint8Array[]) => void): void {
    this.#missingChunks = count;
    this.#chunks = [];
    this.#finish = finish;
    if (count === 0) finish([]);
  }
}
