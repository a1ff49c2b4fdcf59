import { type Admission, ConveyorError, GRPC_LIMITS } from "../../../base/mod.ts";

/** Copies of a batch in memory until it is stored, besides the received one. */
const MEMORY_FACTOR = 2;

/** Limits the memory of the batches that are queued on all push streams. */
export class PushBudget {
  #queuedBytes = 0;

  constructor(private readonly admission: Admission) {}

  /** Counts bytes of queued batches. Throws `resource_exhausted` above the limit. */
  reserve(bytes: number): void {
    if (this.#queuedBytes + bytes > GRPC_LIMITS.totalQueuedPushBytes) {
      throw new ConveyorError(
        "resource_exhausted",
        "this node's queue of pushed records is full; retry later",
        GRPC_LIMITS.pushRetryAfterMs,
      );
    }
    this.admission.reserve(bytes * MEMORY_FACTOR);
    this.#queuedBytes += bytes;
  }

  release(bytes: number): void {
    this.admission.release(bytes * MEMORY_FACTOR);
    this.#queuedBytes -= bytes;
  }
}
