// The file source with the plan for a table that is described here.

import assert from "node:assert/strict";
import type { DatabaseRules, ExistingColumn, WriteMode } from "../../steps/plan/facts.ts";
import type { LoadPlan } from "../../steps/plan/plan.ts";
import { planLoad } from "../../steps/plan/plan_load.ts";
import { readFiles } from "./fixtures_test.ts";

type Setting = { options?: object; mode?: WriteMode; isDirect?: boolean };

/** The rules of PostgreSQL, but with at most 12 characters in a name, and 5 columns. */
const DATABASE: DatabaseRules = {
  key: [],
  creates: true,
  maxColumns: 5,
  hasZones: true,
  retypesEmptied: true,
  guessesDates: true,
  normalize: (name) => name,
  checkNames: (names) =>
    names.some((it) => it.length > 12 || it === "xmin") ? "invalid" : undefined,
};

/** `columns`: such as `a text, b number created`; undefined for a new table. */
async function load(
  files: Record<string, string>,
  columns: string | undefined,
  { options = {}, mode = "append", isDirect = true }: Setting = {},
) {
  const existing = columns?.split(", ").map((text): ExistingColumn => {
    const [name = "", holds, ...traits] = text.split(" ") as [string, "text", ...string[]];
    const isCreated = traits.includes("created");
    const isEmpty = traits.includes("empty");
    return { name, holds, typeName: holds, type: undefined, isCreated, isEmpty };
  });
  let plan!: LoadPlan;
  const { rows } = await readFiles(files, options, undefined, (input) => {
    const tables = existing === undefined ? [] : [{ name: "t", columns: existing }];
    const target = { input: input.tables[0], name: "t", tables };
    plan = planLoad({ ...input, isDirect }, [target], {
      mode,
      kind: "database",
      database: DATABASE,
    });
    return plan.tables;
  });
  const texts = (kind: "refusals" | "warnings" | "notes") =>
    plan[kind].map((it) => it.text).join("\n");
  const targets = plan.tables[0]?.columns.map(({ target, type }) => `${target.kind} ${type.kind}`);
  return {
    rows,
    targets,
    refusals: texts("refusals"),
    warnings: texts("warnings"),
    notes: texts("notes"),
  };
}

/** The JSON that a column of this kind gets for each cell. */
async function convert(holds: string, cells: string[], options = {}): Promise<string[]> {
  const text = `id;x\n${cells.map((cell) => `1;${cell}\n`).join("")}`;
  const setting = { options: { header: true, delimiter: ";", ...options } };
  const { rows, refusals } = await load({ "a.csv": text }, `id number, x ${holds}`, setting);
  return refusals ? [refusals] : rows.map((row) => row.replace(/^\{"id":1,"x":(.*)\}$/, "$1"));
}

Deno.test("an empty string of JSON is no number, unless nulls lists it", async () => {
  const files = { "a.jsonl": '{"x":1}\n{"x":""}\n' };
  assert.match((await load(files, "x number")).rows[1]!, /"" is not a number; .* nulls: \[""\]/);
  const { rows } = await load(files, "x number", { options: { nulls: [""] } });
  assert.deepEqual(rows, ['{"x":1}', '{"x":null}']);
});

Deno.test("a text column gets the text of the file", async () => {
  for (const cell of ["38,40", "612.345.678", "31.03.2026", "TRUE", "1.5e3", "9:30 PM"]) {
    assert.deepEqual(await convert("text", [cell, ""]), [`"${cell}"`, "null"]);
  }
  assert.deepEqual(await convert("text", ["31.03.2026"], { types: { x: "date" } }), [
    '"2026-03-31"',
  ]);
});

Deno.test("other values in a column do not leave its numbers and dates to the database", async () => {
  assert.deepEqual(await convert("number", ["1.250", "12,5", "-"]), ["1250", "12.5", '"-"']);
  const many = await convert("number", ["1.250", "a", "b", "c", "d", "12,5", "+1,5", "007"]);
  assert.deepEqual([many[0], ...many.slice(5)], ["1250", "12.5", "1.5", '"007"']);
  assert.deepEqual(
    await convert("time", ["03/04/2026", "n/a", "2026-01-02", "infinity"], { dateOrder: "dmy" }),
    ['"2026-04-03"', '"n/a"', '"2026-01-02"', '"infinity"'],
  );
  assert.deepEqual(await convert("time", ["20260314"]), ['"2026-03-14"']);
  assert.deepEqual(await convert("boolean", ["Y", "no", "2"]), ["true", "false", '"2"']);
  assert.deepEqual(await convert("json", ["[1]", "12", "[x"]), ["[1]", "12", '"[x"']);
  assert.deepEqual(await convert("list", ["[1]", "{}"]), ["[1]", '"{}"']);
  for (const cell of ["260314", "today", "3/4"]) {
    assert.match((await convert("time", [cell])).join(), /a\.csv:2: column x: .* known notation/);
  }
  assert.match((await convert("number", ["1.5"], { decimalMark: "," })).join(), /known notation/);
});

