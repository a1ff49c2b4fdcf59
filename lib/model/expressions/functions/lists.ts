import { Optional } from "@marcbachmann/cel-js";
import { METER } from "../cel_meter.ts";
import { calculate } from "../cel_numbers.ts";
import { areNumbersAsText, PARSE_HINT } from "../cel_text_numbers.ts";
import { compare, kindOf, type List } from "../cel_values.ts";
import { jsonText } from "../json_text.ts";
import { numberOf } from "../numbers/numeric.ts";
import { Duration } from "../time/values.ts";
import type { FunctionGroup } from "./cel_function.ts";
import { checkPositions } from "./strings.ts";

export const LISTS: FunctionGroup = {
  map: {
    usage: "list.map(x, e), list.filter(x, test)",
    description: "the results of `e` for all items `x`; the items that pass",
    example: ["[1, 2, 3].filter(n, n > 1).map(n, n * 2)", "[4,6]"],
  },
  exists: {
    usage: "list.exists(x, test), list.all(x, test), list.exists_one(x, test)",
    description: "whether any item passes, all do, exactly one does",
    example: ["[1, 2].exists(n, n > 1)", "true"],
  },
  transformList: {
    usage: "x.transformList(i, v, [test, ]e), x.transformMap(i, v, [test, ]e)",
    description: "the results of `e` for each position or key `i` with its value `v`; " +
      "`all`, `exists` and `existsOne` also take both",
    example: ['{"a": 1, "b": 2}.transformMap(k, v, v > 1, v * 10)', '{"b":20}'],
  },
  sum: {
    usage: "list.sum()",
    description: "the total of numbers or durations, 0 for an empty list; also `sum(list)`",
    example: ["[1, 2, 3.5].sum()", "6.5"],
    overloads: { "list.sum(): dyn": sum, "sum(list): dyn": sum },
  },
  min: {
    usage: "list.min(), list.max()",
    description: "the least or greatest number, string or time; fails for an empty list; " +
      "also `min(list)`, `max(list)`",
    example: ['["2026-12-17", "2026-03-01"].min()', '"2026-03-01"'],
    overloads: {
      "list.min(): dyn": (list: List) => extreme("min", list),
      "list.max(): dyn": (list: List) => extreme("max", list),
      "min(list): dyn": (list: List) => extreme("min", list),
      "max(list): dyn": (list: List) => extreme("max", list),
    },
  },
  first: {
    usage: "list.first(), list.last()",
    description: "the first or last item, as an optional value",
    example: ['"a.b.c".split(".").last().orValue("")', '"c"'],
    overloads: {
      "list.first(): optional<dyn>": (list: List) => Optional.of(list[0]),
      "list.last(): optional<dyn>": (list: List) => Optional.of(list.at(-1)),
    },
  },
  slice: {
    usage: "list.slice(start, end)",
    description: "the items from `start` to before `end`; fails beyond the end of the list",
    example: ["[1, 2, 3].slice(1, 3)", "[2,3]"],
    overloads: {
      "list.slice(int, int): list": (list: List, start: bigint, end: bigint) => {
        checkPositions(start, end);
        if (end <= list.length) return list.slice(Number(start), Number(end));
        throw new RangeError(`position ${end} is out of range: the list has ${list.length} items`);
      },
    },
    check: checkPositions,
  },
  flatten: {
    usage: "list.flatten([depth])",
    description: "with the items of its lists in their place, one level by default",
    example: ["[[1], [2, [3]]].flatten()", "[1,2,[3]]"],
    overloads: {
      "list.flatten(): list": (list: List) => list.flat(),
      "list.flatten(int): list": (list: List, depth: bigint) => list.flat(countOf(depth)),
    },
    check: (depth: bigint = 0n) => countOf(depth),
  },
  distinct: {
    usage: "list.distinct()",
    description: "without repeated items",
    example: ["[1, 2, 1].distinct()", "[1,2]"],
    overloads: { "list.distinct(): list": distinct },
  },
  reverse: {
    usage: "list.reverse(), s.reverse()",
    description: "in reverse order",
    example: ["[1, 2].reverse()", "[2,1]"],
    overloads: {
      "list.reverse(): list": (list: List) => list.toReversed(),
      "string.reverse(): string": (text: string) => {
        METER.charge(text.length / 4);
        return [...text].reverse().join("");
      },
    },
  },
  sort: {
    usage: "list.sort()",
    description: "numbers, strings, bools or times in ascending order",
    example: ["[10, 9, 2.5].sort()", "[2.5,9,10]"],
    overloads: { "list.sort(): list": (list: List) => sortByKeys(list, list) },
  },
  sortBy: {
    usage: "list.sortBy(x, key)",
    description: "in the order of the keys",
    example: ['["ccc", "a"].sortBy(s, size(s))', '["a","ccc"]'],
  },
  "lists.range": {
    usage: "lists.range(n)",
    description: "the integers from 0 to before `n`",
    example: ["lists.range(3)", "[0,1,2]"],
    overloads: {
      "lists.range(int): list<int>": (count: bigint) => {
        METER.charge(countOf(count));
        return Array.from({ length: Number(count) }, (_, i) => BigInt(i));
      },
    },
    check: (count: bigint = 0n) => countOf(count),
  },
};

function countOf(count: bigint): number {
  if (count >= 0n) return Number(count);
  throw new RangeError(`the count ${count} is negative`);
}

function distinct(list: List): List {
  METER.charge(5 * list.length);
  const seen = new Set<string>();
  return list.filter((item) => seen.size < seen.add(jsonText(item, "identity")).size);
}

function sum(list: List): unknown {
  if (list.length > 0 && list.every((item) => item instanceof Duration)) {
    return new Duration(list.reduce((total, { nanos }) => total + nanos, 0n));
  }
  return list.reduce((total, item) => {
    if (numberOf(item) !== undefined) return calculate("+", total, item);
    const hint = typeof item === "string" ? PARSE_HINT : "leave other items out with filter()";
    throw new RangeError(
      `sum() takes only numbers or only durations, got ${kindOf(item)}; ${hint}`,
    );
  }, 0n);
}

function extreme(name: "min" | "max", list: List): unknown {
  if (list.length === 0) throw new RangeError(`${name}() got an empty list; test its size() first`);
  METER.hasUsedText ||= areNumbersAsText(list[0], list[1]);
  const sign = name === "min" ? -1 : 1;
  return list.reduce((best, item) => sign * orderOf(item, best) > 0 ? item : best, list[0]);
}

function orderOf(a: unknown, b: unknown): number {
  const order = compare(a, b);
  if (order !== undefined && !Number.isNaN(order)) return order;
  throw new RangeError("only numbers, strings, bools or times have an order, all of one kind");
}

export function sortByKeys(list: List, keys: List): List {
  METER.charge(list.length * Math.log2(list.length + 1));
  for (const key of keys) orderOf(key, keys[0]);
  return [...list.keys()].sort((a, b) => orderOf(keys[a], keys[b])).map((index) => list[index]);
}
