/** Stops the owner of a webhook under keyed posts, while the holder of its copies is paused or the network is slow. */
import { type Millis, NO_BYTES } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { internalSourceOf } from "../../../lib/cluster/state/mod.ts";
import { Client } from "../clients/client.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import { startProcess, stopProcess } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import { RELIABLE_NETWORK } from "../network.ts";
import { Random } from "../random.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { BalanceCluster } from "./cluster.ts";
import { BALANCE_CHECKS } from "./oracle.ts";
import { type Pipeline, sourceIdOf } from "./pipelines.ts";

const WEBHOOK: Pipeline = {
  id: "webhook-0",
  input: "webhook",
  partitionCount: 1,
  node: 0,
  hasHolds: false,
};

const SENDER_COUNT = 4;
const STOP_COUNT = 3;
/** The longest is above the time for which a new owner waits for keys. */
const PAUSES_MS: readonly Millis[] = [0, 500, 2_000, 6_000];
const COVERAGE = {
  paused: "stops with a paused holder",
  moved: "stops that change the owner",
  repeated: "accepted posts sent again",
} as const;

/** What all senders have sent. */
type Posts = { lastNumber: number; readonly accepted: number[] };

export async function simulateStops(seed: number, tailLines = 60): Promise<RunResult> {
  const random = new Random(seed, "stops");
  const cluster = new BalanceCluster(seed, random.pick([3, 3, 5]));
  const { world, oracle } = cluster;
  const result = await cluster.run(async () => {
    await cluster.create(WEBHOOK);
    const posts: Posts = { lastNumber: 0, accepted: [] };
    const senders = Array.from({ length: SENDER_COUNT }, (_, i) => new Poster(cluster, i, posts));
    for (const sender of senders) sender.start();
    for (let count = 0; count < STOP_COUNT; count++) {
      await waitForFlow(cluster, posts);
      await stopOwner(cluster, random);
    }
    await waitForFlow(cluster, posts);
    for (const sender of senders) sender.stop();
    await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findMissing());
    world.onEnd();
  }, tailLines);
  return { ...result, flag: "--stops" };
}

export function sweepStops(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateStops, required: Object.values(COVERAGE) }, seeds, onRun);
}

/** The oracle gets no outage, so it excuses no repeat. */
async function stopOwner(cluster: BalanceCluster, random: Random): Promise<void> {
  const { world } = cluster;
  const owner = findOwner(cluster)!;
  const holder = world.machines[owner.nodeId % world.machines.length]!;
  const pauseMs = random.pick(PAUSES_MS);
  world.network.conditions = { ...RELIABLE_NETWORK, delay: random.pick([2, 20]) };
  if (pauseMs > 0 && pauseProcess(world, random, holder.process!, pauseMs)) {
    world.coverage.count(COVERAGE.paused);
  }
  await sleep(world.time, random.between(0, 400));
  await stopProcess(world, owner.process!);
  await sleep(world.time, random.pick([0, 1_000, 4_000]));
  if (findOwner(cluster) !== owner) world.coverage.count(COVERAGE.moved);
  startProcess(world, owner);
  world.network.conditions = RELIABLE_NETWORK;
  await sleep(world.time, pauseMs);
}

function findOwner({ world }: BalanceCluster): Machine | undefined {
  const sourceId = internalSourceOf(sourceIdOf(WEBHOOK));
  const { owner } = world.ledger.reference.offsets.ownership(sourceId, 0);
  return owner === undefined ? undefined : world.machineOf(owner);
}

/** Waits until all nodes run, and new posts are accepted. */
async function waitForFlow(cluster: BalanceCluster, { accepted }: Posts): Promise<void> {
  const { machines } = cluster.world;
  await cluster.waitOut(BALANCE_CHECKS.complete, () => {
    const isWhole = machines.every(({ process }) => process?.records?.router.nodeStart.isRunning);
    return isWhole ? undefined : "a node does not run";
  });
  const count = accepted.length + 5 * SENDER_COUNT;
  await cluster.waitOut(
    BALANCE_CHECKS.complete,
    () => accepted.length >= count ? undefined : "no post is accepted",
  );
}

/** Sends a post until it is accepted. Now and then it sends an accepted one again. */
class Poster extends Client {
  #unanswered: number | undefined;

  constructor(
    private readonly cluster: BalanceCluster,
    number: number,
    private readonly posts: Posts,
  ) {
    super(cluster.world, number, "poster");
  }

  protected override get meanPause(): number {
    return 100;
  }

  protected async runOnce(): Promise<void> {
    const { cluster: { systems, oracle }, posts, random, world } = this;
    const process = this.pickProcess();
    const push = systems.webhooks.get(process?.clock)?.get(WEBHOOK.id);
    if (process === undefined || push === undefined) return;
    if (this.#unanswered === undefined && posts.accepted.length > 0 && random.chance(0.3)) {
      this.#unanswered = random.pick(posts.accepted.slice(-30));
      world.coverage.count(COVERAGE.repeated);
    }
    const number = this.#unanswered ??= ++posts.lastNumber;
    const payload = new TextEncoder().encode(`payload ${number}`);
    const record = { sequence: 0n, position: NO_BYTES, payload, idempotencyKey: payload };
    const result = await process.call(() => push([record]));
    if (result.type !== "answered") return;
    this.#unanswered = undefined;
    posts.accepted.push(number);
    oracle.onAccepted(WEBHOOK, posts.accepted.reduce((most, it) => Math.max(most, it)));
  }
}
