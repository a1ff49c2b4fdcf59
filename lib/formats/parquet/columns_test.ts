import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { systemClock } from "../../base/system.ts";
import { type FieldType, RecordError } from "../../model/record/mod.ts";
import { parseType, typeName } from "../../model/values/mod.ts";
import { typedRecord } from "../../steps/fixtures_test.ts";
import { MissingFields } from "../../steps/missing_fields.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { PermanentError } from "../../steps/step.ts";
import { jsonOfRows } from "../block_reader.ts";
import type { ReadableFile } from "../input.ts";
import { openParquet } from "./read.ts";
import { ParquetEncoder } from "./write.ts";

/** Writes values of the field `v` with their types into one file, and reads it. */
async function oneFile(
  given: readonly (readonly [json: string, type?: string | FieldType])[],
  options = {},
) {
  const notices = new MissingFields();
  const records = given.map(([json, v]) =>
    typedRecord(json[0] === "{" ? json : `{"v":${json}}`, v ? { v } : undefined)
  );
  const encoder = new ParquetEncoder(options, records[0]?.shape, notices);
  const errors: string[] = [];
  const lines = records.flatMap((record) => {
    try {
      return [Buffer.from(`${encoder.accept(record) ?? record.text}\n`)];
    } catch (error) {
      assert.ok(error instanceof RecordError, String(error));
      errors.push(error.message.replace(/; .*/, ""));
      return [];
    }
  });
  const bytes = Buffer.concat(await Array.fromAsync(encoder.encode(lines)));
  const file = {
    readSize: () => Promise.resolve(bytes.length),
    read: (at: number, count: number) => Promise.resolve(bytes.subarray(at, at + count)),
  } as ReadableFile;
  const { value: { rows, shape } } = await (await openParquet(file)).blocksFrom(0).next();
  const status = new StageNotices(systemClock);
  notices.report(status);
  const values = jsonOfRows(rows).map((row) => row.slice('{"v":'.length, -1)).join(" ");
  return [typeName(shape.fields[0].type), values, ...errors, ...status.warnings];
}

Deno.test("parquet: a column widens for the types of later records", async () => {
  const cases: [Parameters<typeof oneFile>[0], ...string[]][] = [
    [[["1.25", "decimal(9,2)"], ["1.2345", "decimal(12,4)"]], "decimal(12,4)", "1.2500 1.2345"],
    [[["52.52", "float"], ["52.5200066123", "double"]], "double", "52.52 52.5200066123"],
    [[["0.5", "float"], ["52.5200066123"]], "double", "0.5 52.5200066123"],
    [[["10", "int64"], ["10.5", "double"]], "double", "10 10.5"],
    [
      [["9007199254740993", "int64"], ["0.5", "double"]],
      "decimal(38,9)",
      "9007199254740993.000000000 0.500000000",
    ],
    [
      [['"2026-03-01"', "date"], ['"2026-03-02T12:30:00Z"', "timestamp"]],
      "timestamp(6)",
      '"2026-03-01T00:00:00Z" "2026-03-02T12:30:00Z"',
    ],
    [
      [['"2026-03-01T00:00:00.123456789Z"', "timestamp"]],
      "timestamp(9)",
      '"2026-03-01T00:00:00.123456789Z"',
    ],
    [[['"9999-12-31T00:00:00Z"', "timestamp(9)"]], "timestamp(6)", '"9999-12-31T00:00:00Z"'],
  ];
  for (const [given, ...expected] of cases) assert.deepEqual(await oneFile(given), expected);
});

