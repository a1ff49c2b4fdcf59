/**
 * Reads Thrift's compact protocol field by field. The library makes objects of all fields, which for a small row
 * group costs many times as much as its rows.
 */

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

  constructor(private readonly bytes: Uint8Array, public at = 0) {}

  /** Enters the struct that follows. Returns the id of its first field, as `nextField`. */
  firstField(): number {
    this.#expect(this.#type === STRUCT);
    return this.nextField(0);
  }

  /** Returns 0 at the end of the struct. The caller reads or skips the value. */
  nextField(lastId: number): number {
    const byte = this.#byte();
    const type = byte & 0x0f;
    // After a struct in a list, the next one follows.
    this.#type = type || STRUCT;
    if (type === 0) return 0;
    return byte >> 4 ? lastId + (byte >> 4) : this.#zigzag() || -1;
  }

  integer(): number {
    this.#expect(this.#type >= I16 && this.#type <= I64);
    return this.#zigzag();
  }

  boolean(): boolean {
    return this.#type !== FALSE;
  }

  /** Returns the number of items, which follow. */
  list(): number {
    this.#expect(this.#type === LIST);
    const byte = this.#byte();
    this.#type = byte & 0x0f;
    return byte >> 4 === 15 ? this.#varint() : byte >> 4;
  }

  /** Returns the number of bytes that it passes. */
  skip(depth = 0): number {
    const start = this.at;
    const type = this.#type;
    if (depth > MAX_DEPTH) throw new Error("its values are nested too deep");
    if (type >= I16 && type <= I64) this.#varint();
    else if (type === BINARY) this.#pass(this.#varint());
    else if (type === STRUCT) {
      while (this.nextField(1) !== 0) this.skip(depth + 1);
    } else if (type === LIST) {
      const count = this.list();
      const itemType = this.#type === TRUE || this.#type === FALSE ? BYTE : this.#type;
      for (let i = 0; i < count; i++) {
        this.#type = itemType;
        this.skip(depth + 1);
      }
    } else if (type === BYTE || type === DOUBLE) this.#pass(type === BYTE ? 1 : 8);
    else this.#expect(type === TRUE || type === FALSE);
    return this.at - start;
  }

  #expect(isRightType: boolean): void {
    if (!isRightType) throw new Error("a value has a wrong type");
  }

  #pass(count: number): void {
    if ((this.at += count) > this.bytes.length) throw new Error("it ends within a value");
  }

  #byte(): number {
    this.#pass(1);
    return this.bytes[this.at - 1] as number;
  }

  #varint(): number {
    let byte = this.#byte();
    let value = byte & 0x7f;
    for (let scale = 0x80; byte >= 0x80; scale *= 0x80) {
      if (scale > 2 ** 63) throw new Error("a number is too long");
      value += ((byte = this.#byte()) & 0x7f) * scale;
    }
    return value;
  }

  #zigzag(): number {
    const value = this.#varint();
    if (value < 2 ** 31) return value >> 1 ^ -(value & 1);
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
}
