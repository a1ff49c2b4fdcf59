/** Judges the runs of jobs by what their processes did, and by the committed log. */
import type { Millis } from "../../../lib/base/mod.ts";
import { type AttemptEnding, type Job, jobIdOf, type Run } from "../../../lib/cluster/state/mod.ts";
import type { RunTask } from "../../../lib/scheduler/mod.ts";
import type { Invariant } from "../invariant.ts";
import type { CommittedEntry } from "../ledger.ts";
import type { NodeProcess } from "../machine.ts";
import type { World } from "../world.ts";

export const JOB_CHECKS = {
  oneWriter: "two attempts of a job never write at the same time",
  slots: "each slot has one run or a stated reason",
  periods: "periods run in order, without a gap",
  order: "a job runs only after those that it waits for",
  retries: "a run is retried only within its limit, and if that is safe",
  results: "a run ends as its process did",
  room: "a node keeps its limit of runs",
  memory: "a job continues with its newest state",
  letters: "stored dead letters are kept once",
  progress: "all runs end once the faults are over",
} as const;

export const COVERAGE = {
  expired: "attempts that have expired",
  leaseLost: "processes that have lost their lease",
  skipped: "skipped slots",
  retried: "retries",
  exhausted: "runs that have failed for good",
  moved: "states that have moved to another node",
  keptDirectory: "directories that a node has kept",
  letters: "dead letters of jobs",
  cancelled: "cancelled runs",
  backfilled: "periods of backfills",
  onWorker: "attempts on workers",
} as const;

export const SLOT_MS: Millis = 5_000;
export const MAX_RUNS = 2;

/** What the oracle knows of one job. */
class Account {
  /** The attempts in the order of their first write. */
  readonly writers: string[] = [];
  /** Finished runs by number. */
  readonly runs = new Map<number, Run>();
  readonly letters: string[] = [];
  lastSlot: Millis | undefined;
  nextBackfill: Millis | undefined;
  /** The steps in the directory of the last attempt whose end is stored. */
  storedSteps = 0;
  last: { readonly run: number; readonly id: string; readonly node: number } | undefined;
}

export class JobOracle implements Invariant {
  readonly name = "jobs";
  readonly #accounts = new Map<string, Account>();
  readonly #exits = new Map<
    string,
    { readonly ending: AttemptEnding; readonly steps: number | undefined }
  >();
  readonly #storedAtStart = new Map<string, number>();
  /** The jobs before the last command. */
  readonly #before = new Map<string, Job>();

  constructor(private readonly world: World) {}

