import type { Millis } from "../../../lib/base/mod.ts";
import type { PipelineReport } from "../../../lib/engine/mod.ts";
import { EventLoop } from "../event_loop.ts";
import { FaultInjector } from "../faults/fault_injector.ts";
import { crashProcess } from "../lifecycle.ts";
import { all } from "../mutants/mutant.ts";
import { healAll } from "../recovery/recovery_check.ts";
import { resultOf, type RunResult } from "../simulation.ts";
import { Supervisor } from "../supervisor.ts";
import { World } from "../world.ts";
import { BadDisks } from "./bad_disks.ts";
import { DeadLetterOperator } from "./dead_letter_operator.ts";
import { Destroyer } from "./destroyer.ts";
import { GENERATE, GENERATED_COUNT } from "./graph.ts";
import { Audit, CHECKS } from "./oracle/audit.ts";
import type { PipelineHistory } from "./oracle/history.ts";
import { Promises } from "./oracle/promises.ts";
import { isDeadLetterLimit, PATIENCE_MS, StatusWatcher } from "./oracle/status_watcher.ts";
import { Maintenance } from "./maintenance.ts";
import { PipelineOperator } from "./pipeline_operator.ts";
import { SOURCE_IDS } from "./random_graph.ts";
import { scaleStorageLimits } from "./record_disks.ts";
import { Survivor } from "./restore.ts";
import type { Scenario } from "./scenario.ts";
import { Source } from "./source.ts";
import { Surroundings } from "./surroundings.ts";
import { hastenBalance, WorkerChurn } from "./worker_churn.ts";

const START_MS: Millis = 60_000;
const DRAIN_MS: Millis = 120_000;

/** Simulates the record path: pipelines under faults, then a comparison with the oracle. */
export async function simulateRecords(scenario: Scenario, tailLines = 60): Promise<RunResult> {
  const undo = all(scaleStorageLimits(scenario), hastenBalance(scenario));
  try {
    let run = new Run(scenario);
    const survivor = await run.loop.catchUnhandled(() => run.run());
    if (survivor !== undefined) {
      run = new Run(scenario, survivor);
      await run.loop.catchUnhandled(() => run.restore(survivor));
    }
    return resultOf(run.world, run.loop, tailLines);
  } finally {
    undo();
  }
}

class Run {
  readonly world: World;
  readonly loop: EventLoop;
  readonly #surroundings: Surroundings;
  readonly #supervisor: Supervisor;
  readonly #faults: FaultInjector;
  readonly #sources: readonly Source[];
  readonly #pipelineOperator: PipelineOperator;
  readonly #letterOperator: DeadLetterOperator;
  readonly #status: StatusWatcher;
  readonly #destroyer: Destroyer | undefined;
  readonly #workers: WorkerChurn | undefined;
  readonly #badDisks: BadDisks | undefined;

  constructor(readonly scenario: Scenario, survivor?: Survivor) {
    const world = this.world = new World(scenario.settings, survivor?.oldCluster);
    this.loop = new EventLoop(world);
    const { history } = this.#surroundings = new Surroundings(world, scenario, survivor?.history);
    world.invariants.push(this.#supervisor = new Supervisor(world));
    this.#faults = new FaultInjector(world);
    this.#sources = SOURCE_IDS.map((_, i) => new Source(world, i, scenario, history));
    this.#pipelineOperator = new PipelineOperator(world, scenario, history);
    this.#letterOperator = new DeadLetterOperator(world, scenario, history);
    this.#status = new StatusWatcher(world, this.#surroundings);
    if (scenario.features.has("lost nodes")) {
      this.#destroyer = new Destroyer(world, this.#surroundings);
    }
    if (scenario.features.has("workers")) this.#workers = new WorkerChurn(world, scenario);
    if (scenario.features.has("bad disks")) {
      this.#badDisks = new BadDisks(world, this.#surroundings);
    }
  }

  get #pipelines(): readonly PipelineHistory[] {
    return this.#surroundings.history.pipelines;
  }

