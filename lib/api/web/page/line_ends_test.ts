import assert from "node:assert/strict";
import { findLineEnd, withLineEnd } from "./line_ends.ts";

Deno.test("an edited text gets its line ends back, unless they are mixed", () => {
  for (const text of ["a", "a\nb\n", "a\r\nb\r\n", "MSH|a\rPID|1\r"]) {
    assert.equal(withLineEnd(withLineEnd(text, "\n"), findLineEnd(text)!), text);
  }
  assert.equal(findLineEnd("a\r\nb\n"), undefined);
});
