import assert from "node:assert/strict";
import { dirname } from "@std/path";
import { systemClock } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import type { Shape, StepRecord } from "../../model/record/mod.ts";
import {
  call,
  record,
  SourceRun,
  testContext,
  withFolder,
  withSink,
} from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import type { SourceRecord } from "../../steps/step.ts";
import { FILE_SINK } from "./sink.ts";
import { FILE_SOURCE } from "./source.ts";

type Read = { rows: string[]; records: SourceRecord[]; warnings: string };

/** `rows`: payloads and errors, sorted. */
async function read(folder: string, path: string, options = {}): Promise<Read> {
  const status = new StageNotices(systemClock);
  const context = testContext({ folder, status });
  const source = openSource(FILE_SOURCE, { path: `${folder}/${path}`, ...options }, context);
  const rows: string[] = [];
  const records: SourceRecord[] = [];
  for (const partition of await source.partitions(new AbortController().signal)) {
    const run = new SourceRun(source, { partition });
    await run.finished;
    if (run.error) throw run.error;
    records.push(...run.records);
    rows.push(...run.payloads.map((payload, i) => run.records[i]?.error ?? payload));
  }
  return { rows: rows.sort(), records, warnings: status.warnings.join("\n") };
}

async function write(
  folder: string,
  { path, ...options }: Record<string, unknown>,
  records: readonly StepRecord[],
): Promise<{ results: string[]; warnings: string }> {
  const status = new StageNotices(systemClock);
  const results: string[] = [];
  const all = { path: `${folder}/${path}`, ...options };
  await withSink(FILE_SINK, all, testContext({ folder, status }), async (sink) => {
    results.push(...await call(sink, records));
  });
  return { results, warnings: status.warnings.join("\n") };
}

