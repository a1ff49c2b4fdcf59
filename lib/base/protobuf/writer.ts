import { Buffer } from "node:buffer";
import { copyBytes } from "../mod.ts";
import { lengthSize, tagOf, WIRE_TYPE, writeLength, writeVarint } from "./wire_format.ts";

/** A tag and a 64-bit varint, with 7 bits per byte. */
const NUMBER_FIELD_BYTES = 5 + 10;
/** Strings up to this many UTF-16 units have a one-byte length, whatever they contain. */
const SHORT_STRING_UNITS = 42;

/**
 * Appends fields to a growing buffer. As in proto3, fields with default values are omitted, except
 * messages and list members.
 */
export class ProtobufWriter {
  #buffer: Buffer;
  #length = 0;

  /** A message of at most `expectedBytes` is written without copying it. */
  constructor(expectedBytes = 1_024) {
    this.#buffer = Buffer.allocUnsafe(expectedBytes + NUMBER_FIELD_BYTES);
  }

  /** Bytes written so far. */
  get length(): number {
    return this.#length;
  }

  string(field: number, value: string): void {
    if (value !== "") this.#string(field, value);
  }

  strings(field: number, values: readonly string[]): void {
    for (const value of values) this.#string(field, value);
  }

  bytes(field: number, value: Uint8Array): void {
    if (value.length === 0) return;
    this.delimited(field, value.length);
    this.append(value);
  }

  /** An integer: int64, or a smaller type without zigzag encoding. Booleans are 0 or 1. */
  number(field: number, value: number): void {
    if (value !== 0) this.numberOrZero(field, value);
  }

  /** As `number`, but writes 0 too: the field replaces an earlier occurrence. */
  numberOrZero(field: number, value: number | bigint): void {
    this.#reserve(NUMBER_FIELD_BYTES);
    this.#putLength(tagOf(field, WIRE_TYPE.varint));
    this.#length = writeVarint(this.#buffer, this.#length, value);
  }

  /** A packed list. */
  numbers(field: number, values: readonly number[]): void {
    if (values.length === 0) return;
    this.message(field, () => {
      for (const value of values) {
        this.#reserve(NUMBER_FIELD_BYTES);
        this.#length = writeVarint(this.#buffer, this.#length, value);
      }
    });
  }

  /** An entry of a `map<string, string>`. */
  entry(field: number, key: string, value: string): void {
    const start = this.begin(field);
    this.string(1, key);
    this.string(2, value);
    this.end(start);
  }

  /** A nested message with the fields that `write` appends. */
  message(field: number, write: () => void): void {
    const start = this.begin(field);
    write();
    this.end(start);
  }

  /** Starts a nested message. Pass the result to `end`. */
  begin(field: number): number {
    this.#reserve(NUMBER_FIELD_BYTES);
    this.#putLength(tagOf(field, WIRE_TYPE.bytes));
    return this.#length++;
  }

  /** Returns the length of the nested message. */
  end(start: number): number {
    const length = this.#length - start - 1;
    // One byte is reserved for the length; the content of a longer message has to move.
    const shift = lengthSize(length) - 1;
    if (shift > 0) {
      this.#reserve(shift);
      this.#buffer.copyWithin(start + 1 + shift, start + 1, this.#length);
    }
    this.#length = writeLength(this.#buffer, start, length) + length;
    return length;
  }

  /** Starts a length-delimited field; its `length` bytes must be written next. */
  delimited(field: number, length: number): void {
    this.#reserve(NUMBER_FIELD_BYTES);
    this.#putLength(tagOf(field, WIRE_TYPE.bytes));
    this.#putLength(length);
  }

  /** Appends bytes that are encoded already. */
  append(source: Uint8Array, from = 0, to = source.length): void {
    this.#reserve(to - from);
    if (to - from === source.length) this.#buffer.set(source, this.#length);
    else copyBytes(source, from, to, this.#buffer, this.#length);
    this.#length += to - from;
  }

  /** The encoded message. The writer must not be used afterwards. */
  finish(): Buffer {
    const message = this.#buffer.subarray(0, this.#length);
    // A copy, so that a short message does not retain a large buffer.
    return 2 * this.#length < this.#buffer.length ? Buffer.from(message) : message;
  }

  #string(field: number, value: string): void {
    if (value.length > SHORT_STRING_UNITS) {
      const length = Buffer.byteLength(value);
      this.delimited(field, length);
      this.#reserve(length);
      this.#buffer.write(value, this.#length);
      this.#length += length;
      return;
    }
    this.#reserve(NUMBER_FIELD_BYTES + 3 * value.length);
    this.#putLength(tagOf(field, WIRE_TYPE.bytes));
    const length = this.#putShortString(value, this.#length + 1);
    this.#buffer[this.#length] = length;
    this.#length += 1 + length;
  }

  /** Returns the number of bytes. For short ASCII strings the loop is faster than `Buffer.write`. */
  #putShortString(value: string, at: number): number {
    for (let i = 0; i < value.length; i++) {
      const unit = value.charCodeAt(i);
      if (unit >= 0x80) return this.#buffer.write(value, at);
      this.#buffer[at + i] = unit;
    }
    return value.length;
  }

  /** Writes a tag or length. Needs reserved space. */
  #putLength(value: number): void {
    this.#length = writeLength(this.#buffer, this.#length, value);
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafe(2 * (this.#length + bytes));
    this.#buffer.copy(larger, 0, 0, this.#length);
    this.#buffer = larger;
  }
}
