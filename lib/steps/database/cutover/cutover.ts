/** The three actions of `cutover`. Each starts from what both databases have, so each can be repeated. */
import { type Clock, STEP_LIMITS } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import {
  type Applier,
  applyAtOnce,
  applyCounters,
  applyOnline,
  CutoverRefused,
  rehearse,
} from "./apply.ts";
import type { Mapping, Plan, PlanStep } from "./plan/draft.ts";
import { planCutover } from "./plan/plan.ts";
import { type Origin, type SourceTable, StatementError } from "./ports.ts";

/** The pipeline, on all its nodes. */
export interface MovingPipeline {
  /** Describes the dead letters; undefined if there is none. */
  deadLetters(): Promise<string | undefined>;
  /** Grows with every change that the source delivers. */
  countChanges(): Promise<number>;
  /** Resolves with the table of the next change that it sees. It can miss some. */
  nextChange(signal: AbortSignal): Promise<string>;
  /** Returns a problem for each table that is not equal. */
  verify(signal: AbortSignal): Promise<readonly string[]>;
  disable(): Promise<void>;
}

export type Move = Applier & {
  readonly origin: Origin;
  readonly pipeline: MovingPipeline;
  readonly tables: readonly SourceTable[];
  readonly mappings: readonly Mapping[];
  readonly clock: Clock;
};

const LOCK_POLL_MS = 250;
/** A replaced column loses its indexes, which the next plan has. */
const ROUNDS = 3;

export async function readPlan(move: Move): Promise<Plan> {
  const { origin, destination, mappings, signal } = move;
  const [source, target] = await Promise.all([
    origin.read(move.tables),
    destination.read(mappings.map((it) => it.target)),
  ]);
  const refusals = new Map<string, string>();
  const tried = new Set<string>();
  for (;;) {
    const plan = planCutover({ source, target, mappings, refusals });
    const before = refusals.size;
    for (const probe of plan.probes.filter((it) => !tried.has(it))) {
      tried.add(probe);
      await destination.run(probe, signal).catch((error: unknown) => {
        if (!(error instanceof StatementError)) throw error;
        refusals.set(probe, error.message);
      });
    }
    if (refusals.size === before) return plan;
  }
}

/** Returns what is left for the last step. */
export async function prepare(move: Move): Promise<Plan> {
  await lock(move);
  const plan = await applyPrepared(move, await catchUpAndPlan(move));
  for (const step of plan.steps.filter(({ violations }) => violations)) await rehearse(move, step);
  return plan;
}

/** Returns a plan without steps. Until the last change is confirmed, it adds only what `prepare` does. */
export async function cutOver(given: Move): Promise<Plan> {
  const { pipeline, report } = given;
  await lock(given);
  await refuseDeadLetters(given);
  const first = await catchUpAndPlan(given);
  const watch = await WriteWatch.start(given);
  const move = { ...given, signal: watch.signal };
  try {
    const plan = await applyPrepared(move, first);
    report("comparing all rows");
    const problems = await pipeline.verify(move.signal);
    if (problems.length > 0) {
      await watch.confirm();
      throw new CutoverRefused(problems);
    }
    for (const step of plan.rechecks) await rehearse(move, step);
    await applyAtOnce(move, stepsOf(plan, "final"), () => watch.confirm());
    report("setting the counters");
    await applyCounters(move, stepsOf(plan, "counter"));
    move.signal.throwIfAborted();
    await pipeline.disable();
    return { ...plan, steps: [] };
  } catch (error) {
    move.signal.throwIfAborted();
    throw error;
  } finally {
    watch.stop();
  }
}

function stepsOf({ steps }: Plan, phase: PlanStep["phase"]): PlanStep[] {
  return steps.filter((it) => it.phase === phase);
}

