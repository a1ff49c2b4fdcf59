import assert from "node:assert/strict";
import { findEmptied, groupLinked } from "./linked_tables.ts";

const LINKS = [
  { child: "b", parent: "a", isImmediate: true },
  { child: "c", parent: "b", isImmediate: true },
  { child: "d", parent: "c", isImmediate: false },
  { child: "e", parent: "e", isImmediate: true },
];

Deno.test("a table that loses rows empties those that immediate keys reach", () => {
  assert.deepEqual([...findEmptied(["a"], LINKS)], ["b", "c"]);
  assert.deepEqual([...findEmptied(["c", "e"], LINKS)], ["e"]);
});

Deno.test("a group has the tables that keys join in either direction, in their order", () => {
  assert.deepEqual(groupLinked(["d", "e", "a", "f", "c"], LINKS), [["d", "a", "c"], ["e"], ["f"]]);
});
