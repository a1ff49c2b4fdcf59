import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { type Runs, testRuns } from "./fixtures_test.ts";

const ROTATIONS = {
  renamed(runs: Runs) {
    runs.rename("a.log", "old/a.log.2");
  },
  compressed(runs: Runs) {
    runs.append({ "old/a.log.2.gz": gzipSync(Deno.readFileSync(runs.at("a.log"))) });
    Deno.removeSync(runs.at("a.log"));
  },
  copied(runs: Runs) {
    Deno.copyFileSync(runs.at("a.log"), runs.at("old/a.log.2"));
    Deno.truncateSync(runs.at("a.log"));
  },
};

for (const [how, rotate] of Object.entries(ROTATIONS)) {
  testRuns(`a log that is ${how} into a subfolder is read there, and in no other`, async (runs) => {
    runs.append({ "a.log": "1\n2\n", "old/README": "" });
    await runs.read("a.log");
    runs.append({ "a.log": "3\n" });
    rotate(runs);
    runs.append({ "old/a.log.1": "4\n", "other/a.log.1": "foreign\n", "a.log": "5\n" });
    assert.deepEqual([await runs.read("a.log"), runs.reports], [["3", "4", "5"], []]);
    assert.deepEqual([await runs.read("a.log"), runs.reports], [[], []]);
  });
}
