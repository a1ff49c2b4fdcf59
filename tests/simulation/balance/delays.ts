/** Runs in which sinks and nodes stall for about as long as a time of `BALANCE_LIMITS`. */
import { BALANCE_LIMITS, type Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { drawDelays, listTimes } from "../delays.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import { Random } from "../random.ts";
import type { RunResult } from "../simulation.ts";
import { addWorker, stopWorker } from "../workers.ts";
import { BalanceCluster, OWNER_TIMEOUT_MS } from "./cluster.ts";
import { BALANCE_CHECKS } from "./oracle.ts";

/** Time in which a node that has returned learns what it has lost. */
const RECOVERY_MS: Millis = 3_000;

/** For each delay, a worker joins while calls take that long, is paused that long, and leaves. */
export function simulateBalanceDelays(seed: number): Promise<RunResult> {
  const random = new Random(seed, "balance delays");
  const times = listTimes(BALANCE_LIMITS, { ownerTimeoutMs: OWNER_TIMEOUT_MS });
  const cluster = new BalanceCluster(seed, 1);
  const { world, oracle, systems } = cluster;
  return cluster.run(async () => {
    await cluster.create({
      id: "topic-0",
      input: "topic",
      partitionCount: 2,
      node: 0,
      hasHolds: false,
    });
    for (const delayMs of drawDelays(random, times)) await runRound(cluster, random, delayMs);
    systems.isProducing = false;
    await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findMissing());
    world.onEnd();
  }, 60);
}

async function runRound(cluster: BalanceCluster, random: Random, delayMs: Millis): Promise<void> {
  const { world, oracle, systems } = cluster;
  world.trace.note(`delay: ${delayMs.toFixed()} ms`);
  systems.callDelayMs = delayMs;
  const worker = await addWorker(world);
  await sleep(world.time, BALANCE_LIMITS.settleMs + BALANCE_LIMITS.drainMs + delayMs);
  systems.callDelayMs = 0;
  await waitForFlow(cluster);

  const outageMs = delayMs + RECOVERY_MS;
  oracle.outages.push({ nodeId: worker.nodeId, from: world.now, until: world.now + outageMs });
  if (pauseProcess(world, random, worker.process!, delayMs)) world.coverage.count("delays");
  await sleep(world.time, outageMs);
  await stopWorker(world, worker);
  await waitForFlow(cluster);
}

/** Waits until the work is even, and every partition delivers. */
async function waitForFlow(cluster: BalanceCluster): Promise<void> {
  const { world, oracle } = cluster;
  await cluster.waitOut(BALANCE_CHECKS.even, () => oracle.findImbalance());
  const since = world.now;
  await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findUnread(since));
}