  onLaunch(node: NodeProcess, runningCount: number): void {
    if (node.machine.isWorker) this.world.coverage.count(COVERAGE.onWorker);
    this.#expect(
      runningCount <= MAX_RUNS,
      JOB_CHECKS.room,
      `${node.name} has ${runningCount} runs`,
    );
  }

  onOpened(task: RunTask, steps: number): void {
    const stored = this.#storedAtStart.get(idOf(task)) ?? 0;
    this.#expect(
      steps >= stored,
      JOB_CHECKS.memory,
      `${idOf(task)} starts at ${steps}, not ${stored}`,
    );
  }

  onWrite(task: RunTask): void {
    const { writers } = this.#accountOf(task.job);
    const id = idOf(task);
    if (!writers.includes(id)) writers.push(id);
    const current = this.world.ledger.reference.jobs.get(jobIdOf(task.job))?.current?.attempt?.id;
    this.#expect(
      writers.at(-1) === id && current === id,
      JOB_CHECKS.oneWriter,
      `${id} writes after its end`,
    );
  }

  onExited(task: RunTask, ending: AttemptEnding, steps: number | undefined): void {
    this.#exits.set(idOf(task), { ending, steps });
  }

  onLetterStored(task: RunTask, line: string): void {
    this.world.coverage.count(COVERAGE.letters);
    this.#accountOf(task.job).letters.push(line);
  }

  onCommit({ command }: CommittedEntry): void {
    const jobId = command?.type === "put_job" ? command.spec.pipeline.id : Object(command).jobId;
    const job = this.world.ledger.reference.jobs.get(jobId);
    const before = this.#before.get(jobId);
    if (job === undefined || job === before) return;
    this.#before.set(jobId, job);
    const account = this.#accountOf(job);
    if (command?.type === "start_backfill") account.nextBackfill = command.range.start;
    if (command?.type === "open_run") this.#checkOpened(job, job.current as Run);
    if (command?.type === "start_attempt") this.#checkStarted(job, before?.current as Run);
    if (command?.type === "expire_attempt") this.world.coverage.count(COVERAGE.expired);
    if (command?.type === "end_attempt") {
      account.storedSteps = this.#exits.get(command.attemptId)?.steps ?? 0;
    }
    const finished = job.history.at(-1);
    if (finished !== undefined && !account.runs.has(finished.number)) {
      this.#checkFinished(job, finished);
    }
  }

  onEnd(): void {
    for (const job of this.world.ledger.reference.jobs.values()) {
      const kept = job.letters.map(({ line }) => line);
      const isOnce = (line: string) => kept.filter((it) => it === line).length === 1;
      const wrong = [...this.#accountOf(job).letters, ...kept].find((line) => !isOnce(line));
      this.#expect(wrong === undefined, JOB_CHECKS.letters, `${jobIdOf(job)}: ${wrong}`);
    }
  }

  /** Returns a job that has not succeeded for a slot since then. */
  findBehind(since: Millis): string | undefined {
    const isDone = (job: Job) =>
      job.backfill === undefined &&
      job.history.some((it) => it.status === "succeeded" && (it.slot ?? it.dueAt) >= since);
    const job = this.world.ledger.reference.jobs.values().find((it) => !isDone(it));
    return job && `${jobIdOf(job)} is behind: ${JSON.stringify(job.current ?? job.result)}`;
  }

  #checkOpened(job: Job, { slot, period, trigger, number }: Run): void {
    const account = this.#accountOf(job);
    const name = `run ${number} of ${jobIdOf(job)}`;
    if (trigger === "backfill") {
      this.world.coverage.count(COVERAGE.backfilled);
      this.#expect(
        period?.start === account.nextBackfill,
        JOB_CHECKS.periods,
        `${name} has another period`,
      );
      account.nextBackfill = period?.end;
    }
    if (trigger === "schedule" || trigger === "after") this.#checkOrder(job, slot, name);
    if (slot === undefined) return;
    const { skipped } = job.history.find((it) => it.number === number - 1) ?? {};
    if (skipped !== undefined) this.world.coverage.count(COVERAGE.skipped);
    const expected = (account.lastSlot ?? Math.floor(job.createdAt / SLOT_MS) * SLOT_MS) + SLOT_MS;
    const isNext = (skipped?.first ?? slot) === expected &&
      slot === expected + (skipped?.count ?? 0) * SLOT_MS;
    this.#expect(isNext, JOB_CHECKS.slots, `${name} has the slot ${slot} in place of ${expected}`);
    const isWhole = skipped === undefined && period?.start === slot - SLOT_MS &&
      period.end === slot;
    this.#expect(
      isWhole || !job.spec.traits.usesPeriod,
      JOB_CHECKS.periods,
      `${name} leaves a gap`,
    );
    account.lastSlot = slot;
  }

  #checkOrder(job: Job, slot: Millis | undefined, name: string): void {
    for (const { jobId, allowsDeadLetters } of job.spec.settings.after) {
      const runs = [...this.#accounts.get(jobId)?.runs.values() ?? []].filter((it) => !it.skipped);
      const status = runs.at(-1)?.status;
      const isGood = status === "succeeded" || (status === "dead_letters" && allowsDeadLetters);
      const { lastSlot = -Infinity } = this.#accountOf(job);
      const isNew = slot === undefined || runs.some((it) => (it.slot ?? -Infinity) > lastSlot);
      this.#expect(isGood && isNew, JOB_CHECKS.order, `${name} follows ${status} of ${jobId}`);
    }
  }

  #checkStarted(job: Job, waiting: Run): void {
    const account = this.#accountOf(job);
    const { number, attempt, nodeId = 0, failures } = job.current as Run;
    const { last } = account;
    const id = attempt?.id ?? "";
    account.last = { run: number, id, node: nodeId };
    this.#storedAtStart.set(id, account.storedSteps);
    if (job.spec.traits.continues && last && last.node !== nodeId) {
      this.world.coverage.count(COVERAGE.moved);
    }
    if (last?.run !== number) return;
    this.world.coverage.count(COVERAGE.retried);
    const isAllowed = failures <= job.spec.settings.retries && !waiting.isCancelling &&
      (job.spec.traits.isRepeatable || !account.writers.includes(last.id));
    this.#expect(isAllowed, JOB_CHECKS.retries, `${id} follows ${last.id}`);
  }

  #checkFinished(job: Job, run: Run): void {
    const account = this.#accountOf(job);
    account.runs.set(run.number, run);
    if (run.status === "failed") this.world.coverage.count(COVERAGE.exhausted);
    if (run.status === "cancelled") this.world.coverage.count(COVERAGE.cancelled);
    if (run.status !== "succeeded" && run.status !== "dead_letters") return;
    const { ending } = this.#exits.get(account.last?.id ?? "") ?? {};
    this.#expect(
      ending === run.status,
      JOB_CHECKS.results,
      `${jobIdOf(job)} has ${run.status} after ${ending}`,
    );
  }

  #accountOf(job: Job): Account {
    return this.#accounts.getOrInsertComputed(jobIdOf(job), () => new Account());
  }

  #expect(holds: boolean, check: string, problem: string): void {
    if (!holds) this.world.fail(check, problem);
  }
}

function idOf({ run }: RunTask): string {
  return run.attempt?.id ?? "";
}
