import { Optional } from "@marcbachmann/cel-js";
import { METER } from "../cel_meter.ts";
import { type CelMap, isMap, keyOf, kindOf, type List } from "../cel_values.ts";
import type { FunctionGroup } from "./cel_function.ts";

type Entry = readonly [key: unknown, value: unknown];

const SHOWN_KEY_CHARS = 60;

export const MAPS: FunctionGroup = {
  merge: {
    usage: "map.merge(other)",
    description:
      "the fields of both; a value of `other` replaces that of `map`, also if both are maps",
    example: ['{"id": 0, "env": "prod"}.merge(record.json)', '{"id":7,"env":"prod","note":null}'],
    overloads: { "map.merge(map): map": merge },
  },
  transformKeys: {
    usage: "x.transformKeys(k, e)",
    description: "a map or list with `e` in place of each key `k`, at any depth; " +
      "fails if two keys of a map become equal",
    example: ['{"a.b": [{"c.d": 1}]}.transformKeys(k, k.replace(".", "_"))', '{"a_b":[{"c_d":1}]}'],
  },
  transformMapEntry: {
    usage: "x.transformMapEntry(i, v, [test, ]e)",
    description: "one map of the maps `e` for each position or key `i` with its value `v`; " +
      "fails if a key occurs twice",
    example: ['record.json.transformMapEntry(k, v, v != null, {"app_" + k: v})', '{"app_id":7}'],
  },
};

function entriesOf(map: CelMap): Entry[] {
  return map instanceof Map ? [...map] : Object.entries(map);
}

/** The keys `1` and `"1"` are the same in JSON. */
function merge(map: CelMap, other: CelMap): CelMap {
  const entries = [...entriesOf(map), ...entriesOf(other)];
  return new Map(new Map(entries.map((entry) => [String(entry[0]), entry])).values());
}

export function joinEntries(maps: List): CelMap {
  const entries = maps.flatMap((map) => {
    if (isMap(map)) return entriesOf(METER.chargeItems(map, 1));
    throw new RangeError(`transformMapEntry() needs a map such as {k: v}, got ${kindOf(map)}`);
  });
  return toDistinctMap(entries);
}

/** `nodeCount` is the cost of one call of `rename`. */
export function renameKeys(
  value: unknown,
  rename: (key: unknown) => unknown,
  nodeCount: number,
): unknown {
  const visit = (item: unknown): unknown => renameKeys(item, rename, nodeCount);
  if (value instanceof Optional) {
    return value.hasValue() ? Optional.of(visit(value.value())) : value;
  }
  if (Array.isArray(value)) {
    // No expression is evaluated for an item.
    METER.charge(1 + value.length);
    return value.map(visit);
  }
  if (!isMap(value)) return value;
  const entries = entriesOf(METER.chargeItems(value, nodeCount));
  return toDistinctMap(entries.map(([key, item]) => [rename(key), visit(item)]));
}

function toDistinctMap(entries: readonly Entry[]): CelMap {
  const map = new Map<unknown, unknown>();
  const names = new Set<string>();
  for (const [written, value] of entries) {
    const key = keyOf(METER.chargeFlat(written));
    if (key === undefined) {
      throw new RangeError(`a key must be a string, a number or a bool, got ${kindOf(written)}`);
    }
    const name = String(key);
    if (names.has(name)) {
      const shown = JSON.stringify(name.slice(0, SHOWN_KEY_CHARS));
      throw new RangeError(`two values get the key ${shown}; give them different keys`);
    }
    names.add(name);
    map.set(key, value);
  }
  return map;
}
