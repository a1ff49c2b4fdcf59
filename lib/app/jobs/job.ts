/** One run of the pipelines of a job, until its sources have ended and its records are finished. */

import { Semaphore } from "../../base/concurrency.ts";
import {
  createProblem,
  type FailureKind,
  isFault,
  messageOf,
  type Millis,
  type Problem,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { findStep, sinksOf } from "../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import {
  type DeclaredTables,
  type JobContext,
  type KeptText,
  type Mode,
  type Notice,
  type StageProblem,
  STEP_ADVICE,
} from "../../steps/mod.ts";
import { standardInputOf } from "./check_pipelines.ts";
import { drainDeadLetters } from "./dead_letters.ts";
import { checkDeclaredFiles } from "./declared_columns.ts";
import { checkFilledTargets } from "./emptied_targets.ts";
import type { JobFaults } from "./job_faults.ts";
import type { JobKeys } from "./job_keys.ts";
import type { Delivery, JobNode } from "./job_node.ts";
import { type Ending, JobOutputs } from "./job_outputs.ts";
import { JobPlans, Refusal } from "./job_plans.ts";
import { createStageProblem, isDue, toProblem, type Warn } from "./job_problems.ts";
import { type Blockage, findBlockages, type Ledger, ledgerSince, progressOf } from "./job_state.ts";
import { JobLoads } from "./loads/job_loads.ts";
import { openLoads, openSyncs } from "./loads/open_loads.ts";
import type { Origin } from "./origin.ts";
import type { Replay } from "./replay.ts";
import type { JobOptions, JobResult } from "./job_options.ts";
import { describeVanished, findVanished } from "./vanished_input.ts";

type Outcome = Pick<JobResult, "kind" | "errors">;

/** The pause between two checks grows, so that a short job ends soon and a long one pays little. */
const FIRST_CHECK_MS: Millis = 5;
const LAST_CHECK_MS: Millis = 100;
/** A stage that is blocked for less time is not mentioned. */
const NOTICE_MS: Millis = 2_000;
const TIMED_OUT = "is blocked for longer than --timeout";

type JobParts = JobOptions & {
  readonly warn: Warn;
  readonly faults: JobFaults;
  readonly keys: JobKeys | undefined;
  readonly types: ReadonlyMap<string, KeptText> | undefined;
  readonly replay: Replay | undefined;
};

function hasKey(spec: PipelineSpec): boolean {
  return sinksOf(spec).some(({ builtin, config }) =>
    findStep("sink", builtin)?.replica?.readOptions(config).hasKey
  );
}

function describeBlockage({ stage, reason, since }: Blockage, state: string): Problem {
  return { ...createStageProblem("stage_blocked", stage, `${state}: ${reason}`), since };
}

export class Job {
  /** The errors of transforms and sinks, by `PIPELINE/STAGE`. */
  readonly #permanentErrors = new Map<string, readonly string[]>();
  /** When the table that has blocked a sink was given up, by `PIPELINE/STAGE`. */
  readonly #unblockedAt = new Map<string, Millis>();
  /** The kind of the last failure of each stage, which an alert has in place of its text. */
  readonly #failureKinds = new Map<string, FailureKind | undefined>();
  readonly #plans: JobPlans;
  readonly #storing = new Semaphore(1);
  /** See `JobContext.atEnd`. Each returns its errors. */
  readonly #lastTasks: (() => Promise<Problem[]>)[] = [];
  #before: ReadonlyMap<string, Ledger> = new Map();
  #loads = new JobLoads([]);
  #delivery: Delivery | undefined;
  /** The problems of the stages at the last check. */
  #standing: readonly StageProblem[] = [];
  #isEnding = false;