Deno.test("parquet: a value of another kind is refused, not converted", async () => {
  assert.deepEqual(
    await oneFile([["1", "int32"], ['"01067"', "string"], ["null", "string"], ['"01067"']]),
    [
      "int32",
      "1 null",
      'v is "01067" of the type string, but its column has the type int32',
      'v is "01067", but its column has the type int32',
    ],
  );
  assert.match(
    (await oneFile([['"AP8="', "bytes"], ['"abcd"', "string"]]))[2]!,
    /^v is "abcd" .* bytes/,
  );
  const both = ['"9999-12-31T00:00:00Z"', '"2026-03-01T00:00:00.123456789Z"'];
  assert.match((await oneFile(both.map((it) => [it, "timestamp(9)"])))[2]!, /^v is "2026/);
});

Deno.test("parquet: a number of JSON Schema is a double, unless that loses digits", async () => {
  const type = { kind: "decimal", start: "float" } as const;
  const of = (...values: string[]) => oneFile(values.map((it) => [it, type]));
  assert.deepEqual(await of("10"), ["double", "10"]);
  assert.deepEqual(await of("1234567.5", "5.551115123125783e-17"), [
    "double",
    "1234567.5 5.551115123125783e-17",
  ]);
  assert.deepEqual(await of("9007199254740993"), ["decimal(38,9)", "9007199254740993.000000000"]);
});

Deno.test("parquet: a zero keeps its sign", async () => {
  const zeros = Array.from({ length: 200 }, (_, i) => i % 2 === 0 ? "0" : "-0.0");
  assert.deepEqual(await oneFile(zeros.map((it) => [it, "double"])), ["double", zeros.join(" ")]);
});

Deno.test("parquet: types refuses what it would round, and warns of a name that no record has", async () => {
  const types = new Map([["v", parseType("float")]]);
  assert.deepEqual(await oneFile([["52.5200066123"], ["0.1"], ['"0.123456789012"']], { types }), [
    "float",
    "0.1",
    "v is 52.5200066123, but its column has the type float",
    'v is "0.123456789012", but its column has the type float',
  ]);
  const misspelled = await oneFile([['{"amount":1}']], {
    types: new Map([["amuont", parseType("int32")]]),
  });
  assert.match(misspelled[2]!, /^the field amuont was in no record so far; did you mean amount/);
});

Deno.test("parquet: types takes an integer in any notation, and refuses a leading zero", async () => {
  const types = new Map([["v", parseType("int32")]]);
  assert.deepEqual(await oneFile([['"300.0"'], ["1e3"], ['"01067"']], { types }), [
    "int32",
    "300 1000",
    'v is "01067", but its column has the type int32',
  ]);
});

Deno.test("parquet: NaN without a type is a float among numbers, and a string among strings", async () => {
  const of = (...values: string[]) => oneFile(values.map((it) => [it]));
  assert.deepEqual(await of('"NaN"', "1", '"-Infinity"'), ["double", '"NaN" 1 "-Infinity"']);
  assert.deepEqual(await of("1", '"NaN"'), ["double", '1 "NaN"']);
  assert.deepEqual(await of('"NaN"', '"a"'), ["string", '"NaN" "a"']);
  assert.match((await of('"NaN"', "9007199254740993"))[2]!, /^v is 9007199254740993, but/);
  assert.match((await of("9007199254740993", '"NaN"'))[2]!, /^v is "NaN", but/);
});

Deno.test("parquet: a duration makes a column of times one of strings", async () => {
  const times = ['"12:00:00"', '"838:59:59"', '"-00:00:01.5"'];
  assert.deepEqual(await oneFile(times.map((it) => [it, "time"])), ["string", times.join(" ")]);
});

Deno.test("parquet: in a log of changes, a decimal without a size is a string", async () => {
  const values = await oneFile([["0.0000000001234", { kind: "decimal" }]], { changes: true });
  assert.deepEqual(values, ["string", '"0.0000000001234"']);
});

Deno.test("parquet: typeSet: spark writes only what Spark reads", async () => {
  const options = { typeSet: "spark" };
  const uuid = '"123e4567-e89b-12d3-a456-426614174000"';
  for (
    const [json, type] of [[uuid, "uuid"], ['"12:00:00"', "time"], [
      '"1.5"',
      "decimal(50,1)",
    ]] as const
  ) {
    assert.deepEqual(await oneFile([[json, type]], options), ["string", json]);
  }
  const times = ['"2026-03-01T00:00:00.5Z"', '"2026-03-01T00:00:00.123456789Z"'];
  const [type, values, error] = await oneFile(times.map((it) => [it, "timestamp(9)"]), options);
  assert.deepEqual([type, values], ["timestamp(6)", times[0]]);
  assert.match(error!, /^v is "2026-03-01T00:00:00.123456789Z"/);
  assert.match((await oneFile([["1"], ['{"V":1}']], options))[2]!, /^V and v differ only in case/);
});

Deno.test("an input with more columns than a file can have is refused as a whole", () => {
  const names = Array.from({ length: 2_001 }, (_, i) => `c${i}`);
  const { shape } = typedRecord("{}", Object.fromEntries(names.map((it) => [it, "int64"])));
  assert.throws(
    () => new ParquetEncoder({}, shape, new MissingFields()),
    (error) => error instanceof PermanentError && /2001 columns.*JSON lines/.test(error.message),
  );
});
