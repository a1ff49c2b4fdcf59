import { findFirst, findLast, splitAt } from "./search.ts";
import { METER } from "../cel_meter.ts";
import { type CelMap, isMap, keysOf, type List } from "../cel_values.ts";
import { UNITS_PER_STEP } from "../record.ts";
import type { FunctionGroup } from "./cel_function.ts";
import { format } from "./format.ts";

const SURROGATE = /[\ud800-\udfff]/;
const WHITE_SPACE = /\p{White_Space}/u;

export const STRINGS: FunctionGroup = {
  lower: {
    usage: "s.lower()",
    description: "in lower case, for all of Unicode; also `lower(s)`",
    example: ['"ÄRGER".lower()', '"ärger"'],
    overloads: {
      "string.lower(): string": (text: string) => text.toLowerCase(),
      "lower(string): string": (text: string) => text.toLowerCase(),
    },
  },
  upper: {
    usage: "s.upper()",
    description: "in upper case; also `upper(s)`",
    example: ['"straße".upper()', '"STRASSE"'],
    overloads: {
      "string.upper(): string": (text: string) => text.toUpperCase(),
      "upper(string): string": (text: string) => text.toUpperCase(),
    },
  },
  lowerAscii: {
    usage: "s.lowerAscii(), s.upperAscii()",
    description: "the same as `lower` and `upper`",
    example: ['"Ab".lowerAscii()', '"ab"'],
    overloads: {
      "string.lowerAscii(): string": (text: string) => text.toLowerCase(),
      "string.upperAscii(): string": (text: string) => text.toUpperCase(),
    },
  },
  trim: {
    usage: "s.trim()",
    description: "without white space at its ends",
    example: ['" a b ".trim()', '"a b"'],
    overloads: { "string.trim(): string": trim },
  },
  padStart: {
    usage: "s.padStart(length[, fill]), s.padEnd(length[, fill])",
    description:
      "with spaces, or the character `fill`, before or after it up to `length` characters",
    example: ['string(record.json.id).padStart(5, "0")', '"00007"'],
    overloads: Object.fromEntries(["int", "int, string"].flatMap((types) => [
      [
        `string.padStart(${types}): string`,
        (text: string, length: bigint, fill?: string) => paddingFor(text, length, fill) + text,
      ],
      [
        `string.padEnd(${types}): string`,
        (text: string, length: bigint, fill?: string) => text + paddingFor(text, length, fill),
      ],
    ])),
    check: checkFill,
  },
  contains: {
    usage: "s.contains(t), s.startsWith(t), s.endsWith(t)",
    description: "whether `t` is in `s`, at its start, at its end",
    example: ['"a@b".contains("@")', "true"],
    overloads: {
      "string.contains(string): bool": (text: string, part: string) => findFirst(text, part) >= 0,
      "string.startsWith(string): bool": (text: string, part: string) => text.startsWith(part),
      "string.endsWith(string): bool": (text: string, part: string) => text.endsWith(part),
    },
  },
  size: {
    usage: "size(s)",
    description: "number of characters, bytes, items or fields",
    example: ['size("añb")', "3"],
    overloads: Object.fromEntries(["string", "list", "map", "bytes"].flatMap((type) => [
      [`size(${type}): int`, sizeOf],
      [`${type}.size(): int`, sizeOf],
    ])),
  },
  charAt: {
    usage: "s.charAt(i)",
    description: "the character at a position, from 0",
    example: ['"abc".charAt(1)', '"b"'],
    overloads: {
      "string.charAt(int): string": (text: string, at: bigint) => {
        const [first = ""] = text.slice(unitAt(text, at));
        return first;
      },
    },
    check: checkPositions,
  },
  indexOf: {
    usage: "s.indexOf(t[, from])",
    description: "first position of `t`, or -1",
    example: ['"a-b-c".indexOf("-")', "1"],
    overloads: {
      "string.indexOf(string): int": (text: string, part: string) =>
        positionOf(text, findFirst(text, part)),
      "string.indexOf(string, int): int": (text: string, part: string, from: bigint) =>
        part === "" ? from : positionOf(text, findFirst(text, part, unitAt(text, from))),
    },
  },
  lastIndexOf: {
    usage: "s.lastIndexOf(t[, from])",
    description: "last position of `t`, or -1",
    example: ['"a-b-c".lastIndexOf("-")', "3"],
    overloads: {
      "string.lastIndexOf(string): int": (text: string, part: string) =>
        positionOf(text, findLast(text, part)),
      "string.lastIndexOf(string, int): int": (text: string, part: string, from: bigint) =>
        part === "" ? from : positionOf(text, findLast(text, part, unitAt(text, from))),
    },
  },
  substring: {
    usage: "s.substring(start[, end])",
    description: "the characters from `start` to before `end`; fails beyond the end of `s`",
    example: ['"2026-12-17".substring(0, 7)', '"2026-12"'],
    overloads: {
      "string.substring(int): string": (text: string, start: bigint) =>
        text.slice(unitAt(text, start)),
      "string.substring(int, int): string": (text: string, start: bigint, end: bigint) => {
        checkPositions(start, end);
        return text.slice(unitAt(text, start), unitAt(text, end));
      },
    },
    check: checkPositions,
  },
  replace: {
    usage: "s.replace(old, new[, count])",
    description: "with `new` for all occurrences of `old`, or the first `count`",
    example: ['"1 234 567".replace(" ", "")', '"1234567"'],
    overloads: {
      "string.replace(string, string): string": replace,
      "string.replace(string, string, int): string": replace,
    },
  },
  split: {
    usage: "s.split(separator[, count])",
    description: "list of the parts, at most `count`",
    example: ['"a,b,c".split(",", 2)', '["a","b,c"]'],
    overloads: {
      "string.split(string): list<string>": split,
      "string.split(string, int): list<string>": split,
    },
  },
  join: {
    usage: "list.join([separator])",
    description: "the strings of a list as one",
    example: ['["a", "b"].join("-")', '"a-b"'],
    overloads: { "list<string>.join(): string": join, "list<string>.join(string): string": join },
  },
  format: {
    usage: "s.format(list)",
    description:
      "`s` with the values for `%s`, `%d`, `%f`, `%.2f`, `%e`, `%x`, `%X`, `%o`, `%b`; " +
      "`%05d`, `%8s` and `%-8s` are padded",
    example: ['"%s: %.2f".format(["net", 2.5])', '"net: 2.50"'],
    overloads: { "string.format(list): string": format },
  },
  "strings.quote": {
    usage: "strings.quote(s)",
    description: "in quotes, with escapes",
    example: ['size(strings.quote("a\\n"))', "5"],
    overloads: { "strings.quote(string): string": quote },
  },
};

