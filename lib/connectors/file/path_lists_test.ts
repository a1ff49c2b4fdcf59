import assert from "node:assert/strict";
import { relative } from "@std/path";
import { needs } from "../../../tests/support/needs/mod.ts";
import { type Runs, testRuns } from "./follow/fixtures_test.ts";

async function read(runs: Runs, follow: boolean, ...names: string[]): Promise<string[]> {
  return (await runs.read("", { follow, path: names.map((it) => runs.at(it)) })).sort();
}

for (const follow of [true, false]) {
  testRuns(`a path that becomes a list repeats nothing, follow: ${follow}`, async (runs) => {
    runs.append({ a: "1\n", b: "2\n", c: "3\n" });
    assert.deepEqual(await read(runs, follow, "a"), ["1"]);
    runs.append({ a: "4\n" });
    assert.deepEqual(await read(runs, follow, "b", "a"), ["2", "4"]);
    runs.append({ a: "5\n" });
    assert.deepEqual(await read(runs, follow, "c", "b", "a"), ["3", "5"]);
    assert.deepEqual(runs.reports, []);
  });
}

testRuns(
  "a file of a list continues under another spelling, and as a single path",
  async (runs) => {
    runs.append({ a: "1\n", b: "2\n" });
    await read(runs, false, "a", "b");
    const path = [relative(".", runs.at("a")), runs.at("*")];
    assert.deepEqual(await runs.read("", { follow: false, path }), []);
    runs.append({ b: "3\n" });
    assert.deepEqual(await read(runs, false, "b"), ["3"]);
  },
);

testRuns("a list of other files is read whole after a single path", async (runs) => {
  runs.append({ a: "1\n", b: "1\n2\n", c: "3\n4\n" });
  await read(runs, false, "a");
  assert.deepEqual(await read(runs, false, "b", "c"), ["1", "2", "3", "4"]);
  assert.deepEqual(await read(runs, false, "c", "b"), []);
});

for (const [link, target, path] of [["ln", "in", "*/a"], ["in/b", "in/a", "in/*"]] as const) {
  testRuns(`a file that also matches through the link ${link} gets a warning`, async (runs) => {
    await needs("symlinks");
    runs.append({ "in/a": "1\n" });
    await Deno.symlink(runs.at(target), runs.at(link));
    assert.deepEqual([await read(runs, true, path), runs.reports], [["1"], []]);
    runs.points.clear();
    assert.deepEqual(await read(runs, false, path), ["1", "1"]);
    assert.match(runs.reports.join(), /^in\/a and \S+ are the same file/);
  });
}
