import assert from "node:assert/strict";
import * as fc from "fast-check";
import { PackedStringMap } from "./packed_string_map.ts";
import { packStrings } from "./packed_strings.ts";

/** All kinds of strings, some at the lengths where the length prefix grows by a digit. */
const string = fc.oneof(
  fc.string({ unit: "binary" }),
  fc.constantFrom("", "\0", "\x80", "__proto__", "\ufeff", "\ud800"),
  fc.constantFrom(127, 128, 129, 16_383, 16_384, 100_000).map((length) => "x".repeat(length)),
);
const maps = fc.array(fc.tuple(string, string)).map((entries) => new Map(entries));

function pack(map: ReadonlyMap<string, string>): PackedStringMap {
  return new PackedStringMap([...map.keys()], packStrings(map.values()));
}

Deno.test("a packed map behaves like the map it was made from", async () => {
  await fc.assert(fc.property(maps, string, (map, other) => {
    const packed = pack(map);
    assert.equal(packed.size, map.size);
    assert.deepEqual(new Map(packed), map);
    assert.deepEqual([...packed], [...map]);
    assert.deepEqual([...packed.entries()], [...map.entries()]);
    assert.deepEqual([...packed.keys()], [...map.keys()]);
    assert.deepEqual([...packed.values()], [...map.values()]);
    for (const key of [...map.keys(), other]) {
      assert.equal(packed.get(key), map.get(key));
      assert.equal(packed.has(key), map.has(key));
    }
    const entries: [string, string][] = [];
    packed.forEach((value, key, whole) => {
      assert.equal(whole, packed);
      entries.push([key, value]);
    });
    assert.deepEqual(entries, [...map]);
  }));
});

Deno.test("packed maps are deeply equal if they have the same entries in the same order", () => {
  const of = (...entries: [string, string][]) => pack(new Map(entries));
  assert.deepEqual(of(["a", "1"], ["b", "2"]), of(["a", "1"], ["b", "2"]));
  const others = [of(), of(["a", "1"]), of(["a", "1"], ["b", "3"]), of(["b", "2"], ["a", "1"])];
  for (const other of others) assert.notDeepEqual(of(["a", "1"], ["b", "2"]), other);
});
