import { type Millis, NODE_LIMITS } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { type Command, WORKING_VERSION } from "../../../lib/cluster/state/mod.ts";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import type { StepKind } from "../../../lib/steps/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { startProcess } from "../lifecycle.ts";
import { RecordDisks } from "../record_path/record_disks.ts";
import { drawScenario } from "../record_path/scenario.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import { World } from "../world.ts";
import { Hosts } from "./hosts.ts";
import { BALANCE_CHECKS, BalanceOracle } from "./oracle.ts";
import { type Pipeline, specOf } from "./pipelines.ts";
import { Systems } from "./steps.ts";

/** The default of `records.owner_timeout_secs`, since the promises are in seconds. */
export const OWNER_TIMEOUT_MS: Millis = 10_000;
const PATIENCE_MS: Millis = 60_000;
const POLL_MS: Millis = 250;

/** A simulated cluster with sound disks and a sound network. */
export class BalanceCluster {
  readonly world: World;
  readonly oracle: BalanceOracle;
  readonly hosts: Hosts;
  readonly systems: Systems;

  constructor(seed: number, nodes: number) {
    const scenario = drawScenario(seed, { nodes, faults: [], features: [], kvScale: 1 });
    const { settings } = scenario;
    const world = this.world = new World({
      ...settings,
      cluster: { electionTimeout: 1_000, heartbeatInterval: 400, snapshotInterval: 1_000 },
      limits: NODE_LIMITS,
      network: { ...settings.network, loss: 0, duplicate: 0, reorder: 0, lateProbability: 0 },
      ownerTimeout: OWNER_TIMEOUT_MS,
    });
    this.oracle = new BalanceOracle(world);
    this.hosts = new Hosts(world);
    this.systems = new Systems(this.oracle, this.hosts);
    world.invariants.push(this.oracle);
    const disks = new RecordDisks(world, scenario);
    world.recordEnvironment = {
      buffer: { ...scenario.buffer, maxTotalRecords: 100_000, maxPerStage: 100 },
      limits: { batchRecords: 5 },
      hostOf: (process) => this.hosts.of(process),
      openStore: (process) => disks.open(process),
      connect: (process) => world.sink.connect(process),
    };
  }

  /** Forms the cluster, and runs `script` to its end or to the first violation. */
  async run(script: () => Promise<void>, tailLines: number): Promise<RunResult> {
    const { world } = this;
    const loop = new EventLoop(world);
    const steps = STEPS as StepKind[];
    const stepCount = steps.length;
    steps.push(...this.systems.defineSteps());
    try {
      let hasEnded = false;
      void this.#form().then(script).then(() => hasEnded = true);
      await loop.catchUnhandled(() => loop.runUntil(() => hasEnded, Infinity));
    } finally {
      steps.length = stepCount;
    }
    return { ...resultOf(world, loop, tailLines), flag: "--balance" };
  }

  async create(pipeline: Pipeline): Promise<void> {
    await this.commit({ type: "create_pipeline", spec: specOf(pipeline) });
    this.oracle.pipelines.push(pipeline);
  }

  async commit(command: Command): Promise<void> {
    await this.world.leader!.node!.controlPlane.propose(command);
  }

  /** Fails `check` unless `findProblem` finds none within a minute. */
  async waitOut(check: string, findProblem: () => string | undefined): Promise<void> {
    const { world } = this;
    const end = world.now + PATIENCE_MS;
    for (let problem; (problem = findProblem()) !== undefined;) {
      if (world.now > end) world.fail(check, problem);
      await sleep(world.time, POLL_MS);
    }
  }

  async #form(): Promise<void> {
    const { world } = this;
    for (const machine of world.machines) startProcess(world, machine);
    const isFormed = () => world.ledger.reference.featureVersion >= WORKING_VERSION;
    await this.waitOut(BALANCE_CHECKS.even, () => isFormed() ? undefined : "no cluster");
  }
}
