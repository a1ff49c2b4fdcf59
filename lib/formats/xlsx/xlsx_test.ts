import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemClock, systemTimers } from "../../base/system.ts";
import { Slices } from "../../steps/in_slices.ts";
import type { FileRecord } from "../input.ts";
import { readBodyRecords } from "../body.ts";
import { fileOf } from "../input.ts";
import { openReader } from "../record_reader.ts";
import { openXlsx } from "./read.ts";
import { partsOf, rowsOf, workbookOf, type WorkbookOptions, zipOf } from "./fixtures_test.ts";

/** Payloads, and dead letters as `LINE: ERROR`. */
async function read(bytes: Buffer, options: object = {}): Promise<string[]> {
  const records: FileRecord[] = [];
  const slices = new Slices({ clock: systemClock, timers: systemTimers });
  await readBodyRecords(
    bytes,
    { skipRows: 0, ...options },
    1_000_000,
    slices,
    (it) => records.push(it),
  );
  return records.map(({ payload, error, line }) => error ? `${line}: ${error}` : `${payload}`);
}

async function readCell(cell: string, options?: WorkbookOptions): Promise<string | undefined> {
  const [row] = await read(workbookOf({ S: rowsOf(["x"], [cell]) }, options));
  return row?.replace(/^\{"x":(.*)\}$/, "$1");
}

Deno.test("the format of a cell decides what its number is", async () => {
  const cases: [format: number | string, value: string, json: string, in1904?: string][] = [
    [14, "46082", '"2026-03-01"', '"2030-03-02"'],
    [14, "1", '"1900-01-01"', '"1904-01-02"'],
    [14, "59", '"1900-02-28"'],
    [14, "60", '"1900-02-29"'],
    [14, "61", '"1900-03-01"'],
    [14, "-1", '"1899-12-29"', '"1903-12-31"'],
    [14, "0", "0", '"1904-01-01"'],
    [14, "20260301", "20260301"],
    ["dd.mm.yyyy", "46082.5", '"2026-03-01T12:00:00"'],
    [22, "46082.999999999993", '"2026-03-02T00:00:00"'],
    [21, "0.52425925925925926", '"12:34:56"', '"12:34:56"'],
    ["mm:ss.0", "1.7361111111111111E-5", '"00:00:01.5"'],
    ["yyyy-mm-dd hh:mm:ss.000000", "46085.5", '"2026-03-04T12:00:00"'],
    ["[h]:mm:ss.000000", "1.5", '"36:00:00"'],
    ["[h]:mm", "1.5", '"36:00:00"'],
    [46, "-0.25", '"-06:00:00"'],
    ["00000", "1067", '"01067"'],
    ["000\\-00", "1067", '"010-67"'],
    ["0.00 &quot;days&quot;", "1.005", "1.005"],
    ["#,##0", "1234", "1234"],
    ["00%", "1", "1"],
    [0, "1.1000000000000001", "1.1"],
    [0, "0.30000000000000004", "0.3"],
    [0, "1767225600.000001", "1767225600.000001"],
    [0, "99999999999999.98", "99999999999999.98"],
    [0, "0.33333333333333331", "0.3333333333333333"],
    [0, "9007199254740993", "9007199254740993"],
  ];
  for (const [format, value, json, in1904] of cases) {
    const cell = `<c s="1"><v>${value}</v></c>`;
    assert.equal(await readCell(cell, { formats: [format] }), json, `${format} ${value}`);
    const settings = '<workbookPr date1904="true"/>';
    if (in1904) assert.equal(await readCell(cell, { formats: [format], settings }), in1904);
  }
});

