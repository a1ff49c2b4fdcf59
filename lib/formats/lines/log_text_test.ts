import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import { toLogText } from "./log_text.ts";

/** The bytes at which the ranges of UTF-8 begin or end. */
const EDGES = Buffer.from("41808f909fa0bdbfc1c2dfe0e1ecedeeeff0f1f3f4f5ff", "hex");

function toBytes(text: string): Buffer {
  const parts = text.split(/<0x(..)>/);
  return Buffer.concat(parts.map((it, index) => Buffer.from(it, index % 2 ? "hex" : "utf8")));
}

Deno.test("the text of a log keeps every byte, and every valid character", async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...EDGES), { size: "medium" }), (values) => {
      const bytes = Buffer.from(values);
      const text = toLogText(bytes);
      assert.deepEqual(toBytes(text), bytes);
      assert.equal(text.replace(/<0x..>|\ufffd/g, ""), String(bytes).replaceAll("\ufffd", ""));
    }),
  );
});

Deno.test("only invalid bytes are escaped, up to the given end", () => {
  const bytes = Buffer.concat([Buffer.from("é€😀\ufffd"), Buffer.from("ebeda080e2820d", "hex")]);
  assert.equal(
    toLogText(bytes, bytes.length - 1),
    "é€😀\ufffd<0xEB><0xED><0xA0><0x80><0xE2><0x82>",
  );
});
