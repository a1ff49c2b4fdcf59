import assert from "node:assert/strict";
import { parse } from "@std/yaml";
import { systemClock, systemTimers } from "../../../../base/system.ts";
import { targetHasData } from "../../../../steps/options/job_target.ts";
import { formatFlags } from "../../copy/option_flags.ts";
import { adviceFor } from "../../copy/remedies.ts";
import { JOB_COMMANDS } from "../../declarations/job_commands.ts";
import { runCommand } from "../../run.ts";

const URL = "postgres://app@db/shop";
const BY_NAME = "${record.metadata.table}";

async function print(...args: string[]) {
  let out = "";
  let err = "";
  const code = await runCommand(JOB_COMMANDS[0]!, [...args, "--print"], {
    out: (text) => out += text,
    outBytes: () => Promise.resolve(),
    err: (text) => err += text,
    env: { SHOP: "mysql://app:hunter2@old/shop" },
    readFile: () => undefined,
    clock: systemClock,
    timers: systemTimers,
    isTerminal: false,
    version: { version: "0" },
  });
  return { code, out, err };
}

async function stepsOf(...args: string[]) {
  const { code, out, err } = await print(...args);
  assert.equal(code, 0, err);
  const { spec } = parse(out) as { spec: Record<string, Record<string, unknown>> };
  return Object.values(spec).map(({ id: _, ...step }) => step);
}

Deno.test("copy names a table after its file, and never takes that name for more", async () => {
  assert.deepEqual(await stepsOf("in/orders.csv.gz", URL), [
    { file: { path: "in/orders.csv.gz", detectTypes: true } },
    {
      postgres: {
        url: URL,
        table: "orders",
        create: true,
        createKey: true,
        requireEmpty: true,
      },
    },
  ]);
  for (const path of ["a.b.csv", "*.csv", "book.xlsx", "a'b.csv"]) {
    assert.deepEqual(await stepsOf(path, URL, "--key", "a,b"), [
      { file: { path, detectTypes: true, tables: true } },
      {
        postgres: {
          url: URL,
          table: BY_NAME,
          create: true,
          key: ["a", "b"],
        },
      },
    ]);
  }
});

Deno.test("copy reads all tables, some, one or a query", async () => {
  const url = { env: "SHOP" };
  assert.deepEqual(await stepsOf("env:SHOP", "out/", "--exclude", "log*", "--replace"), [
    { mysql: { url, tables: ["*"], exclude: ["log*"] } },
    { file: { path: `out/${BY_NAME}.parquet`, replace: true } },
  ]);
  assert.deepEqual(await stepsOf("env:SHOP", "s3://lake/a.tsv.gz", "--table", "orders"), [
    { mysql: { url, table: "orders" } },
    {
      s3: {
        bucket: "lake",
        object: "a.tsv.gz",
        requireEmpty: true,
      },
    },
  ]);
  assert.deepEqual(await stepsOf("shop.db", "-", "--query", "select 1", "--write", "format=csv"), [
    { sqlite: { path: "shop.db", query: "select 1" } },
    { stdout: { format: "csv" } },
  ]);
});

Deno.test("copy refuses what it cannot do, and names the remedy", async () => {
  const cases: [string[], RegExp][] = [
    [["a.csv", "./a.csv", "--replace"], /same file/],
    [["*.csv", "all.csv"], /matches all.csv, which a sink of this pipeline writes/],
    [[URL, "postgresql://other@db:5432/shop"], /same table; .* --into/],
    [["a.db", "a.db", "--table", "T", "--into", "t"], /same table/],
    [["a.txt", "a.db"], /^FROM: .txt is not supported; .* --read format=csv/],
    [["a.csv", "a.ods"], /^TO: .ods is not supported/],
    [[URL, "all.csv"], /no table is chosen; .* --table or --query, or give a folder/],
    [[URL, "a.db", "--query", "select 1"], /add --into NAME/],
    [["-", "a.db"], /add --into NAME/],
    [["a.csv", "a.db", "--table", "t"], /--into names the table/],
    [["a.csv", "a.db", "--append", "--replace"], /cannot be combined/],
    [["a.csv", "b.csv", "--key", "id"], /--key needs a database/],
    [["a.csv", "a.db", "--read", "delimter=;"], /^FROM: delimter: .* did you mean delimiter/],
    [["none/", "a.db"], /no such folder/],
    [["a.csv", "a.db", "--replay"], /add --append or --key/],
    [["env:NONE", "a.db"], /NONE is not set/],
  ];
  for (const [args, message] of cases) {
    const { code, err } = await print(...args);
    assert.equal(code, 2, args.join(" "));
    assert.match(err, message);
  }
});

