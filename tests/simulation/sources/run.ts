import { COPY_LIMITS, DELIVERY_LIMITS, type Millis } from "../../../lib/base/mod.ts";
import { sleep } from "../../../lib/base/wait.ts";
import { FEATURE_VERSION } from "../../../lib/cluster/state/mod.ts";
import { STEPS } from "../../../lib/engine/catalog/mod.ts";
import type { PipelineReport } from "../../../lib/engine/mod.ts";
import type { StepKind } from "../../../lib/steps/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { FaultInjector } from "../faults/fault_injector.ts";
import { crashProcess } from "../lifecycle.ts";
import { all, patchValue } from "../mutants/mutant.ts";
import { Destroyer } from "../record_path/destroyer.ts";
import { Maintenance } from "../record_path/maintenance.ts";
import { RecordDisks, scaleStorageLimits } from "../record_path/record_disks.ts";
import type { DeadLetter } from "../record_path/wire.ts";
import { hastenBalance, WorkerChurn } from "../record_path/worker_churn.ts";
import { healAll } from "../recovery/recovery_check.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import { Supervisor } from "../supervisor.ts";
import { World } from "../world.ts";
import { SOURCE_CHECKS } from "./checks.ts";
import { Editor } from "./editor.ts";
import { Input } from "./input.ts";
import { LetterOperator } from "./letter_operator.ts";
import { stopWriterLast } from "./lone_stop.ts";
import { findCommitted, Oracle } from "./oracle.ts";
import { OwnerFaults } from "./owner_faults.ts";
import { PIPELINE_ID } from "./pipeline.ts";
import { drawPlan, type Plan } from "./plan.ts";
import { Readings } from "./readings.ts";
import { defineSink } from "./sink.ts";
import { defineSource } from "./source.ts";
import { StatusReader } from "./status_reader.ts";
import { Target } from "./target.ts";

const PATIENCE_MS: Millis = 60_000;
const POLL_MS: Millis = 200;

/** Simulates a built-in source whose input changes while its records wait. */
export async function simulateSources(
  seed: number,
  tailLines = 60,
  adapt = (plan: Plan) => plan,
): Promise<RunResult> {
  const run = new Run(adapt(drawPlan(seed)));
  const loop = new EventLoop(run.world);
  const steps = STEPS as StepKind[];
  const stepCount = steps.length;
  steps.push(defineSource(run.input, run.readings), defineSink(run.target));
  const undo = all(
    scaleStorageLimits(run.plan),
    scaleCopyLimits(run.plan),
    hastenBalance(run.plan),
  );
  try {
    let hasEnded = false;
    void run.run().then(() => hasEnded = true);
    await loop.catchUnhandled(() => loop.runUntil(() => hasEnded, Infinity));
  } finally {
    steps.length = stepCount;
    undo();
  }
  return { ...resultOf(run.world, loop, tailLines), flag: "--sources" };
}

function scaleCopyLimits({ hasSmallCopies }: Plan): () => void {
  if (!hasSmallCopies) return () => {};
  return all(
    patchValue(COPY_LIMITS, "copyRecords", 3),
    // About the largest batch: the records of one that exceeds a request can come twice.
    patchValue(COPY_LIMITS, "requestBytes", 8_000),
    patchValue(DELIVERY_LIMITS, "batchRecords", 4),
  );
}

class Run {
  readonly world: World;
  readonly input: Input;
  readonly target: Target;
  readonly readings = new Readings();
  readonly #supervisor: Supervisor;
  readonly #disks: RecordDisks;
  readonly #editor: Editor;
  readonly #operator: LetterOperator;
  readonly #status: StatusReader;
  readonly #workers: WorkerChurn | undefined;
  readonly #destroyer: Destroyer | undefined;

  constructor(readonly plan: Plan) {
    const world = this.world = new World(plan.settings);
    this.input = new Input(world, plan);
    this.target = new Target(world, plan);
    world.invariants.push(this.#supervisor = new Supervisor(world));
    this.#disks = new RecordDisks(world, plan);
    this.#editor = new Editor(world, plan, this.target);
    this.#operator = new LetterOperator(world, this.target);
    this.#status = new StatusReader(world, this.readings);
    if (plan.features.has("lost nodes")) this.#destroyer = new Destroyer(world, { scenario: plan });
    if (plan.features.has("workers")) this.#workers = new WorkerChurn(world, plan);
    world.recordEnvironment = {
      buffer: plan.buffer,
      limits: plan.limits,
      openStore: (process) => this.#disks.open(process),
      connect: (process) => world.sink.connect(process),
    };
  }

  async run(): Promise<void> {
    const { world, plan: { input, features } } = this;
    world.trace.note(`plan: ${input}, ${[...features]}`);
    await this.#start();
    await this.#storm();
    const letters = await this.#audit();
    world.repeats.finish(() =>
      (this.plan.hasHolds ? this.readings.entries : this.target.refused).size
    );
    this.target.isMended = true;
    if (letters.length > 0) await this.#operator.replay(letters);
    await sleep(world.time, this.target.random.exponential(100));
    for (const process of world.processes) crashProcess(world, process, "last crash");
    await this.#audit();
    this.#countCoverage();
    world.onEnd();
  }

  async #start(): Promise<void> {
    const { ledger } = this.world;
    this.#supervisor.startImmediately();
    await this.#waitOut(() => ledger.reference.featureVersion < FEATURE_VERSION && "no cluster");
    await this.#workers?.addFirst();
    this.#editor.start();
    await this.#waitOut(() => ledger.reference.offsets.size === 0 && "no partition is claimed");
    await this.#waitForDestroyer(this.#destroyer?.waitForProtection());
  }