Deno.test("values that can be read in two ways are refused for a column that is not text", async () => {
  assert.match((await convert("number", ["1.250", "x"])).join(), /is not text.*set decimalMark/);
  assert.match((await convert("time", ["26/03/14"])).join(), /is not text.*set dateOrder/);
  const json = (days: string[]) => ({ "a.jsonl": days.map((it) => `{"d":"${it}"}\n`).join("") });
  const days = ["03/04/2026", "03/05/2026", "03/06/2026", "03/07/2026"];
  assert.match(
    (await load(json(days), "d time")).refusals,
    /"03\/04\/2026" can be read in two ways/,
  );
  const { rows } = await load(json([...days, "03/25/2026"]), "d time");
  assert.deepEqual([rows[0], rows[4]], ['{"d":"2026-03-04"}', '{"d":"2026-03-25"}']);
  const regions = { "a.csv": "id;d\n1;25.03.2026\n", "b.csv": "id,d\n1,03/04/2026\n" };
  assert.match((await load(regions, "id number, d time")).refusals, /can be read in two ways/);
});

Deno.test("a source with other steps after it keeps its types", async () => {
  const { rows } = await load({ "a.csv": "x\nTRUE\n" }, "x text", { isDirect: false });
  assert.deepEqual(rows, ['{"x":true}']);
});

Deno.test("only a column that a sink has created gets another type", async () => {
  const files = { "a.csv": "p,zip\n9.5,01067\n" };
  const targets = async (columns: string, mode: WriteMode) =>
    (await load(files, columns, { mode })).targets;
  const created = "p text created empty, zip number created";
  assert.deepEqual(await targets(created, "replace"), ["retyped decimal", "retyped string"]);
  assert.deepEqual(await targets(created, "append"), ["retyped decimal", "existing string"]);
  for (const columns of ["p text empty, zip number", "p text created, zip number"]) {
    assert.deepEqual(await targets(columns, "replace"), ["existing string", "existing string"]);
  }
  for (const code of ["0E0", "3.10.1", "10.0.0.1"]) {
    const codes = await load({ "a.csv": `n\n${code}\n` }, "n number created", { mode: "replace" });
    assert.deepEqual([codes.targets, codes.rows], [["retyped string"], [`{"n":"${code}"}`]]);
  }
  const gaps = await load({ "a.csv": "n\n1\nNA\n" }, "n number created", { mode: "replace" });
  assert.deepEqual(gaps.targets, ["existing string"]);
});

Deno.test("new columns are reported, and refused beside those that are meant", async () => {
  const files = { "a.csv": "id,First Name\n1,Ann\n" };
  assert.equal((await load(files, "id number")).notes, 'table t gets the column "First Name"');
  assert.match(
    (await load(files, "id number, first_name text")).refusals,
    /set snakeCase to true$/,
  );
  assert.match(
    (await load(files, "a text")).refusals,
    /^no column of the input \("id", "First Name"\)/,
  );
  assert.equal((await load(files, "ID number")).refusals, "");
  const wide = await load({ "a.csv": "a,b,c,d,e,f\n1,2,3,4,5,6\n" }, undefined);
  assert.match(wide.refusals, /would have 6 columns; the limit is 5/);
});

Deno.test("the spellings of a name are one column, unless a row has both", async () => {
  const csv = await load({ "a.csv": "Amount\n1\n", "b.csv": "amount\n2.5\n" }, undefined);
  assert.deepEqual(csv.rows, ['{"Amount":1}', '{"Amount":2.5}']);
  const mixed = await load({ "a.csv": "N\n1.50\n", "b.csv": "n\nabc\n" }, undefined);
  assert.deepEqual(mixed.rows, ['{"N":"1.50"}', '{"N":"abc"}']);
  const files = { "a.jsonl": '{"UserUPN":"a"}\n{"UserUpn":"b"}\n' };
  assert.deepEqual((await load(files, undefined)).rows, ['{"UserUPN":"a"}', '{"UserUPN":"b"}']);
  const snake = await load(files, undefined, { options: { snakeCase: true } });
  assert.deepEqual(snake.rows, ['{"user_upn":"a"}', '{"user_upn":"b"}']);
  const both = await load({ "a.jsonl": '{"a":1}\n{"a":1,"A":2}\n' }, undefined);
  assert.deepEqual(both.rows, ['{"a":1}', '{"a":1,"A":2}']);
});

Deno.test("a name that the database refuses gets one that the next run finds", async () => {
  const names = async (header: string, columns?: string) => {
    const row = header.replaceAll(/[^,]+/g, "1");
    const { rows } = await load({ "a.csv": `${header}\n${row}\n` }, columns);
    return Object.keys(JSON.parse(rows[0] ?? ""));
  };
  assert.deepEqual(await names("xmin,question_number_1"), ["xmin_", "question_num"]);
  const [first, second] = await names("question_number_1,question_number_2");
  assert.notEqual(first, second);
  assert.deepEqual(await names("question_number_2", `${first} number, ${second} number`), [second]);
});

