// The same files with default options: as `copy` reads them, in a job without types, and on a node.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { STEP_LIMITS } from "../../base/mod.ts";
import { systemClock } from "../../base/system.ts";
import { until } from "../../../tests/support/until.ts";
import { openSource } from "../../engine/catalog/open_step.ts";
import { SourceRun, testContext, withFolder } from "../../steps/fixtures_test.ts";
import { StageNotices } from "../../steps/stage_notices.ts";
import { ON_NODE, type ResumePoint } from "../../steps/step.ts";
import { readFiles } from "./fixtures_test.ts";
import { FILE_SOURCE } from "./source.ts";

type Files = Readonly<Record<string, string | Uint8Array>>;
/** `rows`: the values of each record with bars between them, or `dead` and the error. */
type Outcome = { readonly rows: string[]; readonly error: string };

function toRow(text: string): string {
  if (!text.startsWith("{")) return `dead ${text.replace(/^.*?:\d+: /, "")}`;
  return Object.values(JSON.parse(text)).join("|");
}

async function readInJob(files: Files, options: object): Promise<Outcome> {
  const { rows, error, warnings } = await readFiles(files, options);
  assert.deepEqual(warnings.filter((it) => !/stays a string/.test(it)), []);
  return { rows: rows.map(toRow), error };
}

async function readOnNode(files: Files, options: object): Promise<Outcome> {
  const rows: string[] = [];
  let error = "";
  await withFolder(async (folder) => {
    for (const [name, content] of Object.entries(files)) {
      await Deno.writeFile(`${folder}/${name}`, Buffer.from(content));
      // An old file counts as complete.
      await Deno.utime(`${folder}/${name}`, 1, 1);
    }
    const status = new StageNotices(systemClock);
    const context = testContext({ folder, status, mode: ON_NODE });
    const source = openSource(FILE_SOURCE, { path: `${folder}/*`, ...options }, context);
    for (const partition of await source.partitions(new AbortController().signal)) {
      status.partitions = [partition];
      const run = new SourceRun(source, { partition });
      await until(
        "the end of the file",
        () => status.isFinished || status.wait || run.error || undefined,
      );
      error ||= status.wait?.reason ?? "";
      await run.stop().catch(() => {});
      rows.push(...run.payloads.map((it, i) => toRow(run.records[i]?.error ?? it)));
    }
  });
  return { rows, error };
}

const WAYS: Readonly<Record<string, (files: Files, options?: object) => Promise<Outcome>>> = {
  "with types": (files, options) => readInJob(files, { ...options }),
  "without types": (files, options) => readInJob(files, { detectTypes: undefined, ...options }),
  "on a node": (files, options) => readOnNode(files, { ...options }),
};

const MANY_ROWS = `${`7\t${"x".repeat(200)}\n`.repeat(2_000)}`;

