import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { systemClock } from "../../base/system.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { csvRows } from "../../formats/csv/csv_format.ts";
import { type DetectFormat, TEXT_LINES } from "../../formats/file_text.ts";
import { jsonValues } from "../../formats/json/json_format.ts";
import { OpenFile } from "../../formats/files/open_file.ts";
import { TextReader } from "../../formats/text_reader.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { FILE_SOURCE } from "./source.ts";

/** Payloads, dead letters as `LINE: ERROR`, and last the reason why the file is refused. */
async function read(name: string, content: string | Uint8Array, options = {}): Promise<string[]> {
  let results: string[] = [];
  await withFolder(async (folder) => {
    const path = `${folder}/${name}`;
    await Deno.writeFile(path, Buffer.from(content));
    const context = testContext({ folder, status: new StageNotices(systemClock) });
    const source = openSource(FILE_SOURCE, { path, ...options }, context);
    const run = new SourceRun(source);
    await run.finished;
    results = run.records.map(({ error }, i) => error?.slice(path.length + 1) ?? run.payloads[i]!);
    if (run.error) return void results.push((run.error as Error).message.replace(`${folder}/`, ""));
    // A restart behind any record gives the same later ones.
    for (let i = 0; i < Math.min(run.records.length, 5); i++) {
      const again = new SourceRun(source, { from: run.resumeAfter(i) });
      await again.finished;
      const describe = ({ records }: SourceRun) =>
        records.map(({ sequence, metadata, error }) => [sequence, metadata?.get("line"), error]);
      assert.deepEqual(again.payloads, run.payloads.slice(i + 1), `${name} after ${i}`);
      assert.deepEqual(describe(again), describe(run).slice(i + 1), `${name} after ${i}`);
    }
  });
  return results;
}

const utf16 = (text: string) => Buffer.from(text, "utf16le");
const CSV = "id,name\n1,Zoë\n2,Bo\n";
const ROWS = ['{"id":"1","name":"Zoë"}', '{"id":"2","name":"Bo"}'];

Deno.test("CSV as people save it gives the same rows", async () => {
  const variants: Record<string, [content: string | Uint8Array, options?: object]> = {
    "crlf.csv": [CSV.replaceAll("\n", "\r\n")],
    "cr.csv": [CSV.replaceAll("\n", "\r")],
    "crcrlf.csv": [CSV.replaceAll("\n", "\r\r\n")],
    "mark.CSV": [`\ufeff${CSV}`],
    "no_end.csv": [CSV.trimEnd()],
    "utf16.csv": [utf16(`\ufeff${CSV}`)],
    "utf16_no_mark.csv": [utf16(CSV), { encoding: "utf-16le" }],
    "utf16be.csv": [utf16(`\ufeff${CSV}`).swap16()],
    "latin.csv": [Buffer.from(CSV, "latin1"), { encoding: "windows-1252" }],
    "a.csv.gz": [gzipSync(CSV)],
    "members.csv": [Buffer.concat([gzipSync("id,name\n1,Z"), gzipSync("oë\n2,Bo")])],
    "semicolons.csv": [CSV.replaceAll(",", ";")],
    "bars.csv": [CSV.replaceAll(",", "|")],
    "a.tsv": [CSV.replaceAll(",", "\t")],
    "tabs.txt": [CSV.replaceAll(",", "\t"), { delimiter: "\\t" }],
    "tsv.txt": [CSV.replaceAll(",", "\t"), { format: "tsv" }],
    "sep.csv": [`sep=:\n${CSV.replaceAll(",", ":")}`],
    "trailing.csv": [CSV.replaceAll("\n", ",\n")],
    "trailing_rows.csv": ["id,name\n1,Zoë,\n2,Bo,\n"],
    "empty_rows.csv": ["\n,\nid,name\n\n1,Zoë\n,\n  \n2,Bo\n\n\x1a"],
    "joined.csv": ["\ufeffid,name\n1,Zoë\n\ufeffid,name\n2,Bo\n"],
    "spaces.csv": ['id, name\n1, "Zoë"\n2, Bo\n'],
    "quoted.csv": ['"id","name" \n"1","Zoë" \n"2","Bo"\n'],
    "title.csv": [`Stock "report\n\n${CSV}`, { skipRows: 1 }],
    "no_header.csv": ["1;Zoë\n2;Bo\n", { columns: ["id", "name"] }],
    "same_header.csv": [CSV, { columns: ["id", "name"] }],
    "other_header.csv": ["x,x\n1,Zoë\n2,Bo\n", { columns: ["id", "name"], header: true }],
  };
  for (const [name, [content, options]] of Object.entries(variants)) {
    assert.deepEqual(await read(name, content, options), ROWS, name);
  }
});

