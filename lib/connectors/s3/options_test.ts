import assert from "node:assert/strict";
import { findHiddenRows, keyFilter } from "./options.ts";

Deno.test("a prefix skips lock files in silence, and names other files that it leaves out", () => {
  const keys = [
    "in/feb.xlsx",
    "in/~$feb.xlsx",
    "in/.~lock.feb.xlsx#",
    "in/_jan.csv",
    "in/_SUCCESS",
  ];
  assert.deepEqual(keys.filter(keyFilter("in/", undefined)), ["in/feb.xlsx"]);
  assert.deepEqual(keys.filter(keyFilter("in/", "*.xlsx*")), ["in/feb.xlsx"]);
  assert.deepEqual(keys.slice(1).filter((key) => findHiddenRows("in/", key)), ["in/_jan.csv"]);
});
