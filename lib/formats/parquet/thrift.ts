/**
 * Reads Thrift's compact protocol field by field. The library makes objects of all fields, which for a small row
 * group costs many times as much as its rows.
 */
import { ByteReader } from "../schemas/bytes.ts";

const TRUE = 1;
const FALSE = 2;
const BYTE = 3;
const I16 = 4;
const I64 = 6;
const DOUBLE = 7;
const BINARY = 8;
const LIST = 9;
const STRUCT = 12;
const MAX_DEPTH = 64;

/** Every method throws if the bytes are damaged or end early. */
export class ThriftReader {
  /** Of the current field, or of the items of the current list. */
  #type = STRUCT;
  readonly #input: ByteReader;

  constructor(bytes: Uint8Array, at = 0) {
    this.#input = new ByteReader(bytes, at);
  }

  get at(): number {
    return this.#input.at;
  }

  /** Enters the struct that follows. Returns the id of its first field, as `nextField`. */
  firstField(): number {
    this.#expect(this.#type === STRUCT);
    return this.nextField(0);
  }

  /** Returns 0 at the end of the struct. The caller reads or skips the value. */
  nextField(lastId: number): number {
    const byte = this.#input.byte();
    const type = byte & 0x0f;
    // After a struct in a list, the next one follows.
    this.#type = type || STRUCT;
    if (type === 0) return 0;
    return byte >> 4 ? lastId + (byte >> 4) : Number(this.#input.zigzag()) || -1;
  }

  integer(): number {
    this.#expect(this.#type >= I16 && this.#type <= I64);
    return Number(this.#input.zigzag());
  }

  boolean(): boolean {
    return this.#type !== FALSE;
  }

  /** Returns the number of items, which follow. */
  list(): number {
    this.#expect(this.#type === LIST);
    const byte = this.#input.byte();
    this.#type = byte & 0x0f;
    return byte >> 4 === 15 ? Number(this.#input.varint()) : byte >> 4;
  }

  /** Returns the number of bytes that it passes. */
  skip(depth = 0): number {
    const start = this.at;
    const type = this.#type;
    if (depth > MAX_DEPTH) throw new Error("its values are nested too deep");
    if (type >= I16 && type <= I64) this.#input.varint();
    else if (type === BINARY) this.#input.skip(this.#input.varint());
    else if (type === STRUCT) {
      while (this.nextField(1) !== 0) this.skip(depth + 1);
    } else if (type === LIST) {
      const count = this.list();
      const itemType = this.#type === TRUE || this.#type === FALSE ? BYTE : this.#type;
      for (let i = 0; i < count; i++) {
        this.#type = itemType;
        this.skip(depth + 1);
      }
    } else if (type === BYTE || type === DOUBLE) this.#input.skip(type === BYTE ? 1 : 8);
    else this.#expect(type === TRUE || type === FALSE);
    return this.at - start;
  }

  #expect(isRightType: boolean): void {
    if (!isRightType) throw new Error("a value has a wrong type");
  }
}
