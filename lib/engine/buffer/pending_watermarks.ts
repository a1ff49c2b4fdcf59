import { RECORD_LIMITS, type Timestamp } from "../../base/mod.ts";

/** A source's promise that the partition is complete up to `position`. */
export type PendingWatermark = {
  readonly position: bigint;
  readonly timestamp: Timestamp | undefined;
  /** It is reached once the committed offset has passed this number. */
  readonly after: bigint;
};

/**
 * Watermarks of a partition that wait until all earlier records are finished. Above the limit a new one
 * replaces the newest, which then waits for slightly more records than necessary.
 */
export class PendingWatermarks {
  readonly #pending: PendingWatermark[];

  constructor(pending: readonly PendingWatermark[] = []) {
    this.#pending = [...pending];
  }

  get list(): readonly PendingWatermark[] {
    return this.#pending;
  }

  add(watermark: PendingWatermark): void {
    if (this.#pending.length >= RECORD_LIMITS.pendingWatermarks) this.#pending.pop();
    this.#pending.push(watermark);
  }

  /** The newest one that is reached, which includes the others. */
  findReached(committedOffset: bigint): PendingWatermark | undefined {
    return this.#pending.findLast(({ after }) => after <= committedOffset);
  }

  /** Removes a reported watermark, and those that it includes. */
  remove(watermark: PendingWatermark): void {
    const index = this.#pending.indexOf(watermark);
    // A newer one may have replaced it in the meantime.
    this.#pending.splice(0, index < 0 ? this.#pending.length - 1 : index + 1);
  }
}
