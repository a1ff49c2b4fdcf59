import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { until } from "../../../../tests/support/until.ts";
import { systemClock } from "../../../base/system.ts";
import { openSource } from "../../../engine/catalog/open_step.ts";
import { SourceRun, testContext } from "../../../steps/fixtures_test.ts";
import { ON_NODE } from "../../../steps/mode.ts";
import { StageNotices } from "../../../steps/stage_notices.ts";
import { FILE_SOURCE } from "../source.ts";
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

testRuns("a CSV log that is truncated gets a warning about its header", async (runs) => {
  runs.append({ "a.log": "name,city\nAda,Oslo\n", "old/README": "" });
  await runs.read("a.log", { format: "csv" });
  assert.deepEqual(runs.reports, []);
  ROTATIONS.copied(runs);
  runs.append({ "a.log": "Bob,Rome\nEve,Bern\n" });
  await runs.read("a.log", { format: "csv" });
  assert.match(runs.reports.join(), /a.log was truncated, and its first row is read as the header/);
});

testRuns("a log that is rotated into a folder elsewhere gets a warning", async (runs) => {
  runs.append({ "logs/a.log": "1\n", "old/README": "" });
  const status = new StageNotices(systemClock);
  const context = testContext({ folder: runs.folder, mode: ON_NODE, status });
  const options = { path: runs.at("logs/a.log"), follow: true, format: "raw" };
  const run = new SourceRun(openSource(FILE_SOURCE, options, context));
  try {
    await until("the first line", () => run.payloads[0]);
    for (const line of [2, 3]) {
      runs.rename("logs/a.log", `old/a.log.${line}`);
      runs.append({ "logs/a.log": `${line}\n` });
    }
    await until("the last line", () => run.payloads.find((it) => it === "3"));
    assert.match(status.warnings.join(), /rotated into a folder that is not searched/);
  } finally {
    await run.stop();
  }
});
