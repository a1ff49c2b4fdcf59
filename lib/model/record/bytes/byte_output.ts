import { Buffer } from "node:buffer";
import { encodeAt, type Utf8Text } from "./utf8_text.ts";

/** Copies move four bytes at a time, so they read and write a little beyond their end. */
export const SLACK_BYTES = 8;
const KEPT_BYTES = 16 * 1024 ** 2;
/** The runtime copies a longer range faster than a loop. */
const LOOP_COPIED_BYTES = 256;

/** Bytes that are being written. A loop sets `bytes` directly, after `reserve`, and then moves `size`. */
export class ByteOutput {
  bytes: Uint8Array<ArrayBuffer> = new Uint8Array(SLACK_BYTES);
  view: DataView = new DataView(this.bytes.buffer);
  size = 0;
  /** The length of `bytes` without the slack. A field is faster to read than the length of an array. */
  #capacity = 0;

  /** Keeps the memory, unless a large value has needed it. */
  clear(): this {
    this.size = 0;
    if (this.bytes.length > KEPT_BYTES) this.#resize(SLACK_BYTES);
    return this;
  }

  /** Makes room for `count` more bytes. It can replace `bytes` and `view`. */
  reserve(count: number): void {
    if (this.size + count > this.#capacity) this.#resize(2 * (this.size + count) + SLACK_BYTES);
  }

  addByte(byte: number): void {
    this.reserve(1);
    this.bytes[this.size++] = byte;
  }

  addRange(source: ByteOutput, start: number, end: number): void {
    this.reserve(end - start);
    this.size = copyRange(source.view, start, end, this.view, this.size);
  }

  addBytes(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.size);
    this.size += bytes.length;
  }

  addText(text: string): void {
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    this.reserve(3 * text.length);
    this.size = encodeAt(text, this.bytes, this.size);
  }

  /** Copies a range of `text.bytes`, which need no slack. */
  addPart({ bytes, view }: Utf8Text, start: number, end: number): void {
    if (end - start > LOOP_COPIED_BYTES || end + SLACK_BYTES > bytes.length) {
      return this.addBytes(bytes.subarray(start, end));
    }
    this.reserve(end - start);
    this.size = copyRange(view, start, end, this.view, this.size);
  }

  /** Searches four bytes at a time. The runtime's search takes one. */
  includes(byte: number): boolean {
    const { view, size } = this;
    const wanted = Math.imul(byte, 0x01010101);
    let at = 0;
    for (; at + 4 <= size; at += 4) {
      const word = view.getInt32(at, true) ^ wanted;
      if (((word - 0x01010101) & ~word & 0x80808080) !== 0) return true;
    }
    return this.bytes.subarray(at, size).includes(byte);
  }

  /** Valid until the next change. */
  get written(): Buffer {
    return Buffer.from(this.bytes.buffer, 0, this.size);
  }

  copy(): Buffer {
    return Buffer.from(this.bytes.buffer.slice(0, this.size));
  }

  #resize(length: number): void {
    this.bytes = new Uint8Array(this.bytes.buffer.transfer(length));
    this.view = new DataView(this.bytes.buffer);
    this.#capacity = length - SLACK_BYTES;
  }
}

/** Returns the end in `to`. Both views need `SLACK_BYTES` after the range. */
export function copyRange(
  from: DataView,
  start: number,
  end: number,
  to: DataView,
  at: number,
): number {
  const shift = at - start;
  for (let i = start; i < end; i += 4) to.setInt32(i + shift, from.getInt32(i, true), true);
  return end + shift;
}