async function lock({ destination, report, timers, signal }: Move): Promise<void> {
  if (await destination.tryLock()) return;
  report(
    "waiting for another cut-over of the target, or for a statement that one has left running",
  );
  do await sleep(timers, LOCK_POLL_MS, signal); while (!await destination.tryLock());
}

async function refuseDeadLetters({ pipeline, pipelineId }: Move): Promise<void> {
  const letters = await pipeline.deadLetters();
  if (letters === undefined) return;
  throw new CutoverRefused([
    `${letters}; correct the cause that \`dead list ${pipelineId}\` shows, then run \`dead replay ${pipelineId}\``,
  ]);
}

async function catchUpAndPlan(move: Move): Promise<Plan> {
  move.report("waiting for the end of the source's log");
  await move.catchUp(move.tables.slice(-1).map(({ sqlName }) => sqlName));
  let plan = await readPlan(move);
  if (plan.absent.length > 0) {
    await move.catchUp(plan.absent);
    plan = await readPlan(move);
  }
  if (plan.problems.length > 0) throw new CutoverRefused(plan.problems);
  return plan;
}

/** Returns a plan that has nothing left to prepare. */
async function applyPrepared(move: Move, first: Plan): Promise<Plan> {
  let plan = first;
  for (let round = 0;; round++) {
    const steps = stepsOf(plan, "prepare");
    if (plan.problems.length > 0) throw new CutoverRefused(plan.problems);
    if (steps.length === 0) return plan;
    if (round === ROUNDS) {
      throw new CutoverRefused(
        steps.map(({ subject }) =>
          `${subject} is gone again after it was added; stop the migrations of both databases`
        ),
      );
    }
    for (const [i, step] of steps.entries()) {
      await applyOnline(move, step, `[${i + 1}/${steps.length}] ${step.subject}`);
    }
    plan = await readPlan(move);
  }
}

/** Notices writes by the changes that the pipeline reads, so other tables and databases do not count. */
class WriteWatch {
  readonly signal: AbortSignal;
  readonly #written = new AbortController();
  readonly #stopped = new AbortController();
  readonly #startMs: number;

  private constructor(private readonly move: Move, private readonly count: number) {
    this.signal = AbortSignal.any([move.signal, this.#written.signal]);
    this.#startMs = move.clock.monotonic();
    move.pipeline.nextChange(this.#stopped.signal)
      .then(
        (table) => this.#written.abort(this.#refusal([`table ${table} has changed`])),
        () => {},
      );
  }

  /** The mirror has caught up. */
  static async start(move: Move): Promise<WriteWatch> {
    return new WriteWatch(move, await move.pipeline.countChanges());
  }

  /** Throws if the source has been written to since the start, or is about to be. */
  async confirm(): Promise<void> {
    const { origin, pipeline, tables, clock, timers, report } = this.move;
    report("checking that the source is no longer written to");
    const leftMs = this.#startMs + STEP_LIMITS.cutoverQuietMs - clock.monotonic();
    if (leftMs > 0) await sleep(timers, leftMs, this.signal);
    // First: a transaction that ends after this is in the log that is then awaited.
    const writers = await origin.writers(tables);
    if (writers.length > 0) throw this.#refusal(writers);
    const written = Promise.withResolvers<void>();
    this.signal.addEventListener("abort", () => written.resolve());
    this.signal.throwIfAborted();
    await Promise.race([
      this.move.catchUp(tables.slice(-1).map((it) => it.sqlName)),
      written.promise,
    ]);
    this.signal.throwIfAborted();
    const count = await pipeline.countChanges();
    if (count !== this.count) {
      throw this.#refusal([`\`tap ${this.move.pipelineId}\` shows the changes`]);
    }
    await refuseDeadLetters(this.move);
  }

  stop(): void {
    this.#stopped.abort();
  }

  #refusal(signs: readonly string[]): CutoverRefused {
    return new CutoverRefused(
      signs.map((sign) =>
        `the source is still written to: ${sign}; stop the application, its jobs and other writers`
      ),
    );
  }
}