Deno.test("an empty file among others replaces nothing", async () => {
  const files = { "a.jsonl": '{"id":1}\n', "b.jsonl": "", "c.json": "[]" };
  assert.match(
    (await load(files, undefined, { mode: "replace" })).refusals,
    /^[^,;]*b\.jsonl is empty/,
  );
  assert.match((await load(files, undefined)).warnings, /^[^,;]*b\.jsonl is empty$/);
});

Deno.test("a job reads its files in the order of their names, as one partition", async () => {
  const months = Array.from({ length: 12 }, (_, i) => 12 - i);
  const files = months.map((it) => [`2026-${String(it).padStart(2, "0")}.csv`, `m\n${it}\n`]);
  const { rows, records } = await readFiles(Object.fromEntries(files));
  assert.deepEqual(rows, months.toReversed().map((it) => `{"m":${it}}`));
  assert.ok(records.every((it, i) => it.sequence > (records[i - 1]?.sequence ?? 0n)));
});

Deno.test("a stated type converts the usual notations", async () => {
  const read = async (cells: string, type: string, options = {}) => {
    const files = { "a.csv": `x\n${cells.replaceAll(" ", "\n")}\n` };
    const { rows } = await readFiles(files, { types: { x: type }, header: true, ...options });
    return rows.map((row) => row.replaceAll(/^\{"x":"?|"?\}$/g, "")).join(" ");
  };
  assert.equal(
    await read("3/4/26 3/14/26 1/2/70 20260314 46000 2026-01-02", "date"),
    "2026-03-04 2026-03-14 1970-01-02 2026-03-14 2025-12-09 2026-01-02",
  );
  assert.equal(
    await read("2026-01-02 03/10/2026", "date", { dateOrder: "dmy" }),
    "2026-01-02 2026-10-03",
  );
  assert.equal(await read("46000.5", "local_timestamp"), "2025-12-09T12:00:00");
  assert.equal(await read("Y n off", "boolean"), "true false false");
  assert.match(await read("26/03/14", "date"), /set dateOrder/);
});

Deno.test("dateFormat comes before the other readings of a column", async () => {
  const files = { "a.csv": "day,n\n140326,140326\n010226,999999\n" };
  const { rows, declared } = await readFiles(files, { dateFormat: "%d%m%y" });
  assert.deepEqual(declared, ["day date, n int64"]);
  assert.equal(rows[1], '{"day":"2026-02-01","n":999999}');
  const json = await readFiles({ "a.jsonl": '{"at":"14.3.26 9h"}\n' }, {
    dateFormat: "%d.%m.%y %Hh",
  });
  assert.deepEqual(json.rows, ['{"at":"2026-03-14T09:00:00"}']);
});

Deno.test("a comma is no decimal mark beside decimal points", async () => {
  const { rows, warnings } = await readFiles({ "a.csv": 'a,b\n"3,7",12.50\n' });
  assert.deepEqual(rows, ['{"a":"3,7","b":12.50}']);
  assert.match(warnings.join(), /column a stays a string/);
});

Deno.test("dates with a year of two digits get a warning", async () => {
  const { warnings } = await readFiles({ "a.csv": "id,d\n1,22.02.18\n" }, { dateOrder: "dmy" });
  assert.match(warnings.join(), /"22.02.18"; if they are dates, set types or dateFormat/);
});

Deno.test("a database gets the notations that it reads in only one way", async () => {
  const dates = ["03-APR-26", "03APR2026", "2026-Apr-03"];
  assert.deepEqual(await convert("time", dates), dates.map((it) => `"${it}"`));
  assert.deepEqual(await convert("time", ["3/14/2026 10:00 EST"]), ['"2026-03-14 10:00 EST"']);
  assert.deepEqual(await convert("number", ["5.", "$1,234.50"]), ["5", '"$1,234.50"']);
  for (const cell of ["$12,50", "12,50-", "(12,50)", "$1.234"]) {
    assert.match((await convert("number", [cell], { decimalMark: "," })).join(), /known notation/);
  }
  assert.match((await convert("number", ["$12,50"])).join(), /known notation/);
});

Deno.test("the option that a first run has named corrects its column in a replace", async () => {
  const files = { "a.csv": "d,zip\n03/04/2026,10115\n" };
  const setting = { mode: "replace", options: { dateOrder: "dmy" } } as const;
  const { targets } = await load(files, "d text created, zip text created", setting);
  assert.deepEqual(targets, ["retyped date", "existing string"]);
});

Deno.test("a name with other punctuation in a later file is refused", async () => {
  const files = { "a.csv": "id,Province/State\n1,a\n", "b.csv": "id,Province_State\n2,b\n" };
  assert.match(
    (await readFiles(files)).error,
    /lacks the column "Province\/State".* but has "Province_State"; set snakeCase/,
  );
  assert.deepEqual((await readFiles(files, { snakeCase: true })).warnings, []);
  assert.deepEqual(
    (await readFiles({ "a.csv": "a_b\n1\n", "b.csv": "a_b,ab\n1,2\n" })).warnings,
    [],
  );
});
