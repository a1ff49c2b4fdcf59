import assert from "node:assert/strict";
import { BoundedMap } from "./bounded_map.ts";

Deno.test("a bounded map evicts the entry that was set longest ago", () => {
  const map = new BoundedMap<string, number>(2);
  const keysAfter = (keys: string): string => {
    for (const key of keys) map.set(key, 0);
    return [...map.keys()].join("");
  };
  assert.equal(keysAfter("abac"), "ac");
  assert.equal(keysAfter("de"), "de");
  map.delete("d");
  assert.equal(keysAfter("f"), "ef");
  map.clear();
  assert.equal(keysAfter("ghi"), "hi");
});
