import assert from "node:assert/strict";
import { partsOf, rowsOf, workbookOf, zipOf } from "../../formats/xlsx/fixtures_test.ts";
import { readFiles } from "./fixtures_test.ts";

const date = (serial: number): string => `<c s="1"><v>${serial}</v></c>`;
const ERROR = '<c t="e"><v>#N/A</v></c>';

Deno.test("the columns of a sheet get the types of their cells, and text stays text", async () => {
  const rows = rowsOf(
    ["Orders in March"],
    ["n", "text", "mixed", "day", "at"],
    [1, "12", 1.5, date(46_082), date(46_082)],
    [2.5, "2026-03-01", date(46_082), ERROR, date(46_082.5)],
  );
  const parts = partsOf({ S: rows }, { formats: [14] });
  const merged = parts["xl/sheet0.xml"]?.replace("</sheetData>", '$&<mergeCell ref="A4:A5"/>') ??
    "";
  const files = { "a.xlsx": zipOf({ ...parts, "xl/sheet0.xml": merged }) };
  const result = await readFiles(files);
  assert.deepEqual(result.declared, [
    "n decimal(18,1), text string, mixed string, day date, at local_timestamp(6)",
  ]);
  assert.match(result.notes[0] ?? "", /^a.xlsx: skipped the title "Orders in March"/);
  assert.match(result.notes[1] ?? "", /has merged cells, such as A4:A5/);
  assert.equal(
    result.rows[0],
    '{"n":1,"text":"12","mixed":"1.5","day":"2026-03-01","at":"2026-03-01T00:00:00"}',
  );
  assert.match(result.rows[1] ?? "", /^a.xlsx:4: sheet "S", cell D4 has the error #N\/A/);
  const { rows: [, second] } = await readFiles(files, { nulls: ["#N/A"] });
  assert.equal(
    second,
    '{"n":2.5,"text":"2026-03-01","mixed":"2026-03-01","day":null,"at":"2026-03-01T12:00:00"}',
  );
});

Deno.test("with tables, each visible sheet with a header is a table", async () => {
  const sheets = {
    One: rowsOf(["a"], [1]),
    Two: rowsOf(["b"]),
    Empty: "",
    Old: rowsOf(["c"], [2]),
  };
  const files = {
    "a.xlsx": workbookOf(sheets, { hidden: ["Old"] }),
    "single.xlsm": workbookOf({ Sheet1: rowsOf(["d"], ["x"]) }),
  };
  const { declared, records, notes } = await readFiles(files, { tables: true });
  assert.deepEqual(declared, ["One: a int64", "Two: b string", "single: d string"]);
  assert.deepEqual(records.map((it) => it.metadata?.get("table")), ["One", "single"]);
  assert.match(notes[0] ?? "", /^a.xlsx: skipped what is hidden: sheet "Old"/);
  const twice = await readFiles({ ...files, "One.csv": "a\n" }, { tables: true });
  assert.match(twice.error, /One.csv and sheet "One" of a.xlsx both become the table One/);
  const hidden = await readFiles({ "a.xlsx": files["a.xlsx"] }, { sheet: "Old" });
  assert.deepEqual(hidden.rows, ['{"c":2}']);
});

Deno.test("the name of a table does not depend on which other sheets are chosen or have data", async () => {
  const rows = rowsOf(["a"], [1]);
  const cases: [sheets: Record<string, string>, options: object, tables: string][] = [
    [{ Shop: rows, Returns: rows }, { sheet: "Returns" }, "Returns"],
    [{ Shop: rows, Returns: "" }, {}, "Shop"],
    [{ Orders: rows }, {}, "book"],
    [{ Orders: rows, Sheet2: "", Tabelle3: "" }, {}, "book"],
    [{ Sheet1: rows, Sheet2: rows }, {}, "book,Sheet2"],
    [{ Sheet1: rows, Sheet2: rows }, { sheet: "Sheet2" }, "Sheet2"],
    [{ Cover: rows, Q1: rows, Q2: rows }, { excludeSheets: ["cover"] }, "Q1,Q2"],
    [{ Cover: rows, Q1: rows, Q2: rows }, { sheets: ["Q?"], excludeSheets: ["Q1"] }, "Q2"],
  ];
  for (const [sheets, options, tables] of cases) {
    const files = { "book.xlsx": workbookOf(sheets) };
    const { records, warnings } = await readFiles(files, { tables: true, ...options });
    assert.equal(records.map((it) => it.metadata?.get("table")).join(), tables);
    assert.equal(/"Returns" is blank, so its table/.test(warnings.join()), sheets.Returns === "");
  }
  const month = workbookOf({ Cover: rows, Data: rows });
  const months = { "jan.xlsx": month, "feb.xlsx": month, "mar.xlsx": month };
  const { records } = await readFiles(months, { tables: true, sheet: "Data" });
  assert.equal(records.map((it) => it.metadata?.get("table")).sort().join(), "feb,jan,mar");
});

Deno.test("sheets that share a column can be one table", async () => {
  const sheets = {
    Cover: rowsOf(["Sales"], ["By us"]),
    Jan: rowsOf(["a"], [1]),
    Feb: rowsOf(["a"], [2]),
  };
  const files = { "a.xlsx": workbookOf(sheets) };
  const refused = await readFiles(files, { sheets: ["*"] });
  assert.match(refused.error, /sheet "Cover" shares no column with "Jan", "Feb"/);
  const { rows } = await readFiles(files, { sheets: ["*"], excludeSheets: ["Cover"] });
  assert.deepEqual(rows, ['{"a":1}', '{"a":2}']);
});

Deno.test("a hidden sheet is named also without an option for types", async () => {
  const sheets = { One: rowsOf(["a"], [1]), Old: rowsOf(["c"], [2]) };
  const files = { "a.xlsx": workbookOf(sheets, { hidden: ["Old"] }) };
  const { warnings } = await readFiles(files, { detectTypes: false });
  assert.match(warnings.join(), /a.xlsx: skipped what is hidden: sheet "Old"/);
  assert.deepEqual((await readFiles(files, { detectTypes: false, sheet: "One" })).warnings, []);
});
