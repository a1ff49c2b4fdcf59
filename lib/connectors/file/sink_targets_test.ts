import assert from "node:assert/strict";
import { assertMode } from "../../../tests/support/file_modes.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import { call, record, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { openStep } from "../../engine/catalog/mod.ts";
import { type FullContext, StageNotices, StepUnavailableError } from "../../steps/mod.ts";
import { checkOptions } from "../../steps/options/parse_options.ts";
import { FILE_SINK } from "./sink.ts";
import { FILE_LIMITS } from "./limits.ts";

/** With a new sink, as after a restart. */
async function write(
  context: FullContext,
  options: object,
  ...payloads: unknown[]
): Promise<string[]> {
  const sink = openStep(FILE_SINK, options, context);
  try {
    return await call(sink, payloads.map((payload) => record(payload)));
  } finally {
    await sink.close();
  }
}

const namesIn = async (folder: string) =>
  (await Array.fromAsync(Deno.readDir(folder))).map(({ name }) => name).sort();

Deno.test("CSV has one header, which gets the fields of later records", () =>
  withFolder(async (folder) => {
    const [context, options] = [testContext({ folder }), {
      path: `${folder}/a.csv`,
      format: "csv",
      escapeFormulas: true,
    }];
    await write(context, options, '{"id":1.50,"=t":"a,\\"b\\"\\n"}', { l: [1, 2], id: null });
    assert.deepEqual(await write(context, options, { l: true, "=t": "x" }, { other: 1 }, "[1]"), [
      "done",
      "done",
      "the payload is not a JSON object",
    ]);
    assert.equal(
      await Deno.readTextFile(options.path),
      `id,'=t,l,other\n1.50,"a,""b""\n",,\n,,"[1,2]",\n,x,true,\n,,,1\n`,
    );
    await assert.rejects(
      write(context, { ...options, columns: ["id"] }, {}),
      /differs from columns/,
    );
  }));

Deno.test("CSV text that a spreadsheet would run gets a quote, unless that is turned off", () =>
  withFolder(async (folder) => {
    const values = ["=1+1", "+49 170", "@a", "\tx", "-2+3", "-5.5", -5, "a;=1", null];
    const payloads = values.map((v) => ({ a: { v }, other: 1 }));
    for (const escapeFormulas of [true, false]) {
      const options = {
        path: `${folder}/${escapeFormulas}`,
        format: "csv",
        columns: ["a.v"],
        escapeFormulas,
        quoteEmpty: false,
      };
      await write(testContext({ folder }), options, ...payloads);
      const escaped = `a.v\n'=1+1\n+49 170\n@a\n"\tx"\n'-2+3\n-5.5\n-5\n"a;=1"\n""\n`;
      assert.equal(
        await Deno.readTextFile(options.path),
        escapeFormulas ? escaped : escaped.replaceAll("'", ""),
      );
    }
  }));

Deno.test("each rotated CSV file has a header", () =>
  withFolder(async (folder) => {
    const options = { path: `${folder}/a.csv`, format: "csv", delimiter: "tab", maxBytes: 10 };
    for (const a of [1, 2]) await write(testContext({ folder }), options, { a, b: 0 });
    const texts = await Promise.all(
      (await namesIn(folder)).map((it) => Deno.readTextFile(`${folder}/${it}`)),
    );
    assert.deepEqual(texts, ["a\tb\n1\t0\n", "a\tb\n2\t0\n"]);
  }));

Deno.test("an incomplete last CSV row is removed, and a complete one stays", () =>
  withFolder(async (folder) => {
    const cases = [['1,"x\ny', ""], ["1", ""], ['1,5" disk', '1,5" disk\r\n'], [
      '1,"x\n""y"',
      '1,"x\n""y"\r\n',
    ]];
    for (const [i, [end, kept]] of cases.entries()) {
      const path = `${folder}/${i}.csv`;
      await Deno.writeTextFile(path, `\ufeffa,b\r\n${end}`);
      await write(testContext({ folder }), { path, format: "csv" }, { b: 3, a: 2 });
      assert.equal((await Deno.readTextFile(path)).replace("\ufeff", ""), `a,b\r\n${kept}2,3\r\n`);
    }
  }));

