import { GRPC_LIMITS, type Millis } from "../../../../base/mod.ts";

export interface LimitedStream {
  readonly unsent: { readonly unsentBytes: number; readonly waitedMs: Millis };
  /** Calls `listener` when the stream holds nothing any more, which can be long after its end. */
  onClose(listener: () => void): void;
  resetAfter(delayMs: Millis): void;
}

/** Limits the memory of the messages that wait for the clients of many streams. */
export class UnreadLimit {
  readonly #streams = new Map<LimitedStream, () => void>();

  constructor(readonly limitBytes: number) {}

  /** `end` ends the stream with a status that says how to continue. */
  add(stream: LimitedStream, end: () => void): void {
    this.#streams.set(stream, end);
    stream.onClose(() => this.#streams.delete(stream));
  }

  /**
   * Ends streams until the others fit, beginning with the one that has waited longest. A stream whose
   * client reads ends only if it exceeds the limit alone.
   */
  enforce(): void {
    let totalBytes = 0;
    const stalled: { readonly stream: LimitedStream; readonly waitedMs: Millis }[] = [];
    for (const stream of this.#streams.keys()) {
      const { unsentBytes, waitedMs } = stream.unsent;
      if (unsentBytes > this.limitBytes) {
        this.#end(stream);
        continue;
      }
      totalBytes += unsentBytes;
      if (waitedMs >= GRPC_LIMITS.stalledMs) stalled.push({ stream, waitedMs });
    }
    for (const { stream } of stalled.sort((a, b) => b.waitedMs - a.waitedMs)) {
      if (totalBytes <= this.limitBytes) return;
      totalBytes -= stream.unsent.unsentBytes;
      this.#end(stream);
    }
  }

  #end(stream: LimitedStream): void {
    this.#streams.get(stream)?.();
    this.#streams.delete(stream);
    // The status waits behind the unread messages.
    stream.resetAfter(GRPC_LIMITS.unreadMs);
  }
}
