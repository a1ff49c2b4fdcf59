/** The bytes of lines for `COPY`. Joining the values as strings takes several times as long. */
import type { Buffer } from "node:buffer";
import { ByteOutput, type Utf8Text } from "../../../model/record/mod.ts";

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
  readonly #output = new ByteOutput();

  /** The lines so far, valid until the next change. */
  get bytes(): Buffer {
    return this.#output.written;
  }

  clear(): void {
    this.#output.clear();
  }

  /** Adds a part of the text as a value, if it is short ASCII that needs no escape. */
  addPlain(text: string, from: number, to: number): boolean {
    if (to - from > SHORT_CHARS) return false;
    this.#output.reserve(to - from + 1);
    const { bytes } = this.#output;
    let at = this.#output.size;
    for (let i = from; i < to; i++) {
      const unit = text.charCodeAt(i);
      if (unit < 0x20 || unit > 0x7f || unit === BACKSLASH) return false;
      bytes[at++] = unit;
    }
    bytes[at] = TAB;
    this.#output.size = at + 1;
    return true;
  }

  /** Adds a value that has its escapes. */
  add(escaped: string): void {
    this.#output.addText(escaped);
    this.#output.addByte(TAB);
  }

  /** Adds a part of valid JSON as a value, if it needs no escape. `margin`: the bytes to leave out at each end. */
  addRange({ bytes: from, start, end }: Utf8Text, margin: number): boolean {
    this.#output.reserve(end - start + 1);
    const { bytes } = this.#output;
    let at = this.#output.size;
    for (let i = start + margin; i < end - margin; i++) {
      const byte = from[i] as number;
      if (byte < 0x20 || byte === BACKSLASH) return false;
      bytes[at++] = byte;
    }
    bytes[at] = TAB;
    this.#output.size = at + 1;
    return true;
  }

  /** Call after the last value of a row. */
  endLine(): void {
    this.#output.bytes[this.#output.size - 1] = NEWLINE;
  }
}

export function escapeText(text: string): string {
  return text.replace(SPECIAL, (char) => ESCAPES[char] as string);
}
