import { createProblem, type FailureKind, type Millis } from "../../base/mod.ts";
import type { LedgerCounts, PipelineBacklog, ReplayCounts } from "../buffer/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import type { DeadLetterCount } from "../../cluster/storage/mod.ts";
import { listWarnings, NO_PROBLEMS, type StageProblem } from "../../steps/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { DEAD_LETTER_STAGE } from "./core/mod.ts";
import type { Dispatcher } from "./dispatcher.ts";
import type { PipelineRunner } from "./pipeline_runner.ts";
import type { StageProgress } from "./stage_progress.ts";
import { countUnaccepted, type Unaccepted, withoutUnaccepted } from "./unaccepted.ts";

/** State of a stage on this node. */
export type StageStats = StageProgress & {
  readonly stageId: string;
  readonly bytes: number;
  /** Records that became dead letters since the start of the node. */
  readonly deadLettered: number;
  /** The warnings of its step and of the engine. A blockage, errors and dead letters are not among them. */
  readonly problems: readonly StageProblem[];
  /** The texts of `problems`; see `listWarnings`. */
  readonly warnings: readonly string[];
  /** Whether `blockedBy` names a pause. */
  readonly isPaused: boolean;
  readonly failureKind?: FailureKind | undefined;
};

export type PipelineStats = {
  readonly pipelineId: string;
  /** Only its dead letters are left. */
  readonly isDeleted: boolean;
  /** Records that the pipeline may have waiting. */
  readonly capacity: number;
  readonly ledger: LedgerCounts;
  /** Records that a built-in source has read, and that the ledger does not count yet. */
  readonly unacceptedCount: number;
  readonly replays: ReplayCounts;
  /** See `PipelineBacklog.repeatedCount`. */
  readonly repeatedCount: number;
  /** Waiting records and dead letters that have no copy. Always 0 on a single node. */
  readonly onOneDisk: number;
  readonly stages: readonly StageStats[];
};

/** A pipeline that holds its sources back. */
type Holder = { readonly pipelineId: string; readonly since: Millis };

const NONE: ReadonlyMap<string, never> = new Map<string, never>();

/** Reads the state of pipelines on this node, and of deleted ones that have left dead letters. */
export class PipelineStatsReader {
  constructor(private readonly records: RecordRouter, private readonly dispatcher: Dispatcher) {}

