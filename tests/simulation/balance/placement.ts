/** Stories of uneven load and of bad nodes. Each runs on one or three voters, with pipelines in any order. */
import { LOAD_LIMITS, type Millis, type NodeId } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { crashProcess, startProcess } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import { patchValue } from "../mutants/mutant.ts";
import { Random } from "../random.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { addWorker, destroyWorker, stopWorker } from "../workers.ts";
import { BalanceCluster, OWNER_TIMEOUT_MS } from "./cluster.ts";
import { SECRET } from "./hosts.ts";
import { BALANCE_CHECKS } from "./oracle.ts";
import { type Pipeline, RECORD_MS } from "./pipelines.ts";
import { Sender } from "./sender.ts";

export const STORIES = [
  "load",
  "bursts",
  "missing secret",
  "old secret",
  "two sinks",
  "crashes",
  "free voters",
  "failover to an old secret",
] as const;
export type Story = typeof STORIES[number];

/** The `count`th seed, from 1 on, that has this story. */
export function seedOf(story: Story, count: number): number {
  return count * STORIES.length + STORIES.indexOf(story);
}

export function sweepPlacement(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  const required = STORIES.map((story) => `story of ${story}`);
  return sweepSeeds({ simulate: simulatePlacement, required }, seeds, onRun);
}

export async function simulatePlacement(seed: number, tailLines = 60): Promise<RunResult> {
  const story = STORIES[seed % STORIES.length]!;
  const random = new Random(seed, story);
  const cluster = new BalanceCluster(
    seed,
    Math.floor(seed / STORIES.length + seed % STORIES.length) % 2 === 1 || story === "bursts"
      ? 1
      : 3,
  );
  cluster.hosts.prefersWorkers = story === "free voters";
  // Simulated records are few and slow.
  const undo = patchValue(LOAD_LIMITS, "recordMs", RECORD_MS / 8);
  const result = await cluster.run(() => new Script(cluster, random).run(story), tailLines).finally(
    undo,
  );
  return { ...result, flag: "--placement" };
}

class Script {
  readonly #senders: Sender[] = [];

  constructor(private readonly cluster: BalanceCluster, private readonly random: Random) {}

  async run(story: Story): Promise<void> {
    const { world, oracle, systems } = this.cluster;
    await this.#tell(story);
    systems.isProducing = false;
    for (const sender of this.#senders) sender.stop();
    await this.cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findMissing());
    world.coverage.count(`story of ${story}`);
    world.onEnd();
  }

