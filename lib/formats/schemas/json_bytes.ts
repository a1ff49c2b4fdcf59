/** JSON that is put together as UTF-8, so that a value needs no string. */

const QUOTE = 0x22;
const ENCODER = new TextEncoder();
/** For a long text, five times as fast as a Buffer. */
const DECODER = new TextDecoder();

/** A text that is added often, in groups of four bytes. */
export type Constant = { readonly words: Int32Array; readonly length: number };

export function constantOf(text: string): Constant {
  const bytes = ENCODER.encode(text);
  const words = new Int32Array(Math.ceil(bytes.length / 4));
  bytes.forEach((byte, i) => words[i >> 2]! |= byte << 8 * (i % 4));
  return { words, length: bytes.length };
}

/** Unlike a `ByteOutput`, this buffer keeps earlier views valid when it grows, so records can share its memory. */
export class JsonBytes {
  /** Lowering it discards the end. */
  length = 0;
  #bytes: Uint8Array;
  #view: DataView;

  constructor(expectedBytes = 1_024) {
    this.#bytes = new Uint8Array(expectedBytes);
    this.#view = new DataView(this.#bytes.buffer);
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.length++] = value;
  }

  text(text: string): void {
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    this.#reserve(3 * text.length);
    const bytes = this.#bytes;
    let at = this.length;
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i);
      if (unit >= 0x80) {
        this.length += ENCODER.encodeInto(text, bytes.subarray(this.length)).written;
        return;
      }
      bytes[at++] = unit;
    }
    this.length = at;
  }

  /** Faster than `text`. */
  constant({ words, length }: Constant): void {
    this.#reserve(length + 3);
    const view = this.#view;
    const at = this.length;
    for (let i = 0; i < words.length; i++) view.setInt32(at + 4 * i, words[i] as number, true);
    this.length = at + length;
  }

  /** Adds the bytes in quotes if they are ASCII that needs no escape. Otherwise it returns false. */
  tryString(source: DataView, start: number, end: number): boolean {
    this.#reserve(end - start + 2);
    const view = this.#view;
    let at = this.length + 1;
    let from = start;
    for (; from + 4 <= end; from += 4, at += 4) {
      const word = source.getInt32(from, true);
      if (!isPlain(word)) return false;
      view.setInt32(at, word, true);
    }
    for (; from < end; from++, at++) {
      const byte = source.getUint8(from);
      if (!isPlain(byte | 0x20202000)) return false;
      view.setUint8(at, byte);
    }
    view.setUint8(this.length, QUOTE);
    view.setUint8(at, QUOTE);
    this.length = at + 1;
    return true;
  }

  /** It stays valid unless these bytes are discarded. */
  viewFrom(start: number): Uint8Array {
    return this.#bytes.subarray(start, this.length);
  }

  textFrom(start: number): string {
    return DECODER.decode(this.viewFrom(start));
  }

  #reserve(count: number): void {
    if (this.length + count > this.#bytes.length) this.#grow(count);
  }

  #grow(count: number): void {
    const larger = new Uint8Array(2 * this.length + count);
    larger.set(this.#bytes.subarray(0, this.length));
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }
}

/**
 * Whether none of four bytes is above 127, below 32, a quote or a backslash. Only those have their highest bit, or
 * get it from a subtraction.
 */
function isPlain(word: number): boolean {
  const marks = word | word - 0x20202020 | (word ^ 0x22222222) - 0x01010101 |
    (word ^ 0x5c5c5c5c) - 0x01010101;
  return (marks & 0x80808080) === 0;
}
