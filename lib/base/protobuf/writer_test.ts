import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import * as fc from "fast-check";
import protobuf from "protobufjs";
import { ProtobufWriter } from "./writer.ts";

const TAG = (field: number, wireType: number) => field << 3 | wireType;

Deno.test("the writer encodes like protobufjs", async () => {
  const number = fc.oneof(
    fc.maxSafeInteger(),
    fc.constantFrom(0, 1, 127, 128, 2 ** 31, 2 ** 32, 2 ** 49, Number.MAX_SAFE_INTEGER),
    fc.constantFrom(-1, -128, -(2 ** 31), -(2 ** 32), Number.MIN_SAFE_INTEGER),
  );
  const string = fc.string({ unit: "binary", minLength: 1, maxLength: 200, size: "max" });
  await fc.assert(fc.property(fc.array(fc.tuple(number, string)), fc.nat(60), (pairs, field) => {
    const [ours, theirs] = [new ProtobufWriter(), protobuf.Writer.create()];
    for (const [value, written] of pairs) {
      ours.message(field + 1, () => {
        ours.number(field + 2, value);
        ours.strings(field + 3, [written, ""]);
        ours.bytes(field + 4, Buffer.from(written));
        ours.entry(field + 5, written, "");
      });
      theirs.uint32(TAG(field + 1, 2)).fork();
      if (value !== 0) theirs.uint32(TAG(field + 2, 0)).int64(value);
      theirs.uint32(TAG(field + 3, 2)).string(written).uint32(TAG(field + 3, 2)).string("");
      theirs.uint32(TAG(field + 4, 2)).bytes(Buffer.from(written));
      theirs.uint32(TAG(field + 5, 2)).fork().uint32(TAG(1, 2)).string(written).ldelim().ldelim();
    }
    ours.numbers(7, pairs.map(([value]) => value));
    if (pairs.length > 0) {
      theirs.uint32(TAG(7, 2)).fork();
      for (const [value] of pairs) theirs.int64(value);
      theirs.ldelim();
    }
    assert.deepEqual(Uint8Array.from(ours.finish()), Uint8Array.from(theirs.finish()));
  }));
});

Deno.test("the buffer can grow at any position", () => {
  for (let before = 0; before < 200; before++) {
    const [ours, theirs] = [new ProtobufWriter(64), protobuf.Writer.create()];
    const [lead, inner] = ["x".repeat(before), "\u00e4".repeat(before % 150)];
    ours.strings(1, [lead]);
    ours.message(2, () => ours.strings(3, [inner]));
    theirs.uint32(TAG(1, 2)).string(lead);
    theirs.uint32(TAG(2, 2)).fork().uint32(TAG(3, 2)).string(inner).ldelim();
    assert.deepEqual(Uint8Array.from(ours.finish()), Uint8Array.from(theirs.finish()), `${before}`);
  }
});

Deno.test("default values are omitted, except messages and list members", () => {
  const writer = new ProtobufWriter();
  writer.string(1, "");
  writer.number(2, 0);
  writer.numbers(3, []);
  writer.strings(4, [""]);
  writer.message(5, () => {});
  writer.numberOrZero(6, 0);
  assert.deepEqual([...writer.finish()], [34, 0, 42, 0, 48, 0]);
});