  all(): PipelineStats[] {
    const { buffer, copies } = this.records;
    const isEmpty = copies.replayed.withOwn.deadLetterCounts().length === 0 &&
      !Iterator.from(buffer.backlogs()).some(hasRecords);
    const ages = isEmpty ? NONE : this.records.ages.findOldest();
    const dead = Map.groupBy(this.records.deadLetters.counts(), ({ pipelineId }) => pipelineId);
    const heldSources = this.#findHeldSources();
    const uncopied = isEmpty ? NONE : copies.status.countUncopied();
    const unaccepted = isEmpty ? NONE : countUnaccepted(this.records);
    const ids = Array.from(buffer.backlogs(), ({ pipelineId }) => pipelineId);
    return Array.from(new Set([...ids, ...dead.keys()]), (id) => {
      return this.#read(
        buffer.peekBacklog(id),
        dead.get(id) ?? [],
        heldSources,
        uncopied,
        unaccepted,
        ages.get(id),
      );
    });
  }

  of(pipelineId: string): PipelineStats {
    const dead = this.records.deadLetters.counts(pipelineId);
    const age = this.records.ages.findOldest(pipelineId).get(pipelineId);
    const backlog = this.records.buffer.peekBacklog(pipelineId);
    if (this.isEmpty(pipelineId)) {
      return this.#read(backlog, dead, this.#findHeldSources(), NONE, NONE);
    }
    const uncopied = this.records.copies.status.countUncopied(pipelineId);
    const unaccepted = countUnaccepted(this.records);
    return this.#read(backlog, dead, this.#findHeldSources(), uncopied, unaccepted, age);
  }

  /** Whether this node has no records or dead letters of the pipeline, so that no partition has to be visited. */
  isEmpty(pipelineId: string): boolean {
    const { buffer, copies: { replayed } } = this.records;
    return !hasRecords(buffer.peekBacklog(pipelineId)) &&
      replayed.withOwn.deadLetterCounts(pipelineId).length === 0;
  }

  /** `age`: of the oldest waiting record. */
  #read(
    backlog: PipelineBacklog,
    deadLetters: readonly DeadLetterCount[],
    heldSources: ReadonlyMap<string, Holder>,
    uncopied: ReadonlyMap<string, number>,
    unaccepted: Unaccepted,
    age: Millis = 0,
  ): PipelineStats {
    const { pipelineId, ledger, capacity, replays } = backlog;
    const counts = withoutUnaccepted(ledger.counts, unaccepted.get(pipelineId));
    const unacceptedCount = ledger.counts.accepted - counts.accepted;
    const runner = this.dispatcher.runner(pipelineId);
    const dead = new Map(deadLetters.map(({ stageId, count }) => [stageId, count]));
    const entry = this.#entryStageOf(pipelineId);
    const held = this.dispatcher.held.countOf(pipelineId);
    const unread = Math.max(0, backlog.waiting - held - (runner?.driver.core.recordCount ?? 0));
    const routes = this.records.pipelines.get(pipelineId);
    const ids = new Set([...routes?.spec.stages.map(({ id }) => id) ?? [], ...dead.keys()]);
    const stages = Array.from(ids, (stageId) => {
      const stats = statsOf(stageId, runner);
      const isEntry = stageId === entry;
      const stage = routes?.spec.stages.find(({ id }) => id === stageId);
      const buffered = stats.buffered + (isEntry ? unread : 0) +
        this.dispatcher.held.countOf(pipelineId, stageId);
      const notices = this.#sourceNotices(stage);
      const heldBack = unread > 0 && runner ? findHeldBack(stats, runner) : NO_PROBLEMS;
      const found = join(join(this.#problemsOf(stage, backlog), stats.problems), heldBack);
      const problems = found.length === 0
        ? found
        : found.map((it) => ({ ...it, pipelineId, stageId }));
      return {
        ...stats,
        ...holderProblem(pipelineId, stage, heldSources),
        ...notices,
        ...(notices.isFinished && { isFinished: unacceptedCount === 0 }),
        ...(stage?.stageType === "source" && this.#memoryProblem(pipelineId)),
        ...(stage?.stageType === "source" && this.#diskProblem(uncopied.has(pipelineId))),
        problems,
        warnings: listWarnings(problems),
        buffered,
        dead: dead.get(stageId) ?? 0,
        oldestBuffered: buffered > 0 ? age : 0,
      };
    });
    const onOneDisk = uncopied.get(pipelineId) ?? 0;
    return {
      pipelineId,
      isDeleted: routes === undefined && backlog.waiting === 0,
      capacity: capacity.limit,
      ledger: counts,
      unacceptedCount,
      replays,
      repeatedCount: backlog.repeatedCount,
      onOneDisk,
      stages,
    };
  }

  /** Sources that a full pipeline with a blocked stage holds back, by their name. */
  #findHeldSources(): ReadonlyMap<string, Holder> {
    const holders = new Map<string, Holder>();
    const { buffer } = this.records;
    for (const { pipelineId, capacity: { level }, bottleneck } of buffer.backlogs()) {
      if (level !== "high" && level !== "critical") continue;
      const runner = this.dispatcher.runner(pipelineId);
      if (runner === undefined) continue;
      const { enabled, whenFull, stages } = runner.routes.spec;
      const blockage = runner.statusOf(bottleneck).blockage;
      if (blockage === undefined || !enabled || whenFull !== "pause") continue;
      for (const { stageType, selector } of stages) {
        if (stageType === "source") {
          holders.set(selector.serviceName, { pipelineId, since: blockage.since });
        }
      }
    }
    return holders;
  }

  /** Returns the problems that the runner of the pipeline does not know. */
  #problemsOf(stage: Stage | undefined, backlog: PipelineBacklog): readonly StageProblem[] {
    if (stage === undefined) return NO_PROBLEMS;
    const { misrouted, backlogProblems, isJob } = this.dispatcher;
    const { serviceName } = stage.selector;
    const isBuiltin = stage.builtin !== "";
    if (stage.stageType !== "source") {
      return isBuiltin ? NO_PROBLEMS : misrouted.problemsOf(serviceName);
    }
    const notices = isBuiltin ? this.records.sourceNotices.get(serviceName) : undefined;
    return join(backlogProblems.read(backlog, isJob), notices?.problems);
  }

  #memoryProblem(pipelineId: string): Partial<StageStats> {
    const { startGate, nodeId } = this.records;
    const reason = startGate?.whyBlocked(pipelineId);
    return reason === undefined ? {} : { blockedBy: `node ${nodeId}: ${reason}` };
  }

  #diskProblem(needsCopies: boolean): Partial<StageStats> {
    const { diskProblem, nodeId, copies: { holders } } = this.records;
    const problem = diskProblem ?? (needsCopies ? holders.problem : undefined);
    if (problem === undefined) return {};
    return {
      blockedBy: `node ${nodeId}: ${problem.reason}`,
      blockedSince: problem.since,
      failureKind: "disk",
    };
  }

  /** What a built-in source reports. */
  #sourceNotices(stage: Stage | undefined): Partial<StageStats> {
    if (stage?.stageType !== "source" || stage.builtin === "") return {};
    const notices = this.records.sourceNotices.get(stage.selector.serviceName);
    if (notices === undefined) return {};
    const { wait, skippedCount: skipped, isFinished, lags, retainedBytes, logLag } = notices;
    const blockage = wait &&
      { blockedBy: wait.reason, blockedSince: wait.since, failureKind: wait.failureKind };
    return { skipped, isFinished, lags, retainedBytes, logLag, ...blockage };
  }

  /** The stage that unread records wait for. If that depends on the record, it is the source stage. */
  #entryStageOf(pipelineId: string): string | undefined {
    const routes = this.records.pipelines.get(pipelineId);
    const source = routes?.spec.stages.find(({ stageType }) => stageType === "source");
    if (routes === undefined || source === undefined) return undefined;
    const next = routes.unconditionalNext(source.id) ?? [];
    return next.length === 1 ? next[0] : source.id;
  }
}

