/** Runs in which load or a wrong secret lasts about as long as a time of `LOAD_LIMITS` or `PLACEMENT_LIMITS`. */
import { LOAD_LIMITS, type Millis, PLACEMENT_LIMITS } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { drawDelays, listTimes } from "../delays.ts";
import { patchValue } from "../mutants/mutant.ts";
import { Random } from "../random.ts";
import type { RunResult } from "../simulation.ts";
import { addWorker } from "../workers.ts";
import { BalanceCluster } from "./cluster.ts";
import { SECRET } from "./hosts.ts";
import { BALANCE_CHECKS } from "./oracle.ts";
import { type Pipeline, RECORD_MS } from "./pipelines.ts";

type DelayCase = {
  readonly limits: object;
  readonly run: (cluster: BalanceCluster, delayMs: Millis) => Promise<void>;
};

export const PLACEMENT_DELAY_CASES: Readonly<Record<string, DelayCase>> = {
  "bursts and the pause between them": { limits: LOAD_LIMITS, run: runBursts },
  "a wrong secret": { limits: PLACEMENT_LIMITS, run: runWrongSecret },
};

/** Each delay gets a new cluster, since nodes remember their moves and failures. */
export async function* simulatePlacementDelays(
  { limits, run }: DelayCase,
  seed: number,
  longestMs: Millis,
): AsyncGenerator<RunResult> {
  // Times below a millisecond are costs, not timers.
  const times = listTimes(limits).filter((ms) => ms >= 1 && ms <= longestMs);
  for (const delayMs of drawDelays(new Random(seed, "placement delays"), times)) {
    const cluster = new BalanceCluster(seed, 1);
    const { world, oracle, systems } = cluster;
    // Simulated records are few and slow.
    const undo = patchValue(LOAD_LIMITS, "recordMs", RECORD_MS / 8);
    yield await cluster.run(async () => {
      world.trace.note(`delay: ${delayMs.toFixed()} ms`);
      await run(cluster, delayMs);
      const since = world.now;
      await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findUnread(since));
      systems.isProducing = false;
      await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findMissing());
      world.onEnd();
    }, 60).finally(undo);
  }
}

/** Pinned pipelines fill the voter, so only load separates the two on the worker. */
async function runBursts(cluster: BalanceCluster, delayMs: Millis): Promise<void> {
  const { world, oracle, systems } = cluster;
  await addWorker(world);
  await createPair(cluster, { node: 1 });
  await sleep(world.time, 5_000);
  const busy = await createPair(cluster, { input: "busy" });
  await sleep(world.time, delayMs);
  systems.silent = new Set(busy.map(({ id }) => id));
  await sleep(world.time, delayMs);
  systems.silent = new Set();
  await cluster.waitOut(BALANCE_CHECKS.load, () => {
    const [one, other] = busy.map((it) => oracle.ownerOf(it));
    return one === other ? `both busy pipelines are on n${one}` : undefined;
  });
  const mayReturn = 2 * delayMs > LOAD_LIMITS.noReturnMs;
  if (oracle.moveCount !== 1 && !mayReturn) {
    world.fail(BALANCE_CHECKS.quiet, `${oracle.moveCount} moves`);
  }
}

/** `blockedMs` counts from the move of a partition, and the longer times from its return. */
async function runWrongSecret(cluster: BalanceCluster, delayMs: Millis): Promise<void> {
  const { world, oracle, hosts } = cluster;
  await createPair(cluster, { hasSecret: true });
  await cluster.waitOut(BALANCE_CHECKS.even, () => oracle.findImbalance());
  const worker = await addWorker(world);
  hosts.secrets.set(worker, "old");
  await cluster.waitOut(BALANCE_CHECKS.even, () => oracle.findImbalance());
  if (delayMs > 2 * PLACEMENT_LIMITS.blockedMs) {
    await cluster.waitOut(BALANCE_CHECKS.back, () => oracle.moveCount < 2 ? "it stays" : undefined);
  }
  const { moveCount } = oracle;
  await sleep(world.time, delayMs);
  const quietMs = moveCount === 1 ? PLACEMENT_LIMITS.blockedMs : PLACEMENT_LIMITS.firstWaitMs;
  if (delayMs < quietMs && oracle.moveCount > moveCount) {
    world.fail(BALANCE_CHECKS.quiet, `a move within ${delayMs.toFixed()} ms`);
  }
  hosts.secrets.set(worker, SECRET);
  await createPair(cluster, { hasSecret: true });
}

async function createPair(cluster: BalanceCluster, traits: Partial<Pipeline>): Promise<Pipeline[]> {
  const { pipelines } = cluster.oracle;
  const { input = "topic" } = traits;
  for (let i = 0; i < 2; i++) {
    const id = `${input}-${pipelines.length}`;
    await cluster.create({ id, input, partitionCount: 1, node: 0, hasHolds: false, ...traits });
  }
  return pipelines.slice(-2);
}