  constructor(private readonly node: JobNode, private readonly parts: JobParts) {
    this.#plans = new JobPlans(node.specs, {
      clock: parts.clock,
      timers: parts.timers,
      isDryRun: parts.input.kind === "dry_run",
      isSettled: (pipelineId) => this.#isSettled(pipelineId),
      findFault: (pipelineId) => this.#findFault(pipelineId),
      onRefusal: ({ pipelineId, stageId, messages }) => {
        if (this.#loads.tablesOfSink(pipelineId, stageId)?.isPlanning) return;
        this.#permanentErrors.set(`${pipelineId}/${stageId}`, messages.map(({ text }) => text));
      },
      listener: parts.listener,
    });
  }

  /** Throws FatalError if the data directory cannot be used. */
  async run(): Promise<JobResult> {
    const { node, parts, parts: { dataDir } } = this;
    this.#loads = new JobLoads(
      dataDir === undefined
        ? openSyncs(node, parts, this.#plans)
        : await openLoads(node, { ...parts, dataDir }, this.#plans),
    );
    const { buffer } = node.records;
    this.#before = new Map(node.specs.map(({ id }) => [id, buffer.backlog(id).ledger.counts]));
    return await this.#loads.end(await this.#runPipelines());
  }

  async #runPipelines(): Promise<JobResult> {
    const { node, parts: { dataDir, replay, warn } } = this;
    const outputs = new JobOutputs(node.specs, (stage) => this.#plans.open(stage));
    const mode: Mode = {
      kind: dataDir === undefined ? "whole_job" : "continuing_job",
      job: this.#context(outputs),
    };
    const delivery = this.#delivery = node.start(mode, { readsSources: replay === undefined });
    const finish = async (ending: Ending): Promise<Problem[]> => {
      if (this.parts.input.kind === "dry_run") return await outputs.close().then(() => []);
      const errors = await outputs.finish(ending, new Set(this.#permanentErrors.keys()), warn);
      return errors.concat(...await Promise.all(this.#lastTasks.map((task) => task())));
    };
    const outcome = await this.#deliver(delivery).catch(async (error: unknown) => {
      (await finish("failed")).forEach(warn);
      throw error;
    });
    const ledgers = this.#readLedgers();
    const hasDead = ledgers.values().some(({ dead }) => dead > 0);
    const vanished = findVanished(node);
    const empty = outcome.kind === "finished" ? outputs.findEmptyInputs(ledgers) : [];
    const ofInput = vanished.length > 0 ? "vanished_input" : empty.length > 0 && "no_input";
    const hasFault = node.specs.some(({ id }) => this.parts.faults.find(id));
    const ending = ofInput || (hasDead ? "dead_letters" : hasFault ? "fault" : "succeeded");
    const errors = await finish(outcome.kind !== "finished" ? "failed" : ending);
    const hasFailedAtEnd = errors.length > 0;
    errors.push(...vanished.flatMap(describeVanished), ...empty);
    const kind = outcome.kind === "finished" && errors.length > 0 ? "failed" : outcome.kind;
    const repeatedKeys = new Map(
      node.specs.map(({ id }) => [id, outputs.countRepeatedKeys(id)]),
    );
    const { plans } = this.#plans;
    const discarded = new Map(
      [...outputs.discarding].map((id) => [id, ledgers.get(id)?.delivered ?? 0]),
    );
    return {
      kind,
      errors: [...outcome.errors, ...errors].map((it) => {
        return { failureKind: this.#failureKinds.get(`${it.pipelineId}/${it.stageId}`), ...it };
      }),
      hasFailedAtEnd,
      ledgers,
      discarded,
      repeatedKeys,
      plans,
      vanished,
    };
  }

  async #deliver(delivery: Delivery): Promise<Outcome> {
    const { node, parts: { warn } } = this;
    const outcome = await this.#watch(delivery).finally(() => {
      this.#isEnding = true;
      this.#standing.forEach(warn);
      this.#plans.stop();
      return node.finish();
    });
    const { progressError } = node.records;
    if (progressError !== undefined) {
      warn(createProblem("records_sent_again", { text: progressError }));
    }
    await this.#storeResults(true);
    return outcome;
  }

  async #watch(delivery: Delivery): Promise<Outcome> {
    const { node, parts: { listener, signal, clock, timers, warn, replay } } = this;
    const { specs } = node;
    let isChecked = replay === undefined;
    if (!isChecked) void this.#checkReplay().then((hasPassed) => isChecked = hasPassed);
    for (let pauseMs = FIRST_CHECK_MS;; pauseMs = Math.min(LAST_CHECK_MS, 1.1 * pauseMs)) {
      if (isChecked) await replay?.feed();
      await sleep(timers, pauseMs);
      await this.#storeResults(false);
      const stats = specs.map(({ id }) => delivery.stats.of(id));
      const inputs = [...node.records.sourceNotices.values()].map(({ progress }) => progress);
      listener.onProgress(progressOf([...this.#readLedgers().values()], inputs));
      this.#standing = stats.flatMap(({ stages }) => stages.flatMap(({ problems }) => problems));
      this.#standing.filter((it) => isDue(it, clock.wall())).forEach(warn);
      const running = [...delivery.sources?.running.values() ?? []];
      const hasRead = (id: string) =>
        running.every(({ found, hasEnded }) => hasEnded || found.pipelineId !== id);
      const waitingOf = (id: string) => node.records.buffer.backlog(id).ledger.counts.waiting;
      const isDone = ({ id }: { readonly id: string }) => hasRead(id) && waitingOf(id) === 0;
      for (const { id } of specs) if (hasRead(id)) this.#flushHeld(id);
      // The partitions of a source can fail for one reason, and a sink can refuse its tables.
      const refusals = new Set([...this.#permanentErrors.values()].flat());
      const failures = running.flatMap(({ found: { pipelineId, stage }, failures }) =>
        [...new Set(failures).difference(refusals)].map((text) =>
          createProblem("job_failed", { pipelineId, stageId: stage.id, text })
        )
      );
      const blockages = [...findBlockages(stats), ...this.#plans.blockages]
        .filter(({ stage, reason }) =>
          !failures.some((it) => `${it.pipelineId}/${it.stageId}` === stage && it.text === reason)
        );
      if (signal.aborted) {
        node.standardInput.close();
        // Other sources can be read again.
        if (replay !== undefined || specs.filter(standardInputOf).every(isDone)) {
          return { kind: "interrupted", errors: failures };
        }
      }
      // A source of tables with a list of loads makes several plans, and then ends.
      const isPlanned = this.parts.input.kind === "dry_run" && this.#plans.plans.length > 0 &&
        this.#loads.all.every(({ kind }) => kind === "files");
      if (isPlanned && this.#permanentErrors.size === 0) return { kind: "finished", errors: [] };
      const hasEnded = (): boolean =>
        specs.every(isDone) && replay?.hasEnded !== false && isChecked;
      // It can take a source back, also in a run without new records.
      if (hasEnded()) await delivery.audit();
      if (hasEnded() && this.#permanentErrors.size === 0) {
        return { kind: failures.length === 0 ? "finished" : "failed", errors: failures };
      }
      const errors = [
        ...[...this.#permanentErrors].flatMap(([stage, all]) =>
          all.map((text) => createStageProblem("job_failed", stage, text))
        ),
        ...await this.#findTimedOut(blockages),
      ];
      if (errors.length > 0) return { kind: "failed", errors: [...failures, ...errors] };
      for (const blockage of blockages.filter(({ since }) => clock.wall() - since >= NOTICE_MS)) {
        listener.onBlocked(describeBlockage(blockage, "is blocked"));
      }
    }
  }

  /** A table that blocks its sink fails alone. The sink then gets time to show that it works again. */
  async #findTimedOut(blockages: readonly Blockage[]): Promise<Problem[]> {
    const { clock, timeoutMs, signal } = this.parts;
    const errors: Problem[] = [];
    for (const blockage of blockages.filter(({ stage }) => !this.#permanentErrors.has(stage))) {
      const since = Math.max(blockage.since, this.#unblockedAt.get(blockage.stage) ?? 0);
      if (clock.wall() - since < timeoutMs) continue;
      const problem = describeBlockage(blockage, TIMED_OUT);
      const { pipelineId = "", stageId = "", text } = problem;
      const tables = this.#loads.tablesOfSink(pipelineId, stageId);
      if (!await tables?.giveUp(stageId, text, signal)) errors.push(problem);
      this.#unblockedAt.set(blockage.stage, clock.wall() + NOTICE_MS);
    }
    return errors;
  }

  /** Returns false after a failure, which ends the job. */
  async #checkReplay(): Promise<boolean> {
    for (const loads of this.#loads.all) {
      try {
        await loads.startReplay();
      } catch (error) {
        const isReported = this.#isEnding || error instanceof Refusal;
        if (!isReported) this.#permanentErrors.set(loads.sourceId, [messageOf(error)]);
        return false;
      }
    }
    return true;
  }

  /** Has the sinks write what they collect, if nothing else waits. Returns the number of waiting records. */
  #flushHeld(pipelineId: string): number {
    const { waiting } = this.node.records.buffer.backlog(pipelineId).ledger;
    const held = this.#delivery?.held;
    if (held !== undefined && waiting <= held.countOf(pipelineId)) held.flush(pipelineId);
    return waiting;
  }

  async #isSettled(pipelineId: string): Promise<boolean> {
    if (this.#flushHeld(pipelineId) > 0) return false;
    // The ledger counts a dead letter before the store has it.
    if (this.#loads.all.some((it) => it.source.spec.id === pipelineId && !it.isFinished)) {
      return false;
    }
    await this.#storeResults(false);
    return true;
  }

  /** The stages report some problems only at the end of the job, which is too late for a sync. */
  #findFault(pipelineId: string): Problem | undefined {
    const stages = this.#delivery?.stats.of(pipelineId).stages ?? [];
    stages.flatMap(({ problems }) => problems).filter(isFault).forEach(this.parts.warn);
    return this.parts.faults.find(pipelineId);
  }

  #context(outputs: JobOutputs): JobContext {
    const { keys, types, advice } = this.parts;
    const loads = this.#loads;
    const sinkNames = new Set(this.node.specs.map(({ deadLetter }) => deadLetter?.serviceName));
    return {
      standardInput: this.node.standardInput,
      advice,
      keptKeys: (pipelineId, stageId) => keys?.of(pipelineId, stageId),
      keptTypes: (pipelineId, stageId) => {
        const own = loads.of(pipelineId, stageId);
        return own?.kind === "files" ? own.types : types?.get(`${pipelineId}/${stageId}`);
      },
      hasKey: (pipelineId) => this.node.specs.some((it) => it.id === pipelineId && hasKey(it)),
      incrementOf: (...it) => loads.of(...it),
      loadWritesOf: (...it) => loads.ofSink(...it)?.writes,
      addSink: (pipelineId, stageId, plain, open) => {
        const sink = loads.tablesOfSink(pipelineId, stageId)?.addSink(stageId, plain, open) ??
          plain;
        this.#plans.addSink(pipelineId, stageId, sink);
        return sink;
      },
      addOutput: (pipelineId, stageId, output) => {
        outputs.add(pipelineId, stageId, output);
        loads.ofSink(pipelineId, stageId)?.targets.get(stageId)?.addOutput(output);
      },
      declare: (pipelineId, stageId, input) => {
        this.#checkFiles(pipelineId, stageId, input);
        outputs.onDeclared(pipelineId, input);
        return this.#plans.declare(pipelineId, stageId, input, loads.of(pipelineId, stageId));
      },
      checkTargets: async (pipelineId) => {
        const spec = this.node.specs.find(({ id }) => id === pipelineId);
        if (spec && this.#before.get(pipelineId)?.delivered) {
          await checkFilledTargets(spec, this.#plans);
        }
      },
      waitForStart: () => this.#plans.waitForStart(),
      secureFinished: (pipelineId) =>
        // The job itself fails with that error.
        this.#storeResults(false).then(() => !outputs.hasUnwritten(pipelineId), () => false),
      atEnd: (pipelineId, stageId, task) => {
        const toErrors = (error: unknown): Problem[] => [
          createProblem("job_failed", { pipelineId, stageId, text: messageOf(error) }),
        ];
        this.#lastTasks.push(() => task().then(() => [], toErrors));
      },
      isReplay: this.parts.replay !== undefined,
      isDryRun: this.parts.input.kind === "dry_run",
      onNotice: (...it) => this.#onNotice(...it),
      onCall: (name, records) => {
        if (!sinkNames.has(name)) return;
        for (const it of records) if (it.metadata.has("conveyor.error")) keys?.onDeadLetter(it);
      },
      onPermanentError: (pipelineId, stageId, message) =>
        void this.#permanentErrors.set(`${pipelineId}/${stageId}`, [message]),
    };
  }

  #checkFiles(pipelineId: string, sourceId: string, { tables }: DeclaredTables): void {
    const spec = this.node.specs.find(({ id }) => id === pipelineId);
    const loaded = this.#loads.of(pipelineId, sourceId)?.kept.list.ofKind("file") ?? [];
    const isPartial = loaded.some(({ rows }) => rows > 0);
    const advice = this.parts.advice ?? STEP_ADVICE;
    if (spec !== undefined) checkDeclaredFiles({ spec, sourceId, tables, isPartial, advice });
  }

  #onNotice(pipelineId: string, stageId: string, notice: Notice): void {
    const { listener } = this.parts;
    if (notice.text === undefined) return;
    const { kind, text, cause, options } = notice;
    if (kind === "note") listener.onNote(text, { stageId, options });
    if (kind === "error" || kind === "wait") {
      listener.onError(stageId, { text, cause, options });
      this.#failureKinds.set(`${pipelineId}/${stageId}`, notice.failureKind);
    }
    if (kind === "error") this.#loads.tablesOfSink(pipelineId, stageId)?.onError({ text, cause });
    // The statistics are no longer read while the sinks stop and commit.
    if (notice.kind === "warning" && this.#isEnding) {
      listener.onWarning(toProblem(pipelineId, stageId, { ...notice, text }));
    }
  }

  /** Passes dead letters on, then keeps the keys of the other records that had finished before. */
  #storeResults(isLast: boolean): Promise<void> {
    const { keys, listener } = this.parts;
    return this.#storing.run(async () => {
      const offsets = new Map(this.#loads.all.map((it) => [it, it.committedOffset]));
      const isFinished = keys && this.#findFinished(isLast);
      await drainDeadLetters(this.node, (letters) => {
        for (const { record } of letters) if (record) keys?.onDeadLetter(new StepRecord(record));
        return this.#loads.onDeadLetters(letters, (it) => listener.onDeadLetters(it));
      });
      for (const [loads, offset] of offsets) await loads.onFinished(offset);
      if (!isFinished) return;
      await keys.save(isFinished);
      if (isLast) await keys.close();
    });
  }

  /** Returns a test for the records that are finished now. An offset is committed only after the dead letters below it are stored. */
  #findFinished(isLast: boolean): (origin: Origin) => boolean {
    if (isLast && this.#readLedgers().values().every(({ waiting }) => waiting === 0)) {
      return () => true;
    }
    // The offset has passed a replayed record long ago.
    if (this.parts.replay !== undefined) return () => false;
    const offsets = new Map(Array.from(this.node.records.buffer.sources(), (source) => [
      source.id,
      new Map(Array.from(source.partitions(), (it) => [it.number, it.committedOffset])),
    ]));
    return ({ sourceId, partition, sequence }) =>
      sequence > 0n && sequence <= (offsets.get(sourceId)?.get(partition) ?? 0n);
  }

  #readLedgers(): ReadonlyMap<string, Ledger> {
    const { buffer } = this.node.records;
    return new Map(
      [...this.#before].map((
        [id, before],
      ) => [id, ledgerSince(before, buffer.backlog(id).ledger.counts)]),
    );
  }
}
