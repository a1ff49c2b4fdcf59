/** The bytes of lines for `COPY`. Joining the values as strings takes several times as long. */
import { Buffer } from "node:buffer";

const FIRST_BYTES = 65_536;
const TAB = 0x09;
const NEWLINE = 0x0a;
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

export class CopyBuffer {
  #bytes: Buffer = Buffer.allocUnsafeSlow(FIRST_BYTES);
  #at = 0;

  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.#at);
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

  add(text: string): void {
    const escaped = text.replace(SPECIAL, (char) => ESCAPES[char] as string);
    // A UTF-16 unit has at most 3 bytes in UTF-8.
    const size = escaped.length > FIRST_BYTES ? Buffer.byteLength(escaped) : 3 * escaped.length;
    const bytes = this.#reserve(size);
    this.#at += bytes.write(escaped, this.#at);
    bytes[this.#at++] = TAB;
  }

  addNull(): void {
    const bytes = this.#reserve(2);
    bytes[this.#at++] = BACKSLASH;
    bytes[this.#at++] = 0x4e;
    bytes[this.#at++] = TAB;
  }

  /** Call after the last value of a row. */
  endLine(): void {
    this.#bytes[this.#at - 1] = NEWLINE;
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
