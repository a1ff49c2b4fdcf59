/** The three actions of `cutover`. Each starts from what both databases have, so each can be repeated. */
import { sleep } from "../../base/wait.ts";
import { applyAtOnce, applyCounters, applyOnline, CutoverRefused } from "./apply.ts";
import type { Plan, PlanStep } from "./plan/draft.ts";
import { planCutover } from "./plan/plan.ts";
import { readChangedKeys, saveBaselines, startJournal } from "./increment.ts";
import { allowForWrites, judge } from "./judgment.ts";
import type { Move } from "./move.ts";
import { StatementError } from "../../steps/capabilities/cutover/ports.ts";
import { describeAdditions, describeDeadLetters, describeUnaccepted } from "./problems.ts";
import { analyze, removeMarks } from "./tidy.ts";
import { WriteWatch } from "./write_watch.ts";

const LOCK_POLL_MS = 250;
/** A replaced column loses its indexes, which the next plan has. */
const ROUNDS = 3;

export async function review(move: Move): Promise<Plan> {
  const plan = await readPlan(move);
  describeAdditions(plan).forEach(move.note);
  return { ...plan, problems: [...plan.problems, ...describeUnaccepted(move, plan)] };
}

async function readPlan(move: Move): Promise<Plan> {
  const { origin, destination, mappings, pipelineId, accepted, keepsSchema, signal } = move;
  const [source, target] = await Promise.all([
    origin.read(move.tables),
    destination.read(mappings.map((it) => it.target)),
  ]);
  const refusals = new Map<string, string>();
  const tried = new Set<string>();
  for (;;) {
    const plan = planCutover({
      pipelineId,
      accepted,
      keepsSchema,
      source,
      target,
      mappings,
      refusals,
    });
    const before = refusals.size;
    for (const probe of plan.probes.filter((it) => !tried.has(it))) {
      tried.add(probe);
      await destination.run(`begin; ${probe}; rollback`, signal).catch((error: unknown) => {
        if (!(error instanceof StatementError)) throw error;
        refusals.set(probe, error.message);
        return destination.run("rollback", signal);
      });
    }
    if (refusals.size === before) return plan;
  }
}

/** Returns what is left for the last step. */
export async function prepare(move: Move): Promise<Plan> {
  await lock(move);
  const first = await catchUpAndPlan(move);
  await refuseDeadLetters(move, first);
  const plan = await applyPrepared(move, first);
  await analyze(move, plan.copies);
  const history = move.isIncremental ? await startJournal(move) : undefined;
  move.report("comparing all rows");
  const all = move.pipeline.verify(move.signal);
  const problems = await judge(move, plan, {
    comparisons: all.then((it) => allowForWrites(move, plan, it)),
    // What would fail the last step fails now, while the application runs.
    checks: [...stepsOf(plan, "final"), ...plan.rechecks].filter((it) => !it.needsRepair),
    changed: new Map(),
  });
  await refuseDeadLetters(move, plan);
  if (problems.length > 0) {
    throw new CutoverRefused([...problems, ...describeUnaccepted(move, plan)], plan);
  }
  if (history !== undefined) await saveBaselines(move, plan, history, await all);
  return { ...plan, problems: describeUnaccepted(move, plan) };
}

/** Returns a plan without steps. Until the last change is confirmed, it adds only what `prepare` does. */
export async function cutOver(move: Move): Promise<Plan> {
  const { pipeline } = move;
  await lock(move);
  await refuseDeadLetters(move);
  const offsetBefore = pipeline.offset();
  // The application is down, and usually the mirror has all changes already. So the comparison starts at once.
  const hurry = new AbortController();
  const early = move.isIncremental
    ? undefined
    : pipeline.verify(AbortSignal.any([move.signal, hurry.signal]));
  const settled = Promise.allSettled([early]);
  try {
    const first = await catchUpAndPlan(move);
    refuseUnaccepted(move, first);
    const stale = pipeline.isEnabled ? first.copies.filter((it) => it.missesCascades) : [];
    if (stale.length > 0) {
      hurry.abort();
      await settled;
      await repair(move, stale.map(({ id }) => id));
    }
    using watch = new WriteWatch(move);
    const watched = { ...move, signal: watch.signal };
    watch.signal.addEventListener("abort", () => hurry.abort());
    const isCurrent = stale.length === 0 && watch.offset === offsetBefore &&
      stepsOf(first, "prepare").length === 0;
    if (!isCurrent) hurry.abort();
    try {
      const plan = isCurrent ? first : await applyPrepared(watched, await readPlan(watched));
      refuseUnaccepted(move, plan);
      const changed = await readChangedKeys(watched, plan);
      move.report(changed.size > 0 ? "comparing the rows that have changed" : "comparing all rows");
      const comparisons = isCurrent && early
        ? early
        : settled.then(() => pipeline.verify(watch.signal, changed));
      const problems = await judge(watched, plan, { comparisons, checks: plan.rechecks, changed });
      return await finish(watched, watch, plan, problems);
    } catch (error) {
      watch.signal.throwIfAborted();
      throw error;
    }
  } finally {
    hurry.abort();
    await settled;
  }
}

function refuseUnaccepted(move: Move, plan: Plan): void {
  const problems = describeUnaccepted(move, plan);
  if (problems.length > 0) throw new CutoverRefused(problems, plan);
}

/** A repair passes the pipeline as changes, so it has to end before writes are watched for. */
async function repair(move: Move, tables: readonly string[]): Promise<void> {
  for (const table of tables) {
    move.report(`applying the cascades that the log lacks to table ${table}`);
    await move.pipeline.verifyTable(table, true, move.signal);
  }
  await move.catchUp(tables.slice(-1));
}

/** `problems`: those of the judgment. */
async function finish(
  move: Move,
  watch: WriteWatch,
  plan: Plan,
  problems: readonly string[],
): Promise<Plan> {
  if (problems.length > 0) {
    // A write would be their cause.
    await watch.confirm();
    throw new CutoverRefused(problems);
  }
  await applyAtOnce(
    move,
    stepsOf(plan, "final"),
    () => watch.confirm().then(() => refuseDeadLetters(move, plan)),
  );
  move.report("setting the counters");
  // A session can take values of a sequence without a change.
  await applyCounters(move, stepsOf(await readPlan(move), "counter"));
  move.signal.throwIfAborted();
  await move.pipeline.disable();
  await removeMarks(move, plan.copies);
  await analyze(move, plan.copies.filter((it) => !it.isAnalyzed));
  return { ...plan, steps: [] };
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

async function refuseDeadLetters(move: Move, plan?: Plan): Promise<void> {
  const letters = await move.pipeline.deadLetters();
  if (letters === undefined) return;
  throw new CutoverRefused([describeDeadLetters(move, plan ?? await readPlan(move), letters)]);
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
  for (const warning of describeAdditions(plan)) {
    // The notes are shown only when the steps have run.
    move.report(warning);
    move.note(warning);
  }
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
