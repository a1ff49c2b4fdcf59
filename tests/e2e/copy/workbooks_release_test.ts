// Other programs judge the workbooks that `copy` writes.

import assert from "node:assert/strict";
import postgres from "postgres";
import { STEP_LIMITS } from "../../../lib/base/mod.ts";
import { run } from "../../support/commands.ts";
import { copy, jobFolder, read } from "../../support/jobs.ts";
import { needs } from "../../support/needs/mod.ts";
import { MockS3 } from "../../support/s3/mock.ts";
import { createDatabase } from "../../support/shared_servers.ts";

/** Prints each sheet as rows of `TYPE:VALUE`, in which a formula would have the type `f`. */
const READ_WORKBOOK = `import json, sys, openpyxl
sheets = openpyxl.load_workbook(sys.argv[1])
print(json.dumps({s.title: [[f"{c.data_type}:{c.value}" for c in r] for r in s] for s in sheets}))`;
/** Commas, quotes around every text cell, UTF-8, values as they are shown, and a file per sheet. */
const AS_CSV = "csv:Text - txt - csv (StarCalc):44,34,76,1,,0,true,true,true,false,false,-1";

async function readWithOpenpyxl(path: string): Promise<unknown> {
  return JSON.parse(await run("/usr/bin/python3", "-c", READ_WORKBOOK, path));
}

Deno.test("openpyxl and LibreOffice read the tables of PostgreSQL", async () => {
  await needs("spreadsheets");
  await using database = await createDatabase();
  await using folder = await jobFolder();
  const sql = postgres(database.url, { max: 1 });
  await sql.unsafe(`
    create table "none: [yet]" (id int);
    create table orders (id bigint, big bigint, net numeric(9,2), ratio float8, paid bool, day date,
      old date, clock time, at timestamptz, formula text, code text, note text);
    insert into orders values (123456789012345, 1234567890123456, 12.5, 'NaN', true, '2026-03-29',
      '1899-12-31', '09:30', '2026-03-29 03:00:00.123456+02', '=1+1', E' _x0041_\\x01ä😀', null)`)
    .finally(() => sql.end());
  const env = { SHOP: database.url, TZ: "Asia/Tokyo" };
  const { code, err } = await copy(folder.path, ["env:SHOP", "all.xlsx"], { env });
  assert.equal(code, 0, err);
  const header = "id,big,net,ratio,paid,day,old,clock,at,formula,code,note".split(",");
  assert.deepEqual(await readWithOpenpyxl(`${folder.path}/all.xlsx`), {
    "none_ _yet_": [["s:id"]],
    orders: [header.map((name) => `s:${name}`), [
      "n:123456789012345",
      "s:1234567890123456",
      "n:12.5",
      "s:NaN",
      "b:True",
      "d:2026-03-29 00:00:00",
      "s:1899-12-31",
      "d:09:30:00",
      "d:2026-03-29 01:00:00.123000",
      "s:=1+1",
      "s: _x0041__x0001_ä😀",
      "n:None",
    ]],
  });
  const profile = `-env:UserInstallation=file://${folder.path}/profile`;
  const output = ["--convert-to", AS_CSV, "--outdir", folder.path];
  await run("soffice", profile, "--headless", ...output, `${folder.path}/all.xlsx`);
  assert.equal(
    (await read(folder.path, "all-orders.csv")).split("\n")[1],
    '123456789012345,"1234567890123456",12.50,"NaN",TRUE,2026-03-29,"1899-12-31",09:30:00,' +
      '2026-03-29 01:00:00.123,"=1+1"," _x0041_\x01ä😀",',
  );
});

Deno.test("a sheet takes rows up to its limit, and one more leaves the old file", async () => {
  const ids = Array.from({ length: STEP_LIMITS.sheetRows - 1 }, (_, i) => `${i}\n`).join("");
  await using folder = await jobFolder({ "full.csv": `id\n${ids}`, "more.csv": `id\n${ids}1\n` });
  assert.equal((await copy(folder.path, ["full.csv", "out.xlsx"])).code, 0);
  const { code, err } = await copy(folder.path, [
    "more.csv",
    "out.xlsx",
    "--into=full",
    "--replace",
  ]);
  assert.equal(code, 1);
  assert.match(
    err,
    /more than 1048576 rows with its header, the limit of Excel; select fewer rows/,
  );
  await copy(folder.path, ["out.xlsx", "back.csv"]);
  assert.ok(await read(folder.path, "back.csv") === `id\n${ids}`);
});

Deno.test("objects of S3 can be documents, workbooks and lists", async () => {
  await using s3 = new MockS3();
  await using folder = await jobFolder();
  const env = { AWS_ENDPOINT_URL: s3.options.endpoint };
  s3.put("in.json", '{"data":[{"id":1,"buyer":{"name":"Ann"}}]}');
  const flags = ["--read", "items=data", "--flatten", "--file-column", "file"];
  await copy(folder.path, ["s3://lake/in.json", "s3://lake/a.xlsx", ...flags], { env });
  await copy(folder.path, ["s3://lake/a.xlsx", "s3://lake/out/b.json"], { env });
  assert.deepEqual(JSON.parse(s3.lines("out/").join("")), [
    { id: 1, buyer_name: "Ann", file: "s3://lake/in.json" },
  ]);
});
