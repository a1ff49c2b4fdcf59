/** What the target of a mirror lacks of the schema of its source. It is empty once it has been applied. */
import { planDefaults, planGenerated, planTypes, planUpdateTimes } from "./columns.ts";
import { planConstraints, planForeignKeys } from "./constraints.ts";
import { Draft, type Plan, type PlanInput } from "./draft.ts";
import { planIndexes } from "./indexes.ts";
import { planObjects } from "./objects.ts";
import { planSequences } from "./sequences.ts";

export function planCutover(input: PlanInput): Plan {
  const { source, target } = input;
  const draft = new Draft(input);
  const pairs = [...draft.pairs.values()];
  planObjects(draft);
  for (const pair of pairs) {
    planTypes(draft, pair);
    planGenerated(draft, pair);
  }
  planSequences(draft);
  const keys = new Map(pairs.map((pair) => [pair.from.id, planIndexes(draft, pair)]));
  for (const pair of pairs) {
    planDefaults(draft, pair);
    planConstraints(draft, pair);
    planForeignKeys(draft, pair, keys);
    planUpdateTimes(draft, pair);
    if (pair.from.isPartitioned && !pair.to.isPartitioned) {
      draft.leaveOut(pair, "partitions", "the target has their rows in one table");
    }
  }
  if (source.collation !== undefined && source.collation !== target.collation) {
    draft.differences.push(
      `the source sorts strings by ${source.collation}, the target by ${target.collation}`,
    );
  }
  if (
    target.whyTriggersFire !== undefined && pairs.some(({ from }) => from.foreignKeys.length > 0)
  ) {
    draft.differences.push(
      `foreign keys are added only in the last step, which takes longer, since ${target.whyTriggersFire}`,
    );
  }
  return {
    steps: draft.steps,
    rechecks: draft.rechecks,
    probes: [...draft.probes],
    leftOut: [...draft.leftOut, ...source.leftOut],
    differences: [...draft.differences, ...source.differences],
    problems: draft.problems,
    absent: input.mappings.map((it) => it.source).filter((id) => !draft.pairs.has(id)),
  };
}
