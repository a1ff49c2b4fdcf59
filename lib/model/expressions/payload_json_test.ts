import assert from "node:assert/strict";
import { seededRng, tryParseJson } from "../../base/mod.ts";
import { jsonText } from "./json_text.ts";
import { parseForExpression } from "./payload_json.ts";

const SAMPLE = String.raw`{"b":[1.50,-0,-0.0,1e5,0.0000001,1000000000000000,-7,2.5,0.000001],` +
  String.raw`"2":{"9":"1.50 \" 1.0\\","1":12345678901234567.89},"\u0000a":1,"__proto__":2.0}`;

Deno.test("a parsed payload keeps its numbers as written, and its keys in their order", () => {
  for (const text of [SAMPLE, "1.50", "[[1.0]]"]) {
    assert.equal(jsonText(parseForExpression(text)), text);
  }
});

Deno.test("a payload is JSON for expressions if it is for JSON.parse", () => {
  const rng = seededRng(1);
  const below = (end: number): number => Math.floor(rng.next() * end);
  for (let i = 0; i < 5_000; i++) {
    const at = below(SAMPLE.length);
    const inserted = '01.-+eE"\\ :,'.charAt(below(14));
    const text = SAMPLE.slice(0, at) + inserted + SAMPLE.slice(at + below(3));
    const parsed = parseForExpression(text);
    const read = parsed === undefined ? undefined : JSON.parse(jsonText(parsed));
    assert.deepEqual(read, tryParseJson(text), text);
  }
});