async function create(folder: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${folder}/${path}`, text);
  }
}

const recordsOf = (...payloads: unknown[]): StepRecord[] => payloads.map((it) => record(it));

function typed(payload: unknown, types: Record<string, Shape["fields"][0]["type"]>): StepRecord {
  const fields = Object.entries(types).map(([name, type]) => ({ name, type, isNullable: true }));
  const result = record(payload);
  result.adoptShape({ fields, key: [] });
  return result;
}

function typesOf({ records }: Read, name: string): string[] {
  const kinds = records.map(({ shape }) => shape?.fields.find((it) => it.name === name)?.type.kind);
  return [...new Set(kinds.map(String))].sort();
}

Deno.test("the columns in a path reach the records of every format", () =>
  withFolder(async (folder) => {
    await create(folder, {
      "zip=10115/n=1/a.jsonl": '{"id":1}\n{"id":2,"n":"own"}\n{}\n',
      "zip=01067/n=-2/a.csv": "id\n3\n",
      "zip=a%20%C3%A9+100%/n=__HIVE_DEFAULT_PARTITION__/a=b.json": '[{\n"id": [\n4]\n}]',
      "zip=1/n=3/a.jsonl": '[5]\n{"id":\n',
    });
    const { rows, warnings } = await read(folder, "**/*", { partitions: true });
    assert.match(rows[0]!, /a.jsonl:1: the record is not a JSON object.*partitions: false/);
    assert.match(rows[1]!, /a.jsonl:2: /);
    assert.deepEqual(rows.slice(2).map((it) => JSON.parse(it)), [
      { id: "3", zip: "01067", n: -2 },
      { id: 1, zip: "10115", n: 1 },
      { id: 2, n: "own", zip: "10115" },
      { id: [4], zip: "a é+100%", n: null },
      { zip: "10115", n: 1 },
    ]);
    assert.equal(warnings, "");
    const path = "zip=01067/n=-2/a.csv";
    assert.deepEqual((await read(folder, path)).rows, ['{"id":"3","zip":"01067","n":-2}']);
    await create(folder, { "run=7/in/k=a/b.csv": "id\n4\n" });
    assert.deepEqual((await read(folder, "run=7/in/*/*.csv")).rows, ['{"id":"4","k":"a"}']);
    assert.deepEqual((await read(folder, "run=*/**/*.csv")).rows, ['{"id":"4","run":7,"k":"a"}']);
    const { rows: plain, warnings: none } = await read(folder, path, { partitions: false });
    assert.deepEqual([plain, none], [['{"id":"3"}'], ""]);
  }));

Deno.test("what partitionBy writes comes back equal, in Parquet with its types", () =>
  withFolder(async (folder) => {
    const row = '{"id":1,"text":"123","flag":true,"price":1.50,"at":"2026-03-01T10:00:00Z"}';
    const partitionBy = ["text", "flag", "price", "at"];
    await write(folder, { path: "a/x.parquet", partitionBy }, [
      typed(row, { at: { kind: "timestamp", hasZone: true, precision: 6 } }),
    ]);
    const back = await read(folder, "a/**", { partitions: true });
    assert.deepEqual([back.rows, typesOf(back, "at")], [[row], ["timestamp"]]);
    assert.deepEqual((await read(folder, "a/**", { partitions: false })).rows, ['{"id":1}']);

    const values = ["../x", "a\\b\n", "%41", "null", "", null];
    for (const format of ["jsonl", "csv"]) {
      const rows = values.map((k, id) => ({ id: `${id}`, k }));
      await write(folder, { path: `${format}/x.${format}`, format, partitionBy: ["k"] }, [
        ...recordsOf(...rows, { id: "9" }),
      ]);
      assert.deepEqual(
        (await read(folder, `${format}/*/x.*`, { partitions: true })).rows,
        [...rows, { id: "9", k: null }].map((it) => JSON.stringify(it)),
      );
    }
  }));

Deno.test("a value that no folder can have is a dead letter", () =>
  withFolder(async (folder) => {
    const values = [[1], "__HIVE_DEFAULT_PARTITION__", "x".repeat(300), "a"];
    const records = recordsOf(...values.map((k) => ({ id: 1, k })), "[]");
    for (const path of ["x.jsonl", "x.parquet"]) {
      const { results } = await write(folder, { path, partitionBy: ["k"] }, records);
      assert.match(
        results.join("\n"),
        /^k is a list.*\nk is .* means null.*\n.*the limit is 235\ndone\n.*not a JSON object/,
      );
    }
  }));

Deno.test("a field of partitionBy that no record has is reported", () =>
  withFolder(async (folder) => {
    const options = { path: "x.jsonl", partitionBy: ["contry"] };
    const { warnings } = await write(folder, options, recordsOf({ country: "DE" }));
    assert.match(warnings, /contry was in no record.*country/);
  }));

Deno.test("partitions share their types, also those of a template", () =>
  withFolder(async (folder) => {
    const records = recordsOf({ k: "a", price: 10 }, { k: "b", price: 10.5 }, {
      k: "c",
      price: null,
    });
    await write(folder, { path: "by/x.parquet", partitionBy: ["k"] }, records);
    await write(folder, { path: "template/k=${record.json.k}/x.parquet" }, records);
    for (const path of ["by/**", "template/**"]) {
      assert.deepEqual(typesOf(await read(folder, path), "price"), ["float"], path);
    }
    assert.equal((await read(folder, "template/**")).warnings, "");
    const [finding] = FILE_SINK.check!({ path: "out/k=${record.json.k}/x.parquet" });
    assert.match(`${finding?.severity} ${finding?.message}`, /^warning .*partitionBy: \[k\]/);
    assert.deepEqual(
      FILE_SINK.check!({ path: "k=1/${record.json.k}/k=${record.json.k}.jsonl" }),
      [],
    );
  }));

Deno.test("partitions share their types if the source has several", () =>
  withFolder(async (folder) => {
    await write(folder, { path: "x.parquet", partitionBy: ["k"] }, [
      typed({ k: "a", n: 1.5 }, { n: { kind: "float", bits: 32 } }),
      typed({ k: "b", n: 52.5200066123 }, { n: { kind: "float", bits: 64 } }),
    ]);
    const { rows, records } = await read(folder, "**/*");
    assert.deepEqual(rows, ['{"n":1.5,"k":"a"}', '{"n":52.5200066123,"k":"b"}']);
    assert.deepEqual(records[0]?.shape, records[1]?.shape);
  }));

Deno.test("a type that widens after a file was written is reported", () =>
  withFolder(async (folder) => {
    const status = new StageNotices(systemClock);
    const options = { path: `${folder}/x.parquet`, partitionBy: ["k"] };
    await withSink(FILE_SINK, options, testContext({ folder, status }), async (sink) => {
      await call(sink, recordsOf({ k: "a", price: 10 }, { k: "b", price: 1000 }));
      assert.deepEqual(status.warnings, []);
      await call(sink, recordsOf({ k: "c", price: 10.5 }));
    });
    assert.match(status.warnings.join(), /price is double in .*k=c.*but int64 in earlier files/);
  }));

Deno.test("the folders of a template keep records whose types conflict", () =>
  withFolder(async (folder) => {
    const { results, warnings } = await write(
      folder,
      { path: "k=${record.json.k}/x.parquet" },
      recordsOf({ k: "a", v: 1 }, { k: "b", v: "x" }, { k: "a", v: "y" }),
    );
    assert.match(results.join(), /^done,done,v is "y"/);
    assert.match(warnings, /k=b\/x.parquet has other types than the folders beside it: v is "x"/);
    assert.deepEqual((await read(folder, "**/*")).rows, ['{"k":"a","v":1}', '{"k":"b","v":"x"}']);
  }));

