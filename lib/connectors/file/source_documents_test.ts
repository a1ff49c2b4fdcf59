import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import { ItemScanner } from "../../formats/items/item_scanner.ts";
import { rowsOf, workbookOf } from "../../formats/xlsx/fixtures_test.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import type { ResumePoint } from "../../steps/step.ts";
import { readFiles } from "./fixtures_test.ts";
import { FILE_SOURCE } from "./source.ts";

Deno.test("items finds its list wherever the parts of a document end", () => {
  const cases: readonly (readonly [document: string, path: string, lines: string])[] = [
    [
      '{"x":{"data":[0]},"data": [ {"a": "] \\" ,"},\n [1, 2], 3 ],"z":[9]}',
      "data",
      '{"a":"] \\" ,"} [1,2] 3',
    ],
    ['{"s":"data","t":["data"],"d\\u0061ta":[1]}{"data":[2]}', "data", "1 2"],
    ['{"a.b":[1],"a":{"b":[2]}}', "a.b", "1 2"],
    ['{"a":[{"b":[1,2]},{"b":null},{},{"b":{"c":3},"d":4},[{"b":5}]]}', "a.b", '1 2 {"c":3} 5'],
    ['[{"b":[1]},{"b":[2]}]', "b", "1 2"],
    ["[1,[2]]\n[3]", ".", "1 [2] 3"],
    ['{"a":[]}', "a.b", ""],
    ['{"a":[1  2]}', "a", "1 2"],
  ];
  for (const [document, path, lines] of cases) {
    const bytes = new TextEncoder().encode(document);
    for (const size of [1, 2, 7, bytes.length]) {
      const scanner = new ItemScanner(path);
      let found = "";
      for (let at = 0; at < bytes.length; at += size) {
        found += scanner.scan(bytes.subarray(at, at + size));
      }
      scanner.finish();
      assert.equal(scanner.error, undefined);
      assert.equal(found.trim().replaceAll("\n", " "), lines, document);
    }
  }
});

Deno.test("the items of a document get types, and a dead letter has its number", async () => {
  const document = '\ufeff{"n":3,"data":[\n{"id": 1,\n"on":"2026-03-01"},{"id":02},{"id":3}]}';
  const { rows, declared } = await readFiles({ "a.json.gz": gzipSync(document) }, {
    items: "data",
  });
  assert.deepEqual(declared, ["id int64, on date"]);
  assert.equal(rows[0], '{"id":1,"on":"2026-03-01"}');
  assert.match(rows[1] ?? "", /^a.json.gz: item 2: is not valid JSON/);
  assert.equal(rows[2], '{"id":3}');
});

Deno.test("a document without the list, or without its end, is refused", async () => {
  const errors: Readonly<Record<string, RegExp>> = {
    '{"rows":[1],"x":{"y":[]}}':
      /^a.json: there is no field data; set items to one of its lists: rows, x.y$/,
    '{"data":{"rows":[]}}': /^a.json: data is not a list; .* data.rows$/,
    '{"data":[]}\n{"error":1}': /^a.json: in document 2, there is no field data/,
    '{"data":null}': /data is not a list; the file has no lists/,
    '{"data":[{"id":1},\n{"id"': /^a.json ends in line 2, before the end of its JSON document/,
    '{"data":[{"id":1}]': /before the end of its JSON document/,
    '{"data":[1}}': /line 1 has an unexpected }/,
    '{"data":["a\nb"]}': /line 1 has a line break in a string/,
    "<html>": /line 1 is not a JSON document/,
    ["[".repeat(STEP_LIMITS.documentDepth + 1)]: /nested too deeply/,
  };
  for (const [document, expected] of Object.entries(errors)) {
    const { error, rows } = await readFiles({ "a.json": document }, { items: "data" });
    assert.match(error, expected);
    assert.deepEqual(rows, []);
  }
});

Deno.test("a document that is read without items gets the name of the option", async () => {
  const small = await readFiles({ "a.json": '{"data":[{"id":1}]}' });
  assert.match(small.warnings.join(), /is one record; .* set items to its path, such as data$/);
  for (const gap of ["", "\n  "]) {
    const item = `${gap}{"text":"${"x".repeat(1_000)}"}`;
    const large = await readFiles({ "a.json": `{"data":[${new Array(9_000).fill(item)}]}` });
    assert.match(large.error, /^a.json has a JSON document above .* such as data$/);
  }
});

Deno.test("a source with items continues after its offset", async () => {
  await withFolder(async (folder) => {
    const path = `${folder}/a.json`;
    const ids = Array.from({ length: 9_000 }, (_, id) => ({ id }));
    await Deno.writeTextFile(path, JSON.stringify({ data: ids }, undefined, 2));
    const read = async (from?: ResumePoint): Promise<SourceRun> => {
      const context = testContext({ folder, mode: { kind: "continuing_job", job: {} } });
      const run = new SourceRun(openSource(FILE_SOURCE, { path, items: "data" }, context), {
        from,
      });
      await run.finished;
      return run;
    };
    const first = await read();
    const second = await read(first.records[4_999]);
    assert.deepEqual(second.payloads, first.payloads.slice(5_000));
    assert.equal(second.records[0]?.metadata?.get("line"), "5001");
    assert.deepEqual((await read(first.records.at(-1))).payloads, []);
  });
});

Deno.test("flatten makes typed columns, and refuses two fields for one of them", async () => {
  const nested = '{"id":1,"Buyer":{"since":"2026-03-01","home":{"zip":"01067"}},"tags":[{"a":1}]}';
  const flat = await readFiles({ "a.jsonl": nested }, { flatten: true, snakeCase: true });
  assert.deepEqual(flat.declared, ["id int64, buyer_since date, buyer_home_zip string, tags json"]);
  assert.deepEqual(flat.rows, [
    '{"id":1,"buyer_since":"2026-03-01","buyer_home_zip":"01067","tags":[{"a":1}]}',
  ]);
  const files = { "a.jsonl": '{"a":{"b":1}}\n', "b.jsonl": '{"a_b":2}\n' };
  const { error } = await readFiles(files, { flatten: true });
  assert.match(error, /^b.jsonl: the fields "a"."b" and "a_b" both become the column "a_b"/);
  assert.deepEqual((await readFiles(files, { flatten: "__" })).rows, ['{"a__b":1}', '{"a_b":2}']);
});

Deno.test("fileColumn names the file in every format, and refuses a column of the file", async () => {
  const { rows, declared } = await readFiles({
    "a.csv": 'id,text\n1,x\n2,"y,""z"\n',
    "b.jsonl": '{"id":3}\n',
    "c.xlsx": workbookOf({ Sheet1: rowsOf(["id", "text"], [4]) }),
  }, { fileColumn: "from" });
  assert.deepEqual(declared, ["id int64, text string, from string"]);
  assert.deepEqual(rows, [
    '{"id":1,"text":"x","from":"a.csv"}',
    '{"id":2,"text":"y,\\"z","from":"a.csv"}',
    '{"id":3,"from":"b.jsonl"}',
    '{"id":4,"text":null,"from":"c.xlsx"}',
  ]);
  for (const files of [{ "a.csv": "id,From\n1,x\n" }, { "a.json": '{"id":1}\n{"From":1}\n' }]) {
    const { error } = await readFiles(files, { fileColumn: "from" });
    assert.match(error, /has a column "From" already; give fileColumn another name$/);
  }
});