function hasRecords({ ledger, uncounted }: PipelineBacklog): boolean {
  return ledger.hasRecords || uncounted.hasRecords;
}

function holderProblem(
  pipelineId: string,
  stage: Stage | undefined,
  holders: ReadonlyMap<string, Holder>,
): Partial<StageStats> {
  const holder = stage?.stageType === "source"
    ? holders.get(stage.selector.serviceName)
    : undefined;
  if (holder === undefined || holder.pipelineId === pipelineId) return {};
  const blockedBy = `pipeline ${holder.pipelineId}, which takes the same source, is full`;
  return { blockedBy, blockedSince: holder.since };
}

/** A sink in another branch gets only `leadBytes` ahead of a blocked stage. */
function findHeldBack(stats: StageStats, runner: PipelineRunner): readonly StageProblem[] {
  const { routes, driver: { core } } = runner;
  const { stageId, buffered, blockedBy } = stats;
  const isSink = routes.stages.some(({ id, stageType }) => id === stageId && stageType === "sink");
  if (!isSink || buffered > 0 || blockedBy !== undefined) return NO_PROBLEMS;
  const blocked = routes.stages.find(({ id }) => core.statusOf(id).blockage !== undefined);
  if (blocked === undefined) return NO_PROBLEMS;
  const downstream = new Set([blocked.id]);
  for (const id of downstream) for (const next of routes.targets(id)) downstream.add(next);
  if (downstream.has(stageId)) return NO_PROBLEMS;
  const since = core.statusOf(blocked.id).blockage?.since;
  const text = `gets no more records while stage ${blocked.id} is blocked`;
  return [createProblem("backpressure", { key: "held back", since, text })];
}

/** Allocates nothing for a stage without problems. */
function join(
  a: readonly StageProblem[] = NO_PROBLEMS,
  b: readonly StageProblem[] = NO_PROBLEMS,
): readonly StageProblem[] {
  return b.length === 0 ? a : a.concat(b);
}

function markAsDlq(problem: StageProblem): StageProblem {
  return { ...problem, key: `dlq ${problem.key}`, text: `${problem.text} (dlq)` };
}

function statsOf(stageId: string, runner: PipelineRunner | undefined): StageStats {
  const status = runner?.statusOf(stageId);
  const notices = runner?.noticesOf(stageId);
  const ofEngine = join(runner?.reportRepeats(stageId), runner?.warnings.conditions.of(stageId));
  const { health, blockage = notices?.wait } = status ?? {};
  const ofDeadLetters = health?.deadLetterCount ? runner?.noticesOf(DEAD_LETTER_STAGE) : undefined;
  const ofSteps = join(notices?.problems, ofDeadLetters?.problems.map(markAsDlq));
  return {
    stageId,
    processed: health?.processedCount ?? 0,
    buffered: status?.recordCount ?? 0,
    bytes: status?.bytes ?? 0,
    errors: health?.errorCount ?? 0,
    deadLettered: health?.deadLetterCount ?? 0,
    inFlight: status?.recordsInFlight ?? 0,
    dead: 0,
    oldestBuffered: 0,
    averageLatency: status?.averageLatency ?? 0,
    lastError: health?.lastError?.message,
    lastErrorAt: health?.lastError?.at,
    blockedBy: blockage?.reason,
    blockedSince: blockage?.since,
    failureKind: blockage?.failureKind,
    problems: join(ofSteps, ofEngine),
    warnings: NO_PROBLEMS,
    isPaused: status?.blockage?.kind === "paused",
    skipped: 0,
    ...notices?.cacheUse &&
      { cacheHits: notices.cacheUse.hits, cacheMisses: notices.cacheUse.misses },
    recordsSent: Object.fromEntries(runner?.sentCounts.get(stageId) ?? []),
  };
}
