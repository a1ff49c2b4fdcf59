/** Schemas as Kafka Connect and other tools write them. */
import assert from "node:assert/strict";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Codec, OnSkip } from "./codec.ts";
import { jsonSchemaCodec } from "./json_schema.ts";
import { protobufCodec } from "./protobuf.ts";
import { BUILT_IN } from "./protobuf_built_in.ts";

const proto = (text: string, onSkip?: OnSkip) =>
  protobufCodec([{ name: "", text: `syntax = "proto3";\n${text}` }], onSkip);
const jsonSchema = (schema: object) =>
  jsonSchemaCodec([{ name: "", text: JSON.stringify(schema) }]);

function write(codec: Codec, json: string): string {
  const output = new ByteWriter();
  codec.encoder().write(json, output);
  return output.view().toString("hex");
}

function read(codec: Codec, hex: string): string {
  const input = new ByteReader(Uint8Array.fromHex(hex));
  return codec.open(input).read(input);
}

function typesOf(codec: Codec): unknown[] {
  const { type } = codec.encoder();
  return type.kind === "object" ? type.fields.map((field) => field.type) : [];
}

Deno.test("the options of Kafka Connect are parsed, and give a decimal its digits", () => {
  const codec = proto(`import "confluent/meta.proto"; import "confluent/type/decimal.proto";
    option (confluent.file_meta) = { doc: "a } and a \\" // no comment" tags: ["a", 'b]'] };
    message Value {
      option (confluent.message_meta) = { rules: [{ name: "r" /* } */ }, { expr: "a = {" }] };
      confluent.type.Decimal price = 1 [(confluent.field_meta) = {
        params: [
          { value: "9", key: "precision" }, // it's {
          { key: "scale", value: "2" }
        ]
      }];
      confluent.type.Decimal rate = 2 [(confluent.field_meta).params = { key: "scale" value: "1" }];
      repeated int32 small = 3 [
        (confluent.field_meta) = { params: [{ key: "connect.type", value: "int16" }] },
        packed = false
      ];
    }`);
  assert.deepEqual(typesOf(codec).slice(0, 2), [
    { kind: "decimal", precision: 9, scale: 2 },
    { kind: "decimal" },
  ]);
  const hex = write(codec, '{"price":1.5,"rate":2,"small":[1]}');
  assert.equal(hex, "000a060a020096180212050a011418011801");
  assert.equal(read(codec, hex), '{"price":1.50,"rate":2.0,"small":[1]}');
  assert.throws(() => write(codec, '{"price":1.234}'), /the field price is 1.234/);
  assert.throws(() => proto("option (a) = {\nb: [{}]\n};\nmessage {}"), /line 5/);
});

Deno.test("every file that Confluent builds in can be imported", () => {
  assert.equal([...BUILT_IN.keys()].filter((path) => path.startsWith("google/type/")).length, 16);
  for (const path of BUILT_IN.keys()) proto(`import "${path}"; message M {}`);
  const codec = proto(`import "google/type/dayofweek.proto"; import "google/type/datetime.proto";
    message M { google.type.DayOfWeek day = 1; google.type.DateTime at = 2; }`);
  assert.equal(
    read(codec, "000807120638014202083c"),
    '{"day":"SUNDAY","at":{"year":0,"month":0,"day":0,"hours":0,"minutes":0,"seconds":0,' +
      '"nanos":1,"utc_offset":"60s","time_zone":null}}',
  );
});

Deno.test("unknown Protobuf fields of every wire type are skipped and reported", () => {
  const skipped: string[] = [];
  const codec = proto("message M { M m = 1; }", (field) => skipped.push(field));
  const unknown = "1001" + "190000000000000000" + "220161" + "2b08012c" + "3500000000";
  assert.equal(read(codec, `00${unknown}0a023801`), '{"m":{"m":null}}');
  assert.deepEqual(skipped, [2, 3, 4, 5, 6, 7].map((number) => `field ${number} of M`));
  for (const damaged of ["0000", "17", "2205", "2b0801"]) {
    assert.throws(() => read(codec, `00${damaged}`), { name: "RecordError" });
  }
});

Deno.test("patterns of JSON Schema mean what they mean in Java", () => {
  const cases = [
    ["^\\d{3}\\-\\d{4}$", "555-1234", "555_1234"],
    ["^\\p{L}+\\_\\#$", "é_#", "p{L}_#"],
    ["^[\\w-.]+\\@$", "a-b.@", "a b@"],
    ["^[a\\-z]$", "-", "b"],
    ["(?i)\\Aab\\z", "AB", "Aabz"],
    ["^\\\\A.$", "\\A😀", "A"],
  ];
  for (const [pattern, good, bad] of cases) {
    const codec = jsonSchema({ type: "string", pattern });
    write(codec, JSON.stringify(good));
    assert.throws(() => write(codec, JSON.stringify(bad)), /must match pattern/, pattern);
  }
  assert.throws(() => jsonSchema({ pattern: "\\Qa\\E" }).encoder(), /Invalid regular expression/);
});

Deno.test("the bounds of JSON Schema's draft 4 are checked", () => {
  const n = { minimum: 0, exclusiveMinimum: true, maximum: 9, exclusiveMaximum: false };
  const codec = jsonSchema({
    $schema: "http://json-schema.org/draft-04/schema#",
    id: "http://example.com/order",
    definitions: { n },
    properties: { n: { $ref: "#/definitions/n" } },
  });
  write(codec, '{"n":9}');
  assert.throws(() => write(codec, '{"n":0}'), /the field n must be > 0/);
  assert.throws(() => write(codec, '{"n":10}'), /the field n must be <= 9/);
});

Deno.test("a number of JSON Schema starts as a double, unless its schema says that it is a decimal", () => {
  const title = "org.apache.kafka.connect.data.Decimal";
  const properties = {
    plain: { type: "number" },
    price: { type: "number", multipleOf: 0.01 },
    connect: { oneOf: [{ type: "null" }, { type: "number", title }] },
  };
  assert.deepEqual(typesOf(jsonSchema({ properties })), [
    { kind: "decimal", start: "float" },
    { kind: "decimal" },
    { kind: "decimal" },
  ]);
});
