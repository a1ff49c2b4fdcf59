import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { toContent } from "./message.ts";
import { decodeProperties } from "./properties.ts";

const hex = (text: string) => Buffer.from(text, "hex");
const short = (bytes: string | Buffer) =>
  Buffer.concat([Buffer.of(bytes.length), Buffer.from(bytes)]);
const field = (name: string, tag: string, value: Buffer) =>
  Buffer.concat([short(name), Buffer.from(tag), value]);

function long(...parts: Buffer[]) {
  const bytes = Buffer.concat([Buffer.alloc(4), ...parts]);
  bytes.writeUInt32BE(bytes.length - 4);
  return bytes;
}

function metadataOf(flags: string, ...values: Buffer[]) {
  const properties = decodeProperties(Buffer.concat([Buffer.alloc(19), hex(flags), ...values]));
  const { metadata } = toContent({ content: Buffer.alloc(0), fields: {}, properties } as never);
  return Object.fromEntries(metadata!);
}

Deno.test("each type of a header arrives exactly", () => {
  const cases = [
    ["t", hex("01"), "true"],
    ["b", hex("ff"), "-1"],
    ["B", hex("ff"), "255"],
    ["s", hex("fffe"), "-2"],
    ["u", hex("fffe"), "65534"],
    ["I", hex("fffffffd"), "-3"],
    ["i", hex("fffffffd"), "4294967293"],
    ["l", hex("0020000000000001"), "9007199254740993"],
    ["L", hex("8000000000000001"), "-9223372036854775807"],
    ["T", hex("ffffffffffffffff"), "18446744073709551615"],
    ["f", hex("3fc00000"), "1.5"],
    ["d", hex("3fb999999999999a"), "0.1"],
    ["D", hex("02fffffb1e"), "-12.5"],
    ["V", hex(""), "null"],
    ["S", long(Buffer.from("Zoë \ufffd")), "Zoë \ufffd"],
    ["S", long(Buffer.from("Zoë", "latin1")), "Wm/r"],
    ["x", long(hex("ff")), "/w=="],
    ["A", long(Buffer.from("Vl"), hex("0020000000000001")), "[null,9007199254740993]"],
    ["F", long(field("__proto__", "t", hex("00"))), '{"__proto__":false}'],
  ] as const;
  const headers = long(...cases.map(([tag, value], i) => field(`h${i}`, tag, value)));
  assert.deepEqual(Object.values(metadataOf("2000", headers)), cases.map(([, , text]) => text));
});

Deno.test("a binary id and a timestamp in nanoseconds arrive exactly", () => {
  const metadata = metadataOf(
    "0c48",
    hex("03"),
    short(hex("c0ffee")),
    hex("17979cfe362a0001"),
    short("shop"),
  );
  assert.deepEqual(metadata, {
    "amqp.priority": "3",
    "amqp.correlationId": "wP/u",
    "amqp.timestamp": "1700000000000000001",
    "amqp.appId": "shop",
  });
});

Deno.test("a list that is nested 10,000 times does not overflow the stack", () => {
  let list = long();
  for (let i = 0; i < 10_000; i++) list = long(Buffer.from("A"), list);
  const { deep, next } = metadataOf(
    "2000",
    long(field("deep", "A", list), field("next", "B", hex("07"))),
  );
  assert.match(deep!, /^\[{99}"[\w+/=]+"\]{99}$/);
  assert.equal(next, "7");
});
