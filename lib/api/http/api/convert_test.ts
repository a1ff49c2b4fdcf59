import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { toBytes } from "./convert.ts";

Deno.test("bytes are text only if they come back unchanged", () => {
  for (const text of ["", '{"a":"ü€😀"}', "\ufeffa,b\r\n1,2\t3"]) {
    assert.deepEqual([toBytes(Buffer.from(text)).encoding, toBytes(text).value], ["text", text]);
  }
  for (const bytes of [[0xff], [0x61, 0x00], [0x08, 0x01], [0xc3]]) {
    const { encoding, value } = toBytes(Buffer.from(bytes));
    assert.deepEqual([encoding, [...Buffer.from(value, "base64")]], ["base64", bytes]);
  }
});

Deno.test("long text is cut off between two characters", () => {
  assert.deepEqual(toBytes("aü", 2), {
    encoding: "text",
    value: "a",
    byte_length: 3,
    is_truncated: true,
  });
  assert.equal(toBytes("aü", 3).is_truncated, false);
});
