import assert from "node:assert/strict";
import protobuf from "protobufjs";
import { seededRng } from "../../base/mod.ts";
import { RecordError } from "../../model/record/mod.ts";
import { avroCodec } from "./avro.ts";
import { extendAvro } from "./avro_extension.ts";
import { ByteReader, ByteWriter } from "./bytes.ts";
import type { Codec } from "./codec.ts";
import { jsonSchemaCodec } from "./json_schema.ts";
import { protobufCodec } from "./protobuf.ts";

const named = (...texts: string[]) => texts.map((text, i) => ({ name: `${i}.proto`, text }));
const avro = (...schemas: unknown[]) =>
  avroCodec(named(...schemas.map((it) => JSON.stringify(it))));
const recordOf = (fields: Record<string, unknown>, name = "R") => ({
  type: "record",
  name,
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
});

function write(codec: Codec, json: string, message?: string): string {
  const output = new ByteWriter(1);
  codec.encoder(message).write(json, output);
  return output.view().toString("hex");
}

function read(codec: Codec, hex: string): string {
  const input = new ByteReader(Uint8Array.fromHex(hex));
  const json = codec.open(input).read(input);
  assert.ok(input.isAtEnd);
  return json;
}

const decimal = (precision: number, scale: number) => {
  return { type: "bytes", logicalType: "decimal", precision, scale };
};
const long = (logicalType: string) => ({ type: "long", logicalType });

Deno.test("Avro values are exact in both directions", () => {
  const cases: [schema: unknown, json: string, hex: string][] = [
    ["long", "9223372036854775807", "feffffffffffffffff01"],
    ["long", "-9223372036854775808", "ffffffffffffffffff01"],
    ["long", "9007199254740993", "8280808080808020"],
    ["int", "-64", "7f"],
    ["float", "0.1", "cdcccc3d"],
    ["double", "-0.0", "0000000000000080"],
    ["double", '"-Infinity"', "000000000000f0ff"],
    [["null", "string"], '"a"', "020261"],
    [["null", "string"], "null", "00"],
    [["float", "long"], "5", "020a"],
    [["bytes", "string"], '"é\\n"', "0206c3a90a"],
    [["null", decimal(5, 2)], "0.33", "020221"],
    [decimal(5, 2), "-1.28", "0280"],
    [decimal(5, 2), "1.28", "040080"],
    [{ ...decimal(4, 1), type: "fixed", name: "F", size: 3 }, "-0.1", "ffffff"],
    [{ type: "bytes", logicalType: "big-decimal" }, "0.330", "0804014a06"],
    [{ type: "int", logicalType: "date" }, '"1969-12-31"', "01"],
    [long("timestamp-micros"), '"1969-12-31T23:59:59.999999Z"', "01"],
    [long("local-timestamp-nanos"), '"1970-01-01T00:00:00.000000001"', "02"],
    [long("timestamp-millis"), "9223372036854775807", "feffffffffffffffff01"],
    [{ type: "long", "connect.name": "io.debezium.time.MicroTime" }, '"-00:00:00.000001"', "01"],
    [{ type: "string", "connect.name": "io.debezium.data.Json" }, "[1]", "065b315d"],
    [{ type: "enum", name: "E", symbols: ["A", "B"] }, '"B"', "02"],
    [{ type: "map", values: { type: "array", items: "int" } }, '{"a":[1,2]}', "0202610402040000"],
    [[{ type: "int", logicalType: "date" }, "long"], "5", "020a"],
    [[recordOf({ a: "int" }), recordOf({ a: "int", b: "null" }, "B")], '{"a":1,"b":null}', "0202"],
    [[recordOf({ a: "int", b: "null" }), recordOf({ a: "int" }, "B")], '{"a":1}', "0202"],
    [[recordOf({ a: "int" }), recordOf({ a: "int" }, "x.B")], '{"x.B":{"a":1}}', "0202"],
    [recordOf({ next: ["null", "R"] }), '{"next":{"next":null}}', "0200"],
  ];
  for (const [schema, json, hex] of cases) {
    assert.deepEqual([write(avro(schema), json), read(avro(schema), hex)], [hex, json]);
  }
  const nanos = avro(long("timestamp-nanos"));
  const written = write(nanos, '"2020-06-29T00:17:33.123456789+02:00"');
  assert.equal(read(avro("long"), written), "1593382653123456789");
  assert.equal(read(avro({ type: "array", items: "int" }), "0304020400"), "[1,2]");
});

