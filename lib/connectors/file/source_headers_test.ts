import assert from "node:assert/strict";
import { openSource } from "../../engine/catalog/open_step.ts";
import { rowsOf, workbookOf } from "../../formats/xlsx/fixtures_test.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { type JobResult, readFiles } from "./fixtures_test.ts";
import { FILE_SOURCE } from "./source.ts";

/** Rows are separated by ` / `. */
function toCsv(table: string): string {
  return `${table.replaceAll(" / ", "\n")}\n`;
}

function toWorkbook(table: string): Uint8Array {
  const cellOf = (text: string) => text === "" ? null : /^[\d.]+$/.test(text) ? Number(text) : text;
  return workbookOf({ S: rowsOf(...table.split(" / ").map((row) => row.split(",").map(cellOf))) });
}

function readCsv(table: string, options = {}): Promise<JobResult> {
  return readFiles({ "a.csv": toCsv(table) }, options);
}

function readSheet(table: string, options = {}): Promise<JobResult> {
  return readFiles({ "a.xlsx": toWorkbook(table) }, options);
}

function namesOf({ rows: [first = "{}"] }: JobResult): string {
  return Object.keys(JSON.parse(first)).sort().join();
}

Deno.test("an unusual first row that has the names is the header, in CSV and in a sheet", async () => {
  const tables = [
    "country,2019,2020 / DE,83.1,83.2 / FR,67.2,67.4",
    "id,2026 / 1,5",
    "#,name / 1,Ann / 2,Bo",
    "#id,name / a,Ann / b,Bo",
    ",price / 0,1.5 / 1,2.5",
    ",,price / a,x,1.5 / a,y,2.5",
    "id,a,b / x,NA,n/a / y,1,2",
    "id,name,note,more / 1,,, / 2,,,x",
  ];
  for (const table of tables) {
    for (const read of [readCsv, readSheet]) {
      const { error, warnings, rows } = await read(table, { nulls: ["NA", "n/a"] });
      const expected = ["", [], table.split(" / ").length - 1];
      assert.deepEqual([error, warnings, rows.length], expected, table);
    }
  }
});

