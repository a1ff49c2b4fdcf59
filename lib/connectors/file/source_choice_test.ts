import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { openSource } from "../../engine/catalog/open_step.ts";
import { testContext } from "../../steps/fixtures_test.ts";
import { ON_NODE } from "../../steps/step.ts";
import { testRuns } from "./follow/fixtures_test.ts";
import { checkFileLoop } from "./loop.ts";
import { FILE_SOURCE } from "./source.ts";

for (const follow of [true, false]) {
  const latest = { follow, since: "latest" };
  const how = follow ? "with follow" : "without follow";

  testRuns(`since: latest skips the existing lines once, ${how}`, async (runs) => {
    runs.append({ "a.log": "old\n", "b.log": "", "c.log": gzipSync("old\n") });
    assert.deepEqual(await runs.read("*.log", latest), []);
    assert.deepEqual(await runs.read("*.log", latest), []);
    runs.append({ "a.log": "1\n", "b.log": "2\n", "d.log": "3\n" });
    assert.deepEqual([(await runs.read("*.log", latest)).sort(), runs.reports], [
      ["1", "2", "3"],
      [],
    ]);
    assert.deepEqual(await runs.read("*.log", latest), []);
  });

  testRuns(`since: latest reads the first file of an empty folder whole, ${how}`, async (runs) => {
    assert.deepEqual(await runs.read("*.log", latest), []);
    runs.append({ "a.log": "1\n" });
    assert.deepEqual(await runs.read("*.log", latest), ["1"]);
  });

  testRuns(`since: latest reads a file whole that was missing, ${how}`, async (runs) => {
    await assert.rejects(runs.read("a.log", latest), /does not exist/);
    runs.append({ "a.log": "1\n" });
    assert.deepEqual(await runs.read("a.log", latest), ["1"]);
  });

  testRuns(`since: latest keeps the header of CSV, ${how}`, async (runs) => {
    runs.append({ "a.csv": "id;name\n1;a\n" });
    await runs.read("a.csv", { ...latest, format: "csv" });
    runs.append({ "a.csv": "2;b\n" });
    assert.deepEqual(await runs.read("a.csv", { ...latest, format: "csv" }), [
      '{"id":"2","name":"b"}',
    ]);
  });

  testRuns(`exclude leaves out names, paths and folders, ${how}`, async (runs) => {
    const names = [
      "a.log",
      "debug.log",
      "x/debug2.log",
      "x/b.log",
      "x/c.log",
      "old/y/d.log",
      "z/e.log",
    ];
    runs.append(Object.fromEntries(names.map((name) => [name, `${name}\n`])));
    const exclude = ["debug*", runs.at("x/c.*"), runs.at("old"), "**/z/"];
    assert.deepEqual(await runs.read("**/*.log", { follow, exclude }), ["a.log", "x/b.log"]);
  });

  testRuns(`on a node, only a missing folder is an error for a pattern, ${how}`, async (runs) => {
    const context = testContext({ folder: runs.folder, mode: ON_NODE });
    const list = (path: string) =>
      openSource(FILE_SOURCE, { path: runs.at(path), follow }, context).partitions(
        new AbortController().signal,
      );
    assert.deepEqual(await list("*.log"), []);
    await assert.rejects(list("missing/*.log"), /matches no file/);
  });
}

testRuns("since: latest delivers a half-written line whole", async (runs) => {
  runs.append({ "a.log": "old\nha" });
  await runs.read("a.log", { since: "latest" });
  runs.append({ "a.log": "lf\n" });
  assert.deepEqual(await runs.read("a.log", { since: "latest" }), ["half"]);
});

Deno.test("a sink may write a file that the source excludes", () => {
  const step = (options: Record<string, string>) => ({
    builtin: "file",
    config: new Map(Object.entries(options)),
  });
  const countErrors = (exclude: string) =>
    checkFileLoop(step({ path: "logs/*.log", exclude }), [step({ path: "logs/all.log" })]).length;
  assert.deepEqual([countErrors('["all*"]'), countErrors('["other*"]')], [0, 1]);
});
