/** The judgment of the target, which `--prepare` and the last step share: whatever stops one stops the other. */
import { RESTLESS } from "../mirror/verify.ts";
import { CutoverRefused, rehearse } from "./apply.ts";
import { holdsForChanges } from "./increment.ts";
import type { ChangedKeys, Comparison, Move } from "./move.ts";
import type { Plan, PlanStep } from "./plan/draft.ts";
import { quoteText } from "./plan/sql.ts";
import { describeUnequal } from "./problems.ts";

/** A cascade can change a row again right after its repair. */
const REPAIRS = 3;

export type Evidence = {
  /** The comparison of the rows, which runs beside the checks of the keys. */
  readonly comparisons: Promise<readonly Comparison[]>;
  /** The steps whose constraints the rows must meet. */
  readonly checks: readonly PlanStep[];
  readonly changed: ChangedKeys;
};

/** Returns the problems. Differences come first: they can be the cause of a violation. */
export async function judge(move: Move, plan: Plan, evidence: Evidence): Promise<string[]> {
  const [compared, checked] = await Promise.allSettled([
    evidence.comparisons,
    check(move, plan, evidence),
  ]);
  if (compared.status === "rejected") throw compared.reason;
  if (checked.status === "rejected") throw checked.reason;
  const unequal = compared.value.flatMap((it) => describeUnequal(move, plan, it) ?? []);
  return [...unequal, ...checked.value];
}

/** Leaves out what the last step resolves itself: rows that are still changing, and cascades that the log lacks. */
export async function allowForWrites(
  move: Move,
  { copies }: Plan,
  comparisons: readonly Comparison[],
): Promise<Comparison[]> {
  const settled: Comparison[] = [];
  for (let [table, own] of Map.groupBy(comparisons, (it) => it.table)) {
    const isStale = move.pipeline.isEnabled &&
      copies.some((it) => it.id === table && it.missesCascades);
    for (let i = 0; isStale && i < REPAIRS && own.some((it) => it.differing > it.repaired); i++) {
      move.report(`applying the cascades that the log lacks to table ${table}`);
      own = [...await move.pipeline.verifyTable(table, true, move.signal)];
    }
    settled.push(...own.filter(({ problem }) => problem !== RESTLESS));
  }
  return settled.map((it) => ({ ...it, differing: it.differing - it.repaired, unsettled: 0 }));
}

async function check(move: Move, plan: Plan, { checks, changed }: Evidence): Promise<string[]> {
  const problems = new Set<string>();
  for (const step of checks) {
    if (await holdsForChanges(move, plan, changed, step)) continue;
    await rehearse(move, step).catch((error: unknown) => {
      if (!(error instanceof CutoverRefused)) throw error;
      for (const problem of error.problems) problems.add(problem);
    });
  }
  for (const step of plan.steps) {
    const query = step.refusal ?? selectOtherOwner(plan, step);
    if (query === undefined) continue;
    const [row] = await move.destination.run(query, move.signal) as { reason: string | null }[];
    if (row?.reason) problems.add(`cannot add ${step.subject}: ${row.reason}`);
  }
  return [...problems];
}

/** Only its owner may alter a table. A statement that reads the rows is not tried, since it would lock the table. */
function selectOtherOwner(
  { copies }: Plan,
  { tables, statements, isInstant }: PlanStep,
): string | undefined {
  const copy = copies.find((it) => it.id === tables[0]);
  if (copy === undefined || isInstant || !statements.some((it) => it.startsWith("alter table "))) {
    return undefined;
  }
  return `select format('the role does not own the table; run \`alter table %s owner to %I\`', oid::regclass, current_user) as reason
    from pg_class where oid = to_regclass(${
    quoteText(copy.sqlName)
  }) and not pg_has_role(relowner, 'usage')`;
}
