import assert from "node:assert/strict";
import { compareCursor } from "./relation.ts";

Deno.test("names and values are quoted", () => {
  assert.equal(
    compareCursor(['a"b', "c"], ">", ["it's", "\\"]),
    `(r."a""b", r."c") > ('it''s', E'\\\\')`,
  );
});
