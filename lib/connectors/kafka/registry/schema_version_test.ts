import assert from "node:assert/strict";
import { avroCodec } from "../../../formats/schemas/avro.ts";
import { ByteReader, ByteWriter } from "../../../formats/schemas/bytes.ts";
import { type FieldType, NO_SHAPE, QUOTIENTS } from "../../../model/record/mod.ts";
import { type Value, writeValue } from "./schema_version.ts";

const THIRD = `0.${"3".repeat(34)}`;

/** Writes the field `v` with a schema of the user, and reads it. */
function roundTrip(avroType: string, number: string, given?: FieldType | "quotient"): string {
  const fields = [{ name: "v", type: ["null", avroType] }];
  const text = JSON.stringify({ type: "record", name: "r", fields });
  const codec = avroCodec([{ name: "s", text }]);
  const value: Value = {
    toJson: () => `{"v":${number}}`,
    type: () =>
      typeof given === "object"
        ? { kind: "object", fields: [{ name: "v", type: given, isNullable: true }] }
        : undefined,
    shape: given === "quotient" ? { ...NO_SHAPE, [QUOTIENTS]: new Map([["v", ""]]) } : undefined,
  };
  const output = new ByteWriter();
  writeValue(codec.encoder(), value, output, true);
  const input = new ByteReader(output.view());
  return codec.open(input).read(input).slice('{"v":'.length, -1);
}

Deno.test("a float takes a quotient and a double as the nearest float", () => {
  assert.equal(roundTrip("float", "0.1"), "0.1");
  assert.equal(roundTrip("float", THIRD, "quotient"), "0.33333334");
  assert.equal(roundTrip("double", THIRD, "quotient"), `${1 / 3}`);
  assert.equal(roundTrip("float", "52.5200066123", { kind: "float", bits: 64 }), "52.520008");
});

Deno.test("a float refuses any other number that it would change", () => {
  const amount = { kind: "decimal", precision: 9, scale: 2 } as const;
  assert.throws(
    () => roundTrip("float", "1234567.89", amount),
    /field v is 1234567.89, .*round\(\)/,
  );
  assert.throws(() => roundTrip("float", "1234567.89"), /field v is 1234567.89/);
  assert.throws(() => roundTrip("double", THIRD), /field v is 0.333/);
});
