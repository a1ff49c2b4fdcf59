// The process of a run: its limits, and the ways in which it ends early.

import assert from "node:assert/strict";
import { childrenOf, hasEnded, manifestOf } from "../../cluster/jobs/runs.ts";
import { jobManifest } from "../../support/job_manifests.ts";
import { needs } from "../../support/needs/mod.ts";
import { PROTOS, runProgram, TestNode, withTempDir } from "../../support/nodes.ts";
import { until } from "../../support/until.ts";

const ENDLESS = "{ generate: { rate: 1, count: 100000 } }";

async function withJobs(
  manifests: (dir: string) => string,
  body: (node: TestNode) => Promise<void>,
) {
  await needs("linux", "signals");
  await withTempDir(async (dir) => {
    await Deno.writeTextFile(`${dir}/outside.csv`, "a,b\n1,2\n");
    await Deno.writeTextFile(`${dir}/jobs.yaml`, manifests(dir));
    const node = await TestNode.start({ dataDir: `${dir}/data`, env: { FOLDER: dir } });
    try {
      const { code, stdout, stderr } = await runProgram([
        "apply",
        "-f",
        `${dir}/jobs.yaml`,
        "--server",
        node.address,
      ]);
      assert.equal(code, 0, stdout + stderr);
      await body(node);
    } finally {
      await node.stop();
    }
  });
}

async function start(node: TestNode, job_id: string): Promise<number> {
  await node.call(PROTOS.jobs.RunJob, { job_id });
  return await until("its process", () => childrenOf(node).find((pid) => !hasEnded(pid)));
}

/** Returns the status of the first run of a job, and its log. */
function endOf(node: TestNode, job_id: string): Promise<string> {
  return until(`the end of ${job_id}`, async () => {
    const { run, log } = await node.call(PROTOS.jobs.GetRun, { job_id, number: 1 });
    return run?.ended_at ? `${run.status}: ${log}` : undefined;
  });
}

Deno.test("a run has the limits of its node on files", () =>
  withJobs((dir) =>
    jobManifest("outside", "retries: 0", `{ file: "${dir}/outside.csv" }`) +
    jobManifest("own", "retries: 0", `{ file: "${dir}/data/identity.json" }`) +
    manifestOf(
      "path",
      ' { retries: 0, source: { generate: { count: 1 } }, sink: { file: "${env.FOLDER}/written.jsonl" } }',
    ), async (node) => {
    for (const job_id of ["outside", "own", "path"]) {
      await node.call(PROTOS.jobs.RunJob, { job_id });
    }
    assert.match(await endOf(node, "outside"), /^failed: .*steps\.paths/is);
    assert.match(await endOf(node, "own"), /^failed: .*data directory/is);
    assert.match(await endOf(node, "path"), /^failed: .*steps\.paths/is);
  }));

Deno.test("a crash, a timeout and a cancellation end only their run", () =>
  withJobs(
    () =>
      jobManifest("crashes", "retries: 0", ENDLESS) +
      jobManifest("slow", "retries: 0, timeout: 1s", ENDLESS) +
      jobManifest("cancelled", "", ENDLESS),
    async (node) => {
      Deno.kill(await start(node, "crashes"), "SIGKILL");
      assert.match(await endOf(node, "crashes"), /^failed: .*was killed/is);
      const pid = await start(node, "cancelled");
      await node.call(PROTOS.jobs.RunJob, { job_id: "slow" });
      assert.match(await endOf(node, "slow"), /^failed: .*within its timeout of 1s/is);
      assert.ok(!hasEnded(pid));
      await node.call(PROTOS.jobs.CancelJob, { job_id: "cancelled" });
      assert.match(await endOf(node, "cancelled"), /^cancelled: /i);
      assert.ok(hasEnded(pid));
    },
  ));
