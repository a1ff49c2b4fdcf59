/** Checks JSON while it finds the end of a value. Each function returns that end, or -1. */
import { skipSpace } from "./scan.ts";

const QUOTE = 0x22;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const CAPITAL_E = 0x45;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const SMALL_E = 0x65;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;

/** A deeper value is refused, since each level is a call. */
const MAX_DEPTH = 128;
/** A pattern is several times as fast as a loop, but its call costs as much as so many characters. */
const LOOPED_CHARS = 12;
const PLAIN_CHARACTERS = /[ !#-[\]-\uffff]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
const LITERAL = /true|false|null/y;

export function skipValidValue(text: string, start: number, depth: number): number {
  const first = text.charCodeAt(start);
  if (first === QUOTE) return skipValidString(text, start);
  if (first <= NINE) return skipNumber(text, first === MINUS ? start + 1 : start);
  if (first === OPEN_BRACE) return skipEntries(text, start, CLOSE_BRACE, depth);
  if (first === OPEN_BRACKET) return skipEntries(text, start, CLOSE_BRACKET, depth);
  return skipMatch(LITERAL, text, start);
}

/** Skips a name, its colon and the space around that. */
export function skipValidPrefix(text: string, start: number): number {
  const end = text.charCodeAt(start) === QUOTE ? skipValidString(text, start) : -1;
  if (end < 0) return -1;
  const colon = skipSpace(text, end);
  return text.charCodeAt(colon) === COLON ? skipSpace(text, colon + 1) : -1;
}

function skipEntries(text: string, start: number, closer: number, depth: number): number {
  if (depth === MAX_DEPTH) return -1;
  let at = skipSpace(text, start + 1);
  if (text.charCodeAt(at) === closer) return at + 1;
  for (;;) {
    if (closer === CLOSE_BRACE) at = skipValidPrefix(text, at);
    if (at >= 0) at = skipValidValue(text, at, depth + 1);
    if (at < 0) return -1;
    at = skipSpace(text, at);
    const next = text.charCodeAt(at);
    if (next !== COMMA) return next === closer ? at + 1 : -1;
    at = skipSpace(text, at + 1);
  }
}

function skipValidString(text: string, start: number): number {
  let at = start + 1;
  while (at > 0 && at < text.length) {
    const unit = text.charCodeAt(at);
    if (unit === QUOTE) return at + 1;
    if (unit < 0x20) return -1;
    if (unit === BACKSLASH) at = skipMatch(ESCAPE, text, at);
    else at = at - start < LOOPED_CHARS ? at + 1 : skipMatch(PLAIN_CHARACTERS, text, at);
  }
  return -1;
}

/** `start` is after the sign. */
function skipNumber(text: string, start: number): number {
  let at = text.charCodeAt(start) === ZERO ? start + 1 : skipDigits(text, start);
  if (at >= 0 && text.charCodeAt(at) === POINT) at = skipDigits(text, at + 1);
  if (at < 0) return -1;
  const letter = text.charCodeAt(at);
  if (letter !== SMALL_E && letter !== CAPITAL_E) return at;
  const sign = text.charCodeAt(at + 1);
  return skipDigits(text, sign === PLUS || sign === MINUS ? at + 2 : at + 1);
}

function skipDigits(text: string, start: number): number {
  let at = start;
  for (; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit < ZERO || unit > NINE) break;
  }
  return at > start ? at : -1;
}

function skipMatch(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.test(text) ? pattern.lastIndex : -1;
}
