/**
 * Positional msgpack records: the stored form of commands, outcomes and snapshots.
 *
 * Records are arrays, and string maps are flat arrays [key, value, ...]: smaller and faster than
 * msgpack maps, and keys such as `__proto__` need no special care. Every field is checked when it
 * is read, since it may come from a newer version or a damaged store. The same checks apply on
 * writing, so that nothing enters the log that cannot be read back.
 */
import { Decoder, Encoder } from "@msgpack/msgpack";
import { ConveyorError, messageOf, STATE_LIMITS } from "../../../base/mod.ts";
import { StringPool } from "../collections/string_pool.ts";

const BYTE_ORDER_MARK = 0xfeff;

const ENCODER = new Encoder({ useBigInt64: true });
const DECODER = new Decoder({ useBigInt64: true, maxArrayLength: STATE_LIMITS.listItems });
const UTF8_ENCODER = new TextEncoder();
const UTF8_DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
const STRING_POOL = new StringPool();

/** Shared by all records without entries: an empty map of their own would take 200 bytes each. */
const EMPTY_MAP: ReadonlyMap<string, string> = new Map();

/** A field of a record. Made only by the `pack…` functions below, which validate it. */
export type Packed = string | number | bigint | boolean | null | Uint8Array | readonly Packed[];

/** The bytes are not a record that this version can read. */
export class DecodeError extends Error {
  override readonly name = "DecodeError";
}

/** Returns a view of a shared buffer: valid until the next call. */
export function encodeToSharedBuffer(record: Packed): Uint8Array {
  return ENCODER.encodeSharedRef(record);
}

/**
 * `string` must be well-formed Unicode. One that begins with a byte order mark is stored as bytes,
 * because msgpack's decoder drops the mark from longer strings.
 */
export function packString(string: string): Packed {
  if (!string.isWellFormed()) throw notStorable("string is not well-formed Unicode");
  return string.charCodeAt(0) === BYTE_ORDER_MARK ? UTF8_ENCODER.encode(string) : string;
}

export function packStringList(strings: readonly string[]): Packed {
  return packList(strings.map(packString));
}

export function packStringMap(map: ReadonlyMap<string, string>): Packed {
  const flat: Packed[] = [];
  for (const [key, value] of map) flat.push(packString(key), packString(value));
  return packList(flat);
}

/** An integer from 0 to 2^53 - 1. */
export function packInteger(value: number): Packed {
  if (!isInteger(value)) throw notStorable(`${value} is not an integer from 0 to 2^53 - 1`);
  return value;
}

/** Like `packInteger`, or below 0. */
export function packSignedInteger(value: number): Packed {
  if (!Number.isSafeInteger(value)) throw notStorable(`${value} is not a safe integer`);
  return value;
}

export function packIntegers(values: readonly number[]): Packed {
  return packList(values.map(packInteger));
}

/** A finite number, 0 or more. */
export function packNumber(value: number): Packed {
  if (!isNumber(value)) throw notStorable(`${value} is not a finite number from 0 on`);
  return value;
}

/** msgpack would truncate larger values silently. */
export function packUint64(value: bigint): Packed {
  if (BigInt.asUintN(64, value) !== value) throw notStorable(`${value} is not a uint64`);
  return value;
}

/** Stored as the uint64 with the same bits. */
export function packInt64(value: bigint): Packed {
  if (BigInt.asIntN(64, value) !== value) throw notStorable(`${value} is not an int64`);
  return BigInt.asUintN(64, value);
}

/** Stores the index of `value` in `values`, to which new values may only be appended. */
export function packEnum<T extends string>(values: readonly T[], value: T): Packed {
  const index = values.indexOf(value);
  if (index < 0) throw notStorable(`${value} is not one of ${values.join(", ")}`);
  return index;
}

export function packList(items: readonly Packed[]): Packed {
  const limit = STATE_LIMITS.listItems;
  if (items.length > limit) {
    throw notStorable(`list has ${items.length} items; the limit is ${limit}`);
  }
  return items;
}

/** Reads the fields of one record in order. Every method throws DecodeError for an invalid field. */
export class FieldReader {
  readonly #values: readonly unknown[];
  #next = 0;

