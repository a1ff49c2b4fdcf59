import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { StepRecord } from "./record.ts";
import type { Shape } from "./shape.ts";
import { describeOversize } from "./source_batch.ts";

function oversizeOf(count: number, encoding: "hex" | "base64", isTyped = true): string | undefined {
  const type = isTyped ? { kind: "bytes", encoding } as const : { kind: "string" } as const;
  const shape: Shape = { fields: [{ name: "d", type, isNullable: true }], key: [] };
  const text = (encoding === "hex" ? "\\\\x" : "") + Buffer.alloc(count, 1).toString(encoding);
  return describeOversize({ payload: Buffer.from(`{"d":"${text}"}`), shape });
}

Deno.test("bytes count with their own size for the limit of a record", () => {
  assert.equal(oversizeOf(8_300_000, "hex"), undefined);
  assert.equal(oversizeOf(8_300_000, "base64"), undefined);
  assert.match(
    oversizeOf(8_400_000, "hex")!,
    /^the record is 84000\d\d bytes; the limit is 8384512$/,
  );
  assert.match(oversizeOf(8_300_000, "base64", false)!, /^the record is 110666\d\d bytes/);
});

Deno.test("a record in hex leaves room for what a node stores with it", () => {
  assert.match(oversizeOf(8_380_000, "hex")!, /the limit is 16646144$/);
});

Deno.test("a transform can return a large value of bytes, but no text of that size", () => {
  const digits = "ab".repeat(7_900_000);
  const record = StepRecord.ofText("{}");
  assert.equal(record.withPayload(`{"d":"\\\\x${digits}"}`).payloadSize, digits.length + 11);
  assert.throws(() => record.withPayload(`{"d":"${digits}"}`), /the limit is 8388608$/);
});
