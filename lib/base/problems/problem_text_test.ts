import assert from "node:assert/strict";
import { splitError } from "./problem_text.ts";

Deno.test("the answer of another system is split from an error", () => {
  assert.deepEqual(splitError("a:80 responded with 500: x: y"), {
    text: "a:80 responded with 500",
    detail: "x: y",
  });
  assert.equal(splitError("PostgreSQL: cannot write: x").text, "PostgreSQL: cannot write");
  assert.equal(splitError("no table t; set `create: true`").detail, undefined);
});
