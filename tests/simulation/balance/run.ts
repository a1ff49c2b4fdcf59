import type { Millis, NodeId } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import { startProcess, stopProcess } from "../lifecycle.ts";
import type { Machine } from "../machine.ts";
import { Random } from "../random.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import type { RunResult } from "../simulation.ts";
import { addWorker, destroyWorker, stopWorker } from "../workers.ts";
import { BalanceCluster, OWNER_TIMEOUT_MS } from "./cluster.ts";
import { BALANCE_CHECKS } from "./oracle.ts";
import { drawPipeline } from "./pipelines.ts";
import { Sender } from "./sender.ts";

const CHANGES = [
  "voter",
  "worker",
  "leave",
  "destroy",
  "stop",
  "pause",
  "create",
  "disable",
] as const;
type Change = typeof CHANGES[number] | "return";

const CHANGE_COUNT = 5;
/** Longer than the cluster waits before a move. */
const QUIET_MS: Millis = 15_000;
const TAKEOVER_MS: Millis = OWNER_TIMEOUT_MS + 5_000;

const REQUIRED = [
  ...[...CHANGES, "return"].map((change) => `change ${change}`),
  ...["topic", "backlog", "webhook", "service"].map((input) => `moves of a ${input}`),
];

/** Simulates nodes that join, stop, return and pause while many pipelines flow. */
export function simulateBalance(seed: number, tailLines = 60): Promise<RunResult> {
  const random = new Random(seed, "balance");
  const cluster = new BalanceCluster(seed, random.pick([1, 3, 3, 3]));
  return cluster.run(() => new Script(cluster, random).run(), tailLines);
}

export function sweepBalance(
  seeds: Seeds,
  onRun?: (result: RunResult) => void,
): Promise<SweepResult> {
  return sweepSeeds({ simulate: simulateBalance, required: REQUIRED }, seeds, onRun);
}

class Script {
  readonly #senders: Sender[] = [];
  readonly #workers: Machine[] = [];
  #stopped: Machine | undefined;

  constructor(private readonly cluster: BalanceCluster, private readonly random: Random) {}

  async run(): Promise<void> {
    const { cluster, random } = this;
    const { world, oracle, systems } = cluster;
    await this.#create(random.integer(5, 11));
    await this.#settle();
    for (let count = 0; count < CHANGE_COUNT || this.#stopped !== undefined; count++) {
      const change = this.#drawChange();
      world.trace.note(`change: ${change}`);
      world.coverage.count(`change ${change}`);
      await this.#apply(change);
      await this.#settle();
    }
    systems.isProducing = false;
    for (const sender of this.#senders) sender.stop();
    await cluster.waitOut(BALANCE_CHECKS.complete, () => oracle.findMissing());
    world.onEnd();
  }

  /** The cluster keeps its majority. */
  #drawChange(): Change {
    if (this.#stopped !== undefined) return this.random.pick(["return", "return", "disable"]);
    const voters = this.cluster.world.ledger.members.filter(({ voter }) => voter);
    const impossible = [
      ...voters.length < 3 ? ["stop", "pause"] : [],
      ...this.#workers.length === 0 ? ["leave", "destroy"] : [],
    ];
    return this.random.pick(["worker", ...CHANGES.filter((it) => !impossible.includes(it))]);
  }

  async #apply(change: Change): Promise<void> {
    const { cluster, random } = this;
    const { world, oracle } = cluster;
    const process = random.pick(world.processes);
    switch (change) {
      case "voter":
        return await this.#checkJoin(await this.#addVoter());
      case "worker":
        this.#workers.push(await addWorker(world));
        return await this.#checkJoin(this.#workers.at(-1)!);
      case "leave":
        // The stop of a worker is not noted as an outage, so the oracle allows no repeat.
        return await stopWorker(world, this.#workers.shift()!);
      case "destroy":
        for (const machine of this.#workers.splice(0)) {
          this.#noteOutage(machine.nodeId, TAKEOVER_MS);
          destroyWorker(world, machine);
        }
        return;
      case "stop":
        this.#stopped = random.pick(world.activeVoters);
        this.#noteOutage(this.#stopped.nodeId, TAKEOVER_MS);
        return await stopProcess(world, this.#stopped.process!);
      case "return":
        startProcess(world, this.#stopped!);
        this.#stopped = undefined;
        return;
      case "pause": {
        const spanMs = random.pick([2_000, 7_000, 20_000]);
        this.#noteOutage(process.nodeId, spanMs + 3_000);
        pauseProcess(world, random, process, spanMs);
        return await sleep(world.time, spanMs + 3_000);
      }
      case "create":
        return await this.#create(random.integer(1, 4));
      case "disable": {
        const read = oracle.pipelines.filter(({ input }) => input === "topic");
        if (read.length === 0) return;
        const pipelineId = random.pick(read).id;
        return await cluster.commit({ type: "set_pipeline_enabled", pipelineId, enabled: false });
      }
    }
  }

  #noteOutage(nodeId: NodeId, spanMs: Millis): void {
    const { world: { now }, oracle } = this.cluster;
    oracle.outages.push({ nodeId, from: now, until: now + spanMs });
  }

  async #addVoter(): Promise<Machine> {
    const { world } = this.cluster;
    const machine = world.addMachine();
    const { nodeId: id, address } = machine;
    world.hasChangedMembers = true;
    machine.peers = [world.leader!.machine];
    await world.leader!.node!.controlPlane.changeMembers({ type: "add", id, address });
    startProcess(world, machine);
    return machine;
  }

  /** In an even cluster, every move must be one to the new node. */
  async #checkJoin({ nodeId }: Machine): Promise<void> {
    const { world, oracle } = this.cluster;
    const before = oracle.moveCount;
    await this.cluster.waitOut(BALANCE_CHECKS.even, () => oracle.findImbalance());
    const moveCount = oracle.moveCount - before;
    const { shares } = oracle.countShares();
    if (moveCount <= shares.get(nodeId)!) return;
    world.fail(BALANCE_CHECKS.fewest, `${moveCount} moves for ${[...shares.values()]}`);
  }

  async #create(count: number): Promise<void> {
    const { world, systems, oracle } = this.cluster;
    for (let i = 0; i < count; i++) {
      const pipeline = drawPipeline(this.random, oracle.pipelines.length);
      await this.cluster.create(pipeline);
      if (pipeline.input !== "webhook" && pipeline.input !== "service") continue;
      const sender = new Sender(world, pipeline, systems, oracle);
      this.#senders.push(sender);
      sender.start();
    }
  }

  async #settle(): Promise<void> {
    const { world, oracle } = this.cluster;
    await this.cluster.waitOut(BALANCE_CHECKS.even, () => oracle.findImbalance());
    const { moveCount } = oracle;
    const since = world.now;
    await sleep(world.time, QUIET_MS);
    const lateCount = oracle.moveCount - moveCount;
    if (lateCount > 0) world.fail(BALANCE_CHECKS.quiet, `${lateCount} moves`);
    const unread = oracle.findUnread(since);
    if (unread !== undefined) world.fail(BALANCE_CHECKS.complete, unread);
  }
}
