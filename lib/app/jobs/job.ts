/** One run of the pipelines of a job, until its sources have ended and its records are finished. */
import { standardInputOf } from "../../engine/catalog/mod.ts";
import { createProblem, type Millis, type Problem } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { JobKeys, Origin } from "../../engine/mod.ts";
import {
  DeadLetters,
  type Faults,
  findLoads,
  type FoundLoad,
  isDue,
  type Job,
  listJournals,
  Load,
  Sinks,
} from "../../loads/mod.ts";
import type { Mode, StageProblem } from "../../steps/mod.ts";
import { JobErrors } from "./job_errors.ts";
import type { Delivery, JobNode } from "./job_node.ts";
import type { JobOptions, JobResult } from "./job_options.ts";
import { type Ending, JobOutputs } from "./job_outputs.ts";
import { countPipelines, describeLoads, findEmptyInputs, judgeLoads } from "./job_result.ts";
import { findBlockages, type Ledger, ledgerSince, progressOf } from "./job_state.ts";
import type { Replay } from "./replay.ts";
import { Streams } from "./streams.ts";
import { listTableRows } from "./table_rows.ts";
import { findExposedSinks } from "./unkeyed_sinks.ts";
import { describeVanished, findVanished } from "./vanished_input.ts";

type Outcome = Pick<JobResult, "kind" | "errors">;

type JobParts = JobOptions & {
  readonly faults: Faults;
  readonly keys: JobKeys | undefined;
  readonly replay: Replay | undefined;
};

/** The pause between two checks grows, so that a short job ends soon and a long one pays little. */
const FIRST_CHECK_MS: Millis = 5;
const LAST_CHECK_MS: Millis = 100;

export class JobRun {
  readonly #errors: JobErrors;
  readonly #delivery: Delivery;
  readonly #letters: DeadLetters;
  /** By pipeline. */
  readonly #sinks: ReadonlyMap<string, Sinks>;
  readonly #loads: readonly Load[];
  readonly #streams: Streams;
  readonly #before: ReadonlyMap<string, Ledger>;
  /** The problems of the stages at the last check. */
  #standing: readonly StageProblem[] = [];

  /** Throws FatalError if the data directory cannot be used. */
  static async run(node: JobNode, parts: JobParts): Promise<JobResult> {
    const reading = new AbortController();
    const job = {
      ...parts,
      node,
      replaysLetters: parts.replay !== undefined,
      signal: reading.signal,
    };
    return await new JobRun(node, parts, reading, job, await findLoads(job)).#run();
  }

