import {
  type Clock,
  createProblem,
  type Millis,
  type Problem,
  type Timers,
} from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PipelineNotices } from "../../cluster/state/mod.ts";
import { findStep, sinksOf } from "../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import type {
  Advice,
  JobContext,
  KeptText,
  LoadResult,
  Mode,
  Notice,
  StageProblem,
} from "../../steps/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import { migrateJobReceipts } from "../migration/mod.ts";
import { findChangeWarnings } from "./change_warnings.ts";
import { standardInputOf } from "./check_pipelines.ts";
import { drainDeadLetters } from "./dead_letters.ts";
import { resetPipelines } from "./from_start.ts";
import type { JobGuard } from "./job_guard.ts";
import { JobKeys } from "./job_keys.ts";
import { type Delivery, type JobNode, type JobNodeOptions, openJobNode } from "./job_node.ts";
import { type Blockage, findBlockages, type Ledger, ledgerSince, progressOf } from "./job_state.ts";
import { type Ending, JobOutputs } from "./job_outputs.ts";
import { JobPlans, type SinkPlan } from "./job_plans.ts";
import type { JobListener } from "./job_listener.ts";
import { createStageProblem, isDue, toProblem, type Warn } from "./job_problems.ts";
import { openKeptTypes } from "./kept_types.ts";
import type { Origin } from "./origin.ts";
import { countReplayed, dropReplayed, giveUpReplayed, type ReadRejects, Replay } from "./replay.ts";
import { findChainWarnings } from "./shared_files.ts";
import { describeVanished, findVanished } from "./vanished_input.ts";

/** What a run reads. */
export type JobInput =
  | { readonly kind: "continue" | "from_start" }
  /** Nothing. The records that wait in the data directory are delivered. */
  | { readonly kind: "waiting" }
  /** Only as much as the plans need. Nothing is written. */
  | { readonly kind: "dry_run" }
  /** In place of the sources. `remove` gets the number of those that need not be kept any more. */
  | {
    readonly kind: "replay";
    readonly read: ReadRejects;
    readonly remove: (count: number) => Promise<void>;
  };

export type JobOptions = JobNodeOptions & {
  readonly input: JobInput;
  /** For how long a stage may be blocked. */
  readonly timeoutMs: Millis;
  readonly listener: JobListener;
  readonly advice?: Advice | undefined;
  readonly guard?: JobGuard | undefined;
  /** Ends the job early. */
  readonly signal: AbortSignal;
  readonly clock: Clock;
  readonly timers: Timers;
};

type Outcome = {
  readonly kind: "finished" | "interrupted" | "failed";
  readonly errors: readonly Problem[];
};

export type JobResult = Outcome & {
  /** Of this run, by pipeline. */
  readonly ledgers: ReadonlyMap<string, Ledger>;
  /** The number of delivered records that are in no target, since nothing was committed; by pipeline. */
  readonly discarded: ReadonlyMap<string, number>;
  /** The number of rows that had the key of an earlier row, by pipeline. */
  readonly repeatedKeys: ReadonlyMap<string, number>;
  readonly plans: readonly SinkPlan[];
  /** The files or tables of `copy --data-dir`. */
  readonly loads?: readonly LoadResult[] | undefined;
  /** They are among the errors, also of later runs until they are dismissed. */
  readonly vanished: readonly PipelineNotices[];
};

/** The pause between two checks grows, so that a short job ends soon and a long one pays little. */
const [FIRST_CHECK_MS, LAST_CHECK_MS] = [5, 100];
/** A stage that is blocked for less time is not mentioned. */
const NOTICE_MS: Millis = 2_000;

