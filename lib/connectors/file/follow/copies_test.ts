import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { needs } from "../../../../tests/support/needs/mod.ts";
import { type Runs, testRuns } from "./fixtures_test.ts";

/** Gives the files rising times from now on, whatever the resolution of the file system. */
function order(runs: Runs, ...names: string[]): void {
  for (const [i, name] of names.entries()) {
    const time = new Date(Date.now() + 100 * (i + 1));
    Deno.utimeSync(runs.at(name), time, time);
  }
}

testRuns("a backup from before a rotation is not read", async (runs) => {
  runs.append({ "a.log": "1\n" });
  await runs.read("a.log");
  runs.append({ "a.log.20270101": "1\n2\n", "a.log": "2\n3\n" });
  runs.rename("a.log", "a.log.1");
  runs.append({ "a.log": "4\n" });
  order(runs, "a.log.20270101", "a.log.1", "a.log");
  assert.deepEqual([await runs.read("a.log"), runs.reports], [["2", "3", "4"], []]);
});

testRuns("a log that is truncated and gets the same line again delivers it", async (runs) => {
  runs.append({ "a.log": "ok\n" });
  await runs.read("a.log");
  runs.append({ "a.log.1": "ok\n" });
  order(runs, "a.log.1", "a.log");
  assert.deepEqual([await runs.read("a.log"), await runs.read("a.log"), runs.reports], [
    ["ok"],
    [],
    [],
  ]);
});

testRuns("an empty log that is rotated and compressed is no loss", async (runs) => {
  runs.append({ "a.log": "" });
  await runs.read("a.log");
  runs.append({ "a.log.1.gz": gzipSync(""), "new": "1\n" });
  runs.rename("new", "a.log");
  assert.deepEqual([await runs.read("a.log"), runs.reports], [["1"], []]);
});

for (const [archive, noticeCount] of [["logs/old", 0], ["archive", 1]] as const) {
  testRuns(
    `a log that is compressed into the matched folder ${archive} is not read again`,
    async (runs) => {
      runs.append({ "logs/a.log": "1\n2\n3\n" });
      await runs.read("**/a*");
      runs.append({ [`${archive}/a.log.1.gz`]: gzipSync("1\n2\n3\n4\n"), "new": "5\n" });
      runs.rename("new", "logs/a.log");
      const lines = [...await runs.read("**/a*"), ...await runs.read("**/a*")];
      assert.deepEqual([lines.sort(), runs.reports.length], [["4", "5"], noticeCount]);
    },
  );
}

testRuns("a link and its target, which a pattern both matches, are one log", async (runs) => {
  await needs("symlinks");
  for (const day of ["1", "2", "3"]) {
    runs.append({ [`day${day}.log`]: `${day}\n` });
    await Deno.symlink(`day${day}.log`, runs.at("link"), { type: "file" });
    runs.rename("link", "current.log");
    assert.deepEqual([await runs.read("*.log"), await runs.read("*.log"), runs.reports], [
      [day],
      [],
      [],
    ]);
  }
});

testRuns("a backup that the pattern matches is not read, also after a rotation", async (runs) => {
  runs.append({ "a.log": "1\n2\n", "a.log.1": "1\n" });
  for (const name of ["a.log", "a.log.1"]) await Deno.utime(runs.at(name), 1, 1);
  assert.deepEqual(await runs.read("a.log*"), ["1", "2"]);
  runs.rename("a.log.1", "a.log.2");
  runs.rename("a.log", "a.log.1");
  assert.deepEqual(await runs.read("a.log*"), []);
});

testRuns(
  "a rotated file from before the first run is not read again when it is compressed",
  async (runs) => {
    runs.append({ "a.log.1": "0\n", "a.log": "1\n" });
    assert.deepEqual(await runs.read("a.log*"), ["1", "0"]);
    runs.append({ "a.log.2.gz": gzipSync("0\n") });
    runs.rename("a.log", "a.log.1");
    runs.append({ "a.log": "2\n" });
    assert.deepEqual([await runs.read("a.log*"), runs.reports], [["2"], []]);
  },
);
