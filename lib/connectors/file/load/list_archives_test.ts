import assert from "node:assert/strict";
import type { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { rowsOf, workbookOf, zipOf } from "../../../formats/xlsx/fixtures_test.ts";
import { type JobResult, readFiles } from "../fixtures_test.ts";

function readZip(archive: Uint8Array, options: object = {}): Promise<JobResult> {
  return readFiles({ "in.zip": archive }, { unzip: true, tables: true, ...options });
}

/** Changes the directory entry of an archive with one file. */
function patched(change: (entry: Buffer) => unknown): Buffer {
  const archive = zipOf({ "a.csv": "id\n1\n" });
  change(archive.subarray(archive.indexOf("PK\x01\x02")));
  return archive;
}

Deno.test("an archive is read like a folder, and its names are only labels", async () => {
  const { rows, declared, warnings } = await readZip(
    zipOf({
      "x/": "",
      "x/größe.xlsx": workbookOf({ Sheet1: rowsOf(["id"], [2]) }),
      "..\\..\\a.csv": "id\n1\n",
      "__MACOSX/x/._a.csv": "\0",
      "x/.DS_Store": "\0",
      "README.txt": "text",
    }),
    { fileColumn: "file" },
  );
  assert.deepEqual(declared, ["a: id int64, file string", "größe: id int64, file string"]);
  assert.deepEqual(rows, [
    '{"id":1,"file":"in.zip/../../a.csv"}',
    '{"id":2,"file":"in.zip/x/größe.xlsx"}',
  ]);
  assert.match(warnings.join(), /in.zip: these files are not read: README.txt; if they/);
});

Deno.test("files of an archive share a table only on request", async () => {
  const archive = zipOf({ "x/a.csv": "id\n1\n", "y/a.csv": "id\n2\n", "z.json": '{"id":3}' });
  assert.match((await readZip(archive)).error, /x\/a.csv and .*y\/a.csv both become the table a/);
  assert.match((await readZip(archive, { tables: false })).error, /has .csv and .json files/);
  const { rows } = await readZip(archive, { tables: false, unzip: "*.csv" });
  assert.deepEqual(rows, ['{"id":1}', '{"id":2}']);
});

Deno.test("a file that the pattern misses only by letter case is read or named", async () => {
  const archive = zipOf({ "a.csv": "id\n1\n", "B.CSV": "id\n2\n" });
  const { rows, warnings } = await readZip(archive, { tables: false, unzip: "*.csv" });
  if (Deno.build.os === "windows") assert.equal(rows.length, 2);
  else assert.match(warnings.join(), /not read: B\.CSV/);
});

Deno.test("a name that is not UTF-8 is read in the code page of zip", async () => {
  const { declared } = await readZip(patched((entry) => entry.writeUint8(0x84, 46)));
  assert.deepEqual(declared, ["ä: id int64"]);
});

Deno.test("an archive that cannot be trusted delivers no row", async () => {
  const limit = STEP_LIMITS.gzipFreeBytes;
  const cases: readonly (readonly [Uint8Array, RegExp])[] = [
    [patched((it) => it.writeUint32LE(1, 16)), /damaged zip archive \(the checksum of a.csv/],
    [patched((it) => it.writeUint32LE(2, 24)), /a.csv is larger than it states/],
    [patched((it) => it.writeUint32LE(limit + 1, 24)), /unpacks to 1073741825 bytes; the limit/],
    [patched((it) => it.writeUint16LE(1, 8)), /is encrypted; unpack it with its password/],
    [patched((it) => it.writeUint16LE(9, 10)), /compression method 9, but only deflate/],
    [patched((it) => it.writeUint16LE(0o120777, 40)), /has no file of a known format, only a.csv/],
    [patched(() => {}).subarray(0, 60), /end is missing or damaged/],
    [zipOf({}), /without files/],
    [new TextEncoder().encode("id\n1\n"), /is not a zip archive/],
  ];
  for (const [archive, expected] of cases) {
    const { error, rows } = await readZip(archive);
    assert.match(error, expected);
    assert.deepEqual(rows, []);
  }
  const atLimit = await readZip(patched((it) => it.writeUint32LE(limit, 24)));
  assert.deepEqual(atLimit.rows, ['{"id":1}']);
});

Deno.test("the folders of an archive give their columns", async () => {
  const archive = zipOf({ "region=north/a.csv": "id\n1\n", "region=7/a.csv": "id\n2\n" });
  const { rows } = await readZip(archive, { tables: false });
  assert.deepEqual(rows, ['{"id":2,"region":"7"}', '{"id":1,"region":"north"}']);
});

Deno.test("an archive is read with bytes after its end", async () => {
  for (const tail of [[13, 10], new Uint8Array(10_240)]) {
    const { rows } = await readZip(Uint8Array.of(...zipOf({ "a.csv": "id\n1\n" }), ...tail));
    assert.deepEqual(rows, ['{"id":1}']);
  }
});