Deno.test("copy prints no password", async () => {
  const locations = [
    "postgres://app:hunter2@db/shop",
    "postgres://db/shop?password=hunter2",
    "postgres://app:hunter2/x@db/shop",
    "mysql://app:hunter2?@db/shop",
    "oracle://app:hunter2@db/shop",
    "jdbc:mysql://db/shop?password=hunter2",
    "s3://app:hunter2@lake/a.csv",
    "host=db password=hunter2",
    "app:hunter2@db/shop.db",
    "env:postgres://app:hunter2@db/shop",
    "env:SHOP",
  ];
  for (const location of locations) {
    for (const args of [[location, "a.db"], ["a.csv", location], ["a.csv", "b.csv", location]]) {
      const { out, err } = await print(...args);
      assert.doesNotMatch(out + err, /hunter2/, args.join(" "));
    }
  }
});

const STEPS = {
  source: { name: "file", options: {} },
  transforms: [],
  sink: { name: "postgres", options: { createKey: true } },
};

Deno.test("an option has its own flag, or that of its step", () => {
  assert.equal(
    formatFlags(STEPS, "source", [["dateOrder", "dmy"], ["types"]]),
    "--read dateOrder=dmy or --type COLUMN=TYPE",
  );
});

Deno.test("a sink can name an option of the source, and prefers its own", () => {
  assert.equal(
    formatFlags(STEPS, "sink", [["decimalMark"], ["key"], ["unknown"]]),
    "--read decimalMark=VALUE or --key COLUMNS",
  );
});

Deno.test("the empty string as a word of nulls has a flag that copy accepts", () => {
  assert.equal(formatFlags(STEPS, "source", [["nulls", ""]]), `--read 'nulls=[""]'`);
});

Deno.test("a refused target names the flags that accept it", () => {
  assert.equal(
    targetHasData("table $&", adviceFor(STEPS)).message,
    "table $& has data; add --append to keep it, --key COLUMNS to update it, or --replace",
  );
});

Deno.test("a copy that continues writes no row twice, or says which flag it needs", async () => {
  const state = ["--data-dir", "state"];
  const [, ofFiles] = await stepsOf("in/*.csv", "a.db", "--into", "t", ...state);
  assert.partialDeepStrictEqual(ofFiles, { sqlite: { exactlyOnce: true } });
  const table = [URL, "a.db", "--table", "t"];
  const [source] = await stepsOf(...table, "--cursor", "at,ID", "--key", "id,n", ...state);
  assert.partialDeepStrictEqual(source, { postgres: { cursor: ["at", "ID", "n"] } });
  const flags = "--cursor at --cursor log=id --key n --overlap 1h".split(" ");
  const cursors = [{ columns: ["at"] }, { table: "log", columns: ["id"] }];
  assert.partialDeepStrictEqual(await stepsOf(URL, "a.db", ...flags, ...state), [
    { postgres: { cursors, key: ["n"], overlap: "1h" } },
    { sqlite: { createKey: true } },
  ]);
  const refusals = [
    [[...table, ...state], /needs --cursor COLUMN/],
    [[URL, "a.db", "--query", "select 1", "--cursor", "at", ...state], /needs --key COLUMNS/],
    [[...table, "--cursor", "at"], /needs --data-dir/],
    [[URL, "a.csv", "--table", "t", "--cursor", "at", "--overlap", "1h", ...state], /rows twice/],
    [
      [URL, "a.db", "--table", "t*", "--into", "t", "--cursor", "at", ...state],
      /target of its own/,
    ],
    [["a.csv", "a.db", "--cursor", "at", ...state], /needs a database as FROM/],
    [["a.csv", "a.db", "--replace", ...state], /cannot be combined with --data-dir/],
    [["-", "a.db", "--into", "t", ...state], /standard input is always read whole/],
    [["a.zip", "a.db", ...state], /an archive is always read whole/],
    [["https://shop.example/a.csv", "a.db", ...state], /a download is always read whole/],
    [["a.csv", "a.xlsx", ...state], /a workbook cannot grow, as --data-dir needs/],
  ] as const;
  for (const [args, message] of refusals) {
    const { code, err } = await print(...args);
    assert.equal(code, 2, err);
    assert.match(err, message);
  }
});