Deno.test("a value in a path is one name; others cost only their record", () =>
  withFolder(async (folder) => {
    const values = ["de", "../x", "..", "a\\b", "a\0", "é".repeat(200), "data", "Ö 1", "de"];
    const path = `${folder}/\${record.json.c}/a.jsonl`;
    const results = await write(testContext({ folder }), { path }, ...values.map((c) => ({ c })));
    assert.deepEqual(results.map((it) => Number(it === "done")).join(""), "100000011");
    assert.match(results[1] ?? "", /^\$\{record.json.c\} is "..\/x", which is not one name/);
    assert.match(results[6] ?? "", /is in the data directory/);
    assert.deepEqual(await namesIn(folder), ["de", "Ö 1"]);
    assert.equal(await Deno.readTextFile(`${folder}/de/a.jsonl`), '{"c":"de"}\n{"c":"de"}\n');
    await assert.rejects(write(testContext(), { path }, { c: "de" }), StepUnavailableError);
  }));

Deno.test("more files than a sink keeps track of are all written, with a warning", () =>
  withFolder(async (folder) => {
    const status = new StageNotices(systemClock);
    const options = { path: `${folder}/\${record.json.n}`, format: "csv" };
    const sink = openStep(FILE_SINK, options, testContext({ folder, status }));
    const records = Array.from({ length: STEP_LIMITS.openTargets + 20 }, (_, n) => record({ n }));
    await Promise.all([call(sink, records), call(sink, records)]).finally(() => sink.close());
    for (const n of records.keys()) {
      assert.equal(await Deno.readTextFile(`${folder}/${n}`), `n\n${n}\n${n}\n`);
    }
    assert.match(status.warnings.join(), /more than 256 files/);
  }));

Deno.test("a stored path with an invalid expression is written as it is", () =>
  withFolder(async (folder) => {
    const path = `${folder}/\${DAY}.jsonl`;
    assert.equal(checkOptions(FILE_SINK, { path })[0]?.severity, "error");
    await write(testContext({ folder }), { path }, {});
    assert.deepEqual(await namesIn(folder), ["${DAY}.jsonl"]);
  }));

Deno.test("a file that gets new columns keeps its rows, line ends and permissions", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.csv`;
    // The first row ends where the first part that is read does.
    const long = "x".repeat(256 * 1024 - 9);
    await Deno.writeTextFile(path, `a;b\r\n${long};"1"\r\n"p\r\n;q";2\r\n`, { mode: 0o640 });
    const options = { path, format: "csv", delimiter: ";", escapeFormulas: true };
    await write(testContext({ folder }), options, { "c;d": 3 }, { a: 4, "=e": 5 });
    assert.equal(
      await Deno.readTextFile(path),
      `a;b;"c;d";'=e\r\n${long};"1";;\r\n"p\r\n;q";2;;\r\n;;3;\r\n4;;;5\r\n`,
    );
    assert.deepEqual(await namesIn(folder), ["a.csv"]);
    await assertMode(path, 0o640);
  }));

Deno.test("a file that is too large to get a new column is rotated, and stays", () =>
  withFolder(async (folder) => {
    const [path, status] = [`${folder}/a.csv`, new StageNotices(systemClock)];
    await Deno.writeTextFile(path, "a,b\n");
    await Deno.truncate(path, FILE_LIMITS.csvRewriteBytes);
    await Deno.writeTextFile(path, "\n", { append: true });
    await write(testContext({ folder, status }), { path, format: "csv", keep: 0 }, { c: 1, b: 2 });
    assert.equal(await Deno.readTextFile(path), "a,b,c\n,2,1\n");
    assert.equal((await namesIn(folder)).length, 2);
    assert.match(status.warnings.join(), /too large to get the column "c"/);
  }));

Deno.test("a record that needs more columns than the limit is a dead letter", () =>
  withFolder(async (folder) => {
    const names = Array.from({ length: STEP_LIMITS.csvColumns }, (_, i) => [`c${i}`, 1]);
    const options = { path: `${folder}/a.csv`, format: "csv" };
    const payloads = [Object.fromEntries(names), { other: 1 }, { c1: 2 }];
    const results = await write(testContext({ folder }), options, ...payloads);
    assert.match(results.join(), /^done,the file would have 16385 columns.*,done$/);
  }));