Deno.test("UTF-16 without a mark is refused in every format", async () => {
  for (const format of ["csv", "jsonl", "text"]) {
    assert.deepEqual(await read("a", utf16('{"id":1}\n'), { format }), [
      "a looks like UTF-16LE without a byte order mark; set encoding to that of the file",
    ]);
  }
});

Deno.test("UTF-32 without a mark is refused", async () => {
  const little = Buffer.from(Uint32Array.from("Привет\n", (it) => it.charCodeAt(0)).buffer);
  for (const bytes of [little, Buffer.from(little).swap32()]) {
    assert.deepEqual(await read("a", bytes, { format: "text" }), [
      "a is UTF-32; convert it to UTF-8",
    ]);
  }
});

Deno.test("CSV values keep quotes, delimiters and line breaks, and all columns get a name", async () => {
  assert.deepEqual(
    await read("a.csv", 'a,b\r\n"Doe, J","said ""hi""\r\nand left"\r\n5" pipe,\r\n'),
    [
      '{"a":"Doe, J","b":"said \\"hi\\"\\r\\nand left"}',
      '{"a":"5\\" pipe","b":""}',
    ],
  );
  assert.deepEqual(await read("a.csv", ",x,x,x_2,\n0,1,2,3,4\n"), [
    '{"column_1":"0","x":"1","x_3":"2","x_2":"3","column_5":"4"}',
  ]);
  assert.deepEqual(await read("a.csv", "a;b\n1,5;2\n"), ['{"a":"1,5","b":"2"}']);
  assert.deepEqual(await read("a.csv", "1,2\n", { header: false }), [
    '{"column_1":"1","column_2":"2"}',
  ]);
  for (const empty of ["", "\n", "id,name", "id,name\n"]) {
    assert.deepEqual(await read("a.csv", empty), []);
  }
});

Deno.test("a bad CSV row costs that row, and names its line", async () => {
  const unclosed = "a quote is not closed; close it, and write a quote within a value as two";
  const bad: [row: string | Uint8Array, error: string][] = [
    ['7,"Ana', unclosed],
    ["{A1},x,y", "the row has 3 values for 2 columns"],
    ["7,Doe, Jane,", "the row has 4 values for 2 columns"],
    ["7", "the row has 1 value for 2 columns"],
    ['7,"A"na', "value 2 continues after its closing quote"],
    [
      Buffer.from("7,Zoë", "latin1"),
      "is not valid UTF-8; set encoding to that of the file, such as windows-1252",
    ],
  ];
  for (const [row, error] of bad) {
    for (const last of ["2,Bo", '2,"Bo"']) {
      const content = Buffer.concat(
        ["id,name\r\n1,Zoë\r\n", row, `\r\n${last}\r\n`].map((it) => Buffer.from(it)),
      );
      assert.deepEqual(await read("a.csv", content), [ROWS[0], `3: ${error}`, ROWS[1]]);
    }
  }
});