/** Throws FatalError if the data directory cannot be used, and the errors of the listener. */
export async function runJob(options: JobOptions): Promise<JobResult> {
  const { input, listener } = options;
  const warn: Warn = (problem) => listener.onWarning(problem);
  const { result, replay, waitingReplays } = await withNode(options, async (node) => {
    const { dataDir } = node;
    if (dataDir !== undefined) await takeOverEarlierRuns({ ...node, dataDir }, options, warn);
    if (input.kind !== "from_start") findChangeWarnings(node).forEach(warn);
    for (const text of input.kind === "replay" ? [] : findChainWarnings(node.specs)) {
      // The next run of a job with a data directory reads the rest.
      warn(createProblem(dataDir === undefined ? "input_missed" : "input_left_out", { text }));
    }
    const replay = input.kind === "replay" ? await Replay.open(node, input.read, warn) : undefined;
    const keys = dataDir === undefined ? undefined : await JobKeys.open(dataDir, node.specs, warn);
    const types = dataDir === undefined ? undefined : await openKeptTypes(dataDir, node.specs);
    const result = await new Job(node, { ...options, warn, keys, types, replay }).run()
      .finally(() => replay?.close());
    const waitingReplays = countReplayed(node);
    if (input.kind === "replay" && waitingReplays === 0) await input.remove(replay?.count ?? 0);
    return { result, replay, waitingReplays };
  });
  if (input.kind !== "replay" || waitingReplays === 0) return result;
  // Only a new start frees the batches that were in delivery.
  await withNode(options, async (node) => {
    // Otherwise another run has had the directory in between.
    if (countReplayed(node) < waitingReplays) return;
    await giveUpReplayed(node);
    await drainDeadLetters(node, (letters) => listener.onDeadLetters(letters));
    await input.remove(replay?.count ?? 0);
  });
  return result;
}

async function withNode<T>(options: JobOptions, use: (node: JobNode) => Promise<T>): Promise<T> {
  const node = await openJobNode(options);
  try {
    return await use(node);
  } finally {
    await node.close();
  }
}

async function takeOverEarlierRuns(
  node: JobNode & { readonly dataDir: string },
  { input, timers }: JobOptions,
  warn: Warn,
): Promise<void> {
  for (const spec of node.earlierSpecs.values()) {
    await migrateJobReceipts(
      node.dataDir,
      spec,
      node.records.buffer,
      (text) => warn(createProblem("records_sent_again", { text })),
    );
  }
  await dropReplayed(node);
  const ids = input.kind === "from_start" ? node.specs.map(({ id }) => id) : [];
  for (const [id, count] of await resetPipelines(node, ids, timers)) {
    if (count === 0) continue;
    const text = `the waiting records of an earlier run (${count}) are dropped; they are read ` +
      "again only if their input is still there";
    warn(createProblem("earlier_state", { pipelineId: id, text }));
  }
}