const READ: readonly [name: string, text: string, rows: readonly string[]][] = [
  [
    "a.csv",
    "Export\nid;name;address\n1;Ada;Main St 4, Oslo\n2;Bo;Mill; Lane 7, Bern\n3;Cy;Dock 1, Cork\n",
    ["1|Ada|Main St 4, Oslo", "dead the row has 4 values for 3 columns", "3|Cy|Dock 1, Cork"],
  ],
  [
    "a.csv",
    "Export, March\nid|name|city\n1 Ada Oslo, NO\n2|Bo|Bern, CH\n3|Cy|Cork, IE\n",
    ["dead the row has 1 value for 3 columns", "2|Bo|Bern, CH", "3|Cy|Cork, IE"],
  ],
  [
    "a.tsv",
    "Export\nname\tcity\nAda\tOslo, NO\nBo\tBern, CH\nCy\tCork,\tIE\n",
    ["Ada|Oslo, NO", "Bo|Bern, CH", "dead the row has 3 values for 2 columns"],
  ],
  [
    "a.tsv",
    'id\ttitle\n1\t"Heroes" live\n2\t"Quoted whole"\n3\t12" single\n',
    ['1|"Heroes" live', '2|"Quoted whole"', '3|12" single'],
  ],
  ["a.tsv", 'id\ttitle\n1\t"Open\n2\tPlain\n', ['1|"Open', "2|Plain"]],
  ["a.tab", 'id\ttitle\n1\t"a ""b"""\n2\t"c\nd"\n3\t"e"\n', ['1|a "b"', "2|c\nd", "3|e"]],
  ["a.csv", "id,who,price\n,,$\n1,Ann,2\n2,Bo,3\n", ["1|Ann|2", "2|Bo|3"]],
  ["a.jsonl", '[{"id":1},{"id":2}]\n', ["1", "2"]],
  ["a.csv", "sex,n\nM,1\nTotal,1\nF,2\nTotal,2\n", ["M|1", "Total|1", "F|2", "Total|2"]],
  ["a.csv", "firm,land,n\nBP,UK,1\nTotal,France,5\n", ["BP|UK|1", "Total|France|5"]],
  ["a.csv", "film,n\nUp,2\nIt,3\nTotal Recall,4\n", ["Up|2", "It|3", "Total Recall|4"]],
  ["a.csv", "<DATE>,<OPEN>\na,1\n", ["a|1"]],
];

const REFUSED: readonly [files: Files, refusal: RegExp, options?: object, rows?: string[]][] = [
  [{ "a.csv": "who,n\nAnn,10\nBob,20\nTotal,30\n" }, /skipFooter: 1/, { skipFooter: 1 }, [
    "Ann|10",
    "Bob|20",
  ]],
  [{ "a.csv": "who,n\nAnn,1\nBob,2\nTotal sales,3" }, /skipFooter: 1/, { skipFooter: 0 }, [
    "Ann|1",
    "Bob|2",
    "Total sales|3",
  ]],
  [{ "a.csv": "who,n\nA,1\nB,4\nC,2\nD,8\n,15\n" }, /skipFooter: 1/],
  [{ "a.csv": 'who,in,n\nA,USD,"$1,000.00"\nB,USD,$30.00\nTotal,USD,"$1,030.00"\n' }, /skipFooter/],
  [{ "a.csv": "wer;n\nA;40,5\nB;2\nGesamtergebnis;42,5\n" }, /skipFooter: 1/],
  [{ "a.csv": "who\nAnn\nBob\n(2 rows)\n" }, /skipFooter: 1/],
  [{ "a.csv": "1,Ann\n2,Bob\n" }, /header: false/, { header: false }, ["1|Ann", "2|Bob"]],
  [{ "a.tsv": 'id\tsize\n1\t"12\n2\tx\n3\t15"\n' }, /quote: none/, { quote: "none" }, [
    '1|"12',
    "2|x",
    '3|15"',
  ]],
  [{ "a.csv": "<html>expired</html>" }, /is HTML/],
  [{ "a.csv": "\n<!DOCTYPE html>\n<html>\n<p>Gone</p>\n</html>\n" }, /is HTML/],
  [{ "a.csv": "<h1>Not Found</h1>\n" }, /is HTML/],
];

