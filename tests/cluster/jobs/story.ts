// Three nodes run the jobs of a company, while leaders are killed, a machine freezes and another is destroyed.

import assert from "node:assert/strict";
import type { RunData } from "../../../lib/api/table/job_schemas.ts";
import { type ClusterNode, type TestCluster, withCluster } from "../../support/cluster.ts";
import { needs } from "../../support/needs/mod.ts";
import { until } from "../../support/until.ts";
import { cli, destroy, retryCli } from "../webhooks.ts";
import { Company } from "./company.ts";
import { childrenOf, hasEnded, listRuns, runWhen, signalAll } from "./runs.ts";

const SCHEDULED = ["sync", "export", "api", "folder"];
const INCIDENTS = [
  "ended job_run_failed api",
  "started job_run_failed api",
  "started job_run_failed hungry",
];

/** Leaders are killed and machines frozen for `minutes`, and at least once. `slotSecs` divides a minute. */
export async function runCompany(slotSecs: number, minutes: number): Promise<void> {
  await needs("postgres", "linux", "signals");
  await using company = await Company.start();
  const env = { ...company.env, CONVEYOR_JOBS__LEASE_SECS: "3", CONVEYOR_ALERTS__AFTER: "1s" };
  await withCluster({ env }, async (cluster) => {
    const end = Date.now() + minutes * 60_000;
    const path = `${cluster.dir}/jobs.yaml`;
    const first = cluster.node(1);
    await Deno.writeTextFile(
      path,
      company.manifests(slotSecs === 60 ? "* * * * *" : `*/${slotSecs} * * * * *`),
    );
    await retryCli(first, "apply", "-f", path);
    const hungry = await cli(first, "run", "job", "hungry");
    assert.equal(hungry.code, 1);
    assert.match(hungry.stdout + hungry.stderr, /more memory than its limit of 192 MiB/);
    do {
      await killLeader(cluster, company);
      await freezeMachine(cluster, company);
    } while (Date.now() < end);
    company.hasNewPassword = true;
    await runWhen(first, "api", ({ status }) => status === "failed");
    await until("the alert", () => company.alerts.has("started job_run_failed api") || undefined);
    company.hasNewPassword = false;
    await company.grow();
    const victim = await findBusy(cluster.others(first));
    signalAll([victim.node.process.pid, ...victim.runs], "SIGKILL");
    await destroy(victim.node);
    await company.grow();
    const since = new Date().toISOString();
    for (const job of SCHEDULED) {
      await runWhen(
        first,
        job,
        ({ status, slot }) => status === "succeeded" && Date.parse(slot ?? "") >= Date.parse(since),
      );
    }
    await company.checkTargets();
    for (const job of SCHEDULED) checkSlots(await listRuns(first, job), slotSecs);
    await until(
      "the end of the alert",
      () => company.alerts.has("ended job_run_failed api") || undefined,
    );
    const ofJobs = [...company.alerts].filter((it) => !it.endsWith(" null"));
    assert.deepEqual(ofJobs.sort(), INCIDENTS);
  });
}

/** Waits until one of the nodes has the process of a run. */
function findBusy(nodes: readonly ClusterNode[]): Promise<{ node: ClusterNode; runs: number[] }> {
  const find = () =>
    nodes.map((node) => ({ node, runs: childrenOf(node) })).find(({ runs }) => runs.length > 0);
  return until("a run", find);
}

async function killLeader(cluster: TestCluster, company: Company): Promise<void> {
  await company.grow();
  const leader = await cluster.leader();
  await findBusy(cluster.nodes);
  const runs = childrenOf(leader);
  await leader.kill();
  await until("the runs end with their node", () => runs.every(hasEnded) || undefined);
  await leader.restart();
  await cluster.leader();
}

/** The machine stands still until the leader has taken a run away from it. */
async function freezeMachine(cluster: TestCluster, company: Company): Promise<void> {
  await company.grow();
  const first = cluster.node(1);
  const { node, runs } = await findBusy(cluster.others(first));
  const pids = [node.process.pid, ...runs];
  signalAll(pids, "SIGSTOP");
  try {
    await cluster.leader(cluster.others(node));
    await until("its runs are taken over", async () => {
      const all = await Promise.all(SCHEDULED.map((job) => listRuns(first, job)));
      return !all.flat().some((it) => it.status === "running" && it.node_id === node.id) ||
        undefined;
    }, { everyMs: 250 });
  } finally {
    signalAll(pids, "SIGCONT");
  }
  await until("the old processes end", () => runs.every(hasEnded) || undefined);
}

/** Each slot has one run, or is part of one entry of skipped slots. */
function checkSlots(runs: readonly RunData[], slotSecs: number): void {
  let expected = Date.parse(runs[0]?.slot ?? "");
  for (const { slot, skipped } of runs) {
    assert.equal(Date.parse(skipped?.first ?? slot ?? ""), expected, JSON.stringify(runs));
    expected += (skipped?.count ?? 1) * slotSecs * 1_000;
  }
}
