/** The processes of runs on a simulated machine. They use the real lease, and write in small steps. */
import type { Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { RunLease } from "../../../lib/app/runs/lease.ts";
import { type AttemptEnding, EMPTY_REPORT } from "../../../lib/cluster/state/mod.ts";
import type {
  AttemptResult,
  RunHost,
  RunListener,
  RunProcess,
  RunTask,
} from "../../../lib/scheduler/mod.ts";
import type { NodeProcess } from "../machine.ts";
import type { Random } from "../random.ts";
import type { SkewedClock } from "../skewed_clock.ts";
import type { World } from "../world.ts";
import { COVERAGE, type JobOracle } from "./oracle.ts";

const STEP_MS: Millis = 100;

/** The data directories on one disk. A directory has the number of steps that its job has written. */
export type Directories = Map<string, number>;

export class SimulatedHost implements RunHost {
  readonly running = new Set<SimulatedRun>();

  constructor(
    readonly world: World,
    readonly node: NodeProcess,
    readonly oracle: JobOracle,
    readonly directories: Directories,
    readonly random: Random,
  ) {}

  start(task: RunTask, listener: RunListener): RunProcess {
    const run = new SimulatedRun(this, task, listener);
    this.running.add(run);
    this.oracle.onLaunch(this.node, this.running.size);
    return run;
  }

  removeDirectories(isUsed: (directoryId: string) => boolean): Promise<void> {
    for (const id of this.directories.keys()) if (!isUsed(id)) this.directories.delete(id);
    return Promise.resolve();
  }
}

class Lost extends Error {}

/** It has timers of its own, so it continues while only its node is paused. */
export class SimulatedRun implements RunProcess {
  readonly #ended = Promise.withResolvers<AttemptResult>();
  readonly ended = this.#ended.promise;
  /** Until this time, the process stands still. */
  frozenUntil: Millis = 0;
  readonly #lease: RunLease;
  readonly #clock: SkewedClock;
  #isStopping = false;
  #isKilled = false;
  #hasWritten = false;

  constructor(
    private readonly host: SimulatedHost,
    private readonly task: RunTask,
    private readonly listener: RunListener,
  ) {
    this.#clock = host.node.clock as SkewedClock;
    this.#lease = new RunLease({ clock: this.#clock, timers: host.world.time }, () => {
      throw new Lost();
    });
    this.extendLease(task.leaseEnd);
    void this.#run();
  }

  extendLease(leaseEnd: Millis): void {
    const remainingMs = leaseEnd - this.#clock.monotonic();
    this.#lease.extend({ until: this.#clock.wall() + remainingMs, remainingMs });
  }

  stop(): void {
    this.#isStopping = true;
  }

  kill(): void {
    this.#isKilled = true;
  }

  async #run(): Promise<void> {
    const { directories, oracle, node, running, world } = this.host;
    const { job: { memory, spec } } = this.task;
    const id = memory.directoryId;
    if (spec.traits.continues) {
      if (directories.has(id)) world.coverage.count(COVERAGE.keptDirectory);
      oracle.onOpened(
        this.task,
        directories.getOrInsert(id, Number(new TextDecoder().decode(memory.chunks[0]))),
      );
    }
    const ending = await this.#write().catch((error: unknown): AttemptEnding => {
      if (!(error instanceof Lost)) throw error;
      world.coverage.count(COVERAGE.leaseLost);
      return "stopped";
    });
    running.delete(this);
    const directory = spec.traits.continues
      ? new TextEncoder().encode(String(directories.get(id)))
      : undefined;
    oracle.onExited(this.task, ending, directories.get(id));
    const result = {
      ending,
      directory,
      mayHaveWritten: this.#hasWritten,
      report: EMPTY_REPORT,
      removedLetters: [],
    };
    node.run(() => this.#ended.resolve(result));
  }

  async #write(): Promise<AttemptEnding> {
    const { world, random, oracle, node, directories } = this.host;
    const fate = world.isHealed
      ? "short"
      : random.pick(["short", "short", "short", "long", "long", "fails", "letters", "hangs"]);
    const steps = fate === "hangs" ? Infinity : random.integer(1, fate === "long" ? 50 : 8);
    for (let step = 0; step < steps; step++) {
      await sleep(world.time, STEP_MS);
      while (world.now < this.frozenUntil && !this.#isKilled) await sleep(world.time, STEP_MS);
      if (this.#isKilled || !node.isAlive) return "failed";
      await this.#lease.require();
      if (this.#isStopping && fate !== "hangs") return "stopped";
      oracle.onWrite(this.task);
      this.#hasWritten = true;
      const id = this.task.job.memory.directoryId;
      if (this.task.job.spec.traits.continues) {
        directories.set(id, (directories.get(id) ?? NaN) + 1);
      }
    }
    if (fate !== "letters") return fate === "fails" ? "failed" : "succeeded";
    return await this.#storeLetter() ? "dead_letters" : "failed";
  }

  async #storeLetter(): Promise<boolean> {
    const { node, oracle } = this.host;
    const line = `${this.task.run.attempt?.id}`;
    const { type } = await node.call(() => this.listener.onDeadLetters([line]));
    if (type === "answered") oracle.onLetterStored(this.task, line);
    return type === "answered";
  }
}
