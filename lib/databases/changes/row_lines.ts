/**
 * The rows of every database wait as lines in the text format of PostgreSQL's `COPY`: tabs between the values,
 * `\N` for null, and escapes with a backslash.
 */
import { Buffer } from "node:buffer";
import type { RowLines, Tuple } from "./ports.ts";

/** What the character after a backslash means. Any other character means itself. */
export const UNESCAPED: Readonly<Record<string, string>> = {
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};
const ESCAPED: Readonly<Record<string, string>> = {
  "\\": "\\\\",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
};
const SPECIAL = /[\\\n\r\t]/;

/** `line` is without its LF. */
export function decodeLine(line: string): Tuple {
  return line.includes("\\") ? line.split("\t").map(decodeValue) : line.split("\t");
}

export function decodeValue(text: string): string | null {
  return text === "\\N" ? null : text.replaceAll(/\\(.)/gs, (_, c: string) => UNESCAPED[c] ?? c);
}

/** Undefined if a line would be longer than `maxLineBytes`. */
export function encodeLines(rows: Iterable<Tuple>, maxLineBytes: number): RowLines | undefined {
  const lines: string[] = [];
  for (const row of rows) {
    if (row.some((text) => (text?.length ?? 0) > maxLineBytes)) return undefined;
    lines.push(row.map(encodeValue).join("\t"));
  }
  const content = [...lines, ""].join("\n");
  const textRanges = rangesOf(lines, (line) => line.length);
  const isAscii = Buffer.byteLength(content) === content.length;
  const ranges = isAscii ? textRanges : rangesOf(lines, (line) => Buffer.byteLength(line));
  const fits = lines.every((_, i) => ranges[2 * i + 1]! - ranges[2 * i]! < maxLineBytes);
  return fits ? { content, ranges, textRanges } : undefined;
}

function encodeValue(text: string | null | undefined): string {
  if (text === null || text === undefined) return "\\N";
  return SPECIAL.test(text) ? text.replaceAll(/[\\\n\r\t]/g, (c) => ESCAPED[c] as string) : text;
}

function rangesOf(lines: readonly string[], lengthOf: (line: string) => number): Uint32Array {
  const ranges = new Uint32Array(2 * lines.length);
  let at = 0;
  for (let i = 0; i < lines.length; i++) {
    ranges[2 * i] = at;
    ranges[2 * i + 1] = at += lengthOf(lines[i] as string);
    at++;
  }
  return ranges;
}