  private constructor(values: unknown) {
    if (!Array.isArray(values)) throw new DecodeError("record is not an array");
    this.#values = values;
  }

  static decode(
    bytes: Uint8Array,
    decode = (it: Uint8Array): unknown => DECODER.decode(it),
  ): FieldReader {
    let values: unknown;
    try {
      values = decode(bytes);
    } catch (error) {
      throw new DecodeError(messageOf(error));
    }
    return new FieldReader(values);
  }

  string(): string {
    const value = this.#read();
    if (typeof value === "string" && value.isWellFormed()) return value;
    if (value instanceof Uint8Array) return UTF8_DECODER.decode(value);
    return this.#fail("a string");
  }

  /** For strings that many records share: they take memory only once. */
  internedString(): string {
    return STRING_POOL.intern(this.string());
  }

  internedStrings(): readonly string[] {
    const list = this.record();
    const strings: string[] = [];
    while (list.hasMore) strings.push(list.internedString());
    return STRING_POOL.internList(strings);
  }

  /** Keys are interned. */
  stringMap(): ReadonlyMap<string, string> {
    const list = this.record();
    if (!list.hasMore) return EMPTY_MAP;
    const map = new Map<string, string>();
    while (list.hasMore) {
      const key = list.internedString();
      map.set(key, list.string());
    }
    return map;
  }

  integer(): number {
    const value = this.#read();
    return isInteger(value) ? value : this.#fail("an integer");
  }

  signedInteger(): number {
    const value = this.#read();
    return Number.isSafeInteger(value) ? value as number : this.#fail("an integer");
  }

  optionalInteger(): number | undefined {
    const value = this.#read();
    if (value === null) return undefined;
    return isInteger(value) ? value : this.#fail("an integer");
  }

  integers(): readonly number[] {
    const list = this.record();
    const integers: number[] = [];
    while (list.hasMore) integers.push(list.integer());
    return integers;
  }

  number(): number {
    const value = this.#read();
    return isNumber(value) ? value : this.#fail("a number");
  }

  uint64(): bigint {
    const value = this.#read();
    return typeof value === "bigint" ? value : this.#fail("a 64-bit integer");
  }

  int64(): bigint {
    return BigInt.asIntN(64, this.uint64());
  }

  /** Returns a copy: the decoded bytes may be part of a large or shared buffer. */
  bytes(): Uint8Array {
    return this.optionalBytes() ?? this.#fail("bytes");
  }

  optionalBytes(): Uint8Array | undefined {
    const value = this.#read();
    if (value === null) return undefined;
    return value instanceof Uint8Array ? value.slice() : this.#fail("bytes");
  }

  boolean(): boolean {
    const value = this.#read();
    return typeof value === "boolean" ? value : this.#fail("a boolean");
  }

  enum<T extends string>(values: readonly T[]): T {
    const index = this.#read();
    const value = typeof index === "number" ? values[index] : undefined;
    return value ?? this.#fail(`one of ${values.join(", ")}`);
  }

  /** A nested record. */
  record(): FieldReader {
    return new FieldReader(this.#read());
  }

  optionalRecord(): FieldReader | undefined {
    const value = this.#read();
    return value === null ? undefined : new FieldReader(value);
  }

  /** Passes the next field if it is null. */
  skipNull(): boolean {
    if (this.#values[this.#next] !== null) return false;
    this.#next++;
    return true;
  }

  get hasMore(): boolean {
    return this.#next < this.#values.length;
  }

  /** Throws if fields are left. */
  expectEnd(): void {
    if (!this.hasMore) return;
    throw new DecodeError(`record has ${this.#values.length} fields instead of ${this.#next}`);
  }

  #read(): unknown {
    return this.#values[this.#next++];
  }

  #fail(expected: string): never {
    throw new DecodeError(`field ${this.#next} is not ${expected}`);
  }
}

function isInteger(value: unknown): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}

function isNumber(value: unknown): value is number {
  return typeof value === "number" && Number.isFinite(value) && value >= 0;
}

function notStorable(reason: string): ConveyorError {
  return new ConveyorError("invalid_argument", `cannot store the command: ${reason}`);
}
