import assert from "node:assert/strict";
import { avroCodec } from "./avro.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Codec } from "./codec.ts";
import { jsonSchemaCodec } from "./json_schema.ts";

function roundTrip(codec: Codec, json: string): string {
  const output = new ByteWriter(1);
  codec.encoder().write(json, output);
  const input = new ByteReader(output.view());
  return codec.open(input).read(input);
}

Deno.test("a value that violates a format of JSON Schema is written", () => {
  const codec = jsonSchemaCodec([{ name: "s", text: '{"type":"string","format":"email"}' }]);
  assert.equal(roundTrip(codec, '"no address"'), '"no address"');
});

Deno.test("a fraction is rounded to the nearest float", () => {
  assert.equal(roundTrip(avroCodec([{ name: "s", text: '"float"' }]), "0.50000000001"), "0.5");
});