export function checkPositions(start?: bigint, end?: bigint): void {
  if ((start ?? 0n) < 0n || (end ?? 0n) < 0n) throw new RangeError("positions start at 0");
  if (start === undefined || end === undefined || start <= end) return;
  throw new RangeError(`the end ${end} is before the start ${start}`);
}

/** CEL counts code points, JavaScript UTF-16 units. */
function unitAt(text: string, position: bigint): number {
  const characters = charactersOf(text);
  if (position < 0n || position > characters.length) {
    throw new RangeError(
      `position ${position} is out of range: the string has ${characters.length} characters`,
    );
  }
  const count = Number(position);
  return typeof characters === "string" ? count : characters.slice(0, count).join("").length;
}

function positionOf(text: string, unit: number): bigint {
  return BigInt(unit < 0 ? unit : charactersOf(text.slice(0, unit)).length);
}

function charactersOf(text: string): string | string[] {
  if (!SURROGATE.test(text)) return text;
  METER.charge(text.length / 4);
  return [...text];
}

function replace(text: string, old: string, replacement: string, count = -1n): string {
  let [result, at] = ["", 0];
  let from = 0;
  for (let left = Number(count); left !== 0 && from <= text.length; left--) {
    const found = findFirst(text, old, from);
    if (found < 0) break;
    METER.charge(1 + replacement.length / UNITS_PER_STEP);
    result += text.slice(at, found) + replacement;
    at = found + old.length;
    from = old === "" ? at + ((text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1) : at;
  }
  return result + text.slice(at);
}

function split(text: string, separator: string, count = -1n): string[] {
  if (count === 0n) return [];
  const parts = separator === "" ? [...text] : splitAt(text, separator);
  const last = Number(count) - 1;
  if (count < 0n || parts.length <= count) return parts;
  return [...parts.slice(0, last), parts.slice(last).join(separator)];
}

function join(list: List, separator = ""): string {
  METER.charge(list.length * separator.length / UNITS_PER_STEP);
  if (list.every((item) => typeof item === "string")) return list.join(separator);
  throw new RangeError("join() takes only strings; convert the items with map(x, string(x))");
}

/** Unicode's white space; `trim` of JavaScript differs in U+0085 and U+FEFF. */
function trim(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && WHITE_SPACE.test(text.charAt(start))) start++;
  while (start < end && WHITE_SPACE.test(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}

function sizeOf(value: string | List | Uint8Array | CelMap): bigint {
  if (typeof value !== "string") return BigInt(isMap(value) ? keysOf(value).length : value.length);
  let count = value.length;
  if (SURROGATE.test(value)) { for (const character of value) count -= character.length - 1; }
  return BigInt(count);
}

function paddingFor(text: string, length: bigint, fill = " "): string {
  checkFill(length, fill);
  const count = Math.max(0, Number(length - sizeOf(text)));
  METER.charge(count / UNITS_PER_STEP);
  return fill.repeat(count);
}

function checkFill(_?: bigint, fill = " "): void {
  if (sizeOf(fill) !== 1n) throw new RangeError("the padding must be one character");
}

function quote(text: string): string {
  const escape = (it: string) => `\\${"abtnvfr"[it.charCodeAt(0) - 7] ?? it}`;
  // deno-lint-ignore no-control-regex
  return `"${text.replaceAll(/["\\\x07-\r]/g, escape)}"`;
}
