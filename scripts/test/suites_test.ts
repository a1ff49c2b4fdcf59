import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { filesBelow } from "../files.ts";
import { parseCommandLine } from "./command_line.ts";
import { readDurations } from "./durations.ts";
import { planJobs, UNSHARED_FILES } from "./schedule.ts";
import { suitesOf, tierOf, TIERS } from "./suites.ts";

Deno.test("every test file belongs to exactly one suite", () => {
  const all = ["lib", "scripts", "tests"]
    .flatMap((folder) => filesBelow(folder).map((file) => `${folder}/${file}`))
    .filter((file) => /_test\.tsx?$/.test(file));
  const planned = planJobs(TIERS.flatMap((tier) => suitesOf(tier)), readDurations())
    // The binary runs some tests of other suites again.
    .flatMap(({ suite, files }) =>
      files.filter((file) => suite.name !== "binary" || file.startsWith("tests/packaging/"))
    );
  assert.deepEqual(planned.sort(), all.sort());
  assert.deepEqual(
    suitesOf("test:full").flatMap(({ files }) => files).filter((it) => !existsSync(it)),
    [],
  );
});

Deno.test("the quick tier builds nothing, and has one smoke test and no slow file", () => {
  const durations = readDurations();
  const suites = suitesOf("test");
  assert.deepEqual(new Set(suites.map(({ program }) => program)), new Set(["source"]));
  const [smoke, ...others] = suites.find(({ name }) => name === "e2e")?.files ?? [];
  assert.deepEqual([existsSync(smoke ?? ""), others], [true, []]);
  const slow = suites.flatMap(({ files }) => files).filter((file) => durations[file]! >= 2);
  assert.deepEqual(slow.filter((file) => file !== smoke), []);
});

Deno.test("CI runs every tier but that of releases", async () => {
  const tasks: string[] = (await Deno.readTextFile(".ci/run")).match(/(?<=^run ).*/gm) ?? [];
  assert.deepEqual(TIERS.filter((tier) => !tasks.includes(tier)), ["test:release"]);
});

Deno.test("short neighbours share a process, and the longest job starts first", () => {
  const durations = { a: 10, b: 15, c: 10, d: 200, e: 1 };
  const suite = { ...suitesOf("test")[0]!, files: Object.keys(durations) };
  assert.deepEqual(planJobs([suite], durations).map(({ files }) => files.join("")), [
    "d",
    "ab",
    "c",
    "e",
  ]);
});

Deno.test("a file that changes the catalog has a process of its own", () => {
  const jobs = planJobs(suitesOf("test", "test:slow"), readDurations());
  for (const file of UNSHARED_FILES) {
    assert.deepEqual(jobs.find(({ files }) => files.includes(file))?.files, [file]);
  }
});

Deno.test("a command line selects by suite and path, and refuses what matches nothing", () => {
  const filesOf = (...args: string[]) =>
    parseCommandLine(args).suites.flatMap(({ files }) => files);
  const own = "scripts/test/suites_test.ts";
  assert.deepEqual(filesOf("test", "unit", `./${own}`), [own]);
  const slow = "tests/e2e/restart_test.ts";
  assert.equal(tierOf(slow), "test:slow");
  assert.deepEqual(filesOf("test", slow), [slow]);
  assert.deepEqual(filesOf("test:release", "bench"), [
    "tests/bench/bench_release_test.ts",
    "tests/bench/memory_release_test.ts",
  ]);
  assert.throws(() => filesOf("test:full", own), /no test file of test:full; use task test$/);
  assert.throws(() => filesOf("test", "bench"), /no such suite/);
  assert.throws(() => filesOf("test", "--repeat=0"), /positive integer/);
});