  #tell(story: Story): Promise<void> {
    switch (story) {
      case "load":
        return this.#spreadLoad();
      case "bursts":
        return this.#endureBursts();
      case "missing secret":
        return this.#avoidMissingSecret();
      case "old secret":
        return this.#returnFromOldSecret();
      case "two sinks":
        return this.#stayWithWrittenRecords();
      case "crashes":
        return this.#avoidCrashes();
      case "free voters":
        return this.#keepVotersFree();
      case "failover to an old secret":
        return this.#leaveAfterFailover();
    }
  }

  async #spreadLoad(): Promise<void> {
    const { cluster, random } = this;
    const { world, oracle } = cluster;
    const nodeCount = world.machines.length + 2;
    const busy: Pipeline[] = [];
    for (let i = 0; i < nodeCount; i++) {
      await this.#create(random.integer(0, 3));
      busy.push(...await this.#create(1, { input: random.pick(["busy", "endless"]) }));
    }
    await sleep(world.time, random.pick([1_000, 30_000]));
    await Promise.all([addWorker(world), addWorker(world)]);
    await this.#expectApart(busy);
    await sleep(world.time, 50_000);
    await this.#expectQuiet(() => sleep(world.time, 60_000));
    const needed = world.leader!.records!.balancer.countNeededNodes();
    if (needed !== nodeCount) world.fail(BALANCE_CHECKS.needed, `${needed} for ${nodeCount}`);
    const unread = oracle.findUnread(world.now - 30_000);
    if (unread !== undefined) world.fail(BALANCE_CHECKS.complete, unread);
  }

  /** Pinned pipelines fill the voter, so counts alone would keep the others together on the worker. */
  async #endureBursts(): Promise<void> {
    const { world, systems } = this.cluster;
    await addWorker(world);
    await this.#create(3, { node: 1 });
    await sleep(world.time, 5_000);
    const busy = await this.#create(3, { input: "busy" });
    const run = async (active: readonly Pipeline[], spanMs: Millis): Promise<void> => {
      systems.silent = new Set(busy.filter((it) => !active.includes(it)).map(({ id }) => id));
      await sleep(world.time, spanMs);
    };
    await run([], 15_000);
    await this.#expectQuiet(async () => {
      for (let i = 0; i < 3; i++) await run(busy, 3_000).then(() => run([], 25_000));
    });
    await run(busy.slice(0, 2), 0);
    await this.#expectApart(busy.slice(0, 2));
    await this.#expectQuiet(() => run([], 70_000));
    // Whichever two share a node are busy next.
    for (let i = 0; i < 4; i++) {
      const groups = Map.groupBy(busy, (it) => this.cluster.oracle.ownerOf(it)).values();
      await run(
        groups.find(({ length }) => length > 1)!.slice(0, 2),
        this.random.between(50_000, 70_000),
      );
    }
    const { moveCount } = this.cluster.oracle;
    if (moveCount > busy.length) world.fail(BALANCE_CHECKS.quiet, `${moveCount} moves`);
  }

  async #avoidMissingSecret(): Promise<void> {
    const { world, oracle, hosts } = this.cluster;
    await this.#create(6, { hasSecret: true });
    const bad = await addWorker(world);
    hosts.secrets.set(bad, undefined);
    oracle.barred.add(bad.nodeId);
    await sleep(world.time, 15_000);
    await this.#create(4, { hasSecret: true });
    await this.#create(4, { input: "webhook", hasSecret: true });
    const good = await addWorker(world);
    await this.#expectEven();
    await stopWorker(world, good);
    await this.#expectEven();
    hosts.secrets.set(bad, SECRET);
    oracle.barred.clear();
    await this.#expectEven();
  }

  async #returnFromOldSecret(): Promise<void> {
    const { world, oracle } = this.cluster;
    const kinds: readonly Partial<Pipeline>[] = [
      { input: "topic", hasSecret: true },
      { input: "webhook", hasSecret: true },
      { input: "backlog", hasSourceSecret: true },
    ];
    for (let i = 0; i < 8; i++) await this.#create(1, this.random.pick(kinds));
    const bad = await this.#addWorkerWithOldSecret();
    await this.#expectEmpty(BALANCE_CHECKS.back, [bad]);
    oracle.barred.add(bad.nodeId);
    await this.#create(3, { hasSecret: true });
    await sleep(world.time, 30_000);
    const unread = oracle.findUnread(world.now - 20_000);
    if (unread !== undefined) world.fail(BALANCE_CHECKS.complete, unread);
  }

  /** The bad worker has the fewest partitions, so it gets those of the lost one. */
  async #leaveAfterFailover(): Promise<void> {
    const { world, oracle, hosts } = this.cluster;
    const good = await addWorker(world);
    await this.#create(world.machines.length, { hasSecret: true });
    await this.#expectEven();
    const bad = await addWorker(world);
    hosts.secrets.set(bad, "old");
    const { nodeId } = good;
    oracle.outages.push({ nodeId, from: world.now, until: world.now + 60_000 });
    destroyWorker(world, good);
    await sleep(world.time, OWNER_TIMEOUT_MS + 5_000);
    await this.#expectEmpty(BALANCE_CHECKS.back, [bad]);
  }

  /** The oracle finds the repeats if a partition goes back although its other sink has the backlog. */
  async #stayWithWrittenRecords(): Promise<void> {
    const { world, hosts } = this.cluster;
    await this.#create(4, { hasSecret: true, hasSecondSink: true });
    const bad = await this.#addWorkerWithOldSecret();
    await sleep(world.time, 40_000);
    hosts.secrets.set(bad, SECRET);
  }

  async #addWorkerWithOldSecret(): Promise<Machine> {
    const { world, hosts } = this.cluster;
    await this.#expectEven();
    const worker = await addWorker(world);
    hosts.secrets.set(worker, "old");
    await this.#expectEven();
    return worker;
  }

  async #avoidCrashes(): Promise<void> {
    const { world, oracle } = this.cluster;
    await this.#create(6);
    await this.#create(2, { input: "webhook" });
    let worker = await addWorker(world);
    for (const waitMs of [0, 60_000, 120_000]) {
      await this.#expectEven();
      worker = await this.#crash(worker);
      const until = world.now + waitMs;
      await sleep(world.time, 5_000);
      if (waitMs === 0) continue;
      await this.#expectEmpty(BALANCE_CHECKS.barred, [worker]);
      oracle.barred.add(worker.nodeId);
      await sleep(world.time, Math.max(0, until - world.now));
      oracle.barred.clear();
    }
    await this.#expectEven();
  }

  /** The worker starts again on its directory, with its id or with a new one. */
  async #crash(worker: Machine): Promise<Machine> {
    const { world, oracle, hosts } = this.cluster;
    const { nodeId } = worker;
    oracle.outages.push({ nodeId, from: world.now, until: world.now + 2 * OWNER_TIMEOUT_MS });
    if (this.random.chance(0.5)) {
      crashProcess(world, worker.process!, "crash");
      await sleep(world.time, 2_000);
      startProcess(world, worker);
      return worker;
    }
    destroyWorker(world, worker);
    await sleep(world.time, 4 * OWNER_TIMEOUT_MS);
    const next = await addWorker(world);
    hosts.crashCounts.set(next, hosts.crashCounts.get(worker) ?? 0);
    return next;
  }

  async #keepVotersFree(): Promise<void> {
    const { world, oracle } = this.cluster;
    const voters = world.activeVoters;
    await this.#create(3);
    await this.#create(2, { input: "webhook" });
    await this.#expectEven();
    const worker = await addWorker(world);
    await this.#expectEmpty(BALANCE_CHECKS.barred, voters);
    for (const { nodeId } of voters) oracle.barred.add(nodeId);
    await this.#create(2, { input: "busy" });
    await sleep(world.time, 45_000);
    oracle.barred.clear();
    await stopWorker(world, worker);
    await sleep(world.time, 15_000);
    const unread = oracle.findUnread(world.now - 10_000);
    if (unread !== undefined) world.fail(BALANCE_CHECKS.complete, unread);
  }

  async #create(count: number, traits: Partial<Pipeline> = {}): Promise<Pipeline[]> {
    const { world, systems, oracle } = this.cluster;
    const { input = "topic" } = traits;
    const first = oracle.pipelines.length;
    for (let i = first; i < first + count; i++) {
      const pipeline = {
        id: `${input}-${i}`,
        input,
        partitionCount: 1,
        node: 0,
        hasHolds: false,
        ...traits,
      };
      await this.cluster.create(pipeline);
      if (input !== "webhook") continue;
      const sender = new Sender(world, pipeline, systems, oracle);
      this.#senders.push(sender);
      sender.start();
    }
    return oracle.pipelines.slice(first);
  }

  #expectEven(): Promise<void> {
    return this.cluster.waitOut(BALANCE_CHECKS.even, () => this.cluster.oracle.findImbalance());
  }

  #expectApart(busy: readonly Pipeline[]): Promise<void> {
    return this.cluster.waitOut(BALANCE_CHECKS.load, () => {
      const owners: NodeId[] = busy.flatMap((it) => this.cluster.oracle.ownerOf(it) ?? []);
      return new Set(owners).size === busy.length ? undefined : `busy pipelines are on ${owners}`;
    });
  }

  #expectEmpty(check: string, machines: readonly Machine[]): Promise<void> {
    return this.cluster.waitOut(check, () => {
      const { shares } = this.cluster.oracle.countShares();
      const owner = machines.find(({ nodeId }) => shares.get(nodeId) !== 0);
      return owner && `n${owner.nodeId} has ${shares.get(owner.nodeId)} partitions`;
    });
  }

  async #expectQuiet(during: () => Promise<void>): Promise<void> {
    const { world, oracle } = this.cluster;
    const before = oracle.moveCount;
    await during();
    if (oracle.moveCount > before) {
      world.fail(BALANCE_CHECKS.quiet, `${oracle.moveCount - before} moves`);
    }
  }
}