Deno.test("the table below a title has its own delimiter", async () => {
  const cases: [content: string, first: string][] = [
    ["Stock report\nid,name\n1,Ana\n", '{"id":"1","name":"Ana"}'],
    ["Stock\nMarch\n\nid;name\n1;Ana\n", '{"id":"1","name":"Ana"}'],
    ["Stock\nMarch\n\nid;net\n1;2,50\n2;3,50\n3;4,50\n", '{"id":"1","net":"2,50"}'],
    ["Stock\nMarch\n\nid;net;tax\n1;2;0\n2;3,50;1\n3;4,50;1\n", '{"id":"1","net":"2","tax":"0"}'],
    ["Stock, all\nMarch\n\nid;net\n1;2,50\n2;3,50\n3;4,50\n", '{"id":"1","net":"2,50"}'],
    ["Stock report,,\n,,\nid,name,n\n1,Ana,2\n", '{"id":"1","name":"Ana","n":"2"}'],
    ["Stock\nid,name\n1,Ana\nEnd\n", '{"id":"1","name":"Ana"}'],
  ];
  for (const [content, first] of cases) {
    assert.equal((await read("a.csv", content))[0], first, content);
  }
});

Deno.test("a file that can only be guessed at is refused with its name and the option", async () => {
  const cases: [content: string | Uint8Array, message: RegExp][] = [
    ["id;price, net\n1;2,50\n", /^a.csv: both "," and ";" can separate .*; set delimiter: ";"/],
    ["Spend,June,\nwho,day,sum\na,b,3\n", /skipRows: 1/],
    [Buffer.from("id,Straße\n1,a\n", "latin1"), /^a.csv: the header .* set encoding/],
    ["PK\x03\x04…", /^a.csv is a zip archive or an Excel workbook/],
  ];
  for (const [content, message] of cases) {
    const [refusal = "", ...others] = await read("a.csv", content);
    assert.match(refusal, message);
    assert.deepEqual(others, []);
  }
  assert.deepEqual(await read("a.csv", "id,x\n1,2\n", { columns: ["id", "y"] }), [
    "1: the row looks like a header; set header to true or false",
    '{"id":"1","y":"2"}',
  ]);
  assert.deepEqual(await read("a.csv.gz", gzipSync(CSV).subarray(0, -4)), [
    "a.csv.gz is not a complete gzip file (unexpected end of file); copy it again",
  ]);
});

const VALUES = ['{"id":12345678901234567890,"s":"a \\" ]}ë"}', '{"n":[1.10,{"x":[]}]}'];
const INDENTED = [
  '{\n  "id": 12345678901234567890,\n  "s": "a \\" ]}ë"\n}',
  '{\n  "n": [\n    1.10,\n    {\n      "x": []\n    }\n  ]\n}',
];

Deno.test("JSON as people save it gives the same records", async () => {
  const variants: Record<string, string | Uint8Array> = {
    "lines.jsonl": `${VALUES.join("\r")}\r`,
    "utf16.jsonl": utf16(`\ufeff${VALUES.join("\r\n")}`),
    "a.jsonl.gz": gzipSync(VALUES.join("\n")),
    "array.json": `[${VALUES.join(",")}]\n`,
    "item_per_line.json": `[\r\n  ${VALUES.join(",\r\n  ")}\r\n]`,
    "first_on_line.json": `[${VALUES.join(",\n")}]`,
    "indented_array.json": `[\n  ${INDENTED.join(",\n").replaceAll("\n", "\n  ")}\n]\n`,
    "two_arrays.json": `[\n${VALUES.join("\n]\n[\n")}\n]\n`,
    "indented.json": INDENTED.join("\n"),
    "commas.jsonl": `${VALUES.join(",\n")},\n`,
    "joined.jsonl": VALUES.join(""),
  };
  for (const [name, content] of Object.entries(variants)) {
    assert.deepEqual(await read(name, content), VALUES, name);
  }
  assert.deepEqual(await read("a.json", "[1,2]\n[3]\n7\n"), ["[1,2]", "[3]", "7"]);
  assert.deepEqual(await read("a.json", '[\n"a,b", 7,\n[1]\n]'), ['"a,b"', "7", "[1]"]);
  assert.deepEqual(await read("a.json", "[]"), []);
  assert.deepEqual(await read("a.json", "[{}]\n", { format: "jsonl" }), ["[{}]"]);
});

