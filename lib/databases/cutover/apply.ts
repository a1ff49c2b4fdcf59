/** Runs the steps of a plan in the target. */
import type { Timers } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { Plan, PlanStep } from "./plan/draft.ts";
import { type Destination, StatementError } from "../../steps/capabilities/cutover/ports.ts";

/** Ends a cut-over. Each problem has its remedy. `plan`: the one whose findings are the problem. */
export class CutoverRefused extends Error {
  constructor(readonly problems: readonly string[], readonly plan?: Plan) {
    super(problems.join("\n"));
  }
}

export type Applier = {
  readonly pipelineId: string;
  readonly destination: Destination;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  readonly report: (progress: string) => void;
  /** Resolves when the target has all changes so far, and all rows of these tables. */
  readonly catchUp: (tables: readonly string[]) => Promise<void>;
};

/** While changes flow, rows can violate a constraint for a moment, and the mirror holds locks. */
const ATTEMPTS = { violation: 4, busy: 10, refused: 1 };
const RETRY_MS = 200;
const PROGRESS_MS = 2_000;
const UNDO_MS = 30_000;
const SHOWN_CHARS = 200;

/** A step that fails or is cancelled leaves nothing that could refuse a change. */
export async function applyOnline(applier: Applier, step: PlanStep, label: string): Promise<void> {
  await withProgress(applier, label, () =>
    withRetries(applier, step, async () => {
      // A column is replaced only if its values stay the same.
      if (step.undo === undefined) await findViolation(applier, step);
      try {
        for (const statement of step.statements) {
          await applier.destination.run(statement, applier.signal);
        }
      } catch (error) {
        await undo(applier, step);
        throw error;
      }
    }));
}

/** Fails if the step would, as far as that is known without a long lock. It changes nothing. */
export async function rehearse(applier: Applier, step: PlanStep): Promise<void> {
  if (step.isInstant) {
    const statements = ["begin", ...step.statements, "rollback"];
    await applyOnline(
      applier,
      { ...step, statements, undo: "rollback" },
      `trying the ${step.subject}`,
    );
  }
  if (step.violations === undefined) return;
  await withProgress(
    applier,
    `checking the rows for ${step.subject}`,
    () => withRetries(applier, step, () => findViolation(applier, step)),
  );
}

/** All or nothing. `confirm` runs before the commit. */
export async function applyAtOnce(
  applier: Applier,
  steps: readonly PlanStep[],
  confirm: () => Promise<void>,
): Promise<void> {
  const { destination, signal } = applier;
  await destination.run("begin", signal);
  for (const step of steps) {
    await withProgress(applier, step.subject, async () => {
      for (const statement of step.statements) await destination.run(statement, signal);
    }).catch((error: unknown) => refuse(applier, step, error));
  }
  await confirm();
  await destination.run("commit", signal);
}

export async function applyCounters(applier: Applier, steps: readonly PlanStep[]): Promise<void> {
  for (const step of steps) {
    await applier.destination.run(step.statements.join("; "), applier.signal)
      .catch((error: unknown) => refuse(applier, step, error));
  }
}

async function findViolation(
  { destination, signal }: Applier,
  { violations }: PlanStep,
): Promise<void> {
  if (violations === undefined) return;
  // With `limit` alone, the target would plan for an early match, and be slow when there is none.
  const [row] = await destination.run(
    `with found as materialized (${violations}) select to_jsonb(found)::text as text from found limit 1`,
    signal,
  ) as { readonly text: string }[];
  if (row === undefined) return;
  const shown = row.text.length > SHOWN_CHARS ? `${row.text.slice(0, SHOWN_CHARS)}…` : row.text;
  throw new StatementError(`a row has ${shown}`, "violation");
}

async function withRetries(
  applier: Applier,
  step: PlanStep,
  task: () => Promise<void>,
): Promise<void> {
  for (let attempt = 1;; attempt++) {
    try {
      return await task();
    } catch (error) {
      if (!(error instanceof StatementError) || attempt >= ATTEMPTS[error.kind]) {
        refuse(applier, step, error);
      }
      if (error.kind === "violation") await applier.catchUp(step.tables);
      else await sleep(applier.timers, RETRY_MS, applier.signal);
    }
  }
}

/** If it fails, the next plan finds what is left. */
async function undo({ destination, timers }: Applier, step: PlanStep): Promise<void> {
  if (step.undo === undefined) return;
  const limit = new AbortController();
  const cancel = timers.after(UNDO_MS, () => limit.abort());
  await destination.run(step.undo, limit.signal).catch(() => {});
  cancel();
}

async function withProgress(
  applier: Applier,
  label: string,
  task: () => Promise<void>,
): Promise<void> {
  const { destination, timers, report } = applier;
  const ended = new AbortController();
  const watch = async () => {
    for (let ms = PROGRESS_MS;; ms += PROGRESS_MS) {
      await sleep(timers, PROGRESS_MS, ended.signal);
      const progress = await destination.progress();
      ended.signal.throwIfAborted();
      report(`${label}: ${progress ?? "running"} (${ms / 1_000} s)`);
    }
  };
  report(label);
  watch().catch(() => {});
  await task().finally(() => ended.abort());
}

function refuse(
  { pipelineId }: Applier,
  { subject, violations, remedy }: PlanStep,
  error: unknown,
): never {
  if (!(error instanceof StatementError)) throw error;
  const find = violations === undefined ? "" : `; in the target, \`${violations}\` finds them`;
  const problem = {
    violation: `rows violate ${subject}: ${error.message}${find}; ` + (remedy ??
      `correct them in the source, or run \`verify ${pipelineId} --repair\` if only the target has them`),
    busy:
      `cannot add ${subject}: ${error.message}; end the sessions of the target that lock the table`,
    refused:
      `cannot add ${subject}: ${error.message}; correct that in the target, or run your own ` +
      `version of the statement that \`cutover ${pipelineId} --plan\` shows`,
  }[error.kind];
  throw new CutoverRefused([problem]);
}
