/** What the target of a mirror lacks of the schema of its source. It is empty once it has been applied. */
import { compareColumnTraits, compareSettings } from "./behavior.ts";
import { compareCatalogs, planRefreshes } from "./catalog.ts";
import { planDefaults, planTypes, planUpdateTimes } from "./columns.ts";
import { planConstraints, planForeignKeys } from "./constraints.ts";
import { Draft, type Plan, type PlanInput, type PlanStep } from "./draft.ts";
import {
  findMissing,
  type LeftOut,
  sortByWeight,
} from "../../../steps/capabilities/cutover/findings.ts";
import { findSurplusConstraints, planGaps } from "./gaps.ts";
import { planGenerated } from "./generated.ts";
import { planIndexes } from "./indexes.ts";
import { planObjects } from "./objects.ts";
import { findAdditions, withoutKept } from "./own_tables.ts";
import { missesCascades } from "./pair.ts";
import { comparePlaces } from "./places.ts";
import { planSequences } from "./sequences.ts";
import { planUncheckedKeys } from "./unchecked_keys.ts";

export function planCutover(input: PlanInput): Plan {
  const { source, target } = input;
  const draft = new Draft(input);
  const pairs = [...draft.pairs.values()];
  comparePlaces(draft);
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
    planGaps(draft, pair);
    findSurplusConstraints(draft, pair);
    planUncheckedKeys(draft, pair);
    if (source.isForeign) compareColumnTraits(draft, pair);
    if (pair.from.isPartitioned && !pair.to.isPartitioned) {
      const part = { topic: "partitions", what: "partitions" } as const;
      draft.leaveOut(pair, part, "the target has their rows in one table");
    }
  }
  planRefreshes(draft);
  compareCatalogs(draft);
  compareSettings(draft);
  const leftOut = sortByWeight([...draft.leftOut, ...source.leftOut]);
  const steps = withoutKept(draft);
  reportDelays(draft, steps, leftOut);
  const isMuted = target.whyTriggersFire === undefined;
  // A trigger can write to any table.
  const hasFiringTrigger = target.objects.some(({ id, topic, state = "enabled" }) =>
    topic === "triggers" && !id.startsWith("event trigger ") && state !== "disabled" &&
    (!isMuted || state !== "enabled")
  );
  return {
    steps,
    rechecks: draft.rechecks,
    probes: [...draft.probes],
    leftOut,
    missing: findMissing(leftOut, input.accepted),
    differences: sortByWeight([...draft.differences, ...source.differences]),
    problems: draft.problems,
    absent: input.mappings.map((it) => it.source).filter((id) => !draft.pairs.has(id)),
    schemaOrigin: !source.isForeign
      ? "source"
      : pairs.every(({ isOwn }) => isOwn)
      ? "own"
      : "translated",
    additions: findAdditions(draft, steps),
    hasFiringTrigger,
    computed: draft.computed,
    copies: pairs.map((pair) => ({
      id: pair.from.id,
      sqlName: pair.sqlName,
      isOwn: pair.isOwn,
      isAnalyzed: pair.to.isAnalyzed ?? false,
      missesCascades: missesCascades(pair),
      changesUnseen: missesCascades(pair) || hasFiringTrigger ||
        (!isMuted && pair.to.foreignKeys.some(({ suffix }) => /cascade|set /i.test(suffix))),
      definition: JSON.stringify([pair.from.columns, pair.to.columns]),
      types: new Map(pair.to.columns.map(({ name, type }) => [name, type?.text])),
      createdColumns: pair.to.columns.flatMap((it) => it.isCreated ? it.name : []),
    })),
  };
}

/** Names what has to wait for the application's stop, since it would fire for the mirror. */
function reportDelays(draft: Draft, steps: readonly PlanStep[], leftOut: readonly LeftOut[]): void {
  const { whyTriggersFire } = draft.input.target;
  if (whyTriggersFire === undefined) return;
  if (steps.some(({ reference }) => reference !== undefined)) {
    const reason = `are added only in the last step, which takes longer, since ${whyTriggersFire}`;
    draft.differ("downtime", "foreign keys", reason);
  }
  if (leftOut.some(({ topic }) => topic === "triggers")) {
    const reason =
      `must not be created before the last change has arrived, since ${whyTriggersFire}`;
    draft.differ("downtime", "triggers", reason);
  }
}