  /** Returns what is left of a cluster that is to be restored. */
  async run(): Promise<Survivor | undefined> {
    const phases = [this.#start, this.#storm, this.#standStill, this.#drain, this.#replaceAbsent];
    for (const phase of [...phases, this.#replayAll, this.#restartAll, this.#resetOffset]) {
      if (this.world.violation !== undefined) return undefined;
      if (phase === this.#drain && this.scenario.features.has("restores")) {
        return new Survivor(this.world, this.#surroundings);
      }
      this.world.trace.note(`phase ${phase.name.slice(1)}`);
      await phase.call(this);
    }
    this.world.onEnd();
    return undefined;
  }

  /** Delivers what the folder of the survivor has. */
  async restore(survivor: Survivor): Promise<void> {
    const { world } = this;
    await this.#wait(survivor.lostAt);
    survivor.moveTo(this.#surroundings);
    healAll(world, this.#supervisor);
    this.#letterOperator.mode = "make room";
    for (const client of [this.#pipelineOperator, this.#letterOperator]) client.start();
    await this.#waitUntilIdle();
    this.#letterOperator.mode = "wait";
    await this.loop.runUntil(() => !this.#letterOperator.isBusy, DRAIN_MS);
    for (const pipeline of this.#pipelines) {
      const letters = await this.#await(this.#status.listDeadLetters(pipeline.id)) ?? [];
      const problem = new Audit(new Promises(survivor.history, pipeline), letters).findLoss();
      if (problem) world.fail(CHECKS.loss, `${pipeline.id} after the restore: ${problem}`);
    }
  }

  async #start(): Promise<void> {
    this.#supervisor.startImmediately();
    this.#pipelineOperator.start();
    const exist = () => this.#pipelines.every(({ current }) => current.isEnabled);
    if (!await this.loop.runUntil(exist, START_MS)) this.world.fail(CHECKS.progress, "no pipeline");
    // Copies begin when the leader has learned that all nodes know them.
    let isProtected = this.#destroyer === undefined;
    void this.#destroyer?.waitForProtection().then(() => isProtected = true);
    await this.#waitForDestroyer(() => isProtected);
    if (this.#workers) await this.#await(this.#workers.addFirst());
    // Until then the oracle would allow for nodes that do not know the pipelines.
    await this.#wait(this.scenario.settings.ownerTimeout + 500);
  }

  async #storm(): Promise<void> {
    const faults = this.#faults;
    const maintenance = new Maintenance(this.world, this.scenario, faults.operator);
    this.#supervisor.delayRestarts();
    if (this.scenario.settings.faults.size > 0) faults.start();
    this.#surroundings.startFaults();
    this.#pipelineOperator.mode = "disturb";
    for (const client of [...this.#sources, this.#letterOperator, this.#status, maintenance]) {
      client.start();
    }
    this.#destroyer?.start();
    this.#badDisks?.start();
    this.#workers?.start();
    const { delays = [], stormMs } = this.scenario;
    await this.#wait(Math.max(stormMs, this.#surroundings.scheduleDelays(delays)));
    await this.loop.runUntil(() => this.#destroyer?.isDone ?? true, this.scenario.stormMs);
    this.#badDisks?.stop();
    this.#workers?.stop();
    faults.stop();
    maintenance.stop();
  }

  /** The cluster is healthy, while outages and pauses last: the status has to name them. */
  async #standStill(): Promise<void> {
    healAll(this.world, this.#supervisor);
    this.#pipelineOperator.mode = this.#letterOperator.mode = "wait";
    for (const source of this.#sources) source.isClosed = true;
    this.#surroundings.services.endOutagesAt(Infinity);
    await this.#waitForDestroyer(() => this.#destroyer?.isDone ?? true);
    await this.#wait(PATIENCE_MS + 3_000);
    const [pipeline, other] = this.#pipelines;
    if (other === undefined && this.world.machines.length === 1) await this.#checkFull(pipeline!);
  }

  /** A full pipeline must not block the ways out of that state. */
  async #checkFull(pipeline: PipelineHistory): Promise<void> {
    const { id, current: { graph, isEnabled } } = pipeline;
    const report = await this.#await(this.#status.describe(id));
    if (graph === undefined || !isEnabled || report === undefined) return;
    const reasons = [...report.stages.values()].map(({ blockedBy = "" }) => blockedBy);
    if (reasons.some(isDeadLetterLimit)) {
      this.world.coverage.count("limits of dead letters reached");
      const code = await this.#await(this.#letterOperator.replayOne(pipeline));
      if (code !== "resource_exhausted") return;
      this.world.fail(
        CHECKS.progress,
        `${id} is at the limit of dead letters and refuses a replay`,
      );
    }
    const canOverflow = graph.overflows && graph.deadLetterSink === "none" &&
      this.scenario.limits.storedDeadLetterBytes! > 1e6;
    const held = this.#sources.find(({ hasQueue }) => hasQueue);
    if (!canOverflow || held === undefined) return;
    this.world.fail(
      CHECKS.progress,
      `${id} holds source ${held.sourceId} back instead of overflowing`,
    );
  }

  /** Outages end; bad records stay bad. */
  async #drain(): Promise<void> {
    this.#surroundings.services.endOutagesAt(this.world.now);
    this.#pipelineOperator.mode = "restore";
    this.#letterOperator.mode = "make room";
    if (this.#pipelineOperator.waitsFor(this.#destroyer?.absent)) await this.#replace();
    if (!await this.loop.runUntil(() => !this.#badDisks?.isBusy, START_MS)) {
      this.world.fail(CHECKS.progress, `after a bad disk, ${this.#badDisks?.waitsFor}`);
    }
    await this.#audit();
  }

  /** Everything was delivered without the node. Its removal changes no count. */
  async #replaceAbsent(): Promise<void> {
    if (this.#destroyer?.absent === undefined) return;
    this.world.coverage.count("audits with an absent node");
    await this.#replace();
    await this.#audit();
  }

  async #replace(): Promise<void> {
    let isReplaced = false;
    void this.#destroyer?.replace().then(() => isReplaced = true);
    await this.#waitForDestroyer(() => isReplaced);
  }

  async #waitForDestroyer(isDone: () => boolean): Promise<void> {
    if (await this.loop.runUntil(isDone, START_MS)) return;
    this.world.fail(CHECKS.progress, `${this.#destroyer?.waitsFor}`);
  }

  /** With mended services, all dead letters of existing stages can be replayed. */
  async #replayAll(): Promise<void> {
    this.#surroundings.services.areMended = true;
    for (const pipeline of this.#pipelines) {
      // The counts of a lost node are deleted with the pipeline, and a replay would subtract from none.
      const wasDeleted = pipeline.versions.slice(1).some(({ graph }) => graph === undefined);
      if (wasDeleted && this.#destroyer !== undefined) continue;
      for (const { id } of pipeline.current.graph?.stages ?? []) {
        await this.#await(this.#letterOperator.replayAll(pipeline, id));
      }
    }
    this.#letterOperator.mode = "make room";
    await this.#audit();
  }

  /** What the nodes have reported is on their disks. */
  async #restartAll(): Promise<void> {
    const { history } = this.#surroundings;
    this.world.repeats.finish((id) => {
      const promises = new Promises(history, history.pipeline(id));
      return promises.streams().flat().filter((it) =>
        promises.mayHaveFailed(it) || promises.wasDeleted(it)
      ).length;
    });
    for (const process of this.world.processes) crashProcess(this.world, process, "last crash");
    await this.#audit();
  }

  /** After a reset, the records behind the offset count once more. */
  async #resetOffset(): Promise<void> {
    const readAccepted = async () =>
      (await this.#await(this.#status.describe(this.#pipelines[0]!.id)))?.ledger.accepted ?? 0;
    const before = await readAccepted();
    this.#surroundings.twoDisks.isActive = false;
    this.#letterOperator.mode = "make room";
    const count = await this.#await(this.#sources[0]!.rewind());
    await this.#waitUntilIdle();
    const added = await readAccepted() - before;
    if (added === count) return;
    this.world.fail(CHECKS.ledger, `${added} of ${count} records are accepted after a reset`);
  }

  /** Waits until nothing waits, and compares all pipelines with the oracle. */
  async #audit(): Promise<void> {
    const { world } = this;
    await this.#waitUntilIdle();
    this.#letterOperator.mode = "wait";
    await this.loop.runUntil(() => !this.#letterOperator.isBusy, DRAIN_MS);
    let isCopied = this.#destroyer?.absent === undefined;
    for (const pipeline of this.#pipelines) {
      const letters = await this.#await(this.#status.listDeadLetters(pipeline.id));
      const report = await this.#await(this.#status.describe(pipeline.id));
      isCopied &&= report?.ledger.onOneDisk === 0;
      if (letters === undefined || report === undefined) {
        return world.fail(CHECKS.progress, `${pipeline.id} cannot be described`);
      }
      const audit = new Audit(new Promises(this.#surroundings.history, pipeline), letters);
      const contradiction = this.#status.findContradiction(pipeline.id, report, letters.length);
      const problems = [
        [CHECKS.loss, audit.findLoss()],
        [CHECKS.order, audit.findDisorder()],
        [CHECKS.deadLetters, audit.findGroundlessLetter()],
        [CHECKS.ledger, audit.findRepeatedLetter()],
        [CHECKS.ledger, audit.findMiscount(report.ledger)],
        [CHECKS.ledger, audit.findSilentMiscount(report.ledger)],
        [CHECKS.status, await this.#await(contradiction)],
      ] as const;
      for (const [check, problem] of problems) {
        if (problem) world.fail(check, `${pipeline.id}: ${problem}`);
      }
    }
    if (isCopied) this.#surroundings.twoDisks.checkLetters();
  }

  async #waitUntilIdle(): Promise<void> {
    const { world } = this;
    const end = world.now + DRAIN_MS;
    // Twice in a row, since the nodes do not answer at the same time.
    for (let idleCount = 0; idleCount < 2 && world.violation === undefined;) {
      await this.#wait(300);
      let work = this.#findClusterWork() ?? this.#workers?.findWork();
      for (const pipeline of this.#pipelines) {
        work ??= this.#findWork(pipeline, await this.#await(this.#status.describe(pipeline.id)));
      }
      idleCount = work === undefined ? idleCount + 1 : 0;
      if (work === undefined || world.now < end) continue;
      return world.fail(CHECKS.progress, work);
    }
  }

  #findClusterWork(): string | undefined {
    this.#faults.operator.cleanUp();
    if (!this.#faults.operator.isIdle) return "a change of members gets no response";
    const { activeMachines, now, leader } = this.world;
    const isUp = leader !== undefined &&
      activeMachines.every(({ process }) =>
        process?.isServing && process.records !== undefined && process.resumedAt <= now
      );
    if (!isUp) return "a node does not serve";
    for (const { sourceId, isDone, lastSequences } of this.#sources) {
      if (!isDone) return `source ${sourceId} cannot push`;
      for (const [partition, last] of lastSequences) {
        const offset = this.#offsetOf(sourceId, partition);
        if (offset < last) return `the offset of ${sourceId}/${partition} is ${offset} of ${last}`;
      }
    }
    return undefined;
  }

  #findWork(
    { id, current: { graph, isEnabled } }: PipelineHistory,
    report: PipelineReport | undefined,
  ): string | undefined {
    if (report === undefined || !isEnabled) return `${id} does not run`;
    const { ledger: { waiting, replays, held }, stages } = report;
    if (waiting > 0 || replays.waiting > 0 || held.length > 0) {
      const reasons = [...stages].flatMap(([id, { blockedBy: by }]) => by ? `${id}: ${by}` : []);
      return `${id}: ${waiting} records wait, ${held.length} partitions are held; ${reasons}`;
    }
    const offset = this.#offsetOf(`${id}/${GENERATE}`, 0);
    const generates = graph?.sources.includes(GENERATE) && offset < GENERATED_COUNT;
    return generates ? `the built-in source of ${id} is at ${offset}` : undefined;
  }

  #offsetOf(sourceId: string, partition: number): bigint {
    return this.world.ledger.reference.offsets.get(sourceId)?.get(partition)?.offset ?? 0n;
  }

  async #wait(span: Millis): Promise<void> {
    let isOver = false;
    this.world.time.after(span, () => isOver = true);
    await this.loop.runUntil(() => isOver, Infinity);
  }

  /** Runs the simulation until `work` ends. Undefined after a violation. */
  async #await<T>(work: Promise<T>): Promise<T | undefined> {
    let result: { value: T } | undefined;
    void work.then((value) => result = { value });
    await this.loop.runUntil(() => result !== undefined, Infinity);
    return result?.value;
  }
}