  private constructor(
    private readonly node: JobNode,
    private readonly parts: JobParts,
    private readonly reading: AbortController,
    job: Job,
    found: readonly FoundLoad[],
  ) {
    const { dataDir, input, advice, beforeWrite, listener, faults, keys } = parts;
    const { specs, standardInput, records: { buffer } } = node;
    const mode: Mode = {
      kind: dataDir === undefined ? "whole_job" : "continuing_job",
      job: {
        standardInput,
        advice,
        isReplay: job.replaysLetters,
        isDryRun: input.kind === "dry_run",
      },
    };
    this.#before = new Map(specs.map(({ id }) => [id, buffer.backlog(id).ledger.counts]));
    const errors = this.#errors = new JobErrors(job);
    const delivery = this.#delivery = node.start({
      mode,
      journals: listJournals(found, job),
      jobKeys: keys,
      beforeWrite,
      onNotice: (pipelineId, stageId, notice) => errors.onNotice(pipelineId, stageId, notice),
    });
    faults.stats = delivery.stats;
    const letters = this.#letters = new DeadLetters(node, listener, keys);
    const sinks = this.#sinks = new Map(
      specs.map((spec) => [spec.id, new Sinks(spec, delivery.steps.get(spec.id)!, job)]),
    );
    this.#loads = found.map((it) => {
      const { spec, stage } = it.source;
      const feed = delivery.openFeed(spec.id, stage, job.signal);
      return new Load(it, { job, sinks: sinks.get(spec.id)!, feed, letters, faults });
    });
    this.#streams = new Streams(job, delivery, sinks);
  }

  async #run(): Promise<JobResult> {
    const { node, parts: { listener, faults } } = this;
    const loads = this.#loads;
    const outputs = new JobOutputs([...this.#sinks.values()], this.parts);
    const outcome = await this.#deliver().catch(async (error: unknown) => {
      for (const problem of await this.#commit(outputs, "failed")) listener.onWarning(problem);
      throw error;
    });
    const ledgers = this.#readLedgers();
    const vanished = findVanished(node);
    const empty = outcome.kind === "finished" ? findEmptyInputs(loads, ledgers) : [];
    const endings: (Ending | false | undefined)[] = [
      outcome.kind !== "finished" && "failed",
      judgeLoads(loads),
      vanished.length > 0 && "vanished_input",
      empty.length > 0 && "no_input",
      ledgers.values().some(({ dead }) => dead > 0) && "dead_letters",
      node.specs.some(({ id }) => faults.find(id)) && "fault",
    ];
    const atEnd = await this.#commit(outputs, endings.find(Boolean) || "succeeded");
    const own = [...outcome.errors, ...atEnd, ...vanished.flatMap(describeVanished), ...empty];
    const isFinished = outcome.kind === "finished" && own.length === 0;
    for (const load of loads) await load.end(isFinished, atEnd.length > 0);
    const errors = [...loads.flatMap(({ report }) => [...report.errors.values()]), ...own];
    const pipelines = countPipelines(ledgers, outputs, loads);
    return {
      kind: outcome.kind === "finished" && errors.length > 0 ? "failed" : outcome.kind,
      errors: errors.map((it) => this.#errors.withFailureKind(it)),
      pipelines,
      tables: listTableRows(node, pipelines, loads, isFinished),
      unkeyedSinks: findExposedSinks(node.specs, loads),
      ...describeLoads(loads, isFinished),
      vanished,
    };
  }

  /** Returns the errors. */
  async #commit(outputs: JobOutputs, ending: Ending): Promise<Problem[]> {
    try {
      if (this.parts.input.kind === "dry_run") return [];
      const errors = await this.parts.replay?.endKeys(ending !== "failed") ?? [];
      errors.push(...await outputs.commit(ending, this.#errors.permanent));
      return [...errors, ...await this.#streams.acknowledge()];
    } finally {
      await outputs.close();
    }
  }

  async #deliver(): Promise<Outcome> {
    const { node, parts: { listener } } = this;
    for (const load of this.#loads) load.start();
    this.#streams.start();
    const outcome = await this.#watch().finally(async () => {
      this.#standing.forEach((it) => listener.onWarning(it));
      this.reading.abort();
      await node.finish();
      await Promise.all(this.#loads.map((it) => it.stop()));
    });
    const { progressError } = node.records;
    if (progressError !== undefined) {
      listener.onWarning(createProblem("records_sent_again", { text: progressError }));
    }
    await this.#storeResults(true);
    return outcome;
  }

  async #watch(): Promise<Outcome> {
    const { node, parts: { listener, signal, clock, timers, replay } } = this;
    const { specs } = node;
    const loads = this.#loads;
    for (let pauseMs = FIRST_CHECK_MS;; pauseMs = Math.min(LAST_CHECK_MS, 1.1 * pauseMs)) {
      // In a replay, a load only checks the targets.
      if (loads.every((it) => it.hasEnded && it.refusals.length === 0)) {
        await replay?.feed(this.#sinks);
      }
      await sleep(timers, pauseMs);
      await this.#storeResults(false);
      const stats = specs.map(({ id }) => this.#delivery.stats.of(id));
      const inputs = [...node.records.sourceNotices.values()].map(({ progress }) => progress);
      listener.onProgress(progressOf([...this.#readLedgers().values()], inputs));
      this.#standing = stats.flatMap(({ stages }) => stages.flatMap(({ problems }) => problems));
      for (const it of this.#standing) if (isDue(it, clock.wall())) listener.onWarning(it);
      for (const { id } of specs) if (this.#hasRead(id)) this.#delivery.held.flushIfAllHeld(id);
      if (signal.aborted) {
        node.standardInput.close();
        // Other sources can be read again.
        const isDone = replay !== undefined ||
          specs.filter(standardInputOf).every(({ id }) => this.#isDone(id));
        if (isDone) return { kind: "interrupted", errors: this.#findFailures() };
      }
      const hasEnded = (): boolean =>
        specs.every(({ id }) => this.#isDone(id)) && replay?.hasEnded !== false;
      // The audit can take a source back, also in a run without new records.
      if (hasEnded() && this.#findFatal().length === 0) await this.#delivery.audit();
      const failures = this.#findFailures();
      if (hasEnded() && this.#findFatal().length === 0) {
        return { kind: failures.length === 0 ? "finished" : "failed", errors: failures };
      }
      const blockages = [
        ...findBlockages(stats),
        ...this.#sinks.values().flatMap((it) => it.blockages.values()),
        ...loads.flatMap((it) => it.blockage ?? []),
      ].filter((it) => !failures.some(({ text }) => text === it.reason));
      const errors = [
        ...this.#findFatal(),
        ...await this.#errors.findTimedOut(blockages, this.#sinks),
      ];
      if (errors.length > 0) return { kind: "failed", errors: [...failures, ...errors] };
      this.#errors.reportBlocked(blockages);
    }
  }

  /** Returns the errors that end the job at once. */
  #findFatal(): Problem[] {
    return [...this.#errors.permanent, ...this.#loads.flatMap(({ refusals }) => refusals)];
  }

  /** Returns the errors of the sources that have ended early. */
  #findFailures(): Problem[] {
    const all = [...this.#streams.failures, ...this.#loads.flatMap(({ failure }) => failure ?? [])];
    return all.filter(({ text }) => this.#errors.permanent.every((it) => it.text !== text));
  }

  #hasRead(pipelineId: string): boolean {
    return this.#streams.hasRead(pipelineId) &&
      this.#loads.every(({ source, hasEnded }) => hasEnded || source.spec.id !== pipelineId);
  }

  #isDone(pipelineId: string): boolean {
    return this.#hasRead(pipelineId) &&
      this.node.records.buffer.backlog(pipelineId).ledger.waiting === 0;
  }

  /** Passes dead letters on, then keeps the keys of the other records that had finished before. */
  async #storeResults(isLast: boolean): Promise<void> {
    const { keys } = this.parts;
    const isFinished = keys && this.#findFinished(isLast);
    await this.#letters.flush();
    for (const { list } of this.#loads) await list?.saveProgress();
    if (!isFinished) return;
    await keys.save(isFinished);
    if (isLast) await keys.close();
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