Deno.test("a header above columns of text is named once, since it can be data", async () => {
  const noted = ({ notes }: JobResult) => notes.filter((it) => /is read as the header/.test(it));
  for (const read of [readCsv, readSheet]) {
    assert.match(String(noted(await read("Ann,Oslo / Bo,Rome"))), /"Ann.*set header: false/);
    assert.deepEqual(noted(await read("Ann,Oslo / Bo,Rome", { header: true })), []);
    assert.deepEqual(noted(await read("name,age / Bo,4")), []);
  }
  const files = {
    "a.csv": "x,y\nAnn,Oslo\n",
    "b.csv": "x,y\nBo,Rome\n",
    "c.csv": "Cy,Bern\nDi,Riga\n",
  };
  assert.equal(noted(await readFiles(files, {})).length, 2);
});

Deno.test("a first row in doubt is refused with the option that reads the file", async () => {
  const cases: [table: string, advice: string, options: object, names: string, count: number][] = [
    ["7,7 / 8,9 / 7,7", "header: false", { header: false }, "column_1,column_2", 3],
    ["Ann,3 / Bo,4", "header: false", { header: false }, "column_1,column_2", 2],
    ["1,2,3", "header: false", { header: false }, "column_1,column_2,column_3", 1],
    ["id,t / ,(C) / a,4.5", "headerRows: 2", { headerRows: 2 }, "id,t (C)", 1],
    [
      "id,old,,new, / ,net,tax,net,tax / a,1,2,3,4",
      "headerRows: 2",
      { headerRows: 2 },
      "id,new net,new tax,old net,old tax",
      1,
    ],
    ["site,lat,lon / x,4,5 / a,b,c / 1,2,3 / 4,1,6", "skipRows: 2", { skipRows: 2 }, "a,b,c", 2],
    ["Spend,June, / who,day,sum / a,b,3", "skipRows: 1", { skipRows: 1 }, "day,sum,who", 1],
  ];
  for (const [table, advice, options, names, count] of cases) {
    for (const read of [readCsv, readSheet]) {
      assert.match((await read(table)).error, new RegExp(advice), table);
      const result = await read(table, options);
      assert.deepEqual([namesOf(result), result.rows.length], [names, count], table);
    }
  }
});

Deno.test("a clear title is skipped with a note, also without types", async () => {
  const cases: [table: string, skipRows: number, names: string][] = [
    ["Spend in June,,, / Supplier,Paid,Amount, / Tools,yes,310.00,", 1, "Amount,Paid,Supplier"],
    ["# station 4, hourly / day,mm / a,4", 1, "day,mm"],
    [`${"# note / ".repeat(9)}day,mm / a,4`, 9, "day,mm"],
    ["Run:,x,,, / By:,y,,, / ,,,, / a,b,c,d,e / 1,2,3,4,5", 3, "a,b,c,d,e"],
    ["Prices,, / country,2019,2020 / DE,1.5,2.5", 1, "2019,2020,country"],
  ];
  for (const [table, skipRows, names] of cases) {
    const untyped = await readCsv(table, { detectTypes: false });
    assert.equal(namesOf(await readCsv(table, { skipRows })), names);
    for (const result of [untyped, await readCsv(table), await readSheet(table)]) {
      assert.deepEqual([namesOf(result), result.rows.length], [names, 1], table);
      assert.match(result.notes.join(), /skipped the title/);
    }
  }
  const long = await readCsv(`${"# note / ".repeat(80)}day,mm / a,4`, {
    skipRows: 5,
    detectTypes: false,
  });
  assert.match(long.notes.join(), /the header is line 81/);
});

Deno.test("remarks beside the rows of a sheet make no header", async () => {
  for (const rest of ["", " / d,Di / e,Ed"]) {
    const result = await readSheet(`code,name / a,Ann / b,Bo / c,Cy,late,call,paid${rest}`);
    assert.equal(JSON.parse(result.rows[0] ?? "").code, "a");
  }
  const many = await readSheet("code,name / a,Ann / b,Bo / c,Cy,x,y,z / d,Di,x,y,z / e,Ed,x,y,z");
  assert.match(many.error, /skipRows: 3, else set header: true/);
});

Deno.test("a header that may be data is refused, also without types", async () => {
  const cases: [table: string, refusal: RegExp][] = [
    ["size,10,20,30 / a,4,1,7 / b,2,9,3", /has values such as "10"; set header: false/],
    ["Ann,Oslo / Bo,Oslo / Cy,Oslo", /has values such as "Oslo"/],
    ["id,name,,, / 1,Ann,x,y, / 2,Bo,x,y,", /does not name the 4 columns/],
    ["id,t / ,(C) / a,4.5", /headerRows: 2/],
  ];
  for (const [table, refusal] of cases) {
    assert.match((await readCsv(table, { detectTypes: false })).error, refusal);
    assert.equal((await readCsv(table, { header: true })).error, "");
  }
});

Deno.test("a first row of measured values is data", async () => {
  for (const read of [readCsv, readSheet]) {
    const result = await read("1,ok,0.50276 / 2,ok,0.53014 / 3,ok,0.52608");
    assert.deepEqual([namesOf(result), result.rows.length], ["column_1,column_2,column_3", 3]);
    assert.match((await read("Ann,0.50276 / Bo,0.53014 / Cy,0.52608")).error, /header: false/);
  }
});

Deno.test("the row names of R get a column", async () => {
  const rows = ['{"column_1":"x","a":1,"b":2}', '{"column_1":"y","a":3,"b":4}'];
  for (const table of ['"a","b" / "x",1,2 / "y",3,4', "a\tb / x\t1\t2 / y\t3\t4"]) {
    assert.deepEqual((await readCsv(table)).rows, rows);
  }
  const unclear = "a,b / x,1,2 / y,3,4";
  assert.match((await readCsv(unclear)).error, /\["a","b","column_3"\].*\["column_1","a","b"\]/);
  assert.deepEqual((await readCsv(unclear, { columns: ["column_1", "a", "b"] })).rows, rows);
});

Deno.test("rows that are left out are counted", async () => {
  const table = "# x / größe,n / a,1 / , / größe,n / #b,2 / , / b,2 / Total,3 / , / End";
  const { rows, notes } = await readCsv(table, { comment: "#", skipFooter: 2 });
  assert.deepEqual(rows, ['{"größe":"a","n":1}', '{"größe":"b","n":2}']);
  assert.equal(
    notes.at(-1),
    "a.csv: skipped 2 comments, 2 rows without values, 1 row that repeats the header, 2 rows of " +
      "the footer",
  );
});

Deno.test("a footer is refused, and skipFooter leaves it out of rows and types", async () => {
  const many = Array.from({ length: 30_000 }, (_, i) => `${i},1`).join(" / ");
  for (const [read, body] of [[readCsv, many], [readSheet, "1,1 / 2,1"]] as const) {
    const table = `id,n / ${body} / Total,3 / Source: us,`;
    assert.match((await read(table)).error, /footer, "Total,3"; set skipFooter: 2 /);
    const { rows, declared, warnings, notes } = await read(table, { skipFooter: 2 });
    assert.equal(rows.length, body.split(" / ").length);
    assert.deepEqual([declared, warnings], [["id int64, n int64"], []]);
    assert.match(notes.join(), /skipped 2 rows of the footer/);
  }
});

Deno.test("the end of a large file or a sheet is a footer only if it differs from the data", async () => {
  const many = Array.from({ length: 30_000 }, (_, i) => `${i},1`).join(" / ");
  for (const [read, body] of [[readCsv, many], [readSheet, "1,1 / 2,1 / 3,1"]] as const) {
    const count = body.split(" / ").length;
    const countRows = async (end: string, footer?: string): Promise<number | string> => {
      const options = { skipFooter: 1, ...footer && { footer } };
      const { rows, error } = await read(`id,n / ${body} / ${end}`, options);
      return error || rows.length;
    };
    assert.match(`${await countRows("9,9")}`, /looks like data, "9,9"/);
    assert.equal(await countRows("9,9", "optional"), count + 1);
    assert.equal(await countRows("9,9", "always"), count);
    for (const end of ["TRAILER,9", ",9"]) assert.equal(await countRows(end), count, end);
  }
});

Deno.test("quote, escape and padShortRows read other dialects", async () => {
  const cases: [rows: string, options: object, values: (string | null)[]][] = [
    ['x,"Big / y,12" / z,"c"', { quote: "none" }, ['"Big', '12"', '"c"']],
    [`x,'a,''b / c' / y,"d" / z,'e' / w,''`, { quote: "'" }, ["a,'b\nc", '"d"', "e", ""]],
    [
      String.raw`x,"a\",b" / y,c\,d\\ / z,C:\temp / w,e\ / f`,
      { escape: "backslash" },
      ['a",b', "c,d\\", "C:\\temp", "e\nf"],
    ],
    ['x,"a^"" / y,b^^', { escape: "^" }, ['a"', "b^"]],
    ["x / y,b", { padShortRows: true }, [null, "b"]],
  ];
  for (const [body, options, values] of cases) {
    const { rows, warnings } = await readCsv(`id,v / ${body}`, options);
    assert.deepEqual([rows.map((row) => JSON.parse(row).v), warnings], [values, []], body);
  }
});

Deno.test("a value in quotes that spans whole rows is refused", async () => {
  const swallowed = await readCsv('id\ttitle / 1\t"Big Day / 2\tPlain / 3\tSingle 12"');
  assert.match(swallowed.error, /look like whole rows.*set quote: none/);
  assert.match((await readCsv('id,size / 1,"12 / 2,14 / 3,15"')).error, /set quote: none/);
  assert.equal((await readCsv('id,address / 1,"Main St / Rome,Italy"')).rows.length, 1);
});

Deno.test("a row of several cells above a wider one is no clear title of a sheet", async () => {
  for (
    const table of [
      "Name,City / Ann,Oslo,late,vip / Bo,Rome,ok,new",
      "a,b,,, / ,,c,d,e,f / 1,2,3,4,5,6",
    ]
  ) {
    assert.match((await readSheet(table)).error, /set headerRows: 2/, table);
  }
  assert.equal(namesOf(await readSheet("Date:,today / a,b,c,d / 1,2,3,4")), "a,b,c,d");
});

Deno.test("headerRows takes no row of data", async () => {
  for (const read of [readCsv, readSheet]) {
    const { error } = await read("code,name / 1,Ann / 2,Bo / 3,Cy", { headerRows: 2 });
    assert.match(error, /row 2 of the header.*"1,Ann", looks like data/);
  }
});

Deno.test("a header that is likely right loses no row", async () => {
  const tables = [
    "name,score,age / Ann,absent,unknown / Bo,12,30 / Cy,14,31 / Di,15,40 / Ed,11,22",
    "country,2019,2020,2021 / AT,1995,2010,2030 / BE,1980,2001,2050",
  ];
  for (const table of tables) {
    assert.equal((await readCsv(table)).rows.length, table.split(" / ").length - 1);
  }
});

Deno.test("one column of decimal commas is not taken for two", async () => {
  assert.match((await readCsv("amount / 1,5 / 2,75 / 3,25")).error, /set delimiter: ";"/);
});

Deno.test("a tab can follow a closing quote", async () => {
  assert.deepEqual((await readCsv('a,b / "x"\t,1')).rows, ['{"a":"x","b":1}']);
});

Deno.test("the first entry of a legend is not taken for its header", async () => {
  const legend = "Data / by us / cite it / see there /  / gdp,product / pop,people / cpi,prices";
  assert.match((await readSheet(legend)).error, /row 6 of sheet "S" can be a header or data/);
  assert.equal((await readSheet(legend, { skipRows: 5, header: false })).rows.length, 3);
});

Deno.test("a node skips the title of a CSV file", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.csv`;
    await Deno.writeTextFile(path, toCsv("Prices,, / country,net,tax / DE,1.5,2.5"));
    const context = testContext({ folder });
    const run = new SourceRun(openSource(FILE_SOURCE, { path, detectTypes: true }, context));
    await run.finished;
    assert.deepEqual(run.payloads, ['{"country":"DE","net":1.5,"tax":2.5}']);
  }));