Deno.test("a column that no record has causes a warning until one has it, and a similar field is a dead letter", () =>
  withFolder(async (folder) => {
    const status = new StageNotices(systemClock);
    const options = { path: `${folder}/a.csv`, format: "csv", columns: ["id", "emial", "a.b"] };
    const sink = openStep(FILE_SINK, options, testContext({ folder, status }));
    const results = await call(sink, [
      record({ id: null, email: "x" }),
      record({ id: 1, a: { b: 1 } }),
    ]);
    assert.match(JSON.stringify(results), /emial was in no record so far, and this one has email/);
    assert.match(status.warnings.join("\n"), /^the field emial was in no record.*email\?$/);
    await call(sink, [record({ emial: "x" })]).finally(() => sink.close());
    assert.deepEqual(status.warnings, []);
  }));

Deno.test("slashes that are written in an expression make folders, and lead nowhere else", () =>
  withFolder(async (folder) => {
    const context = testContext({ folder });
    const byDay = { path: `${folder}/\${formatTime(record.json.t, "%Y/%m/%d")}.jsonl` };
    assert.deepEqual(await write(context, byDay, { t: "2026-12-17T10:00:00Z" }), ["done"]);
    assert.deepEqual(await namesIn(`${folder}/2026/12`), ["17.jsonl"]);
    const joined = { path: `${folder}/\${record.json.a + "/" + record.json.b}` };
    const values = [["x", "y"], ["x/z", "y"], ["x", ".."], ["..", "y"], ["", "y"], ["x", ""]];
    const results = await write(context, joined, ...values.map(([a, b]) => ({ a, b })));
    assert.equal(results.map((it) => Number(it === "done")).join(""), "100000");
  }));

Deno.test("a file with another header costs only its records", () =>
  withFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/xx`, "other\n");
    const options = { path: `${folder}/\${record.json.v}`, format: "csv", columns: ["v"] };
    const send = (...values: string[]) =>
      write(testContext({ folder }), options, ...values.map((v) => ({ v })));
    await assert.rejects(send("xx", "xx"), /differs from columns/);
    assert.match((await send("xx", "eu", "xx")).join("\n"), /from columns.*\ndone\n.*from columns/);
    assert.match((await send("eu", "xx", "eu")).join("\n"), /^done\n.*from columns.*\ndone$/);
  }));

Deno.test("a path that is meant as standard output, or names a format that is not written, is refused", () => {
  const check = (options: object) =>
    checkOptions(FILE_SINK, options).map((it) => `${it.severity}: ${it.message}`).join();
  assert.match(check({ path: "-" }), /^error: .*stdout: \{\}/);
  assert.match(check({ path: "/dev/stdout" }), /^error: .*stdout: \{\}/);
  assert.match(check({ path: "a.avro" }), /^error: ends with .avro/);
  assert.match(
    `${FILE_SINK.whyJobOnly?.({ path: "a.xlsx" })}`,
    /^a workbook cannot be appended to/,
  );
  assert.equal(
    check({ path: "./-" }) + check({ path: "a.tsv", format: "csv", delimiter: "," }),
    "",
  );
});

Deno.test("a line that a crash has cut within its last value is removed, with a warning", () =>
  withFolder(async (folder) => {
    for (const format of ["csv", "jsonl"]) {
      const path = `${folder}/out.${format}`;
      const added = format === "csv" ? "2,3\n" : '{"a":2,"b":3}\n';
      for (const size of [4_096, 4_000]) {
        const status = new StageNotices(systemClock);
        const whole = `${"a,b\n1,".padEnd(size - 5, "x")}\n`;
        await Deno.writeTextFile(path, `${whole}7,12`);
        await write(testContext({ folder, status }), { path, format }, { a: 2, b: 3 });
        const isCut = size === 4_096;
        assert.equal(await Deno.readTextFile(path), whole + (isCut ? "" : "7,12\n") + added);
        assert.match(status.warnings.join(), isCut ? /"7,12".*was removed/ : /"7,12".*line stays/);
      }
    }
  }));

Deno.test("no row is appended to a quoted value that was cut at its line break", () =>
  withFolder(async (folder) => {
    const path = `${folder}/out.csv`;
    const cut = '7,"one\n';
    for (const size of [4_096, 4_000]) {
      const status = new StageNotices(systemClock);
      const whole = `${"a,b\n1,".padEnd(size - cut.length - 1, "x")}\n`;
      await Deno.writeTextFile(path, whole + cut);
      await write(testContext({ folder, status }), { path, format: "csv" }, { a: 2, b: 3 });
      const isCut = size === 4_096;
      assert.equal(await Deno.readTextFile(path), `${whole}${isCut ? "" : `${cut}"\n`}2,3\n`);
      assert.match(status.warnings.join(), isCut ? /row was removed/ : /quote was closed/);
    }
  }));
