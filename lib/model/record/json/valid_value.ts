/** Checks JSON while it finds the end of a value. A pattern does that several times as fast as a loop. */
import { skipSpace, unitAt } from "./scan.ts";

const STRING = String.raw`"[^"\\\0-\x1f]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[^"\\\0-\x1f]*)*"`;
const SCALAR = String.raw`${STRING}|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|null|true|false`;

/** Matches only valid JSON, with at most `depth` objects or lists in each other. */
export function valuePattern(depth: number): string {
  if (depth === 0) return SCALAR;
  const value = `(?:${valuePattern(depth - 1)})`;
  return String.raw`${SCALAR}|\{(?:${STRING}: ?${value}(?:, ?(?=")|(?=\})))*\}` +
    String.raw`|\[(?:${value}(?:, ?(?![ \]])|(?=\])))*\]`;
}

const COMMA = 0x2c;
const OPEN_BRACKET = 0x5b;
const CLOSE_BRACKET = 0x5d;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

const SCALAR_VALUE = new RegExp(SCALAR, "y");
/** Each level doubles the time that V8 takes to compile the pattern, at its first use. */
const SHALLOW_VALUE = new RegExp(valuePattern(3), "y");
const PREFIX = new RegExp(String.raw`${STRING}[ \t\r\n]*:[ \t\r\n]*`, "y");
/** A deeper value is refused, since each level is a call. */
const MAX_DEPTH = 128;

/** Returns the end of the value at `start`, or -1 if it is invalid. */
export function skipValidValue(text: string, start: number, depth: number): number {
  const first = unitAt(text, start);
  if (first !== OPEN_BRACE && first !== OPEN_BRACKET) return skipMatch(SCALAR_VALUE, text, start);
  const end = skipMatch(SHALLOW_VALUE, text, start);
  return end < 0 && depth < MAX_DEPTH ? skipEntries(text, start, depth) : end;
}

/** Returns the start of the value whose name is at `start`, or -1. */
export function skipValidPrefix(text: string, start: number): number {
  return skipMatch(PREFIX, text, start);
}

function skipMatch(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : -1;
}

/** Skips an object or a list that is indented, or too deep for the pattern. */
function skipEntries(text: string, start: number, depth: number): number {
  const opener = unitAt(text, start);
  const closer = opener === OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET;
  let at = skipSpace(text, start + 1);
  if (unitAt(text, at) === closer) return at + 1;
  for (;;) {
    if (opener === OPEN_BRACE) at = skipValidPrefix(text, at);
    if (at >= 0) at = skipValidValue(text, at, depth + 1);
    if (at < 0) return -1;
    at = skipSpace(text, at);
    const next = unitAt(text, at);
    if (next !== COMMA) return next === closer ? at + 1 : -1;
    at = skipSpace(text, at + 1);
  }
}
