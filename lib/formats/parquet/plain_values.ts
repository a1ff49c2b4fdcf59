/** The values of a column other than null, in the encoding PLAIN. */
import { freeBytes } from "../../base/mod.ts";
import { type CellRows, copyRange } from "../../model/record/mod.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
/** For a longer string, the calls of the runtime cost less than a loop. */
const LOOP_CHARS = 256;
const ENCODER = new TextEncoder();

export class PlainValues {
  count = 0;
  /** Whether the characters of some string can differ in number from its bytes. */
  #hasWideText = false;
  #bytes = new Uint8Array(64);
  #view = new DataView(this.#bytes.buffer);
  /** Of each value, and the end. */
  #starts = new Uint32Array(16);

  /** `prefixBytes`: 4 if each value follows its length, else 0. */
  constructor(readonly prefixBytes: number) {}

  /** Keeps the memory. */
  clear(): void {
    this.count = 0;
    this.#hasWideText = false;
  }

  /** Ends its use. */
  free(): void {
    freeBytes(this.#bytes);
    freeBytes(this.#starts);
  }

  /** Adds a value of a fixed size, which the caller sets in `view` at the returned place. */
  addFixed(size: number): number {
    const at = this.#reserve(size);
    this.#starts[++this.count] = at + size;
    return at;
  }

  /** Adding a value can replace it. */
  get view(): DataView {
    return this.#view;
  }

  addBytes(bytes: Uint8Array): void {
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
    this.#end(at, bytes.length);
  }

  /** Adds the content of a string. */
  addCell(rows: CellRows, cell: number): void {
    const start = rows.startAt(cell);
    const size = rows.endAt(cell) - start;
    // The copy can write three bytes more.
    const at = this.#reserve(size + 3);
    copyRange(rows.view, start, start + size, this.#view, at);
    this.#hasWideText ||= !rows.isAscii;
    this.#end(at, size);
  }

  addText(text: string): void {
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    const at = this.#reserve(3 * text.length);
    const { written } = ENCODER.encodeInto(text, this.#bytes.subarray(at));
    this.#hasWideText ||= written !== text.length;
    this.#end(at, written);
  }

  /** Adds the content of a JSON string that is ASCII without an escape. Otherwise it returns false. */
  tryString(json: string): boolean {
    const size = json.length - 2;
    if (json.charCodeAt(0) !== QUOTE || size > LOOP_CHARS) return false;
    const at = this.#reserve(size);
    const bytes = this.#bytes;
    for (let i = 0; i < size; i++) {
      const unit = json.charCodeAt(i + 1);
      if (unit >= 0x80 || unit === BACKSLASH) return false;
      bytes[at + i] = unit;
    }
    this.#end(at, size);
    return true;
  }

  /** The values from `from` up to and excluding `to`, as a page has them. Valid until the next change. */
  encoded(from: number, to: number): Uint8Array {
    return this.#bytes.subarray(this.#starts[from], this.#starts[to]);
  }

  /** A copy of some values, as a page has them. */
  pick(indexes: readonly number[]): Uint8Array {
    const starts = this.#starts;
    const size = indexes.reduce((sum, index) => sum + starts[index + 1]! - starts[index]!, 0);
    const picked = new Uint8Array(size);
    const bytes = this.#bytes;
    let at = 0;
    for (const index of indexes) {
      for (let i = starts[index]!; i < starts[index + 1]!; i++) picked[at++] = bytes[i] as number;
    }
    return picked;
  }

  /** A copy. */
  valueAt(index: number): Uint8Array {
    return this.encoded(index, index + 1).slice(this.prefixBytes);
  }

  sizeAt(index: number): number {
    return this.#starts[index + 1]! - this.#starts[index]! - this.prefixBytes;
  }

  /** As `sizeAt`, but the UTF-16 units of a string. */
  lengthAt(index: number): number {
    if (!this.#hasWideText) return this.sizeAt(index);
    let length = 0;
    for (let at = this.#starts[index]! + this.prefixBytes; at < this.#starts[index + 1]!; at++) {
      const byte = this.#bytes[at] as number;
      length += byte >= 0xf0 ? 2 : Number(byte < 0x80 || byte >= 0xc0);
    }
    return length;
  }

  hashAt(index: number): number {
    const view = this.#view;
    const end = this.#starts[index + 1] as number;
    let at = this.#starts[index] as number;
    let hash = 1;
    for (; at + 4 <= end; at += 4) hash = mix(hash ^ view.getInt32(at, true));
    for (; at < end; at++) hash = mix(hash ^ view.getUint8(at));
    return mix(hash);
  }

  isEqual(first: number, second: number): boolean {
    const view = this.#view;
    const start = this.#starts[first] as number;
    const shift = (this.#starts[second] as number) - start;
    let end = this.#starts[first + 1] as number;
    if (this.#starts[second + 1] !== end + shift) return false;
    // Values differ more often at their end.
    for (; end - 4 >= start; end -= 4) {
      if (view.getInt32(end - 4, true) !== view.getInt32(end - 4 + shift, true)) return false;
    }
    for (; end > start; end--) {
      if (view.getUint8(end - 1) !== view.getUint8(end - 1 + shift)) return false;
    }
    return true;
  }

  /** In the order of their bytes. */
  compare(first: number, second: number): number {
    const view = this.#view;
    const a = this.#starts[first]! + this.prefixBytes;
    const b = this.#starts[second]! + this.prefixBytes;
    const size = Math.min(this.sizeAt(first), this.sizeAt(second));
    let i = 0;
    while (i + 4 <= size && view.getInt32(a + i, true) === view.getInt32(b + i, true)) i += 4;
    for (; i < size; i++) {
      const difference = view.getUint8(a + i) - view.getUint8(b + i);
      if (difference !== 0) return difference;
    }
    return this.sizeAt(first) - this.sizeAt(second);
  }

  /** Returns where the next value starts, behind its length. */
  #reserve(size: number): number {
    const at = (this.#starts[this.count] as number) + this.prefixBytes;
    if (at + size > this.#bytes.length) {
      this.#bytes = new Uint8Array(this.#bytes.buffer.transfer(2 * at + size));
      this.#view = new DataView(this.#bytes.buffer);
    }
    if (this.count + 2 > this.#starts.length) {
      this.#starts = new Uint32Array(this.#starts.buffer.transfer(2 * this.#starts.byteLength));
    }
    return at;
  }

  #end(at: number, size: number): void {
    if (this.prefixBytes > 0) this.#view.setUint32(at - this.prefixBytes, size, true);
    this.#starts[++this.count] = at + size;
  }
}

function mix(hash: number): number {
  const product = Math.imul(hash, 0x85ebca6b);
  return product ^ product >>> 15;
}
