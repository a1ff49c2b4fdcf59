import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { ConveyorError } from "../mod.ts";
import { MergedMessage } from "./merged_message.ts";
import { ProtobufReader } from "./reader.ts";
import { tagOf, WIRE_TYPE } from "./wire_format.ts";
import { ProtobufWriter } from "./writer.ts";

/** Encoded size of a 64-bit number that is not negative. */
function varintSize(value: bigint): number {
  let size = 1;
  for (let rest = value; rest >= 0x80n; rest >>= 7n) size++;
  return size;
}

Deno.test("every 64-bit value is read exactly", () => {
  for (let bits = 0n; bits <= 64n; bits++) {
    for (const value of [2n ** bits - 1n, 2n ** bits].filter((it) => it < 2n ** 64n)) {
      const writer = new ProtobufWriter();
      writer.numberOrZero(1, value);
      const message = writer.finish();
      assert.equal(message.length, 1 + varintSize(value));
      const reader = new ProtobufReader(message);
      assert.equal(reader.tag(), tagOf(1, WIRE_TYPE.varint));
      assert.equal(reader.varint64(), value);
      assert.equal(reader.isAtEnd, true);
      const low = new ProtobufReader(message.subarray(1));
      assert.deepEqual([low.varint32(), low.isAtEnd], [Number(BigInt.asUintN(32, value)), true]);
    }
  }
});

Deno.test("nested messages are read in place, unknown fields are skipped", () => {
  const writer = new ProtobufWriter();
  writer.message(1, () => {
    writer.string(2, "\u00e4");
    writer.number(3, 7);
  });
  writer.append(Uint8Array.of(tagOf(4, WIRE_TYPE.fixed32), 1, 2, 3, 4));
  writer.append(Uint8Array.of(tagOf(4, WIRE_TYPE.fixed64), 1, 2, 3, 4, 5, 6, 7, 8));
  writer.number(5, 9);
  const reader = new ProtobufReader(writer.finish());
  assert.equal(reader.tag(), tagOf(1, WIRE_TYPE.bytes));
  const outerEnd = reader.enter();
  assert.equal(reader.tag(), tagOf(2, WIRE_TYPE.bytes));
  assert.equal(reader.string(), "\u00e4");
  reader.leave(outerEnd);
  for (let i = 0; i < 2; i++) reader.skip(reader.tag());
  assert.deepEqual([reader.tag(), reader.varint32(), reader.isAtEnd], [40, 9, true]);
});

Deno.test("malformed messages are refused", () => {
  const readAll = (...bytes: number[]) => () => {
    const reader = new ProtobufReader(Uint8Array.from(bytes));
    while (!reader.isAtEnd) reader.skip(reader.tag());
  };
  const cases: [() => void, RegExp][] = [
    [readAll(0, 1), /field number 0/],
    [readAll(8), /ends within a field/],
    [readAll(10, 2, 1), /ends within a field/],
    [readAll(13, 1, 2, 3), /ends within a field/],
    [readAll(11), /unknown wire type 3/],
    [readAll(8, ...Array<number>(10).fill(255)), /varint longer than 10 bytes/],
    [readAll(...Array<number>(10).fill(255), 1), /varint longer than 10 bytes/],
    [() => new ProtobufReader(Uint8Array.of(1, 255)).string(), /not UTF-8/],
    [() => new ProtobufReader(Uint8Array.of(1, 255)).checkString(), /not UTF-8/],
  ];
  for (const [read, message] of cases) {
    assert.throws(read, (error) => error instanceof ConveyorError && message.test(error.message));
  }
});

Deno.test("occurrences of a message are merged", () => {
  const merged = new MergedMessage();
  assert.equal(merged.bytes, undefined);
  const parts = ["ab", "", "c", "defghijkl"];
  for (const [i, part] of parts.entries()) {
    merged.add(Buffer.from(part));
    assert.equal(Buffer.from(merged.bytes ?? []).toString(), parts.slice(0, i + 1).join(""));
  }
});
