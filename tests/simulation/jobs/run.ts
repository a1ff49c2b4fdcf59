/** Runs scheduled jobs on whole nodes, while machines crash, freeze and lose their network. */
import type { Millis } from "../../../lib/base/mod.ts";
import { silentLogger } from "../../../lib/base/telemetry/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { type Command, type Job, jobIdOf, JOBS_VERSION } from "../../../lib/cluster/state/mod.ts";
import {
  JOB_DEFAULTS,
  type JobSettings,
  type JobSpec,
  type JobTraits,
} from "../../../lib/model/job/mod.ts";
import { pipeline } from "../../../lib/model/pipeline/fixtures_test.ts";
import { requestRun } from "../../../lib/scheduler/core/mod.ts";
import { Scheduler } from "../../../lib/scheduler/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { FaultInjector } from "../faults/fault_injector.ts";
import { pauseProcess } from "../faults/process_faults.ts";
import { stopProcess } from "../lifecycle.ts";
import type { Machine, NodeProcess } from "../machine.ts";
import { Random } from "../random.ts";
import { healAll } from "../recovery/recovery_check.ts";
import { type Seeds, type SweepResult, sweepSeeds } from "../seeds.ts";
import { drawSettings } from "../settings.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import type { SkewedClock } from "../skewed_clock.ts";
import { Supervisor } from "../supervisor.ts";
import { addWorker, destroyWorker } from "../workers.ts";
import { World } from "../world.ts";
import { COVERAGE, JOB_CHECKS, JobOracle, MAX_RUNS, SLOT_MS } from "./oracle.ts";
import { type Directories, SimulatedHost } from "./run_host.ts";

const LEASE_MS: Millis = 2_000;
const FAULTS_MS: Millis = 90_000;
/** The clock of a new leader can be two minutes behind that of the last one. */
const PATIENCE_MS: Millis = 400_000;

const JOBS: readonly JobSpec[] = [
  job("load", {}, { continues: true }),
  job("export", { after: [{ jobId: "load", allowsDeadLetters: false }] }),
  job("report", { schedule: undefined, after: [{ jobId: "export", allowsDeadLetters: true }] }),
  job("periods", {}, { usesPeriod: true, replaces: true }),
  job("append", {}, { isRepeatable: false }),
];

function job(id: string, settings: Partial<JobSettings>, traits: Partial<JobTraits> = {}): JobSpec {
  const schedule = { cron: `*/${SLOT_MS / 1_000} * * * * *`, timeZone: "Europe/Berlin" };
  return {
    pipeline: pipeline({ id, enabled: true }),
    settings: {
      ...JOB_DEFAULTS,
      schedule,
      retries: 1,
      backoffMs: 300,
      timeoutMs: 6_000,
      ...settings,
    },
    traits: { continues: false, usesPeriod: false, replaces: false, isRepeatable: true, ...traits },
  };
}

export async function simulateJobs(seed: number, tailLines = 60): Promise<RunResult> {
  const world = new World(drawSettings(seed, 0, {
    nodes: new Random(seed, "nodes").pick([1, 3, 3, 3]),
    cluster: { electionTimeout: 600, heartbeatInterval: 250, snapshotInterval: 200 },
    faults: new Set([
      "crash",
      "crash_between_effects",
      "partition",
      "one_way_partition",
      "isolated_leader",
      "unreliable_network",
      "slow_disk",
      "transfer_leadership",
    ]),
    faultInterval: 6_000,
    records: false,
    isRestored: false,
    hasOlderDisk: false,
  }));
  const loop = new EventLoop(world);
  let hasEnded = false;
  void new JobStory(world).run().then(() => hasEnded = true);
  await loop.catchUnhandled(() => loop.runUntil(() => hasEnded, Infinity));
  return { ...resultOf(world, loop, tailLines), flag: "--jobs" };
}

export function sweepJobs(seeds: Seeds, onRun?: (result: RunResult) => void): Promise<SweepResult> {
  const required = Object.values(COVERAGE);
  return sweepSeeds({ simulate: simulateJobs, required, runsForCoverage: 4 }, seeds, onRun);
}

class JobStory {
  readonly #random: Random;
  readonly #oracle: JobOracle;
  readonly #nodes = new Map<
    NodeProcess,
    { readonly host: SimulatedHost; readonly scheduler: Scheduler }
  >();
  readonly #disks = new Map<Machine, Directories>();

  constructor(private readonly world: World) {
    this.#random = world.random("jobs");
    this.#oracle = new JobOracle(world);
  }

