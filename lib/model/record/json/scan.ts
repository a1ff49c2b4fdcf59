/**
 * The scanner of JSON. It checks bytes as `JSON.parse` checks text, and can note the place of each field in an index.
 * A result below 0 is `~place` of the first error.
 */
import { STEP_LIMITS, type Work } from "../../../base/mod.ts";
import type { Utf8Text } from "../bytes/utf8_text.ts";
import {
  BACKSLASH,
  CASE_BIT,
  COLON,
  COMMA,
  FALS_WORD,
  MINUS,
  NEWLINE,
  NULL_WORD,
  OPEN_BRACE,
  OPEN_BRACKET,
  PLUS,
  POINT,
  QUOTE,
  RETURN,
  SMALL_E,
  SMALL_U,
  SPACE,
  TAB,
  TO_CLOSER,
  TRUE_WORD,
  ZERO,
} from "../bytes/ascii.ts";
import { ENTRY_INTS, NAME_AT, NAME_TAG, TO_NEXT, VALUE_AT, VALUE_END } from "./index_entry.ts";

const IS_ESCAPE = toByteSet('"\\/bfnrt');
const IS_HEX = toByteSet("0123456789abcdefABCDEF");

/** Indexes share a table, which the garbage collector frees after the last of them. So an index never expires. */
const TABLE_INTS = 8_192;
const STACK_INTS = 64;
/** No place has this value. */
const PAUSED = 0x3fffffff;
/** The place of the last escape in the current run. */
let escapeAt = -1;

/**
 * The places of a value and of its fields, in the order of the text. Lists are not entered, which limits an index to
 * 20 bytes per field, and so to four times the text.
 */
export class JsonIndex {
  /** An index that is not checked has only the fields of the value itself, and these can be invalid within. */
  constructor(
    readonly text: Utf8Text,
    readonly entries: Int32Array,
    readonly root: number,
    readonly hasEscapedNames: boolean,
    readonly isChecked: boolean,
  ) {}

  get start(): number {
    return this.entries[this.root + VALUE_AT] as number;
  }

  get end(): number {
    return this.entries[this.root + VALUE_END] as number;
  }
}

class Scanner {
  #table = new Int32Array(0);
  /** The start of the current index in the table. */
  #root = 0;
  /** For each open object or list: twice its entry, plus 1 for a list. */
  #stack = new Int32Array(STACK_INTS);
  #hasEscapedNames = false;
  /** The state between two runs. Values at `#hiddenDepth` and below get no entry. */
  #at = 0;
  #size = 0;
  #depth = 0;
  #hiddenDepth = 0;

