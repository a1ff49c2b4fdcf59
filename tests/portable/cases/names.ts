/** Names that a file system changes, refuses, or takes as equal. */
import assert from "node:assert/strict";
import type { Case } from "../case.ts";
import type { Result } from "../support/process.ts";
import { formatRows, parseIds, parseRows, type Row } from "../support/rows.ts";
import type { Workspace } from "../support/workspace.ts";

const IS_WINDOWS = Deno.build.os === "windows";
const CITIES = [{ id: 1, city: "Berlin" }, { id: 2, city: "BERLIN" }];
const FILE_PER_CITY = "out/${record.json.city}.jsonl";

/** Runs a job from `rows` into a `file` sink, with any exit code. */
function load(work: Workspace, rows: readonly Row[], file: object): Promise<Result> {
  work.write("in.jsonl", formatRows(rows));
  const spec = { source: { file: "in.jsonl" }, sink: { file } };
  return work.attempt("once", "-f", work.writePipeline("load", spec));
}

/** Reads the folder `out`, and takes the city of each row from its path alone. */
function readCities(work: Workspace): Row[] {
  const rows = work.list("out").flatMap((path) => {
    const [, name = ""] = /^out\/(?:city=)?(.*?)(?:\/[^/]+)?\.jsonl$/.exec(path) ?? [];
    return parseRows(work.read(path)).map(({ id }) => ({ id, city: decodeURIComponent(name) }));
  });
  return parseRows(formatRows(rows));
}

function ignoresCase(work: Workspace): boolean {
  work.write("probe", "");
  return work.has("PROBE");
}

/** If both cities would share a file, the job must name them, and put no row under the other's name. */
function assertApartOrRefused(work: Workspace, { code, stderr }: Result): void {
  const written = readCities(work);
  if (code === 0 || !ignoresCase(work)) {
    assert.deepEqual(written, CITIES);
    assert.equal(code, 0);
    return;
  }
  assert.match(stderr, /Berlin.*BERLIN|BERLIN.*Berlin/);
  assert.deepEqual(written, CITIES.filter(({ id }) => written.some((row) => row.id === id)));
}

/** The pattern matches row 1, and nearly matches row 2 in the file `name`. The job reads both, or names that file and writes nothing. */
async function copyNearMatch(work: Workspace, pattern: string, name: string): Promise<Result> {
  const result = await work.attempt("copy", pattern, "out.jsonl");
  if (result.code === 0) assert.deepEqual(parseIds(work.read("out.jsonl")), [1, 2]);
  else {
    assert.ok(result.stderr.normalize().includes(`${name} is not read`));
    assert.match(result.stderr, /--read exclude=/);
    assert.deepEqual([result.code, work.has("out.jsonl")], [1, false]);
  }
  return result;
}

export const NAME_CASES: readonly Case[] = [
  {
    name: "a replaced partition that keeps a file with another name gets a warning",
    async run(work) {
      const load = (name: string): Promise<Result> => {
        work.write(name, "id,k\n1,a\n");
        return work.run("copy", name, "lake/", "--write", "partitionBy=[k]", "--replace");
      };
      assert.doesNotMatch((await load("mon.csv")).stderr, /warning/);
      assert.match((await load("tue.csv")).stderr, /warning: .*other files.*mon\.parquet/);
    },
  },
  {
    name: "a refused copy leaves no warning for the next run of its data directory",
    async run(work) {
      work.write("in/a.csv", "id\n1\n");
      const copyTo = (to: string): string[] => ["copy", "in/*.csv", to, "--data-dir", "state"];
      await work.run(...copyTo("shop.db"));
      assert.equal((await work.attempt(...copyTo("other.db"))).code, 1);
      assert.doesNotMatch((await work.run(...copyTo("shop.db"))).stderr, /warning/);
      assert.deepEqual(work.selectIds("shop.db", "a"), [1]);
    },
  },
  {
    name: "Berlin and BERLIN do not replace each other's file",
    async run(work) {
      assertApartOrRefused(work, await load(work, CITIES, { path: FILE_PER_CITY, replace: true }));
    },
  },
  {
    name: "Berlin and BERLIN do not share a partition of once",
    async run(work) {
      const file = { path: "out/o.jsonl", partitionBy: ["city"] };
      assertApartOrRefused(work, await load(work, CITIES, file));
    },
  },
  {
    name: "Berlin and BERLIN do not share a partition of copy",
    async run(work) {
      work.write("in.jsonl", formatRows(CITIES));
      const flags = ["--write", "partitionBy=[city]"];
      assertApartOrRefused(work, await work.attempt("copy", "in.jsonl", "out/o.jsonl", ...flags));
    },
  },
  {
    name: "a partition keeps the last dot or space of its value",
    async run(work) {
      const rows = ["Acme Inc.", "Acme Inc", "Acme Inc "].map((city, id) => ({ id, city }));
      await load(work, rows, { path: "out/o.jsonl", partitionBy: ["city"] });
      assert.deepEqual(readCities(work), rows);
    },
  },
  {
    name: "10:30 names a file, except on Windows, where it would name a hidden stream",
    async run(work) {
      const rows = [{ id: 1, city: "noon" }, { id: 2, city: "10:30" }];
      const { code, stderr } = await load(work, rows, { path: FILE_PER_CITY });
      assert.deepEqual(readCities(work), IS_WINDOWS ? rows.slice(0, 1) : rows);
      assert.equal(code, IS_WINDOWS ? 3 : 0);
      if (IS_WINDOWS) assert.match(stderr, /10:30/);
    },
  },
  {
    name: "*.csv reads B.CSV on Windows, and reads or names it elsewhere",
    async run(work) {
      work.write("in/a.csv", "id\n1\n");
      work.write("in/B.CSV", "id\n2\n");
      const { code } = await copyNearMatch(work, "in/*.csv", "B.CSV");
      if (IS_WINDOWS) assert.equal(code, 0);
    },
  },
  {
    name: "a pattern reads or names a file with a decomposed umlaut",
    async run(work) {
      work.write("in/Umsätze-1.csv", "id\n1\n");
      work.write("in/Umsätze-2.csv".normalize("NFD"), "id\n2\n");
      await copyNearMatch(work, "in/Umsätze-*.csv", "Umsätze-2.csv");
    },
  },
];