  async run(): Promise<void> {
    const { world } = this;
    const supervisor = new Supervisor(world);
    world.invariants.push(supervisor, this.#oracle, {
      name: "schedulers",
      onEventDone: () => this.#startSchedulers(),
    });
    supervisor.startAll();
    while (world.ledger.reference.featureVersion < JOBS_VERSION) await sleep(world.time, 100);
    for (const spec of JOBS) {
      while (this.#find(spec.pipeline.id) === undefined) {
        await this.#propose({ type: "put_job", spec, expectedVersion: undefined });
      }
    }
    const faults = new FaultInjector(world);
    faults.start();
    if (this.#random.chance(0.4)) void addWorker(world);
    for (const end = world.now + FAULTS_MS; world.now < end;) {
      await sleep(world.time, this.#random.exponential(3_000));
      void (this.#random.chance(0.5) ? this.#disturb() : this.#operate());
    }
    faults.stop();
    healAll(world, supervisor);
    await this.#recover();
    world.onEnd();
  }

  async #recover(): Promise<void> {
    const { world } = this;
    const since = world.ledger.reference.time;
    const end = world.now + PATIENCE_MS;
    for (let problem; (problem = this.#oracle.findBehind(since)) !== undefined;) {
      if (world.now > end) world.fail(JOB_CHECKS.progress, problem);
      const paused = world.ledger.reference.jobs.values().find(({ isPaused }) => isPaused);
      if (paused) {
        await this.#propose({ type: "pause_job", jobId: jobIdOf(paused), isPaused: false });
      }
      await sleep(world.time, 500);
    }
  }

  #startSchedulers(): void {
    const { world } = this;
    for (const node of world.servingProcesses) {
      if (this.#nodes.has(node) || node.node === undefined) continue;
      const directories = this.#disks.getOrInsert(node.machine, new Map());
      const host = new SimulatedHost(
        world,
        node,
        this.#oracle,
        directories,
        world.random(`runs ${node.name}`),
      );
      const clock = node.clock as SkewedClock;
      let count = 0;
      const scheduler = new Scheduler({
        nodeId: node.nodeId,
        plane: node.node.controlPlane,
        host,
        clock,
        timers: clock,
        logger: silentLogger(),
        maxRuns: MAX_RUNS,
        leaseMs: LEASE_MS,
        createAttemptId: () => `${node.name}-${++count}`,
      });
      this.#nodes.set(node, { host, scheduler });
    }
  }

  /** Strikes a node, preferably one that has a run. */
  async #disturb(): Promise<void> {
    const { world } = this;
    const random = this.#random;
    const serving = [...this.#nodes].filter(([node]) => node.isServing);
    const busy = serving.filter(([, { host }]) => host.running.size > 0);
    if (serving.length === 0) return;
    const [node, { host, scheduler }] = random.pick(busy.length > 0 ? busy : serving);
    const fault = random.pick(["node", "machine", "run", "stop", "clock"]);
    const spanMs = random.between(500, 4 * LEASE_MS);
    if (fault === "clock") {
      return void (node.machine.skew.wallError += random.between(-30_000, 30_000));
    }
    if (fault === "stop" && node.machine.isWorker) return destroyWorker(world, node.machine);
    if (fault === "stop") return await scheduler.stop().then(() => stopProcess(world, node));
    if (fault !== "run") pauseProcess(world, random, node, spanMs);
    if (fault !== "node") { for (const run of host.running) run.frozenUntil = world.now + spanMs; }
  }

  /** Does what an operator does. */
  async #operate(): Promise<void> {
    const random = this.#random;
    const job = this.#find(random.pick(JOBS).pipeline.id) as Job;
    const jobId = jobIdOf(job);
    const start = Math.floor(job.createdAt / SLOT_MS - 10) * SLOT_MS;
    await this.#propose(random.pick<Command>([
      requestRun(job, this.world.ledger.reference.time, false),
      { type: "cancel_run", jobId, number: job.current?.number },
      { type: "pause_job", jobId, isPaused: !job.isPaused },
      { type: "start_backfill", jobId: "periods", range: { start, end: start + 3 * SLOT_MS } },
    ]));
  }

  async #propose(command: Command): Promise<void> {
    const { leader, time } = this.world;
    await leader?.call((plane) => plane.propose(command));
    await sleep(time, 10);
  }

  #find(jobId: string): Job | undefined {
    return this.world.ledger.reference.jobs.get(jobId);
  }
}