  start(at: number, isIndexed: boolean): this {
    this.#at = at | 0;
    this.#size = this.#depth = 0;
    this.#hiddenDepth = isIndexed ? PAUSED : 0;
    this.#hasEscapedNames = false;
    if (this.#stack.length > TABLE_INTS) this.#stack = new Int32Array(STACK_INTS);
    return this;
  }

  /** Returns the end of the value, or PAUSED at the first value after `until`. */
  run(text: Utf8Text, isLine: boolean, until: number): number {
    const { bytes, view, end } = text;
    let stack = this.#stack;
    let entries = this.#table;
    let root = this.#root;
    let at = this.#at;
    let size = this.#size;
    let depth = this.#depth;
    let hiddenDepth = this.#hiddenDepth;
    let isInObject = isObjectOpen(stack, depth);
    escapeAt = -1;
    scanning: while (at <= until) {
      let first = byteAt(bytes, at, end);
      if (first <= SPACE) first = byteAt(bytes, at = skipSpace(text, at, isLine), end);
      const nameAt = at;
      let nameEnd = at;
      if (isInObject) {
        if (first !== QUOTE) return ~at;
        if ((nameEnd = at = skipString(bytes, view, at, end)) < 0) return at;
        if (byteAt(bytes, at, end) !== COLON) {
          if (byteAt(bytes, at = skipSpace(text, at, isLine), end) !== COLON) return ~at;
        }
        first = byteAt(bytes, ++at, end);
        if (first <= SPACE) first = byteAt(bytes, at = skipSpace(text, at, isLine), end);
      }
      const entry = size;
      if (depth < hiddenDepth) {
        if (root + (size += ENTRY_INTS) > entries.length) {
          entries = this.#replaceTable(entry);
          root = 0;
        }
        entries[root + entry + NAME_AT] = nameAt;
        entries[root + entry + VALUE_AT] = at;
        if (isInObject) entries[root + entry + NAME_TAG] = tagOf(bytes, nameAt, nameEnd);
        if (escapeAt > nameAt) this.#hasEscapedNames = true;
      }
      if (first === QUOTE) at = skipString(bytes, view, at, end);
      else if ((first | CASE_BIT) !== OPEN_BRACE) at = skipScalar(bytes, view, at, end);
      else {
        if (byteAt(bytes, ++at, end) <= SPACE) at = skipSpace(text, at, isLine);
        if (byteAt(bytes, at, end) !== first + TO_CLOSER) {
          if (depth === stack.length) stack = this.#stack = grow(stack, 2 * depth);
          isInObject = first === OPEN_BRACE;
          stack[depth++] = entry << 1 | (isInObject ? 0 : 1);
          if (!isInObject && depth < hiddenDepth) hiddenDepth = depth;
          continue;
        }
        at++;
      }
      if (at < 0) return at;
      for (let ended = entry;;) {
        if (depth < hiddenDepth) {
          entries[root + ended + VALUE_END] = at;
          entries[root + ended + TO_NEXT] = size - ended;
        }
        if (depth === 0) return at;
        let next = byteAt(bytes, at, end);
        if (next <= SPACE) next = byteAt(bytes, at = skipSpace(text, at, isLine), end);
        at++;
        if (next === COMMA) continue scanning;
        if (next !== (isInObject ? OPEN_BRACE : OPEN_BRACKET) + TO_CLOSER) return ~(at - 1);
        if (depth === hiddenDepth) hiddenDepth = PAUSED;
        ended = (stack[--depth] as number) >> 1;
        isInObject = isObjectOpen(stack, depth);
      }
    }
    this.#at = at;
    this.#size = size;
    this.#depth = depth;
    this.#hiddenDepth = hiddenDepth;
    return PAUSED;
  }

  /** After a run that has reached the end of its value. */
  takeIndex(text: Utf8Text): JsonIndex {
    const index = new JsonIndex(text, this.#table, this.#root, this.#hasEscapedNames, true);
    this.#root += this.#table[this.#root + TO_NEXT] as number;
    if (this.#table.length > TABLE_INTS) this.#replaceTable(0);
    return index;
  }

  /** Starts a table with the `keptInts` of an unfinished index. */
  #replaceTable(keptInts: number): Int32Array<ArrayBuffer> {
    const kept = this.#table.subarray(this.#root, this.#root + keptInts);
    this.#root = 0;
    return this.#table = grow(kept, Math.max(TABLE_INTS, 2 * keptInts));
  }
}

const SCANNER = new Scanner();

/** Checks the value at `start`, and returns its end. With `isLine`, a line break within it is an error. */
export function skipValue(text: Utf8Text, start: number, isLine = false): number {
  return SCANNER.start(start, false).run(text, isLine, text.end);
}

/** Checks and indexes the value at `start`. Undefined if it is invalid. */
export function indexValue(text: Utf8Text, start: number): JsonIndex | undefined {
  const end = SCANNER.start(start, true).run(text, false, text.end);
  return end < 0 ? undefined : SCANNER.takeIndex(text);
}

/** The form of `indexValue` that yields, for the value at the start of a large text. */
export function* indexYielding(text: Utf8Text): Work<JsonIndex | undefined> {
  const scanner = new Scanner().start(text.start, true);
  for (let until = text.start;; yield) {
    const end = scanner.run(text, false, until += STEP_LIMITS.unpausedChars);
    if (end !== PAUSED) return end < 0 ? undefined : scanner.takeIndex(text);
  }
}

function isObjectOpen(stack: Int32Array, depth: number): boolean {
  return depth > 0 && ((stack[depth - 1] as number) & 1) === 0;
}

/** Tells most names apart without a look at their bytes. The range has a name with its quotes. */
export function tagOf(bytes: Uint8Array, start: number, end: number): number {
  return (end - start & 0x3fff) << 16 | (bytes[start + 1] as number) << 8 |
    bytes[end - 2] as number;
}

function grow(ints: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const larger = new Int32Array(length);
  larger.set(ints);
  return larger;
}

/** Returns 0 at the end, which is valid nowhere in JSON. */
function byteAt(bytes: Uint8Array, at: number, end: number): number {
  return at < end ? bytes[at] as number : 0;
}

export function skipSpace({ bytes, end }: Utf8Text, start: number, isLine = false): number {
  for (let at = start;; at++) {
    const byte = byteAt(bytes, at, end);
    const isBreak = byte === NEWLINE || byte === RETURN;
    if (isBreak ? isLine : byte !== SPACE && byte !== TAB) return at;
  }
}

function skipString(bytes: Uint8Array, view: DataView, start: number, end: number): number {
  let at = start + 1;
  for (const last = end - 4 | 0; at <= last; at = at + 4 | 0) {
    // The lowest set bit marks the first quote, backslash or control character among four bytes.
    const word = view.getInt32(at, true);
    const marks = ((word ^ 0x02020202) - 0x21212121 | (word ^ 0x5c5c5c5c) - 0x01010101) & ~word &
      0x80808080;
    if (marks === 0) continue;
    at += (31 - Math.clz32(marks & -marks)) >> 3;
    if (bytes[at] === QUOTE) return at + 1;
    break;
  }
  return skipEscapes(bytes, at, end);
}

/** Continues a string at an escape, at an error, or near the end of the text. */
function skipEscapes(bytes: Uint8Array, start: number, end: number): number {
  for (let at = start;; at++) {
    const byte = byteAt(bytes, at, end);
    if (byte === QUOTE) return at + 1;
    if (byte < SPACE) return ~at;
    if (byte !== BACKSLASH) continue;
    escapeAt = at;
    const letter = byteAt(bytes, ++at, end);
    if (IS_ESCAPE[letter] === 1) continue;
    for (let i = 0; i < 4; i++) {
      if (letter !== SMALL_U || IS_HEX[byteAt(bytes, ++at, end)] !== 1) return ~escapeAt;
    }
  }
}

/** A number ends before a point or an exponent that has no digits. */
function skipScalar(bytes: Uint8Array, view: DataView, start: number, end: number): number {
  const first = byteAt(bytes, start, end);
  if (first > COLON) {
    const word = start + 4 <= end ? view.getInt32(start, true) : 0;
    if (word === TRUE_WORD || word === NULL_WORD) return start + 4;
    return word === FALS_WORD && byteAt(bytes, start + 4, end) === SMALL_E ? start + 5 : ~start;
  }
  const whole = first === MINUS ? start + 1 : start;
  let at = byteAt(bytes, whole, end) === ZERO ? whole + 1 : skipDigits(bytes, whole, end, ~start);
  if (at < 0) return at;
  if (byteAt(bytes, at, end) === POINT) at = skipDigits(bytes, at + 1, end, at);
  if ((byteAt(bytes, at, end) | CASE_BIT) !== SMALL_E) return at;
  const sign = byteAt(bytes, at + 1, end);
  return skipDigits(bytes, sign === PLUS || sign === MINUS ? at + 2 : at + 1, end, at);
}

function skipDigits(bytes: Uint8Array, start: number, end: number, ifNone: number): number {
  let at = start;
  while (byteAt(bytes, at, end) - ZERO >>> 0 < 10) at++;
  return at > start ? at : ifNone;
}

function toByteSet(chars: string): Uint8Array {
  return Uint8Array.from({ length: 256 }, (_, it) => +chars.includes(String.fromCharCode(it)));
}