type JobParts = JobOptions & {
  readonly warn: Warn;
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

class Job {
  readonly #before: ReadonlyMap<string, Ledger>;
  /** Of transforms and sinks, by `PIPELINE/STAGE`. */
  readonly #permanentErrors = new Map<string, readonly string[]>();
  readonly #plans: JobPlans;
  /** The problems of the stages at the last check. */
  #standing: readonly StageProblem[] = [];
  #isEnding = false;

  constructor(private readonly node: JobNode, private readonly parts: JobParts) {
    const { buffer } = node.records;
    this.#before = new Map(node.specs.map(({ id }) => [id, buffer.backlog(id).ledger.counts]));
    this.#plans = new JobPlans(node.specs, {
      clock: parts.clock,
      timers: parts.timers,
      isDryRun: parts.input.kind === "dry_run",
      guard: parts.guard,
      onRefusal: (stage, messages) => void this.#permanentErrors.set(stage, messages),
      listener: parts.listener,
    });
  }

  async run(): Promise<JobResult> {
    const { node, parts: { replay, warn } } = this;
    const outputs = new JobOutputs(node.specs, (stage) => this.#plans.open(stage));
    const mode: Mode = {
      kind: node.dataDir === undefined ? "whole_job" : "continuing_job",
      job: this.#context(outputs),
    };
    const readsSources = replay === undefined && this.parts.input.kind !== "waiting";
    const delivery = node.start(mode, { readsSources });
    const finish = async (ending: Ending): Promise<Problem[]> => {
      if (this.parts.input.kind === "dry_run") return await outputs.close().then(() => []);
      return await outputs.finish(ending, new Set(this.#permanentErrors.keys()), warn);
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
    const ending = ofInput || (hasDead ? "dead_letters" : "succeeded");
    const errors = await finish(outcome.kind !== "finished" ? "failed" : ending);
    errors.push(...vanished.flatMap(describeVanished), ...empty);
    const kind = outcome.kind === "finished" && errors.length > 0 ? "failed" : outcome.kind;
    const repeatedKeys = new Map(
      node.specs.map(({ id }) => [id, outputs.reportRepeatedKeys(id, warn)]),
    );
    const { plans } = this.#plans;
    const discarded = new Map(
      [...outputs.discarding].map((id) => [id, ledgers.get(id)?.delivered ?? 0]),
    );
    return {
      kind,
      errors: [...outcome.errors, ...errors],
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
    const { node, parts: { listener, signal, clock, timers, timeoutMs, warn, replay } } = this;
    const { specs } = node;
    let isChecked = replay === undefined;
    if (!isChecked) void this.#plans.checkReplay().then((hasPassed) => isChecked = hasPassed);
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
      for (const { id } of specs) {
        if (hasRead(id) && waitingOf(id) <= delivery.held.countOf(id)) delivery.held.flush(id);
      }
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
      const isPlanned = this.parts.input.kind === "dry_run" && this.#plans.plans.length > 0;
      if (isPlanned && this.#permanentErrors.size === 0) return { kind: "finished", errors: [] };
      const hasEnded = (): boolean =>
        specs.every(isDone) && replay?.hasEnded !== false && isChecked;
      // It can take a source back, also in a run without new records.
      if (hasEnded()) await delivery.audit();
      if (hasEnded() && this.#permanentErrors.size === 0) {
        return { kind: failures.length === 0 ? "finished" : "failed", errors: failures };
      }
      const lasts = (ms: Millis) => ({ since }: Blockage) => clock.wall() - since >= ms;
      const errors = [
        ...[...this.#permanentErrors].flatMap(([stage, all]) =>
          all.map((text) => createStageProblem("job_failed", stage, text))
        ),
        ...blockages.filter(({ stage }) => !this.#permanentErrors.has(stage))
          .filter(lasts(timeoutMs))
          .map((it) => describeBlockage(it, "is blocked for longer than --timeout")),
      ];
      if (errors.length > 0) return { kind: "failed", errors: [...failures, ...errors] };
      for (const blockage of blockages.filter(lasts(NOTICE_MS))) {
        listener.onBlocked(describeBlockage(blockage, "is blocked"));
      }
    }
  }

  #context(outputs: JobOutputs): JobContext {
    const { keys, types, guard, advice } = this.parts;
    const sinkNames = new Set(this.node.specs.map(({ deadLetter }) => deadLetter?.serviceName));
    return {
      standardInput: this.node.standardInput,
      advice,
      keptKeys: (pipelineId, stageId) => keys?.of(pipelineId, stageId),
      keptTypes: (pipelineId, stageId) =>
        guard?.keptTypes ?? types?.get(`${pipelineId}/${stageId}`),
      hasKey: (pipelineId) => this.node.specs.some((it) => it.id === pipelineId && hasKey(it)),
      increment: guard?.increment,
      addSink: (...it) => this.#plans.addSink(...it),
      addOutput: (...it) => outputs.add(...it),
      declare: (pipelineId, stageId, input) => {
        outputs.onDeclared(pipelineId, input);
        return this.#plans.declare(pipelineId, stageId, input);
      },
      waitForStart: () => this.#plans.waitForStart(),
      isReplay: this.parts.input.kind === "replay",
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

  #onNotice(pipelineId: string, stageId: string, notice: Notice): void {
    const { listener } = this.parts;
    if (notice.text === undefined) return;
    const { kind, text, cause, options } = notice;
    if (kind === "note") listener.onNote(text, { stageId, options });
    if (kind === "error" || kind === "wait") listener.onError(stageId, { text, cause, options });
    // The statistics are no longer read while the sinks stop and commit.
    if (notice.kind === "warning" && this.#isEnding) {
      listener.onWarning(toProblem(pipelineId, stageId, { ...notice, text }));
    }
  }

  /** Passes dead letters on, then keeps the keys of the other records that had finished before. */
  async #storeResults(isLast: boolean): Promise<void> {
    const { keys, listener, guard } = this.parts;
    const [source] = this.node.records.buffer.sources();
    const [{ committedOffset = 0n } = {}] = source?.partitions() ?? [];
    const isFinished = keys && this.#findFinished(isLast);
    await drainDeadLetters(this.node, (letters) => {
      for (const { record } of letters) if (record) keys?.onDeadLetter(new StepRecord(record));
      return listener.onDeadLetters(letters);
    });
    await guard?.onFinished(committedOffset);
    if (!isFinished) return;
    await keys.save(isFinished);
    if (isLast) await keys.close();
  }

  /** As of now. An offset is committed only after the dead letters below it are stored. */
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
