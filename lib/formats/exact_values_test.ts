import assert from "node:assert/strict";
import { FILE_SINK } from "../connectors/file/sink.ts";
import { FILE_SOURCE } from "../connectors/file/source.ts";
import { NO_SHAPE, QUOTIENTS, type StepRecord } from "../model/record/mod.ts";
import {
  call,
  readAll,
  record,
  recordWithLiterals,
  testContext,
  withFolder,
  withSink,
} from "../steps/fixtures_test.ts";
import { cellOf } from "./xlsx/write/cells.ts";

const THIRD = `0.${"3".repeat(34)}`;

type Written = { errors: string[]; text: string; rows: string[] };

/** The errors of the sink, its only file, and what the source reads of that. */
async function write(options: object, records: readonly StepRecord[]): Promise<Written> {
  const written: Written = { errors: [], text: "", rows: [] };
  await withFolder(async (folder) => {
    const context = testContext({ folder });
    await withSink(FILE_SINK, { path: `${folder}/out`, ...options }, context, async (sink) => {
      written.errors = (await call(sink, [...records])).filter((it) => it !== "done");
    });
    for await (const { name } of Deno.readDir(folder)) {
      written.text = await Deno.readTextFile(`${folder}/${name}`);
      if (written.text !== "") {
        written.rows = await readAll(FILE_SOURCE, `${folder}/${name}`, context);
      }
    }
  });
  return written;
}

/** A sink that appends, and one that writes whole files in two passes. */
const CSV_SINKS = [{ format: "csv" }, { format: "csv", compression: "none", every: "1h" }];

for (const [i, csv] of CSV_SINKS.entries()) {
  Deno.test(`csv ${i}: a formula is a dead letter, and other text stays`, async () => {
    const values = ["+49 30 1234", "=1+1", "", null, "\ud800"];
    const records = [...values.map((v) => record({ id: 1, v })), record({ id: 1, "=x": 1 })];
    const { errors, text } = await write(csv, records);
    assert.equal(text, 'id,v\n1,+49 30 1234\n1,""\n1,\n');
    assert.equal(errors.length, 3);
    assert.match(errors[0]!, /^column "v" is "=1\+1", .* set escapeFormulas/);
    assert.match(errors[1]!, /^column "v" is "\\ud800", which has half a surrogate pair/);
    assert.match(errors[2]!, /^a column has the name "=x", .* set escapeFormulas/);
  });

  Deno.test(`csv ${i}: null is not merged with the empty string in a single column`, async () => {
    const { errors, text } = await write(csv, [record({ v: "" }), record({ v: null })]);
    assert.equal(text, 'v\n""\n');
    assert.match(errors.join(), /^column "v" is null, .* quoteEmpty: false/);
  });

  Deno.test(`csv ${i}: JSON null and array bounds are written as text`, async () => {
    const { text } = await write(csv, [recordWithLiterals()]);
    assert.equal(text, 'id,j,a,f\n1,null,"[0:1]={1,2}",-0\n');
  });
}

Deno.test("parquet: an array with bounds is a dead letter", async () => {
  const { errors } = await write({ format: "parquet" }, [recordWithLiterals()]);
  assert.match(errors.join(), /^column "a" is \[0:1\]=\{1,2\}, .* with a query$/);
});

Deno.test("parquet: only a quotient becomes the nearest float", async () => {
  const quotient = record(`{"q":${THIRD},"o":{"id":9007199254740993,"q":[${THIRD}]},"n":${THIRD}}`);
  quotient.adoptShape({ ...NO_SHAPE, [QUOTIENTS]: new Map([["q", ""], ["o", ""]]) });
  const of = (types: object) => write({ format: "parquet", types }, [quotient]);
  const rest = `"o":{"id":9007199254740993,"q":[${1 / 3}]},"n":${THIRD}}`;
  assert.deepEqual((await of({})).rows, [`{"q":${1 / 3},${rest}`]);
  assert.deepEqual((await of({ q: "float" })).rows, [`{"q":0.33333334,${rest}`]);
  assert.match((await of({ q: "decimal(30,20)" })).errors.join(), /^q is 0.333.* round\(\)/);
  assert.match((await of({ n: "double" })).errors.join(), /^n is 0.333.* round\(\)/);
});

Deno.test("excel: a long decimal is text, unless it is an average or a quotient", () => {
  const long = "1234567890.123456789";
  const column = { name: "n", isNullable: true, native: { dialect: "postgres", name: "numeric" } };
  const sized = { ...column, type: { kind: "decimal", precision: 20, scale: 9 } } as const;
  assert.deepEqual(cellOf(long, sized, false), { kind: "text", text: long });
  assert.deepEqual(cellOf(long, undefined, false), { kind: "text", text: long });
  assert.equal(cellOf(long, { ...column, type: { kind: "decimal" } }, false)?.kind, "number");
  assert.equal(cellOf(THIRD, undefined, true)?.text, `${1 / 3}`);
  assert.equal(cellOf("0.30000000000000004", undefined, false)?.kind, "number");
});

Deno.test("json: bare NaN and infinities are read in lines, lists and documents", () =>
  withFolder(async (folder) => {
    const item = '{"a":NaN,"b":[Infinity,{"c":-Infinity}],"d":"NaN \\" NaN"}';
    const expected = '{"a":"NaN","b":["Infinity",{"c":"-Infinity"}],"d":"NaN \\" NaN"}';
    const files = [
      [`${item}\n`, {}],
      [`[\n${item.replaceAll(",", ",\n  ")}\n]`, {}],
      [`{"max":NaN,"data":[${item}]}`, { items: "data" }],
    ] as const;
    for (const [content, options] of files) {
      const path = `${folder}/in.json`;
      await Deno.writeTextFile(path, content);
      const rows = await readAll(FILE_SOURCE, { path, ...options }, testContext({ folder }));
      assert.deepEqual(rows, [expected]);
    }
  }));
