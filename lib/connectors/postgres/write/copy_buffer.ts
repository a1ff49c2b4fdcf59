/** The bytes of lines for `COPY`. Joining the values as strings takes several times as long. */
import { Buffer } from "node:buffer";

const TAB = 0x09;
const NEWLINE = 0x0a;
const SPACE = 0x20;
const QUOTE = 0x22;
const COMMA = 0x2c;
const CAPITAL_N = 0x4e;
const SMALL_N = 0x6e;
const OPEN_BRACKET = 0x5b;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const BACKSLASH = 0x5c;
const SPECIAL = /[\\\t\n\r]/g;
const ESCAPES: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  "\t": "\\t",
  "\n": "\\n",
  "\r": "\\r",
};
/** A longer text is encoded faster by the runtime. */
const SHORT_CHARS = 256;
const KEPT_BYTES = 2 ** 20;

export class CopyBuffer {
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  #lineStart = 0;

  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.#at);
  }

  clear(): void {
    if (this.#bytes.length > KEPT_BYTES) this.#bytes = Buffer.alloc(0);
    this.#at = this.#lineStart = 0;
  }

  /** Adds a part of the text as a value, if it is short ASCII that needs no escape. */
  addPlain(text: string, from: number, to: number): boolean {
    if (to - from > SHORT_CHARS) return false;
    const bytes = this.#reserve(to - from);
    let at = this.#at;
    for (let i = from; i < to; i++) {
      const unit = text.charCodeAt(i);
      if (unit < 0x20 || unit > 0x7f || unit === BACKSLASH) return false;
      bytes[at++] = unit;
    }
    bytes[at] = TAB;
    this.#at = at + 1;
    return true;
  }

  /** Adds a value that has its escapes. */
  add(escaped: string): void {
    const bytes = this.#reserve(maxBytesOf(escaped));
    this.#at += bytes.write(escaped, this.#at);
    bytes[this.#at++] = TAB;
  }

  /**
   * Adds all values of a valid JSON object, by removing the rest of its bytes. `nameBytes`: of each name with its
   * colon. `places` gets the start and end of each value in those bytes. Returns the number of bytes; or 0, with
   * nothing added, if a value is nested, or has an escape or space around it.
   */
  addObject(json: string, nameBytes: readonly number[], places: Uint32Array): number {
    const bytes = this.#reserve(maxBytesOf(json));
    const start = this.#at;
    const size = bytes.write(json, start);
    let at = start;
    let from = start;
    for (let i = 0; i < nameBytes.length; i++) {
      from += (bytes[from + 1] === SPACE ? 2 : 1) + (nameBytes[i] as number);
      places[2 * i] = from - start;
      let byte = bytes[from] as number;
      if (byte === QUOTE) {
        for (from++; (byte = bytes[from++] as number) !== QUOTE; bytes[at++] = byte) {
          if (byte === BACKSLASH) return 0;
        }
      } else if (byte === SMALL_N) {
        bytes[at++] = BACKSLASH;
        bytes[at++] = CAPITAL_N;
        from += "null".length;
      } else if (byte === OPEN_BRACE || byte === OPEN_BRACKET) return 0;
      else {
        for (
          ;
          byte > SPACE && byte !== COMMA && byte !== CLOSE_BRACE;
          byte = bytes[++from] as number
        ) {
          bytes[at++] = byte;
        }
      }
      if (bytes[from] !== COMMA && bytes[from] !== CLOSE_BRACE) return 0;
      places[2 * i + 1] = from - start;
      bytes[at++] = TAB;
    }
    this.#at = at;
    return size;
  }

  /** Takes back the values of the current line. */
  clearLine(): void {
    this.#at = this.#lineStart;
  }

  /** Call after the last value of a row. */
  endLine(): void {
    this.#bytes[this.#at - 1] = NEWLINE;
    this.#lineStart = this.#at;
  }

  /** Makes room for a value and its delimiter. */
  #reserve(size: number): Buffer {
    const end = this.#at + size + 1;
    if (end <= this.#bytes.length) return this.#bytes;
    const larger = Buffer.allocUnsafeSlow(Math.max(end, 2 * this.#bytes.length));
    larger.set(this.bytes);
    return this.#bytes = larger;
  }
}

export function escapeText(text: string): string {
  return text.replace(SPECIAL, (char) => ESCAPES[char] as string);
}

/** A UTF-16 unit has at most 3 bytes in UTF-8. */
function maxBytesOf(text: string): number {
  return text.length > 16 * SHORT_CHARS ? Buffer.byteLength(text) : 3 * text.length;
}
