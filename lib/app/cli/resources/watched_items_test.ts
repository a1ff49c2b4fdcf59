import assert from "node:assert/strict";
import { WatchedItems } from "./watched_items.ts";

Deno.test("a second list shows only its differences, and an incomplete one nothing", () => {
  const items = new WatchedItems<string>((a, b) => a === b);
  for (const id of "abc") assert.deepEqual(items.set(id, id), [{ event: "added", item: id }]);
  items.startList();
  assert.deepEqual(items.set("x", "x"), []);
  items.startList();
  for (const item of ["a", "b2", "d"]) items.set(item[0]!, item);
  assert.deepEqual(items.endList(), [
    { event: "modified", item: "b2" },
    { event: "removed", item: "c" },
    { event: "added", item: "d" },
  ]);
  assert.deepEqual([...items.endList(), ...items.set("c", undefined)], []);
});
