import { Buffer } from "node:buffer";

const FIRST_BYTES = 4_096;
/** A larger message is rare. */
const KEPT_BYTES = 512 * 1_024;

/** Copies of messages in one buffer. An object for each would outlive several runs of the collector. */
export class Inbox implements Iterable<Buffer> {
  #bytes: Buffer;
  readonly #ends: number[] = [];
  size = 0;

  /** `expectedBytes`: such as the size of the inbox before it. */
  constructor(expectedBytes = 0) {
    this.#bytes = Buffer.allocUnsafe(Math.min(KEPT_BYTES, FIRST_BYTES + 1.25 * expectedBytes | 0));
  }

  /** All messages. */
  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.size);
  }

  /** Of each message in `bytes`. */
  get ends(): readonly number[] {
    return this.#ends;
  }

  add(message: Uint8Array): void {
    const end = this.size + message.length;
    if (end > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(Math.max(end, Math.min(4 * this.#bytes.length, 2 * end)));
      larger.set(this.#bytes.subarray(0, this.size));
      this.#bytes = larger;
    }
    this.#bytes.set(message, this.size);
    this.#ends.push(this.size = end);
  }

  *[Symbol.iterator](): Generator<Buffer> {
    let from = 0;
    for (const end of this.#ends) {
      yield this.#bytes.subarray(from, end);
      from = end;
    }
  }
}
