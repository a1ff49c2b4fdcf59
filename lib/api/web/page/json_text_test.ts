import assert from "node:assert/strict";
import * as fc from "fast-check";
import { compactJson, formatJson } from "./json_text.ts";

Deno.test("JSON gets one member per line, and values stay as they are written", () => {
  const text = '{"id":18446744073709551615,"total":1.10,"tags":["a, b",{}],"none":[],"q":"\\"{"}';
  assert.equal(
    formatJson(text),
    `{
  "id": 18446744073709551615,
  "total": 1.10,
  "tags": [
    "a, b",
    {}
  ],
  "none": [],
  "q": "\\"{"
}`,
  );
  assert.equal(compactJson(formatJson(text)), text);
});

Deno.test("text that is not JSON stays as it is", () => {
  for (const text of ["", "a: b", '{"a":}', "<b>x</b>"]) {
    assert.equal(formatJson(text), text);
    assert.equal(compactJson(text), text);
  }
});

Deno.test("formatting changes only white space", async () => {
  await fc.assert(fc.property(fc.json(), (text) => {
    assert.equal(formatJson(text), JSON.stringify(JSON.parse(formatJson(text)), null, 2));
    assert.equal(compactJson(formatJson(text)), compactJson(text));
  }));
});