  async #storm(): Promise<void> {
    const { world, plan, target } = this;
    const destroyer = this.#destroyer;
    const faults = new FaultInjector(world);
    const ownerFaults = new OwnerFaults(world);
    world.invariants.push(ownerFaults);
    const clients = [this.#operator, new Maintenance(world, plan, faults.operator)];
    this.#supervisor.delayRestarts();
    this.#editor.isEditing = true;
    if (plan.settings.faults.size > 0) faults.start();
    if (plan.features.has("outages")) target.start();
    for (const client of [this.input, ...clients, this.#status, destroyer, this.#workers]) {
      client?.start();
    }
    for (const end = world.now + plan.stormMs; world.now < end;) {
      await sleep(world.time, target.random.between(500, 2_000));
      if (plan.features.has("disk faults")) this.#disks.injectFault();
      if (plan.hasOwnerFaults && !plan.settings.isOrderly) ownerFaults.arm();
    }
    for (const client of [...clients, faults, target, this.#workers]) client?.stop();
    this.#editor.isEditing = false;
    healAll(world, this.#supervisor);
    if (plan.settings.isOrderly && plan.hasOwnerFaults) {
      await stopWriterLast(world, this.#supervisor, this.input, target);
    }
    this.input.stop();
    await this.#waitOut(() => destroyer?.isDone === false && `${destroyer.waitsFor}`);
    if (destroyer?.absent !== undefined) await this.#waitForDestroyer(destroyer.replace());
    await this.#waitOut(() => clients.some(({ isBusy }) => isBusy) && "a call gets no response");
    await this.#waitOut(() => {
      faults.operator.cleanUp();
      return !faults.operator.isIdle && "a change of members gets no response";
    });
  }

  /** Waits until nothing waits, and asks the oracle. Returns the dead letters. */
  async #audit(): Promise<readonly DeadLetter[]> {
    let report: PipelineReport | undefined;
    let letters: DeadLetter[] | undefined;
    let idleCount = 0;
    await this.#waitOut(async () => {
      const work = this.#findWork() || this.#workers?.findWork() ||
        findWaiting(report = await this.#status.describe());
      idleCount = work ? 0 : idleCount + 1;
      // Twice in a row, since the nodes do not answer at the same time.
      if (idleCount < 2) return work || "the pipeline does not stay idle";
      letters = await this.#operator.listDeadLetters(PIPELINE_ID);
      return letters === undefined && "dead letters cannot be listed";
    });
    new Oracle(this.world, this.target, this.#status, this.#operator, letters!).check(
      report!.ledger,
    );
    return letters!;
  }

  #findWork(): string | false {
    const { world } = this;
    const { pipelines, offsets } = world.ledger.reference;
    if (!pipelines.get(PIPELINE_ID)?.spec.enabled) return "the pipeline is disabled";
    for (const { nodeId, process } of world.activeMachines) {
      const router = process?.isServing && process.resumedAt <= world.now &&
        process.records?.router;
      if (!router || router.nodeStart.isStarting) return `n${nodeId} does not serve`;
      if (router.buffer.flow.capacity.used > 0) return `n${nodeId} has uncommitted records`;
    }
    if (offsets.hasUnsettled) return "a hand-over does not end";
    const committed = findCommitted(world, this.readings);
    const unread = this.input.partitions.flat().find((entry) => !committed.has(entry));
    return unread !== undefined && `${unread.n} is in the input, and is not committed`;
  }

  #countCoverage(): void {
    const { world: { coverage }, readings, plan } = this;
    const { size } = findCommitted(this.world, readings);
    coverage.count("records accepted", size);
    coverage.count("records that vanished before they were accepted", readings.entries.size - size);
    coverage.count(
      `records of a ${plan.input} counted before their commit`,
      this.#status.counted.size,
    );
  }

  async #waitForDestroyer(work: Promise<void> | undefined): Promise<void> {
    let isDone = work === undefined;
    void work?.then(() => isDone = true);
    await this.#waitOut(() => !isDone && `${this.#destroyer?.waitsFor}`);
  }

  /** Resolves when `findProblem` finds none. */
  async #waitOut(findProblem: () => Promise<string | false> | string | false): Promise<void> {
    const { world } = this;
    const end = world.now + PATIENCE_MS;
    for (let problem; (problem = await findProblem()) !== false;) {
      if (world.now > end) world.fail(SOURCE_CHECKS.progress, problem);
      await sleep(world.time, POLL_MS);
    }
  }
}

function findWaiting(report: PipelineReport | undefined): string | false {
  if (report === undefined) return "the pipeline cannot be described";
  const { waiting, replays, held } = report.ledger;
  return waiting + replays.waiting + held.length > 0 && JSON.stringify({ waiting, replays });
}
