/** The last lines of a text file, which the option `skipFooter` leaves out. */
import type { Buffer } from "node:buffer";

export type Footer = {
  readonly start: number;
  /** Lower than the option if the text has fewer lines. */
  readonly count: number;
};

/** Spreadsheets write an empty row as delimiters. */
const BLANK = new Set(new TextEncoder().encode(' \t,;|"\x1a'));

/** Finds the last `count` lines that have a value. */
export function findFooter(bytes: Buffer, count: number): Footer {
  let found = 0;
  let hasValue = false;
  for (let at = bytes.length - 1; at >= 0; at--) {
    const byte = bytes[at] as number;
    if (byte !== 0x0a && byte !== 0x0d) hasValue ||= !BLANK.has(byte);
    else if (hasValue && ++found === count) return { start: at + 1, count };
    else hasValue = false;
  }
  return { start: 0, count: found + (hasValue ? 1 : 0) };
}
