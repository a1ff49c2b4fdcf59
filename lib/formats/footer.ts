/** The last lines of a text file, which the option `skipFooter` leaves out. */
import type { Buffer } from "node:buffer";

export type Footer = {
  readonly start: number;
  /** Lower than the option if the text has fewer lines. */
  readonly count: number;
};

/** Spreadsheets write an empty row as delimiters. */
const BLANK = new Set(new TextEncoder().encode(' \t,;|"\x1a'));

export function hasValue(line: string): boolean {
  return Iterator.from(line).some((char) => !BLANK.has(char.charCodeAt(0)));
}

/** Finds the last `count` lines that have a value. */
export function findFooter(bytes: Buffer, count: number): Footer {
  if (count === 0) return { start: bytes.length, count };
  let found = 0;
  let isFilled = false;
  for (let at = bytes.length - 1; at >= 0; at--) {
    const byte = bytes[at] as number;
    if (byte !== 0x0a && byte !== 0x0d) isFilled ||= !BLANK.has(byte);
    else if (isFilled && ++found === count) return { start: at + 1, count };
    else isFilled = false;
  }
  return { start: 0, count: found + (isFilled ? 1 : 0) };
}
