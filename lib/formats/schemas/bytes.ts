/** The numbers and strings that Avro, Protobuf, Thrift and Kafka's record batches consist of. */
import { Buffer } from "node:buffer";
import { ConveyorError } from "../../base/mod.ts";
import { decodeString, writeVarint } from "../../base/protobuf/mod.ts";
import { RecordError } from "../../model/record/mod.ts";
import type { Integer } from "../../model/values/mod.ts";

/** A number if that is exact. */
export type { Integer };

const SCRATCH = new DataView(new ArrayBuffer(8));
const SCRATCH_BYTES = new Uint8Array(SCRATCH.buffer);
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** For a longer string, the calls of the runtime cost less than a loop. */
const LOOP_CHARS = 256;
const VARINT_BYTES = 10;
/** Twice such a number is still exact. */
const MAX_SMALL = 2 ** 51;

/** Every method throws RecordError if the bytes end early. */
export class ByteReader {
  /** Of the value that is being read. */
  depth = 0;
  #dataView: DataView | undefined;

  constructor(readonly bytes: Uint8Array, public at = 0, readonly end = bytes.length) {}

  get isAtEnd(): boolean {
    return this.at >= this.end;
  }

  /** Of `bytes`. */
  get dataView(): DataView {
    const { bytes } = this;
    return this.#dataView ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  byte(): number {
    return this.bytes[this.skip(1)] as number;
  }

  /** Returns where the skipped bytes start. */
  skip(count: Integer): number {
    const start = this.at;
    if (count < 0) throw new RecordError("it has a negative length");
    if (count > this.end - start) throw new RecordError("it ends within a value");
    this.at += Number(count);
    return start;
  }

  varint(): Integer {
    let low = 0;
    for (let scale = 1; scale < 2 ** 49; scale *= 128) {
      const byte = this.byte();
      low += (byte & 0x7f) * scale;
      if (byte < 0x80) return low;
    }
    let value = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.byte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
    throw new RecordError(`it has a number of more than ${VARINT_BYTES} bytes`);
  }

  zigzag(): Integer {
    const value = this.varint();
    if (typeof value === "bigint") return (value >> 1n) ^ -(value & 1n);
    if (value < 2 ** 31) return value >> 1 ^ -(value & 1);
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }

  /** The next `count` bytes, at the start of a view that the next call reuses. */
  fixed(count: 4 | 8): DataView {
    const start = this.skip(count);
    for (let i = 0; i < count; i++) SCRATCH_BYTES[i] = this.bytes[start + i] as number;
    return SCRATCH;
  }

  view(count: Integer): Uint8Array {
    return this.bytes.subarray(this.skip(count), this.at);
  }

  string(count: Integer): string {
    try {
      return decodeString(this.bytes, this.skip(count), this.at);
    } catch (error) {
      throw error instanceof ConveyorError ? new RecordError("a string is not UTF-8") : error;
    }
  }
}

/** Writes into pooled memory. Encoders create a writer per value, for which the allocation of a `ByteOutput` is too slow. */
export class ByteWriter {
  /** Lowering it discards the end. */
  length = 0;
  #buffer: Buffer;

  constructor(expectedBytes = 1_024) {
    this.#buffer = Buffer.allocUnsafe(expectedBytes);
  }

  /** Returns where the bytes start, which the caller sets later. */
  skip(count: number): number {
    this.#reserve(count);
    return (this.length += count) - count;
  }

  byte(value: number): void {
    const at = this.skip(1);
    this.#buffer[at] = value;
  }

  /** A negative number takes ten bytes. */
  varint(value: Integer): void {
    this.#reserve(VARINT_BYTES);
    this.length = writeVarint(this.#buffer, this.length, value);
  }

  zigzag(value: Integer): void {
    if (typeof value === "number" && Math.abs(value) < MAX_SMALL) {
      return this.varint(value < 0 ? -2 * value - 1 : 2 * value);
    }
    this.varint((BigInt(value) << 1n) ^ (BigInt(value) >> 63n));
  }

  /** In little-endian order. */
  float(value: number, bits: 32 | 64): void {
    const at = this.skip(bits / 8);
    if (bits === 32) this.#buffer.writeFloatLE(value, at);
    else this.#buffer.writeDoubleLE(value, at);
  }

  /** In little-endian order. */
  fixed(value: Integer, bits: 32 | 64): void {
    SCRATCH.setBigUint64(0, BigInt(value), true);
    this.append(SCRATCH_BYTES.subarray(0, bits / 8));
  }

  append(bytes: Uint8Array): void {
    const at = this.skip(bytes.length);
    this.#buffer.set(bytes, at);
  }

  /** `byteCount` must be that of the text in UTF-8. */
  text(text: string, byteCount: number): void {
    const at = this.skip(byteCount);
    if (byteCount !== text.length || byteCount > 32) return void this.#buffer.write(text, at);
    for (let i = 0; i < byteCount; i++) this.#buffer[at + i] = text.charCodeAt(i);
  }

  /** Adds the length and content of a JSON string that is ASCII without an escape. Otherwise it returns false. */
  tryString(json: string): boolean {
    const count = json.length - 2;
    if (json.charCodeAt(0) !== QUOTE || count < 0 || count > LOOP_CHARS) return false;
    const { length } = this;
    this.zigzag(count);
    const before = this.skip(count) - 1;
    const buffer = this.#buffer;
    for (let i = 1; i <= count; i++) {
      const unit = json.charCodeAt(i);
      if (unit >= 0x80 || unit === BACKSLASH) {
        this.length = length;
        return false;
      }
      buffer[before + i] = unit;
    }
    return true;
  }

  /** Later writes can change the view. */
  view(from = 0): Buffer {
    return this.#buffer.subarray(from, this.length);
  }

  #reserve(count: number): void {
    if (this.length + count <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(2 * (this.length + count));
    this.#buffer.copy(larger, 0, 0, this.length);
    this.#buffer = larger;
  }
}