Deno.test("a value that an Avro type would change is refused with its field", () => {
  const cases: [schema: unknown, json: string][] = [
    ["int", "2147483648"],
    ["long", "1.5"],
    ["long", '"1"'],
    ["long", "null"],
    ["float", "16777217"],
    ["double", "9007199254740993"],
    ["double", "1e999"],
    ["string", "1"],
    ["string", '"\\ud800"'],
    ["bytes", '"not base64"'],
    [decimal(5, 2), "0.001"],
    [decimal(5, 2), "1000"],
    [long("timestamp-millis"), '"2026-01-01T00:00:00.0001Z"'],
    [long("timestamp-millis"), '"2026-02-30T00:00:00Z"'],
    [long("local-timestamp-millis"), '"2026-01-01T00:00:00Z"'],
    [long("time-micros"), '"24:00:00"'],
    [long("time-micros"), "-1"],
    [[recordOf({ b: "int" }, "A"), recordOf({ b: "int" }, "B")], '{"b":1}'],
    [{ type: "array", items: "int" }, '[1,"2"]'],
    [recordOf({ b: "int" }, "B"), "{}"],
    [["null", recordOf({ b: "int" }, "B")], '{"b":1,"c":2}'],
  ];
  for (const [schema, json] of cases) {
    assert.throws(
      () => write(avro(recordOf({ a: schema })), `{"a":${json}}`),
      /the field a\b/,
      json,
    );
  }
});

Deno.test("Avro fills in defaults, follows references, and reads lax schemas", () => {
  const fields = [
    { name: "a-b", type: "long", default: 7 },
    { name: "b", type: decimal(5, 2), default: "!" },
    { name: "c", type: ["null", "x.Middle"], default: "null" },
  ];
  const codec = avro(
    recordOf({ n: "int" }, "x.Inner"),
    { ...recordOf({ inner: "Inner" }, "Middle"), namespace: "x" },
    { type: "record", name: "Outer", fields },
  );
  assert.equal(
    read(codec, write(codec, '{"c":{"inner":{"n":1}}}')),
    '{"a-b":7,"b":0.33,"c":{"inner":{"n":1}}}',
  );
});

Deno.test("an extended Avro schema takes the new value and the old ones", () => {
  const values = [
    '{"a":1,"n":null,"l":[]}',
    '{"a":1.5,"n":"x","l":[{"b":true}]}',
    '{"a":2,"o":{"o":{"l":[[9007199254740993]]}}}',
  ];
  let text: string | undefined;
  for (const json of values) text = extendAvro(text, json, undefined, "Value");
  const codec = avroCodec(named(text!));
  assert.deepEqual(values.map((json) => read(codec, write(codec, json))), [
    '{"a":1,"n":null,"l":[],"o":null}',
    '{"a":1.5,"n":"x","l":[{"b":true}],"o":null}',
    '{"a":2,"n":null,"l":null,"o":{"o":{"l":[[9007199254740993]]}}}',
  ]);
  assert.throws(() => extendAvro(text, '{"a b":1}', undefined, "Value"), /a b has a name/);
  for (const json of ["1e20", "12345678901234567890.5"]) {
    assert.equal(extendAvro(undefined, json, undefined, "Value"), '"double"');
  }

  const types = { p: { kind: "decimal" }, q: { kind: "decimal" }, d: { kind: "date" } } as const;
  const fields = Object.entries(types).map(([name, type]) => ({ name, type, isNullable: true }));
  const typed = avroCodec(named(extendAvro(undefined, "{}", { kind: "object", fields }, "Value")));
  const json = '{"p":1.10,"q":123456789012345678901.5,"d":"2026-03-01"}';
  assert.equal(read(typed, write(typed, json)), json);
  assert.deepEqual(typed.encoder().type, { kind: "object", fields });
});

const PROTO = `syntax = "proto3"; package shop;
  import "0.proto"; import "google/protobuf/timestamp.proto"; import "google/protobuf/struct.proto";
  import "google/protobuf/wrappers.proto"; import "confluent/type/decimal.proto";
  enum State { NEW = 0; PAID = 1; }
  message A { int32 temp = 1; bool active = 2; State state = 3; optional int32 limit = 4; }
  message B {
    enum Kind { X = 0; }
    message C { string name = 1; }
    int64 id = 1; uint64 big = 2; sint32 small = 3; sfixed64 fixed = 4; repeated int32 list = 5;
    map<int64, string> names = 6; repeated base.Item items = 7; oneof kind { string text = 8; C c = 9; }
  }
  message D {
    google.protobuf.Timestamp at = 1; google.protobuf.Int32Value count = 2;
    google.protobuf.Struct extra = 3; confluent.type.Decimal price = 4;
  }`;
const BASE = 'syntax = "proto3"; package base; message Item { bytes data = 1; float size = 2; }';
const proto = protobufCodec(named(BASE, PROTO));

