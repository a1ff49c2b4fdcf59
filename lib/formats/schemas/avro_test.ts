import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { avroCodec } from "./avro.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Codec, Encoder } from "./codec.ts";

const FIELDS = [
  { name: "id", type: "long" },
  { name: "text", type: ["null", "string"], default: null },
  { name: "net", type: "float", default: 0 },
];

function codecOf(schema: unknown): Codec {
  return avroCodec([{ name: "", text: JSON.stringify(schema) }]);
}

function outcomeOf({ write }: Encoder, json: string): unknown {
  const output = new ByteWriter(4);
  try {
    return [write(json, output), output.view().toString("hex")];
  } catch (error) {
    return String(error);
  }
}

Deno.test("avro: a writer that has learned a layout gives the bytes and errors of a new one", () => {
  const codec = codecOf({ type: "record", name: "Order", fields: FIELDS });
  const layouts = [
    '{"id":1,"text":"a","net":1.5}',
    '{"id": 1, "text": null, "net": 1.5}',
    '{"net":1.5,"id":1}',
    '{"id":1,"text":"a"}',
    '{"id":1,"other":null,"text":"a"}',
    '{"id":1,"id":2}',
  ];
  const values = ["01", "-7", "0.123456789012", "null", '"é"', '"\\n"', '"\t"', '"\\x"', "[1]", ""];
  for (const layout of layouts) {
    const trained = codec.encoder();
    const changed = values.flatMap((value) =>
      [/1(?=[,}])/, /"a"|null/, /1\.5/].map((it) => layout.replace(it, value))
    );
    for (const json of [...layouts, ...changed, `${layout}\n`, `${layout}x`, "[]"]) {
      for (let i = 0; i < 10; i++) outcomeOf(trained, layout);
      assert.deepEqual(outcomeOf(trained, json), outcomeOf(codec.encoder(), json), json);
    }
  }
});

Deno.test("avro: a string keeps each character in both directions, wherever it is", () => {
  const codec = codecOf("string");
  const { write } = codec.encoder();
  const characters = [...Array.from({ length: 0x82 }, (_, i) => String.fromCharCode(i)), "😀"];
  const texts = characters.flatMap((it) => [0, 1, 2, 3, 4].map((at) => `${"x".repeat(at)}${it}yz`));
  for (const text of [...texts, "", "\ufeff", "x".repeat(256), "x".repeat(257)]) {
    const expected = new ByteWriter();
    expected.zigzag(Buffer.byteLength(text));
    expected.append(Buffer.from(text));
    const output = new ByteWriter(1);
    write(JSON.stringify(text), output);
    assert.deepEqual(output.view(), expected.view());
    const input = new ByteReader(output.view());
    assert.equal(codec.open(input).read(input), JSON.stringify(text));
  }
});