for (const [way, read] of Object.entries(WAYS)) {
  Deno.test(`a file that says how it is meant is read so, ${way}`, async () => {
    for (const [name, text, rows] of READ) {
      assert.deepEqual(await read({ [name]: text }), { rows, error: "" }, text);
    }
  });

  Deno.test(`an ambiguous file gives no record until an option decides, ${way}`, async () => {
    for (const [files, refusal, options, rows] of REFUSED) {
      const refused = await read(files);
      assert.match(refused.error, refusal);
      assert.deepEqual(refused.rows, []);
      if (options) assert.deepEqual(await read(files, options), { rows, error: "" });
    }
  });

  Deno.test(`skipFooter drops a row that looks like data only on purpose, ${way}`, async () => {
    const bare = { "b.csv": "who,n\nCy,3\nDi,4\n" };
    const refused = await read(bare, { skipFooter: 1 });
    assert.match(refused.error, /looks like data, "Di,4"; set footer: optional .* footer: always/);
    assert.deepEqual(refused.rows, []);
    const files = {
      "a.csv": "who,n\nAnn,1\nBob,2\nTotal,3\n",
      ...bare,
      "c.csv": "who,n\nEd,5",
      "d.csv": "who,n\n",
    };
    for (const skipFooter of [1, 2]) {
      const { rows, error } = await read(files, { skipFooter, footer: "optional" });
      assert.deepEqual([rows.sort().join(), error], ["Ann|1,Bob|2,Cy|3,Di|4,Ed|5", ""]);
    }
    const always = await read(bare, { skipFooter: 1, footer: "always" });
    assert.deepEqual(always, { rows: ["Cy|3"], error: "" });
  });

  Deno.test(`a file that lacks a column of all earlier ones is refused, ${way}`, async () => {
    const files = { "part-2.csv": "id,price\n1,9\n", "part-10.csv": "id,cost\n1,11\n" };
    const { rows, error } = await read(files);
    assert.match(error, /part-10.csv: it lacks the column "price".*allowMissingColumns: true/);
    assert.ok(!rows.includes("1|11"));
    assert.equal((await read(files, { allowMissingColumns: true })).error, "");
    const sparse = { "a.jsonl": '{"id":1,"n":2}\n', "b.jsonl": '{"id":2}\n' };
    assert.equal((await read(sparse)).error, "");
  });

  Deno.test(`the end of a large file decides on its quotes and its footer, ${way}`, async () => {
    const text = `id\ttitle\n1\t"Whole"\n${MANY_ROWS}2\t"Heroes" live\n`;
    for (const files of [{ "a.tsv": text }, { "a.tsv.gz": gzipSync(text, { level: 0 }) }]) {
      const { rows } = await read(files);
      assert.deepEqual([rows[0], rows.at(-1)], ['1|"Whole"', '2|"Heroes" live']);
    }
    const { rows, error } = await read({
      "a.tsv": `id\ttitle\n1\t"Whole"\n${MANY_ROWS}Total\t9\n`,
    });
    assert.match(error, /skipFooter: 1/);
    assert.ok(rows.every((it) => it === "1|Whole" || it.startsWith("7|")));
  });

  Deno.test(`the lines of a value above the limit never become rows, ${way}`, async () => {
    const lines = `${"a".repeat(1_000)},""b"",c\n`.repeat(STEP_LIMITS.sourceRecordBytes / 1_000);
    const start = `id,name,attachment\n1,Ann,x\n2,Bo,"${lines}`;
    const { rows } = await read({ "a.csv": `${start}"\n3,Cy,y\n` });
    assert.match(
      rows.join("\n"),
      /^1\|Ann\|x\ndead the row is \d+ bytes; the limit is \d+\n3\|Cy\|y$/,
    );
    const open = await read({ "a.csv": start });
    assert.match(open.error, /line 3 has a quote that is not closed/);
    assert.ok(open.rows.every((it) => it === "1|Ann|x"));
  });
}

Deno.test("a restart before a footer still refuses it", () =>
  withFolder(async (folder) => {
    const path = `${folder}/a.csv`;
    await Deno.writeTextFile(path, "who,n\nAnn,10\nBob,20\nTotal,30\n");
    // A position is trusted without a second read only if its file was old when it was read.
    const clock = { ...systemClock, wall: () => systemClock.wall() + 60_000 };
    const run = (options: object, from?: ResumePoint): SourceRun =>
      new SourceRun(openSource(FILE_SOURCE, { path, ...options }, testContext({ folder, clock })), {
        from,
      });
    const first = run({ skipFooter: 1 });
    await first.finished;
    const second = run({}, first.resumeAfter(1));
    await second.finished;
    assert.match(String(second.error), /skipFooter: 1/);
    assert.deepEqual(second.payloads, []);
  }));