Deno.test("strings, formulas and errors give what the cell holds, or a dead letter", async () => {
  const strings = [
    '<r><t>a</t></r> <r><t xml:space="preserve"> </t></r><r><t>b</t></r><rPh><t>no</t></rPh>',
    "<t>a_x000D_\r\n_x005F_x000D_ &amp;lt; &#x1F600;</t>",
  ];
  const cases = {
    '<c t="s"><v>0</v></c>': '"a b"',
    '<c t="s" s="1"><v>1</v></c>': '"a\\r\\n_x000D_ &lt; 😀"',
    '<c t="inlineStr"><is><t><![CDATA[<1>]]></t></is></c>': '"<1>"',
    '<c t="b"><v>0</v></c>': "false",
    '<c t="d" s="1"><v>2026-03-01T00:00:00</v></c>': '"2026-03-01"',
    '<c t="d"><v>2026-03-01T11:59:59.9999999999984</v></c>': '"2026-03-01T12:00:00"',
    '<c t="d"><v>12:30:00</v></c>': '"12:30:00"',
    '<c t="d"><v>PT36H30M0S</v></c>': '"36:30:00"',
    '<c t="d"><v>-P1DT0.5S</v></c>': '"-24:00:00.5"',
    "<c><f>1-1</f><v>0</v></c>": "0",
    '<c t="str"><f>A1</f><v>007</v></c>': '"007"',
    '<c t="str"><f>""</f><v></v></c>': undefined,
  };
  for (const [cell, json] of Object.entries(cases)) {
    assert.equal(await readCell(cell, { strings, formats: [14] }), json);
  }
  const missing = /^2: sheet "S", cell A2 has a formula without a stored value/;
  assert.match(await readCell("<c><f>1+1</f><v/></c>") ?? "", missing);
  const settings = '<calcPr fullCalcOnLoad="1"/>';
  assert.match(await readCell("<c><f>1+1</f><v>0</v></c>", { settings }) ?? "", missing);
  const error = await readCell('<c t="e"><v>#DIV/0!</v></c>');
  assert.match(error ?? "", /^2: sheet "S", cell A2 has the error #DIV\/0!/);
});

Deno.test("sparse rows, margins and prefixed strict XML give the same rows", async () => {
  const cell = (at: string, value: number) => `<c r="${at}"><v>${value}</v></c>`;
  const parts = partsOf({
    S: `<row r="3"><c r="B3" t="str"><v>a</v></c><c r="D3" t="str"><v>a</v></c></row>` +
      `<row r="5"><c r="A5" s="0"/>${cell("D5", 1)}</row><row r="6"/>` +
      `<row r="9">${cell("B9", 2)}${cell("AA9", 3)}</row>`,
  });
  const expected = [
    '{"a":null,"column_2":null,"a_2":1}',
    '{"a":2,"column_2":null,"a_2":null,"column_26":3}',
  ];
  assert.deepEqual(await read(zipOf(parts)), expected);
  const strict = Object.entries(parts).map(([name, xml]) => [
    name,
    xml.replaceAll(/<(\/?)/g, "<$1x:")
      .replaceAll(
        "schemas.openxmlformats.org/officeDocument/2006",
        "purl.oclc.org/ooxml/officeDocument",
      ),
  ]);
  assert.deepEqual(await read(zipOf(Object.fromEntries(strict))), expected);
});

Deno.test("skipRows, header, columns and sheet choose what is read", async () => {
  const titled = workbookOf({ S: rowsOf(["Report"], [], ["a", "b"], [1, 2]), Empty: "" });
  assert.deepEqual(await read(titled), ['{"a":1,"b":2}']);
  assert.deepEqual(await read(titled, { skipRows: 2 }), ['{"a":1,"b":2}']);
  assert.deepEqual(await read(titled, { skipRows: 3, header: false }), [
    '{"column_1":1,"column_2":2}',
  ]);
  assert.deepEqual(await read(titled, { skipRows: 3, columns: ["x", "y"] }), ['{"x":1,"y":2}']);
  assert.match(`${await read(titled, { skipRows: 3, columns: ["x"] })}`, /cell B4 is outside/);
  const several = workbookOf({ One: rowsOf(["a"], [1]), Two: rowsOf(["b"], [2]) });
  await assert.rejects(read(several), /the sheets "One", "Two"; choose one with sheet/);
  assert.deepEqual(await read(several, { sheet: "two" }), ['{"b":2}']);
  await assert.rejects(read(several, { sheet: "Three" }), /not have the sheet "Three", only "One"/);
});

Deno.test("a position within a sheet continues at its row", async () => {
  const rows = Array.from({ length: 20_000 }, (_, i) => [i]);
  const file = fileOf(workbookOf({ S: rowsOf(["n"], ...rows) }));
  const reader = await openReader(file, { name: "", skipRows: 0 });
  assert.ok((await reader.read("final")).length < rows.length);
  await reader.skipTo(19_999);
  const rest = Array.from(await reader.read("final"), (it) => `${it.line} ${it.payload}`);
  assert.deepEqual(rest, ['20001 {"n":19999}']);
});

Deno.test("what is no readable workbook is refused with the remedy", async () => {
  const parts = partsOf({ S: rowsOf(["a"], [1]) });
  const whole = zipOf(parts);
  const compound = (name: string) =>
    Buffer.concat([
      Buffer.from("d0cf11e0", "hex"),
      Buffer.alloc(508),
      Buffer.from(name, "utf16le"),
    ]);
  const sheet = (xml: string) => zipOf({ ...parts, "xl/sheet0.xml": xml });
  const stating = (size: number) => {
    const bytes = Buffer.from(whole);
    bytes.writeUint32LE(size, bytes.lastIndexOf("PK\x01\x02") + 24);
    return bytes;
  };
  const cases: [Buffer, RegExp][] = [
    [compound("EncryptedPackage"), /encrypted workbook; save it without a password/],
    [compound("Workbook"), /old format .xls.*save it as .xlsx/],
    [zipOf({ "content.xml": "" }), /\.ods; save it as/],
    [
      zipOf({ "_rels/.rels": `${parts["_rels/.rels"]}`.replace("book.xml", "book.bin") }),
      /\.xlsb; save/,
    ],
    [zipOf({ "a.csv": "a" }), /zip archive, but no Excel workbook; unpack it/],
    [Buffer.from("a,b\n"), /not an Excel workbook.*set format/],
    [whole.subarray(0, -30), /whose end is missing or damaged/],
    [sheet("<worksheet><sheetData><row>"), /not a complete Excel workbook/],
    [stating(STEP_LIMITS.workbookFreeBytes + 1), /unpacks to 16777217 bytes .* the limit is/],
    [stating(10), /larger than it states/],
    [zipOf({ ...parts, "xl/strings.xml": " ".repeat(1_000_001) }), /the limit is 1000000/],
  ];
  for (const [bytes, message] of cases) {
    await assert.rejects(read(bytes, { format: "xlsx" }), message);
  }
  assert.deepEqual(await read(stating(STEP_LIMITS.workbookFreeBytes)), ['{"a":1}']);
});

Deno.test("a data model gets a warning, since it is not read", async () => {
  const parts = partsOf({ Cover: rowsOf(["note"], ["see the pivot table"]) });
  const warningsOf = async (more: Record<string, string>): Promise<string[]> => {
    const warnings: string[] = [];
    const notices = {
      onWarning: (code: string, { text }: { text: string }) => warnings.push(`${code}: ${text}`),
      onNote() {},
      onError() {},
    };
    await openXlsx(fileOf(zipOf({ ...parts, ...more })), { notices });
    return warnings;
  };
  const expected = /^input_left_out: has a data model \(Power Pivot\), which is not read/;
  assert.match((await warningsOf({ "xl/model/item.data": "" })).join(), expected);
  const relations = "xl/_rels/workbook.xml.rels";
  const relation = '<Relationship Id="m" Type="x/powerPivotData" Target="other.data"/>';
  const moved = {
    [relations]: `${parts[relations]}`.replace("</", `${relation}</`),
    "xl/other.data": "",
  };
  assert.match((await warningsOf(moved)).join(), expected);
  assert.deepEqual(await warningsOf({}), []);
});
