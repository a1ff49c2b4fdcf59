/**
 * Payloads as values of expressions. `JSON.parse` loses the digits and the scale of some numbers, and moves keys
 * such as "7" to the front. Those get placeholders before it runs, since a reviver takes several times as long.
 */
import { tryParseJson } from "../../base/mod.ts";
import { Decimal, SMALL_DIGITS, SMALL_LIMIT } from "./numbers/decimal.ts";

const QUOTE = 0x22;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const BACKSLASH = 0x5c;
const LETTER_E = 0x65;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?$/;
/** A key that JavaScript would move, or that starts with the mark. */
const MARKED_KEY = /"(?:\d+|\\u0000(?:[^"\\]|\\.)*)"\s*:/y;
const KEY_MARK = "\0";
const ESCAPED_KEY_MARK = "\\u0000";

type Container = Record<string, unknown>;

/** The placeholder of a decimal is `SMALL_LIMIT` plus its index. No other number is that large. */
type Marked = {
  readonly text: string;
  readonly decimals: readonly Decimal[];
  readonly hasKeys: boolean;
};

/** Returns undefined if there is no JSON. */
export function parseForExpression(text: string | undefined): unknown {
  if (text === undefined) return undefined;
  const marked = mark(text);
  const value = tryParseJson(marked?.text ?? text);
  return marked === undefined || value === undefined ? value : restore(value, marked);
}

/** Returns the value of a valid number of JSON. */
export function parseNumberForExpression(text: string): number | Decimal {
  const decimal = Decimal.parse(text);
  // A `number` would lose the sign of -0.
  const isPlain = decimal.scale === 0 && decimal.isSmall && text !== "-0";
  return isPlain ? decimal.units : decimal;
}

function isDigit(unit: number): boolean {
  return unit >= ZERO && unit <= ZERO + 9;
}

/** Undefined if nothing needs a placeholder. Text that is not JSON stays invalid. */
function mark(text: string): Marked | undefined {
  let decimals: Decimal[] | undefined;
  let marked = "";
  let copied = 0;
  let hasKeys = false;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    if (unit === QUOTE) {
      if (isMarkedKey(text, at)) {
        marked += text.slice(copied, at + 1) + ESCAPED_KEY_MARK;
        copied = at + 1;
        hasKeys = true;
      }
      at = closingQuote(text, at);
    } else if (unit === MINUS || isDigit(unit)) {
      const end = numberEnd(text, at);
      if (!isShortest(text, at, end)) {
        const written = text.slice(at, end);
        if (!NUMBER.test(written)) return undefined;
        // The space keeps the placeholder apart from a point or plus before it in invalid text.
        marked += `${text.slice(copied, at)} ${SMALL_LIMIT + (decimals ??= []).length}`;
        decimals.push(Decimal.parse(written));
        copied = end;
      }
      at = end - 1;
    }
  }
  if (copied === 0) return undefined;
  return { text: marked + text.slice(copied), decimals: decimals ?? [], hasKeys };
}

function isMarkedKey(text: string, quote: number): boolean {
  const first = text.charCodeAt(quote + 1);
  if (!isDigit(first) && first !== BACKSLASH) return false;
  MARKED_KEY.lastIndex = quote;
  return MARKED_KEY.test(text);
}

function closingQuote(text: string, opening: number): number {
  for (let at = text.indexOf('"', opening + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1;
    while (text.charCodeAt(before) === BACKSLASH) before--;
    if ((at - before) % 2 === 1) return at;
  }
  return text.length;
}

function numberEnd(text: string, start: number): number {
  let end = start + 1;
  for (; end < text.length; end++) {
    const unit = text.charCodeAt(end);
    const isSign = unit === MINUS || unit === PLUS;
    if (!isDigit(unit) && unit !== POINT && (unit | 0x20) !== LETTER_E && !isSign) break;
  }
  return end;
}

/** Whether JavaScript writes the number in the same way. */
function isShortest(text: string, start: number, end: number): boolean {
  if (end - start > SMALL_DIGITS) return false;
  let hasPoint = false;
  for (let at = start + 1; at < end; at++) {
    const unit = text.charCodeAt(at);
    if (unit === POINT) hasPoint = true;
    else if (!isDigit(unit)) return false;
  }
  if (!hasPoint) return end - start !== 2 || !text.startsWith("-0", start);
  const firstDigit = text.charCodeAt(start) === MINUS ? start + 1 : start;
  return text.charCodeAt(end - 1) !== ZERO && !text.startsWith("0.000000", firstDigit);
}

/** Uses no recursion, since a payload can be nested to any depth. */
function restore(value: unknown, { decimals, hasKeys }: Marked): unknown {
  const root = [value];
  const pending: object[] = [root];
  const restored = (item: unknown): unknown => {
    if (typeof item === "number") return item < SMALL_LIMIT ? item : decimals[item - SMALL_LIMIT];
    if (typeof item !== "object" || item === null) return item;
    const container = hasKeys && !Array.isArray(item) ? withoutKeyMarks(item) : item;
    pending.push(container);
    return container;
  };
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (Array.isArray(next)) {
      for (let i = 0; i < next.length; i++) next[i] = restored(next[i]);
    } else if (next instanceof Map) {
      for (const [key, item] of next) next.set(key, restored(item));
    } else {
      const object = next as Container;
      for (const key of Object.keys(object)) object[key] = restored(object[key]);
    }
  }
  return root[0];
}

/** Only a Map keeps such keys in their order. */
function withoutKeyMarks(object: object): object {
  const entries = Object.entries(object);
  if (!entries.some(([key]) => key.startsWith(KEY_MARK))) return object;
  return new Map(entries.map(([key, item]) => [key.slice(key[0] === KEY_MARK ? 1 : 0), item]));
}
