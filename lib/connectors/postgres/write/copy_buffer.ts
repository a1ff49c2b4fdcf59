/** The bytes of lines for `COPY`. Joining the values as strings takes several times as long. */
import type { Buffer } from "node:buffer";
import { ByteOutput } from "../../../model/record/mod.ts";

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

export class CopyBuffer {
  readonly #output = new ByteOutput();
  #lineStart = 0;

  /** The lines so far, valid until the next change. */
  get bytes(): Buffer {
    return this.#output.written;
  }

  clear(): void {
    this.#output.clear();
    this.#lineStart = 0;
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

  /**
   * Adds all values of a valid JSON object, by removing the rest of its bytes. `nameBytes`: of each name with its
   * colon. `places` gets the start and end of each value in those bytes. Returns the number of bytes; or 0, with
   * nothing added, if a value is nested, or has an escape or space around it.
   */
  addObject(json: string, nameBytes: readonly number[], places: Uint32Array): number {
    const output = this.#output;
    const start = output.size;
    output.addText(json);
    const { bytes } = output;
    const size = output.size - start;
    output.size = start;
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
    this.#output.size = at;
    return size;
  }

  /** Takes back the values of the current line. */
  clearLine(): void {
    this.#output.size = this.#lineStart;
  }

  /** Call after the last value of a row. */
  endLine(): void {
    this.#output.bytes[this.#output.size - 1] = NEWLINE;
    this.#lineStart = this.#output.size;
  }
}

export function escapeText(text: string): string {
  return text.replace(SPECIAL, (char) => ESCAPES[char] as string);
}
