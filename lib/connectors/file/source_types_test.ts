import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemTimers } from "../../base/system.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { retryWhileBusy } from "../../formats/files/busy_file.ts";
import { StandardInput } from "../../formats/files/standard_input.ts";
import { readOffer } from "../../loads/fixtures_test.ts";
import { readAll, SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { describeShape, readFiles } from "./fixtures_test.ts";
import { FILE_SOURCE } from "./source.ts";
import { ON_NODE } from "../../steps/step.ts";

/** The type of a column with these cells, and its values as JSON. Cells are separated by `|`. */
async function readColumn(cells: string, options: object = {}): Promise<string> {
  const text = `x\tid\n${cells.split("|").map((cell) => `${cell}\t1\n`).join("")}`;
  const { rows, declared, warnings, error } = await readFiles({ "a.tsv": text }, options);
  assert.equal(error, "");
  const values = rows.map((row) => row.replace(/^\{"x":(.*),"id":"?1"?\}$/, "$1"));
  return [declared[0]?.slice(2).replace(/, id .*/, ""), ...values, ...warnings].join(" ");
}

Deno.test("a column has a type only if all its values have it", async () => {
  const typed = {
    "1|-20||0": "int64 1 -20 null 0",
    "9223372036854775807|-9223372036854775808": "int64 9223372036854775807 -9223372036854775808",
    "1|9223372036854775808": "decimal(38,0) 1 9223372036854775808",
    "12.30|5|.5| 7 ": "decimal(18,2) 12.30 5 0.5 7",
    "12345678901234567890.123": "decimal(38,3) 12345678901234567890.123",
    "0.25|1.5e-7|1E5": "double 0.25 1.5e-7 1E5",
    "12345678901234.123456|1e-7": "decimal 12345678901234.123456 1e-7",
    "1,5|1.234,56|1,234": "decimal(18,3) 1.5 1234.56 1.234",
    "1,234|1,234,567|12": "int64 1234 1234567 12",
    "1 234,5|1\u00a0000": "decimal(18,1) 1234.5 1000",
    "1.234|2.500": "decimal(18,3) 1.234 2.500",
    "true|FALSE|tRue": "boolean true false true",
    "−1,5|2": "decimal(18,1) -1.5 2",
    "15 Mar 2026|September 1, 2026": 'date "2026-03-15" "2026-09-01"',
    "0|1": "int64 0 1",
    "2024-02-29|2026/3/1": 'date "2024-02-29" "2026-03-01"',
    "01.02.2026|13.02.2026": 'date "2026-02-01" "2026-02-13"',
    "1/2/2026 12:05 AM|2/13/2026 13:00":
      'local_timestamp(6) "2026-01-02T00:05:00" "2026-02-13T13:00:00"',
    "2026-03-01 12:00:00.5+02|2026-03-01T12:00:00Z":
      'timestamp(6) "2026-03-01T12:00:00.5+02:00" "2026-03-01T12:00:00Z"',
    "2026-03-01 12:00:00.123456789": 'local_timestamp(9) "2026-03-01T12:00:00.123456789"',
    "09:30|23:59:59.5": 'time(6) "09:30:00" "23:59:59.5"',
    'a||""': 'string "a" null ""',
    "|": "string null null",
  };
  for (const [cells, expected] of Object.entries(typed)) {
    assert.equal(await readColumn(cells), expected);
  }
  const strings = [
    "1|01067",
    "1|+49301234",
    "12|1E5",
    "1|1_000",
    "1|0x1F",
    "1|true",
    "1.5|1,5",
    "1.5|1e999",
    "123 456 789",
    "192.168.100.200",
    "1".repeat(39),
    "2026-01-01|2026-02-30",
    "2026-01-01|2026-01-01T10:00:00",
    "2026-01-01T10:00:00Z|2026-01-01T10:00:00",
    "13/01/2026|01/13/2026",
    "10:00|24:30",
  ];
  for (const cells of strings) {
    assert.equal(await readColumn(cells), `string "${cells.replaceAll("|", '" "')}"`);
  }
});

Deno.test("what can be read in two ways stays a string, and a warning names the option", async () => {
  assert.match(await readColumn("1,234|5"), /^string "1,234" "5" column x .*"1,234".*decimalMark/);
  assert.equal(await readColumn("1,234|5", { decimalMark: "." }), "int64 1234 5");
  assert.equal(await readColumn("1,234|5", { decimalMark: "," }), "decimal(18,3) 1.234 5");
  assert.match(await readColumn("1/1/2026|3/4/2026"), /^string .*"3\/4\/2026".*dateOrder/);
  assert.equal(await readColumn("3/4/2026", { dateOrder: "dmy" }), 'date "2026-04-03"');
  assert.match(await readColumn("1|NA"), /^string "1" "NA" column x .*nulls: \["NA"\]/);
  assert.equal(await readColumn("1|NA|-9", { nulls: ["NA", "-9"] }), "int64 1 null null");
  assert.match(
    await readColumn("1|2|Total", { skipFooter: 0 }),
    /column x stays a string: it has "Total" among numbers/,
  );
  assert.match(await readColumn("$1|$2|$3|$4"), /formatted numbers such as "\$1"/);
  assert.equal(await readColumn("1|2|3|a|b|c"), 'string "1" "2" "3" "a" "b" "c"');
  const semicolons = { "a.csv": "a;b\n1.234;x\n" };
  assert.match((await readFiles(semicolons)).warnings.join(), /"1.234" can be read in two ways/);
  const { rows } = await readFiles(semicolons, { types: { a: "double" } });
  assert.match(rows.join(), /column a: "1.234" .*set decimalMark/);
});

Deno.test("spaces in quotes keep a word of nulls a string, unless its column has another type", async () => {
  const nulls = { nulls: ["NA"] };
  const cells = 'a|" NA "|"NA\u00a0"| NA |"NA"';
  assert.equal(await readColumn(cells, nulls), 'string "a" " NA " "NA\u00a0" null null');
  assert.equal(await readColumn('1|" NA "', nulls), "int64 1 null");
});

Deno.test("the error of a row with an escaped quote names the option", async () => {
  const files = { "a.csv": 'id,s\n1,x\n2,"a \\"b\\" c"\n' };
  assert.match((await readFiles(files)).rows.join(), /set escape: backslash/);
  const { rows } = await readFiles(files, { escape: "backslash" });
  assert.equal(JSON.parse(rows[1]!).s, 'a "b" c');
});

Deno.test("each file of a table is read in its own notation", async () => {
  const read = async (...texts: string[]): Promise<string> => {
    const files = Object.fromEntries(texts.map((text, i) => [`${i}.csv`, text]));
    const { rows, declared, warnings } = await readFiles(files);
    const values = rows.map((row) => row.replaceAll(/"[dp]":|[{}]/g, ""));
    return [...declared, ...values, ...warnings].join(" ");
  };
  const german = "d;p\n13.01.2026;1,5\n";
  assert.equal(
    await read("d,p\n2026-01-02,1.250\n", german, "d;p\n01.02.2026;1.250\n"),
    'd date, p decimal(18,3) "2026-01-02",1.250 "2026-01-13",1.5 "2026-02-01",1250',
  );
  const swiss = "d;p\n2026-01-02;2.5\n";
  assert.equal(
    await read(german, swiss),
    'd date, p decimal(18,1) "2026-01-13",1.5 "2026-01-02",2.5',
  );
  assert.match(await read("d,p\na,2.5\n", "d;p\nb;1.250\n"), /p string .*two ways/);
  const open = await read(german, swiss, "d;p\n2026-01-03;1.250\n");
  assert.match(open, /p string .*two ways; the files differ in their decimal mark/);
  assert.match(await read(german, swiss, "d;p\n2026-01-03;1.2500\n"), /p decimal.*,1.2500$/);
});

Deno.test("a value far from the start decides, also where a pattern passes the rows before", async () => {
  const columns = [
    ["12", "012", "string"],
    ["12", "1.5", "decimal(18,1)"],
    ["1.5", "1.255", "decimal(18,3)"],
    ["1000000000000000000", "9999999999999999999", "decimal(38,0)"],
    // Other columns have decimal points.
    ['"1,5"', '"1,25"', "string"],
    ["2026-01-31", "2026-02-29", "string"],
    ["03/04/2026", "03/13/2026", "date"],
    ["01/01/2026", "01/02/2026", "string"],
    ["2026-01-31 10:00:00", "2026-01-31 10:00:00Z", "string"],
    ["", "true", "boolean"],
  ];
  const lineOf = (late: number) => `${columns.map((it, i) => it[i === late ? 1 : 0]).join()}\n`;
  const text = `${columns.map((_, i) => `c${i}`).join()}\n${lineOf(-1).repeat(4_000)}`;
  const late = columns.map((_, i) => lineOf(i)).join("");
  const { declared, records } = await readFiles({ "a.csv": text + late });
  assert.deepEqual(declared, [columns.map((it, i) => `c${i} ${it[2]}`).join(", ")]);
  assert.equal(records.filter((it) => it.error === undefined).length, 4_010);
  const commas = await readFiles({ "a.csv": `id,c\n${'1,"1,5"\n'.repeat(4_000)}1,"1,25"\n` });
  assert.deepEqual(commas.declared, ["id int64, c decimal(18,2)"]);
});

Deno.test("the files of a table share its types, and with tables each has its own", async () => {
  const files = {
    "a.csv": "id,zip\n1,10115\n",
    "b.csv.gz": gzipSync("zip,id,note\n01067,2,x\n"),
    "c.csv": "id\n",
  };
  const one = await readFiles(files, { allowMissingColumns: true });
  assert.deepEqual(one.notes, ["columns: id int64, zip string, note string"]);
  assert.deepEqual(one.rows, ['{"id":1,"zip":"10115"}', '{"zip":"01067","id":2,"note":"x"}']);
  assert.deepEqual([describeShape(one.records[0]?.shape)], one.declared);
  const each = await readFiles(files, { tables: true });
  assert.deepEqual(each.declared, [
    "a: id int64, zip int64",
    "b: zip string, id int64, note string",
    "c: id string",
  ]);
  assert.deepEqual(each.records.map((it) => it.metadata?.get("table")), ["a", "b"]);
  const twice = await readFiles({ ...files, "a.jsonl": "{}\n" }, { tables: true });
  assert.match(twice.error, /^a.csv and a.jsonl both become the table a; rename one/);
});

Deno.test("types, nulls and snakeCase work without detection, and mistakes are refused", async () => {
  const files = { "a.csv": "Order ID,zipCode,Share %\n007,NA,\nx,1,2\n" };
  const options = { detectTypes: false, snakeCase: true, nulls: ["NA"] };
  const { rows, notes } = await readFiles(files, { ...options, types: { "Order ID": "int32" } });
  assert.deepEqual(notes, []);
  assert.equal(rows[0], '{"order_id":7,"zip_code":null,"share_percent":""}');
  assert.match(rows[1] ?? "", /^a.csv:3: column order_id: "x" does not fit the type int32/);
  const unknown = await readFiles(files, { ...options, types: { zip_cod: "string" } });
  assert.match(unknown.error, /column zip_cod, which does not exist.*zip_code/);
  const equal = await readFiles({ ...files, "b.csv": "a b,aB\n1,2\n" }, options);
  assert.match(equal.error, /^b.csv: the columns "a b" and "aB" both become a_b; rename one/);
  assert.deepEqual([...unknown.rows, ...equal.rows], []);
  const findings = FILE_SOURCE.check?.({ path: "a.csv", follow: true, detectTypes: true });
  assert.match(findings?.[0]?.message ?? "", /cannot be combined with follow/);
});

Deno.test("a table with hundreds of typed columns is read", async () => {
  const names = Array.from({ length: 400 }, (_, i) => `c${i}`);
  const line = `${names.map(() => "1/13/2026 9:05 PM").join()}\n`;
  const { rows } = await readFiles({ "a.csv": `${names.join()}\n${line.repeat(2)}` });
  assert.equal(JSON.parse(rows[1] ?? "").c399, "2026-01-13T21:05:00");
});

Deno.test("Parquet declares its columns, also without rows, and takes the options", async () => {
  const parquetOf = (data: string[]) =>
    new Uint8Array(
      parquetWriteBuffer({ columnData: [{ name: "Zip Code", data, type: "STRING" }] }),
    );
  const files = { "a.parquet": parquetOf(["1", "NA", "x"]), "b.parquet": parquetOf([]) };
  const options = { tables: true, snakeCase: true, nulls: ["NA"], types: { zip_code: "int32" } };
  const { declared, rows, records } = await readFiles(files, options);
  assert.deepEqual(declared, ["a: zip_code int32", "b: zip_code int32"]);
  assert.deepEqual(rows.slice(0, 2), ['{"zip_code":1}', '{"zip_code":null}']);
  assert.match(rows[2] ?? "", /^a.parquet:3: column zip_code: "x" does not fit/);
  assert.equal(records[0]?.metadata?.get("table"), "a");
});

Deno.test("a table with more columns than the limit is refused", async () => {
  const fileOf = (length: number) => ({
    "a.json": `{${Array.from({ length }, (_, i) => `"${i}":null`).join()}}`,
  });
  assert.equal((await readFiles(fileOf(STEP_LIMITS.typedColumns))).error, "");
  assert.match(
    (await readFiles(fileOf(STEP_LIMITS.typedColumns + 1))).error,
    /more than 16384 columns/,
  );
});

Deno.test("a value that no longer fits after the first pass is a dead letter", async () => {
  const change = (folder: string) =>
    Deno.writeTextFile(`${folder}/a.csv`, "a,b\n1,2\n01,2\n1.5,2\n3,4\n");
  const { rows } = await readFiles({ "a.csv": "a,b\n1,2\n11,2\n111,2\n" }, {}, change);
  assert.equal(rows[0], '{"a":1,"b":2}');
  assert.equal(rows.filter((row) => /column a: .* the file has changed/.test(row)).length, 2);
});

Deno.test("each top-level field of JSON gets one type, and its values stay as they are", async () => {
  const lines = [
    '{"late":null,"mixed":1,"n":1,"day":"2026-03-01","code":"12","at":"1/2/2026","tags":null}',
    '{"late":2.50,"mixed":"a","n":2,"day":null,"code":"13","tags":[1],"isNew":true}',
  ];
  const files = { "a.jsonl": `${lines.join("\n")}\n` };
  const { rows, declared } = await readFiles(files);
  assert.deepEqual(rows, lines);
  assert.deepEqual(declared, [
    "late decimal(18,2), mixed string, n int64, day date, code string, at string, tags json, " +
    "isNew boolean",
  ]);
  const changed = await readFiles(files, {
    snakeCase: true,
    types: { code: "int32" },
    nulls: ["a"],
  });
  assert.equal(
    changed.rows[1],
    '{"late":2.50,"mixed":null,"n":2,"day":null,"code":13,"tags":[1],"is_new":true}',
  );
});

Deno.test("standard input is read twice, and recognized by its content", async () => {
  const cases = {
    "zip\n1\n01067\n": '{"zip":"1"}',
    '{"a":1}\n': '{"a":1}',
    "[a],b\n1,2": '{"[a]":1,"b":2}',
  };
  for (const [text, first] of Object.entries(cases)) {
    const chunks = [...gzipSync(text)];
    const read = (bytes: Uint8Array): Promise<number | null> => {
      const part = chunks.splice(0, 7);
      bytes.set(part);
      return Promise.resolve(part.length || null);
    };
    const job = { standardInput: new StandardInput({ read }, systemTimers) };
    const context = testContext({ mode: { kind: "whole_job", job } });
    const [row] = await readOffer(
      openSource(FILE_SOURCE, { path: "-", detectTypes: true }, context),
    );
    assert.equal(new TextDecoder().decode(row?.payload), first);
  }
});

Deno.test("a restart finds the same types, and a node detects those of a new version", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.csv`;
    await Deno.writeTextFile(path, "zip,n\n01067,1\n10115,2\n");
    const options = { path, detectTypes: true };
    const context = testContext({ folder, mode: ON_NODE });
    const run = new SourceRun(openSource(FILE_SOURCE, options, context));
    try {
      await run.waitFor(2);
      const rest = await readAll(FILE_SOURCE, options, testContext({ folder }), run.resumeAfter(0));
      assert.deepEqual(rest, ['{"zip":"10115","n":2}']);
      await Deno.writeTextFile(`${path}.new`, "zip,n\n20095,2.5\n");
      await retryWhileBusy(systemTimers, () => Deno.rename(`${path}.new`, path));
      assert.equal((await run.waitFor(3))[2], '{"zip":"20095","n":2.5}');
    } finally {
      await run.stop();
    }
  }));
