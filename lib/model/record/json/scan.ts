/** Finds the boundaries of JSON values in text without parsing them. */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";

export { quoteString } from "../../expressions/mod.ts";

/** The text ends within a value, or has no value where one must be. */
export class InvalidJsonError extends Error {
  override readonly name = "InvalidJsonError";
}

const [QUOTE, BACKSLASH, COMMA, COLON] = [0x22, 0x5c, 0x2c, 0x3a];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [0x7b, 0x7d, 0x5b, 0x5d];
const SCALAR = /^(?:true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/;
const PLAIN_STRING = /^"[ !#-[\]-\uffff]*"$/;

/** A member of an object, or an item of a list, whose key is "". */
export type Entry = {
  /** With its key, as it was written. */
  readonly text: string;
  readonly key: string;
  /** Where the value starts in `text`. */
  readonly valueAt: number;
};

/** Members of the object that `text` consists of; undefined if it is not an object. */
export function membersOf(text: string): Entry[] | undefined {
  return entriesOf(text, OPEN_BRACE, CLOSE_BRACE);
}

/** Items of the list that `text` consists of; undefined if it is not a list. */
export function itemsOf(text: string): Entry[] | undefined {
  return entriesOf(text, OPEN_BRACKET, CLOSE_BRACKET);
}

function entriesOf(text: string, open: number, close: number): Entry[] | undefined {
  let at = skipSpace(text, 0);
  if (unitAt(text, at) !== open) return undefined;
  const entries: Entry[] = [];
  at = skipSpace(text, at + 1);
  if (unitAt(text, at) !== close) {
    for (;;) {
      const start = at;
      let key = "";
      if (open === OPEN_BRACE) {
        const end = skipString(text, at);
        key = keyOf(text, at, end);
        at = skipSpace(text, end);
        if (unitAt(text, at) !== COLON) throw invalid(text, at);
        at = skipSpace(text, at + 1);
      }
      const end = skipValue(text, at);
      entries.push({ text: text.slice(start, end), key, valueAt: at - start });
      at = skipSpace(text, end);
      if (unitAt(text, at) !== COMMA) break;
      at = skipSpace(text, at + 1);
    }
    if (unitAt(text, at) !== close) throw invalid(text, at);
  }
  if (skipSpace(text, at + 1) < text.length) throw invalid(text, at + 1);
  return entries;
}

/**
 * The entries of a large object or list, one at a time. Undefined between them is a chance to pause.
 * `entriesOf` does not use it, since a generator would slow down the usual small records.
 */
export function* scanEntries(text: string): Generator<Entry | void, void, void> {
  let at = skipSpace(text, 0);
  const close = unitAt(text, at) === OPEN_BRACE ? CLOSE_BRACE : CLOSE_BRACKET;
  at = skipSpace(text, at + 1);
  for (let hasMore = unitAt(text, at) !== close; hasMore;) {
    const start = at;
    let key = "";
    if (close === CLOSE_BRACE) {
      const end = skipString(text, at);
      key = keyOf(text, at, end);
      at = skipSpace(text, end);
      if (unitAt(text, at) !== COLON) throw invalid(text, at);
      at = skipSpace(text, at + 1);
    }
    const isNested = text[at] === "{" || text[at] === "[";
    const end = isNested ? yield* skipNestedYielding(text, at) : skipValue(text, at);
    yield { text: text.slice(start, end), key, valueAt: at - start };
    at = skipSpace(text, end);
    hasMore = unitAt(text, at) === COMMA;
    if (hasMore) at = skipSpace(text, at + 1);
  }
  if (unitAt(text, at) !== close) throw invalid(text, at);
  if (skipSpace(text, at + 1) < text.length) throw invalid(text, at + 1);
}

/** The first character of the value that `text` consists of. */
export function openerOf(text: string): string {
  return text.charAt(skipSpace(text, 0));
}

export function keyOf(text: string, start: number, end: number): string {
  const key = text.slice(start + 1, end - 1);
  return key.includes("\\") ? stringOf(text.slice(start, end)) : key;
}

/** The value of a JSON string. The scan does not look inside strings, so it can be invalid. */
export function stringOf(json: string): string {
  if (PLAIN_STRING.test(json)) return json.slice(1, -1);
  try {
    return String(JSON.parse(json));
  } catch {
    throw new InvalidJsonError("invalid JSON: a string has a control character or a wrong escape");
  }
}

export function skipSpace(text: string, from: number): number {
  let at = from;
  // One read beyond the end would make V8 stop inlining all reads.
  for (; at < text.length; at++) {
    const unit = unitAt(text, at);
    if (unit !== 0x20 && unit !== 0x0a && unit !== 0x0d && unit !== 0x09) break;
  }
  return at;
}

/** Returns the end of the string that starts at `start`. */
function skipString(text: string, start: number): number {
  if (unitAt(text, start) !== QUOTE) throw invalid(text, start);
  for (let end = text.indexOf('"', start + 1); end > 0; end = text.indexOf('"', end + 1)) {
    let slashes = 0;
    while (unitAt(text, end - 1 - slashes) === BACKSLASH) slashes++;
    if (slashes % 2 === 0) return end + 1;
  }
  throw invalid(text, text.length);
}

function skipValue(text: string, start: number): number {
  const first = unitAt(text, start);
  if (first === QUOTE) return skipString(text, start);
  if (first === OPEN_BRACE || first === OPEN_BRACKET) return skipNested(text, start);
  const { length } = text;
  let end = start;
  while (end < length && !isEndOfScalar(unitAt(text, end))) end++;
  if (!SCALAR.test(text.slice(start, end))) throw invalid(text, start);
  return end;
}

/** Returns the end of a value of a valid object that has no space before its commas and its closing brace. */
export function skipKnownValue(text: string, start: number): number {
  const first = unitAt(text, start);
  if (first === QUOTE) return skipString(text, start);
  if (first === OPEN_BRACE || first === OPEN_BRACKET) return skipNested(text, start);
  const comma = text.indexOf(",", start);
  return comma < 0 ? text.length - 1 : comma;
}

function isEndOfScalar(unit: number): boolean {
  return unit === COMMA || unit === CLOSE_BRACE || unit === CLOSE_BRACKET || unit <= 0x20;
}

/** Counts brackets without telling braces from brackets: what is inside stays as it was written. */
function skipNested(text: string, start: number): number {
  const nesting = { at: start, depth: 0 };
  advance(text, nesting, text.length);
  return nesting.at;
}

function* skipNestedYielding(text: string, start: number): Work<number> {
  const nesting = { at: start, depth: 0 };
  while (!advance(text, nesting, Math.min(text.length, nesting.at + STEP_LIMITS.unpausedChars))) {
    yield;
  }
  return nesting.at;
}

/** Moves `nesting` to the end of its value, or else to about `until`. Returns whether the value has ended. */
function advance(text: string, nesting: { at: number; depth: number }, until: number): boolean {
  let { at, depth } = nesting;
  for (; at < until; at++) {
    const unit = unitAt(text, at);
    if (unit === QUOTE) at = skipString(text, at) - 1;
    else if (unit === OPEN_BRACE || unit === OPEN_BRACKET) depth++;
    else if ((unit === CLOSE_BRACE || unit === CLOSE_BRACKET) && --depth === 0) {
      nesting.at = at + 1;
      return true;
    }
  }
  if (at >= text.length) throw invalid(text, text.length);
  nesting.at = at;
  nesting.depth = depth;
  return false;
}

function invalid(text: string, at: number): InvalidJsonError {
  const found = at >= text.length ? "the end" : JSON.stringify(text.slice(at, at + 10));
  return new InvalidJsonError(`invalid JSON at character ${at + 1}: ${found}`);
}

/** V8 has many kinds of strings. Where more than four occur, `text.charCodeAt` looks the method up at each call. */
export function unitAt(text: string, at: number): number {
  return String.prototype.charCodeAt.call(text, at);
}
