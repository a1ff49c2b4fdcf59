import { Buffer } from "node:buffer";
import { KIB } from "../../../base/mod.ts";

/** A loop decodes or encodes a short text faster than a call of the runtime. */
const LOOP_DECODED_BYTES = 8;
const LOOP_ENCODED_CHARS = 32;
/** A decoder costs more per call than a Buffer, and less per byte. */
const DECODER_BYTES = 256;
const POOL_BYTES = 32 * KIB;
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
const ENCODER = new TextEncoder();
const { utf8Slice } = Buffer.prototype as unknown as {
  utf8Slice(this: Uint8Array, from: number, to: number): string;
};

/** Short texts share a buffer, which the garbage collector frees after the last of them. */
let pool = new Uint8Array(0);
let poolView = new DataView(pool.buffer);
let poolSize = 0;

/** Parts of a text in which each payload is a line, with its newline. */
export type Lines = readonly (string | Utf8Text)[];

/** A range of valid UTF-8; immutable. All positions are those in `bytes`. */
export class Utf8Text {
  readonly start: number = 0;
  readonly end: number = 0;
  #text: string | undefined;

  /** `bytes` is no Node Buffer, whose views are several times slower. `view` has the same range. */
  constructor(
    readonly bytes: Uint8Array,
    readonly view: DataView,
    start: number,
    end: number,
    text: string | undefined = undefined,
  ) {
    // V8 can pass a length or a place as a float. After one such, it would scan with floats for good.
    this.start = start | 0;
    this.end = end | 0;
    this.#text = text;
  }

  static of(text: string): Utf8Text {
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    const maxBytes = 3 * text.length;
    if (maxBytes > POOL_BYTES / 2) return Utf8Text.ofBytes(Buffer.from(text), text);
    if (poolSize + maxBytes > pool.length) {
      pool = new Uint8Array(POOL_BYTES);
      poolView = new DataView(pool.buffer);
      poolSize = 0;
    }
    const start = poolSize;
    poolSize = encodeAt(text, pool, start);
    return new Utf8Text(pool, poolView, start, poolSize, text);
  }

  static ofBytes({ buffer, byteOffset, length }: Uint8Array, text?: string): Utf8Text {
    const bytes = new Uint8Array(buffer, byteOffset, length);
    return new Utf8Text(bytes, new DataView(buffer, byteOffset, length), 0, length, text);
  }

  /** In bytes. */
  get size(): number {
    return this.end - this.start;
  }

  part(start: number, end: number): Utf8Text {
    const text = this.#isAscii ? this.slice(start, end) : undefined;
    return new Utf8Text(this.bytes, this.view, start, end, text);
  }

  /** The result can keep the whole text in memory. It costs less after `toString`. */
  slice(start: number, end: number): string {
    if (!this.#isAscii) return decodeRange(this.bytes, start, end);
    return (this.#text as string).slice(start - this.start, end - this.start);
  }

  toBytes(): Uint8Array {
    return this.bytes.subarray(this.start, this.end);
  }

  toString(): string {
    return this.#text ??= decodeRange(this.bytes, this.start, this.end);
  }

  /** False also while the text is not decoded. */
  get #isAscii(): boolean {
    return this.#text !== undefined && this.#text.length === this.end - this.start;
  }
}

/** Returns a string of its own for a range of valid UTF-8. */
export function decodeRange(bytes: Uint8Array, start: number, end: number): string {
  if (end - start > DECODER_BYTES) return DECODER.decode(bytes.subarray(start, end));
  if (end - start > LOOP_DECODED_BYTES) return utf8Slice.call(bytes, start, end);
  let text = "";
  for (let at = start; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte >= 0x80) return utf8Slice.call(bytes, start, end);
    text += String.fromCharCode(byte);
  }
  return text;
}

/** Writes the text at `start`, and returns its end. `bytes` needs room for 3 bytes per UTF-16 unit. */
export function encodeAt(text: string, bytes: Uint8Array, start: number): number {
  const { length } = text;
  let i = 0;
  for (; i < length && length <= LOOP_ENCODED_CHARS; i++) {
    const unit = unitAt(text, i);
    if (unit >= 0x80) break;
    bytes[start + i] = unit;
  }
  return start + (i === length ? length : ENCODER.encodeInto(text, bytes.subarray(start)).written);
}

/** V8 has many kinds of strings. Where more than four occur, `text.charCodeAt` looks the method up at each call. */
export function unitAt(text: string, at: number): number {
  return String.prototype.charCodeAt.call(text, at);
}
