import { Buffer, isUtf8 } from "node:buffer";
import { ConveyorError } from "../mod.ts";
import { WIRE_TYPE } from "./wire_format.ts";

/**
 * Cursor over an encoded message and the messages nested in it. Every method throws ConveyorError
 * `invalid_argument` if the bytes are malformed.
 */
export class ProtobufReader {
  /** Never a Node Buffer: creating views of those is several times slower. */
  readonly bytes: Uint8Array;
  #offset = 0;
  #end: number;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes.constructor === Uint8Array
      ? bytes
      : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#end = bytes.length;
  }

  /** Current position in `bytes`. */
  get offset(): number {
    return this.#offset;
  }

  /** End of the current message in `bytes`. */
  get end(): number {
    return this.#end;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#end;
  }

  /** Enters a nested message. Pass the result to `leave`. */
  enter(): number {
    const outerEnd = this.#end;
    this.#end = this.#endOfField();
    return outerEnd;
  }

  /** Skips the rest of the nested message and continues in the outer one. */
  leave(outerEnd: number): void {
    this.#offset = this.#end;
    this.#end = outerEnd;
  }

  /** Reads the tag of the next field; compare it with `tagOf`. */
  tag(): number {
    const tag = this.varint32();
    if (tag < 8) throw malformedMessage("field number 0");
    return tag;
  }

  /** Skips to the value of the next field with this tag. False if there is none. */
  find(wanted: number): boolean {
    while (!this.isAtEnd) {
      const tag = this.tag();
      if (tag === wanted) return true;
      this.skip(tag);
    }
    return false;
  }

  /** The low 32 bits of a varint, as protobuf reads a uint32. */
  varint32(): number {
    // Tags and most lengths have one byte. This part is small, so that V8 inlines it.
    const first = this.#byte();
    return first < 0x80 ? first : this.#restOfVarint32(first & 0x7f);
  }

  #restOfVarint32(low: number): number {
    for (let shift = 7; shift < 70; shift += 7) {
      const byte = this.#byte();
      if (shift < 32) low |= (byte & 0x7f) << shift;
      if (byte < 0x80) return low >>> 0;
    }
    throw malformedMessage("varint longer than 10 bytes");
  }

  varint64(): bigint {
    return BigInt(this.varint());
  }

  /** A number for values below 2^49, else a bigint: small values need no allocation. */
  varint(): number | bigint {
    let low = 0;
    let shift = 1;
    for (let i = 0; i < 7; i++) {
      const byte = this.#byte();
      if (byte < 0x80) return low + byte * shift;
      low += (byte & 0x7f) * shift;
      shift *= 128;
    }
    let high = 0n;
    for (let i = 0n; i < 3n; i++) {
      const byte = this.#byte();
      high |= BigInt(byte & 0x7f) << (7n * i);
      if (byte < 0x80) return BigInt.asUintN(64, BigInt(low) | (high << 49n));
    }
    throw malformedMessage("varint longer than 10 bytes");
  }

  /** A view of a length-delimited field. */
  delimited(): Uint8Array {
    const end = this.#endOfField();
    const bytes = this.bytes.subarray(this.#offset, end);
    this.#offset = end;
    return bytes;
  }

  string(): string {
    const end = this.#endOfField();
    return decodeString(this.bytes, this.#offset, this.#offset = end);
  }

  /** Skips a length-delimited field. Returns whether it has these bytes. */
  skipIfEqual(expected: Uint8Array): boolean {
    const end = this.#endOfField();
    const from = this.#offset;
    this.#offset = end;
    if (end - from !== expected.length) return false;
    for (let i = 0; i < expected.length; i++) {
      if (this.bytes[from + i] !== expected[i]) return false;
    }
    return true;
  }

  /** Validates a string and skips it. */
  checkString(): void {
    const end = this.#endOfField();
    checkUtf8(this.bytes, this.#offset, end);
    this.#offset = end;
  }

  skip(tag: number): void {
    switch (tag & 7) {
      case WIRE_TYPE.varint:
        this.#skipVarint();
        break;
      case WIRE_TYPE.fixed64:
        this.#skipBytes(8);
        break;
      case WIRE_TYPE.bytes:
        this.#offset = this.#endOfField();
        break;
      case WIRE_TYPE.fixed32:
        this.#skipBytes(4);
        break;
      default:
        throw malformedMessage(`unknown wire type ${tag & 7}`);
    }
  }

  /** Reads the length of a field. The field starts at the new offset. */
  #endOfField(): number {
    const length = this.varint32();
    const end = this.#offset + length;
    if (end > this.#end) throw truncated();
    return end;
  }

  #skipVarint(): void {
    for (let i = 0; i < 10; i++) if (this.#byte() < 0x80) return;
    throw malformedMessage("varint longer than 10 bytes");
  }

  #skipBytes(count: number): void {
    this.#offset += count;
    if (this.#offset > this.#end) throw truncated();
  }

  #byte(): number {
    const at = this.#offset++;
    if (at >= this.#end) throw truncated();
    return this.bytes[at] as number;
  }
}

/** Needs no view of the bytes, and takes a quarter of the time of `TextDecoder`. */
const { utf8Slice } = Buffer.prototype as { utf8Slice(from: number, to: number): string };

/** Invalid UTF-8 is an error, as proto3 requires. */
export function decodeString(bytes: Uint8Array, from = 0, to = bytes.length): string {
  const text = utf8Slice.call(bytes, from, to);
  if (text.includes("\ufffd")) checkUtf8(bytes, from, to);
  return text;
}

function checkUtf8(bytes: Uint8Array, from: number, to: number): void {
  if (isShortAscii(bytes, from, to) || isUtf8(bytes.subarray(from, to))) return;
  throw malformedMessage("a string is not UTF-8");
}

/** Most strings are: the loop costs less than a view for `isUtf8`. */
function isShortAscii(bytes: Uint8Array, from: number, to: number): boolean {
  if (to - from > 64) return false;
  for (let at = from; at < to; at++) if ((bytes[at] ?? 0) >= 0x80) return false;
  return true;
}

function truncated(): ConveyorError {
  return malformedMessage("it ends within a field");
}

function malformedMessage(reason: string): ConveyorError {
  return new ConveyorError("invalid_argument", `not a valid protobuf message: ${reason}`);
}
