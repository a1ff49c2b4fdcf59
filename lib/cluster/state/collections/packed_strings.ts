/** Lengths are written in digits of this base: Latin-1, so V8 stores one byte per character. */
const BASE = 128;

/**
 * Joins strings into one, each behind its length. A string takes 20 bytes besides its characters,
 * and each is an object that the garbage collector has to visit.
 */
export function packStrings(strings: Iterable<string>): string {
  const pieces: string[] = [];
  for (const string of strings) pieces.push(lengthPrefix(string.length), string);
  // `join` makes one flat string; concatenation with `+` would keep all pieces alive.
  return pieces.join("");
}

/** Reads the strings joined by `packStrings`, in order. */
export class PackedStringReader {
  #offset = 0;

  constructor(private readonly packed: string) {}

  skip(count = 1): void {
    for (let i = 0; i < count; i++) {
      const length = this.#readLength();
      this.#offset += length;
    }
  }

  next(): string {
    const length = this.#readLength();
    return this.packed.slice(this.#offset, this.#offset += length);
  }

  /** The unread strings, still packed. */
  rest(): string {
    return this.packed.slice(this.#offset);
  }

  #readLength(): number {
    let length = 0;
    for (let unit = 1;; unit *= BASE) {
      const digit = this.packed.charCodeAt(this.#offset++);
      if (digit < BASE) return length + unit * digit;
      length += unit * (digit - BASE);
    }
  }
}

/** Digits of `length`, lowest first; all but the last have `BASE` added. */
function lengthPrefix(length: number): string {
  if (length < BASE) return String.fromCharCode(length);
  return String.fromCharCode(BASE + length % BASE) + lengthPrefix(Math.floor(length / BASE));
}