Deno.test("unfinished work is read only if the pattern names it", () =>
  withFolder(async (folder) => {
    await create(folder, {
      "_2024/a.json": "1",
      "_tmp_2026/a.json": "5",
      "_tmp.-ext-10000/a.json": "6",
      "_temporary/a.json": "2",
      "_temporary/0/a.json": "3",
      ".spark-staging-1/a.json": "4",
    });
    assert.deepEqual((await read(folder, "**/*.json")).rows, ["1", "5"]);
    assert.deepEqual((await read(folder, "*/*.json")).rows, ["1", "5"]);
    assert.deepEqual((await read(folder, "_temp*/**/*.json")).rows, ["2", "3"]);
  }));

Deno.test("a table with a log is refused", () =>
  withFolder(async (folder) => {
    for (const path of ["delta/ab/x.parquet", "ice/data/x.parquet", "plain/x.parquet"]) {
      await write(folder, { path }, recordsOf({ id: 1 }));
    }
    await create(folder, {
      "delta/_delta_log/0.checkpoint.parquet": "no rows",
      "ice/metadata/v1.metadata.json": "{}",
      "plain/metadata/notes.json": "{}",
    });
    await assert.rejects(
      read(folder, "**/*.parquet"),
      /delta\/ is a table of Delta Lake.*ignoreTableLog/,
    );
    await assert.rejects(read(folder, "ice/data/x.parquet"), /ice\/ is a table of Iceberg/);
    assert.equal((await read(folder, "plain/*.parquet")).rows.length, 1);
    const { rows, warnings } = await read(folder, "**/*.parquet", { ignoreTableLog: true });
    assert.deepEqual([rows.length, warnings], [3, ""]);
  }));

Deno.test("changes adds operation, order and the names of unchanged values", () =>
  withFolder(async (folder) => {
    const change = (payload: object, sequence: number, metadata: object): StepRecord =>
      record(payload, {
        sequence,
        metadata: { op: "update", schema: "public", table: "t", ...metadata },
      });
    const renamed = change({ id: 1 }, 8, { unchanged: '["note"]' });
    const field = { name: "text", type: { kind: "string" }, isNullable: true } as const;
    renamed.adoptShape({ fields: [field], key: [] });
    const records = [
      change({ id: 1, op: "own" }, 7, {}),
      renamed,
      change({}, 9, { op: "truncate", schema: "eu" }),
      change({ _op: 1 }, 10, {}),
    ];
    const { results, warnings } = await write(folder, { path: "x.jsonl", changes: true }, records);
    assert.deepEqual((await read(folder, "x.jsonl")).rows, [
      '{"_op":"truncate","_sequence":9,"_unchanged":[]}',
      '{"id":1,"_op":"update","_sequence":8,"_unchanged":["note","text"]}',
      '{"id":1,"op":"own","_op":"update","_sequence":7,"_unchanged":[]}',
    ]);
    assert.match(results[3]!, /has the field _op.*rename it/);
    assert.match(warnings, /tables public.t and eu.t go to the same files/);
    const csv = { path: "x.csv", format: "csv" };
    await assert.rejects(write(folder, csv, records), /large values of \["note"\].*changes: false/);
    assert.equal((await write(folder, { ...csv, changes: false }, records)).warnings, "");
  }));

Deno.test("a folder with NULL is null among numbers, and among strings depends on its writer", async () => {
  const valuesOf = async (file: string, ...names: string[]) => {
    let result: [unknown[], boolean] | undefined;
    await withFolder(async (folder) => {
      for (const [id, name] of names.entries()) {
        await Deno.mkdir(`${folder}/y=${name}`);
        await Deno.writeTextFile(`${folder}/y=${name}/${file}.jsonl`, `{"id":${id}}\n`);
      }
      const { rows, warnings } = await read(folder, "*/*.jsonl", { partitions: true });
      result = [rows.map((it) => JSON.parse(it).y), warnings.includes("y=NULL is read as")];
    });
    return result;
  };
  assert.deepEqual(await valuesOf("a", "2025", "NULL"), [[2025, null], false]);
  assert.deepEqual(await valuesOf("data_0", "x", "NULL", "%4EULL"), [["x", null, "NULL"], true]);
  assert.deepEqual(await valuesOf("part-0", "x", "NULL"), [["x", "NULL"], true]);
  const marked = await valuesOf("data_0", "NULL", "__HIVE_DEFAULT_PARTITION__");
  assert.deepEqual(marked, [["NULL", null], false]);
});
