import type { StageRecord } from "../services/stage_service.ts";
import { encodedIdOf, keyOf } from "../wire/record.ts";

/**
 * A record in a pipeline. Id and key are looked up on each use: stored views would outlive a garbage
 * collection, which costs more.
 */
export class PipelineRecord implements StageRecord {
  /** `index` is that of the source record in its batch. */
  constructor(readonly bytes: Uint8Array, readonly index: number) {}

  get id(): Uint8Array {
    return encodedIdOf(this.bytes);
  }

  get key(): Uint8Array {
    return keyOf(this.bytes);
  }
}
