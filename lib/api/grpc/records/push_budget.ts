import { type Admission, ConveyorError, GRPC_LIMITS } from "../../../base/mod.ts";

export interface PushStream {
  /** Ends the stream with `error` after the batches read so far are acknowledged. */
  finish(error: Error): void;
}

/** Copies of a batch in memory until it is stored, besides the received one. */
const MEMORY_FACTOR = 2;

/** Limits the memory that all push streams use together. */
export class PushBudget {
  /** Sent bytes by stream. Whether the client reads them cannot be detected. */
  readonly #sentBytes = new Map<PushStream, number>();
  #totalSentBytes = 0;
  #queuedBytes = 0;

  constructor(private readonly admission: Admission) {}

  open(stream: PushStream): void {
    this.#sentBytes.set(stream, 0);
  }

  close(stream: PushStream): void {
    this.#totalSentBytes -= this.#sentBytes.get(stream) ?? 0;
    this.#sentBytes.delete(stream);
  }

  /** Counts bytes sent on a stream. Above the limit, ends the stream that has sent the most. */
  addSent(stream: PushStream, bytes: number): void {
    const sentBytes = this.#sentBytes.get(stream);
    if (sentBytes === undefined) return;
    this.#sentBytes.set(stream, sentBytes + bytes);
    this.#totalSentBytes += bytes;
    if (this.#totalSentBytes <= GRPC_LIMITS.totalPushResponseBytes) return;
    const [largest] = [...this.#sentBytes].sort(([, a], [, b]) => b - a);
    if (largest === undefined) return;
    const [largestStream] = largest;
    this.close(largestStream);
    const message = "the stream reached its size limit; open a new stream";
    largestStream.finish(new ConveyorError("unavailable", message));
  }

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