Deno.test("what is not JSON costs that value, unless the format is raw", async () => {
  const torn = ['{"id":2,"n', '{"id":2,', '{"id":', '{"a":[', "{} x", "[INFO] up", "{'a':1}"];
  const indented = ['{\n  "a": "x,\n  "b": [\n    1\n  ]\n}', '{\n  "a": 1,\n}'];
  for (const bad of [...torn, ...indented]) {
    const [first, dead, ...rest] = await read("a.jsonl", `{"id":1}\n${bad}\n{"id":3}\n{"id":4}\n`);
    assert.deepEqual([first, ...rest], ['{"id":1}', '{"id":3}', '{"id":4}'], bad);
    assert.match(dead!, /^2: is not (valid )?JSON/, bad);
  }
  const [first, dead, last] = await read("a.json", '[\n  {"id":1},\n  {"id":"2},\n  {"id":3}\n]');
  assert.deepEqual([first, dead?.slice(0, 20), last], [
    '{"id":1}',
    "3: is not valid JSON",
    '{"id":3}',
  ]);
  assert.deepEqual(await read("a.log", '{"a\nup\n', { format: "raw" }), ['{"a', "up"]);
  assert.deepEqual(await read("a.log", 'a"\r', { format: "text" }), ['{"line":"a\\""}']);
});

Deno.test("a line above the limit is one dead letter, and an open quote before it is refused", async () => {
  const long = "x".repeat(9 << 20);
  const error = "2: the line is 9437184 bytes; the limit is 8384512";
  assert.deepEqual(await read("a.jsonl", `1\r\n${long}\r\n3\r\n`), ["1", error, "3"]);
  assert.deepEqual(await read("a.jsonl.gz", gzipSync(`1\n${long}\n3\n`)), ["1", error, "3"]);
  const rows = `2,${"y".repeat(100_000)}\n`.repeat(100);
  const [refusal, ...others] = await read("a.csv", `id,name\n1,"Ana\n${rows}`);
  assert.match(refusal!, /line 2 has a quote that is not closed .* quote: none/);
  assert.deepEqual(others, []);
});

Deno.test("a file that is written byte by byte gives the records of the whole file", () =>
  withFolder(async (folder) => {
    const path = `${folder}/file`;
    const files: [DetectFormat, Uint8Array, string[]][] = [
      [csvRows({}), utf16('\ufeffid;n\r\n1;"a\r\n😀"\r\n2;b'), [
        '{"id":"1","n":"a\\r\\n😀"}',
        '{"id":"2","n":"b"}',
      ]],
      [jsonValues("whole_file"), Buffer.from(`[\n${INDENTED.join(",\n")},\n12\n]\n`), [
        ...VALUES,
        "12",
      ]],
      [jsonValues("never"), Buffer.from(`${VALUES[0]}\n${INDENTED[1]}\n12\n`), [...VALUES, "12"]],
      [TEXT_LINES, Buffer.from("\ufeffaë\n\nb"), ['{"line":"aë"}', '{"line":"b"}']],
    ];
    for (const [detectFormat, bytes, expected] of files) {
      await Deno.writeFile(path, bytes.subarray(0, 3));
      const file = (await OpenFile.open(path))!;
      const reader = await TextReader.open(file, {
        detectFormat,
        encoding: undefined,
        skipRows: 0,
      });
      const records = [];
      for (const byte of bytes.subarray(3)) {
        await Deno.writeFile(path, Uint8Array.of(byte), { append: true });
        records.push(...await reader.read("growing"));
      }
      records.push(...await reader.read("final"));
      file.release();
      assert.deepEqual(
        records.map(({ error, payload }) => error ?? String(Buffer.from(payload))),
        expected,
      );
    }
  }));