Deno.test("the index of a Protobuf message counts no enums, and every field is there", () => {
  const a = '{"temp":0,"active":false,"state":"NEW","limit":null}';
  assert.deepEqual([read(proto, "00"), read(proto, "0200"), write(proto, a)], [a, a, "00"]);
  assert.match(read(proto, "0202"), /^\{"id":0,.*"list":\[\],"names":\{\},.*"c":null\}$/);
  assert.equal(read(proto, "0402000a0178"), '{"name":"x"}');
  assert.equal(write(proto, '{"name":"x"}', "B.C"), "0402000a0178");
  assert.equal(write(proto, '{"limit":0}'), "002000");
  assert.throws(() => proto.encoder("E"), /no message E, only shop.A, shop.B, shop.B.C/);
});

Deno.test("Protobuf is written as protobufjs writes it, and read back exactly", () => {
  const json = '{"id":-9223372036854775808,"big":18446744073709551615,"small":-3,"fixed":-2,' +
    '"list":[-1,2],"names":{"9007199254740993":"é"},"items":[{"data":"AP8=","size":0.1}],' +
    '"text":"","c":null}';
  const root = protobuf.parse(BASE).root;
  protobuf.parse(PROTO.replace(/message D [^]*/, ""), root);
  root.resolveAll();
  const type = root.lookupType("shop.B");
  const quoted = JSON.parse(json.replaceAll(/:(-?\d{19,})/g, ':"$1"'));
  const hex = `0202${type.encode(type.fromObject(quoted)).finish().toHex()}`;
  assert.deepEqual([write(proto, json, "B"), read(proto, hex)], [hex, json]);
  const known = '{"at":"1969-12-31T23:59:59.000000001Z","count":0,' +
    '"extra":{"a":[null,1.5,"",false,{}]},"price":-0.10}';
  assert.equal(read(proto, write(proto, known, "D")), known);
});

Deno.test("a value that a Protobuf type would change is refused with its field", () => {
  for (
    const json of [
      '{"temp":"abc"}',
      '{"temp":3000000000}',
      '{"active":"false"}',
      '{"state":"X"}',
      '{"other":1}',
    ]
  ) {
    assert.throws(() => write(proto, json), new RegExp(`the field ${json.split('"')[1]} `));
  }
  assert.throws(() => write(proto, '{"text":"","c":{}}', "B"), /c and text are both set/);
  assert.throws(() => write(proto, '{"names":{"1":"","01":""}}', "B"), /names has the key "01"/);
  const times = protobufCodec(named(`syntax = "proto3";
    import "google/type/date.proto"; import "google/type/timeofday.proto";
    message M { google.type.Date d = 1; google.type.TimeOfDay t = 2; }`));
  for (const json of ['{"d":"2026-02-30"}', '{"d":5}', '{"t":"25:00:00"}', '{"t":"-01:00:00"}']) {
    assert.throws(() => write(times, json), /the field [dt] is /, json);
  }
  const partial = '{"d":"0000-02-29","t":"24:00:00"}';
  assert.equal(read(times, write(times, partial)), partial);
});

Deno.test("JSON is validated by its schema and those it refers to, and keeps its text", () => {
  const codec = jsonSchemaCodec(named(
    '{"type":"integer"}',
    '{"properties":{"n":{"$ref":"0.proto"}},"required":["n"],"additionalProperties":false}',
  ));
  assert.equal(read(codec, write(codec, '{"n": 9007199254740993}')), '{"n": 9007199254740993}');
  assert.throws(() => write(codec, '{"n":"1"}'), /the field n must be integer/);
  assert.throws(() => write(codec, "{}"), /the field n is missing/);
  assert.throws(() => write(codec, '{"n":1,"m":1}'), /the field m is not in the schema/);
});

Deno.test("damaged bytes give JSON or a named error", () => {
  const rng = seededRng(1);
  const tree = avro(
    recordOf({ s: "string", d: decimal(9, 2), l: { type: "array", items: ["null", "R"] } }),
  );
  const samples = [
    [tree, write(tree, '{"s":"é","d":1.5,"l":[null,{"s":"","d":0,"l":[]}]}')],
    [proto, write(proto, '{"id":1,"list":[1],"names":{"1":"a"},"items":[{"size":1}]}', "B")],
    [proto, write(proto, '{"at":"2026-01-01T00:00:00Z","extra":{"a":[1]},"price":1.5}', "D")],
  ] as const;
  for (let i = 0; i < 6_000; i++) {
    const [codec, hex] = samples[i % samples.length]!;
    const bytes = Uint8Array.fromHex(hex);
    for (let n = 0; n < 2; n++) bytes[Math.floor(rng.next() * bytes.length)] = rng.next() * 256;
    try {
      const input = new ByteReader(bytes);
      JSON.parse(codec.open(input).read(input));
    } catch (error) {
      assert.ok(error instanceof RecordError, `${bytes.toHex()}: ${error}`);
    }
  }
  assert.throws(() => read(avro(recordOf({ self: "R" })), ""), /nested more than 200 deep/);
});
