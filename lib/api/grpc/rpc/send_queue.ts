import { Buffer } from "node:buffer";
import { type Clock, GRPC_LIMITS, type Millis } from "../../../base/mod.ts";
import { batchMessages } from "./encoding/message_batch.ts";

/** Approximate memory of a Buffer besides its content. */
const BUFFER_BYTES = 200;

/** Writes to a client, and calls `onSent` once its flow control has let all bytes pass. */
export type Write = (bytes: Buffer, onSent: () => void) => void;

/**
 * The messages of one stream that its client has not taken yet. One write is in progress at a time, and the next has the
 * messages that have gathered: a write costs more than a small message, and a watch can send hundreds of thousands.
 */
export class SendQueue {
  #messages: Buffer[] = [];
  #bytes = 0;
  #writeStartedAt: Millis | undefined;
  #onRoom: (() => void) | undefined;
  #onFlushed: (() => void) | undefined;
  #isDiscarded = false;

  constructor(private readonly write: Write, private readonly clock: Clock) {}

  /** Memory of the waiting messages and of the current write. */
  get unsentBytes(): number {
    return this.#bytes + this.#messages.length * BUFFER_BYTES;
  }

  /** Whether a sender that can wait should do so. */
  get isFull(): boolean {
    return this.#bytes >= GRPC_LIMITS.unsentBytes;
  }

  /** Time for which the current write has waited for the client. */
  get waitedMs(): Millis {
    return this.#writeStartedAt === undefined ? 0 : this.clock.monotonic() - this.#writeStartedAt;
  }

  push(message: Buffer): void {
    const isStalled = this.waitedMs >= GRPC_LIMITS.stalledMs;
    const count = this.#messages.push(isStalled ? withoutPool(message) : message);
    this.#bytes += message.length;
    if (count === 1 && this.#writeStartedAt === undefined) queueMicrotask(() => this.#writeNext());
  }

  /** Calls `listener` once the queue is not full. A queue has one sender, and so one listener. */
  onRoom(listener: () => void): void {
    if (this.isFull) this.#onRoom = listener;
    else listener();
  }

  /** Calls `listener` once the write of the last message has started. */
  flush(listener: () => void): void {
    this.#onFlushed = listener;
    this.#writeNext();
  }

  /** Drops all messages, since the stream is closed. */
  discard(): void {
    this.#isDiscarded = true;
    this.#messages = [];
    this.#bytes = 0;
    this.#writeStartedAt = undefined;
    this.#onFlushed = undefined;
    this.#reportRoom();
  }

  #writeNext(): void {
    if (this.#messages.length > 0 && this.#writeStartedAt === undefined) this.#writeSlice();
    if (this.#messages.length > 0) return;
    const listener = this.#onFlushed;
    this.#onFlushed = undefined;
    listener?.();
  }

  #writeSlice(): void {
    let count = 0;
    let bytes = 0;
    while (count < this.#messages.length && bytes < GRPC_LIMITS.sliceBytes) {
      bytes += this.#messages[count++]!.length;
    }
    this.#writeStartedAt = this.clock.monotonic();
    this.write(batchMessages(this.#messages.splice(0, count)), () => {
      if (this.#isDiscarded) return;
      this.#writeStartedAt = undefined;
      this.#bytes -= bytes;
      this.#writeNext();
      if (!this.isFull) this.#reportRoom();
    });
  }

  #reportRoom(): void {
    const listener = this.#onRoom;
    this.#onRoom = undefined;
    listener?.();
  }
}

/** A small buffer is part of a pool, all of which stays in memory while the buffer waits. */
export function withoutPool(message: Buffer): Buffer {
  if (message.length === message.buffer.byteLength) return message;
  return Buffer.from(new Uint8Array(message).buffer);
}
