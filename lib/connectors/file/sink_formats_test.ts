import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gunzipSync } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import {
  call,
  record,
  testContext,
  typedRecord,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { Sheet } from "../../formats/xlsx/write/sheet.ts";
import { sheetNameFor } from "../../formats/xlsx/write/workbook.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { JobEnding } from "../../steps/step.ts";
import { readFiles } from "./fixtures_test.ts";
import { FILE_SINK } from "./sink.ts";

type Written = { files: Buffer[]; results: string[]; warnings: string; error: string };

/** Writes each record in a call of its own, as a job does. `old` is in the file before. */
async function write(
  records: readonly StepRecord[],
  options: object,
  old = "",
  name = "a.json",
): Promise<Written> {
  const written: Written = { files: [], results: [], warnings: "", error: "" };
  await withFolder(async (folder) => {
    const path = `${folder}/${name}`;
    if (old !== "") await Deno.writeTextFile(path, old);
    const ending: JobEnding = {};
    const status = new StageNotices(systemClock, {});
    const context = testContext({ folder, status, ending, mode: { kind: "whole_job", job: {} } });
    const note = ({ message }: Error) => void (written.error = message);
    await withSink(FILE_SINK, { path, ...options }, context, async (sink) => {
      await call(sink, []);
      for (const one of records) written.results.push(...await call(sink, [one]).catch(note) ?? []);
      await ending.output?.prepare().then(() => ending.output?.commit(), note);
      await ending.output?.close();
    });
    written.warnings = [...status.warnings].join("\n");
    for await (const { name } of Deno.readDir(folder)) {
      written.files.push(Buffer.from(await Deno.readFile(`${folder}/${name}`)));
    }
  });
  return written;
}

const WORKBOOK = { format: "xlsx", replace: true };

Deno.test("a whole file with the extension of a workbook is a workbook", async () => {
  const records = [typedRecord('{"v":1}', { v: "int64" })];
  const { files } = await write(records, { replace: true }, "", "a.xlsx");
  assert.equal(files[0]?.toString("latin1", 0, 2), "PK");
  assert.deepEqual((await readFiles({ "a.xlsx": files[0] }, {})).rows, ['{"v":1}']);
});

Deno.test("half a surrogate pair is refused for Parquet, with a remedy that works", async () => {
  const records = [typedRecord('{"v":"\\ud83d"}', { v: "string" })];
  const options = { format: "parquet", replace: true };
  assert.match((await write(records, options)).results.join(), /half a surrogate pair/);
  const { files } = await write(records, { ...options, schema: { v: "json" } });
  assert.deepEqual((await readFiles({ "a.parquet": files[0]! }, {})).rows, ['{"v":"\\ud83d"}']);
});

Deno.test("a cell keeps its value, apart from microseconds and its zone", async () => {
  const text = JSON.stringify(' =1+1 <&"\u0001\r\n_x0041_ _x000D\u0002 😀\uffff ');
  const cases: readonly (readonly [type: string, json: string, read: string])[] = [
    ["string", text, text],
    ["string", '"2026-03-01"', '"2026-03-01"'],
    ["boolean", "false", "false"],
    ["int64", "-999999999999999", "-999999999999999"],
    ["int64", "1000000000000000", '"1000000000000000"'],
    ["decimal(38,18)", "0.500000000000000000", "0.5"],
    ["double", "0.3333333333333333", "0.3333333333333333"],
    [
      "decimal(38,16)",
      "0.3333333333333333",
      "0.3333333333333333",
    ],
    ["decimal(20,9)", "1234567890.123456789", '"1234567890.123456789"'],
    ["decimal(38,1)", "1234567890123456.5", '"1234567890123456.5"'],
    ["double", "1e-320", '"1e-320"'],
    ["double", '"NaN"', '"NaN"'],
    ["json", '{"a":[1]}', '"{\\"a\\":[1]}"'],
    ["date", '"1900-03-01"', '"1900-03-01"'],
    ["date", '"1900-02-28"', '"1900-02-28"'],
    ["time", '"00:00:00"', '"00:00:00"'],
    ["time", '"24:00:00"', '"24:00:00"'],
    ["local_timestamp", '"9999-12-31T23:59:59.999"', '"9999-12-31T23:59:59.999"'],
    [
      "local_timestamp",
      '"2026-03-01T23:59:59.999999"',
      '"2026-03-01T23:59:59.999"',
    ],
    ["timestamp", '"2026-03-01T00:30:00+05:30"', '"2026-02-28T19:00:00"'],
  ];
  for (const [type, json, read] of cases) {
    const { files, warnings } = await write([typedRecord(`{"v":${json}}`, { v: type })], WORKBOOK);
    const options = { detectTypes: false, header: true };
    const { rows } = await readFiles({ "a.xlsx": files[0] as Buffer }, options);
    assert.deepEqual(rows, [`{"v":${read}}`]);
    assert.equal(warnings, "", json);
  }
});

Deno.test("a sheet gets the fields of all records, and a valid name", async () => {
  const records = [{ t: "a/b", x: 1 }, { y: 2, x: 3, t: "a/b" }, { t: "A?b" }, 7].map((it) =>
    record(it)
  );
  const { files, results } = await write(records, { ...WORKBOOK, sheet: "${record.json.t}" });
  assert.notEqual(results[3], results[0]);
  const { declared, rows } = await readFiles({ "a.xlsx": files[0] as Buffer }, { tables: true });
  assert.deepEqual(declared, ["a_b: t string, x int64, y int64", "A_b (2): t string"]);
  assert.equal(rows[1], '{"t":"a/b","x":3,"y":2}');
  assert.equal(sheetNameFor("history", []), "history (2)");
  assert.equal(sheetNameFor("x".repeat(40), ["x".repeat(31)]), `${"x".repeat(27)} (2)`);
  assert.equal(sheetNameFor(`'${"x".repeat(29)}😀`, []), `_${"x".repeat(29)}_`);
});

Deno.test("a text that no cell of Excel holds is a dead letter", async () => {
  const { cellChars } = STEP_LIMITS;
  const records = [cellChars, cellChars + 1, 1].map((length) => record({ v: "x".repeat(length) }));
  const { files, results } = await write(records, WORKBOOK);
  assert.match(
    results[1] ?? "",
    /^column "v" is "x+…, with 32768 characters; .* write CSV or Parquet$/,
  );
  const { rows } = await readFiles({ "a.xlsx": files[0] as Buffer }, {});
  assert.deepEqual(rows.map((it) => JSON.parse(it).v.length), [cellChars, 1]);
});

Deno.test("input past a limit of Excel leaves the old file", async () => {
  const { sheetColumns } = STEP_LIMITS;
  const records = ["a", "b", "c"].map((start) =>
    record(Object.fromEntries(Array.from({ length: sheetColumns / 2 }, (_, i) => [start + i, 1])))
  );
  const refused = await write(records, WORKBOOK, "old");
  assert.match(refused.error, /more than 16384 columns/);
  assert.deepEqual(refused.files.map(String), ["old"]);
  const sheet = new Sheet("wide");
  sheet.addColumns(Array.from({ length: sheetColumns }, (_, i) => `c${i}`));
  assert.match(sheet.head, /<dimension ref="A1:XFD1"/);
  assert.throws(() => sheet.addColumns(["more"]), /more than 16384 columns/);
});

Deno.test("format: json writes a list, and a name alone still gets lines", async () => {
  const records = [record({ id: 1 }), record("no JSON"), record({ id: 2 })];
  const list = await write(records, { format: "json", replace: true });
  assert.deepEqual(list.files.map(String), ['[\n{"id":1},\n{"id":2}\n]\n']);
  assert.match(list.results[1] ?? "", /is not JSON/);
  assert.deepEqual((await write([], { format: "json", replace: true })).files.map(String), [
    "[]\n",
  ]);
  assert.deepEqual((await write([record({ id: 1 })], {})).files.map(String), ['{"id":1}\n']);
});

Deno.test("each new CSV file has one byte order mark, and an old one gets none", async () => {
  const records = [record({ a: 1 }), record({ a: 2, b: 3 })];
  const options = { format: "csv", byteOrderMark: true };
  const whole = "\ufeffa,b\n1,\n2,3\n";
  const appended = await write(records, options);
  assert.deepEqual([appended.files.map(String), appended.warnings], [[whole], ""]);
  const rotated = await write(records, { ...options, maxBytes: 1 });
  assert.deepEqual(rotated.files.map(String).sort(), ["\ufeffa\n1\n", "\ufeffa,b\n2,3\n"].sort());
  const packed = await write(records, { ...options, compression: "gzip", replace: true });
  assert.equal(String(gunzipSync(packed.files[0] as Buffer)), whole);
  const old = await write([record({ a: 1 })], options, "a\n0\n");
  assert.deepEqual(old.files.map(String), ["a\n0\n1\n"]);
  assert.match(old.warnings, /without a byte order mark/);
});
