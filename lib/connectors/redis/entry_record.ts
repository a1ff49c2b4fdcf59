import { crc32 } from "node:zlib";
import { encodePosition } from "../../steps/servers/stream_progress.ts";
import type { SourceRecord } from "../../steps/step.ts";
import type { Content } from "./entries.ts";
import { type Position, timeOf } from "./position.ts";

/** An entry as a record. Few positions are ever needed, so each is made on demand. */
export class EntryRecord implements SourceRecord {
  readonly payload: Uint8Array;
  readonly metadata: Content["metadata"];
  readonly error: string | undefined;
  readonly eventTimeMs: number | undefined;

  /** `index` counts the entries between `before` and this one. */
  constructor(
    private readonly id: string,
    readonly sequence: bigint,
    content: Content,
    private readonly before: Position,
    private readonly index: number,
  ) {
    this.payload = content.payload;
    this.metadata = content.metadata;
    this.error = content.error;
    this.eventTimeMs = timeOf(id);
  }

  toPosition(): Position {
    const { passedCount } = this.before;
    return {
      ...this.before,
      after: this.id,
      checksum: crc32(this.payload),
      passedCount: passedCount === undefined ? undefined : passedCount + this.index + 1,
    };
  }

  get position(): Uint8Array {
    return encodePosition(this.toPosition());
  }
}
