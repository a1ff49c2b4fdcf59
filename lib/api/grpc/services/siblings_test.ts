import assert from "node:assert/strict";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import { Siblings } from "./siblings.ts";

Deno.test("siblings have one connection and one address", () => {
  const siblings = new Siblings();
  const connection = {};
  siblings.add(connection, "a", 1);
  siblings.add(connection, "b", 1);
  siblings.add(connection, "elsewhere", 2);
  siblings.add({}, "stranger", 1);
  siblings.add(undefined, "local", 1);
  assert.deepEqual(siblings.find(connection, "b", 1), ["a"]);
  assert.deepEqual(siblings.find(undefined, "b", 1), []);
});

Deno.test("a connection above the limit loses its least recently used sibling", () => {
  const siblings = new Siblings();
  const connection = {};
  const ids = Array.from({ length: GRPC_LIMITS.siblingServices }, (_, i) => `${i}`);
  for (const id of ids) siblings.add(connection, id, 1);
  assert.deepEqual(siblings.find(connection, "new", 1), ids);
  siblings.add(connection, "0", 1);
  siblings.add(connection, "new", 1);
  assert.deepEqual(siblings.find(connection, "new", 1), [...ids.slice(2), "0"]);
});
