/** What an edit of the manifest means for the rows that a list of loads has passed. */

import { createProblem, type Problem } from "../../base/mod.ts";
import { hidingStagesOf, identitiesOf } from "../../engine/catalog/mod.ts";
import type { PipelineSpec, StageIdentity } from "../../model/pipeline/mod.ts";
import type { JobStores } from "../job/job.ts";
import { findListedSource, isDatabase } from "../job/loaded_source.ts";
import { describeStep } from "./route.ts";

const NEW_SINK =
  "this sink was not in the last run, and does not get the rows that earlier runs have loaded; " +
  "if it needs them, add --from-start";
const NEW_STEPS =
  "the steps have changed, but the rows of earlier runs stay as they were written or filtered; " +
  "to pass them through these steps, add --from-start";
const NEW_MASK = "the rows of earlier runs still have the values that a new step hides; " +
  "to hide them too, add --from-start";

export function findLoadedWarnings({ specs, earlierSpecs, records }: JobStores): Problem[] {
  const loaded = [...earlierSpecs.values()].filter(({ id }) => {
    const { delivered, filtered } = records.buffer.backlog(id).ledger.counts;
    return delivered + filtered > 0;
  });
  const others = loaded.filter(({ id }) => specs.every((it) => it.id !== id));
  return specs.filter((spec) => spec.stages.some((it) => findListedSource(spec, it)))
    .flatMap((spec) => {
      const before = loaded.find(({ id }) => id === spec.id);
      return before === undefined ? warnOfName(others, spec) : warnOfSinks(before, spec);
    });
}

/** A list belongs to the name of its pipeline. */
function warnOfName(others: readonly PipelineSpec[], spec: PipelineSpec): Problem[] {
  const twin = others.find((it) => describeEnds(it) === describeEnds(spec));
  if (twin === undefined) return [];
  const text = `pipeline ${twin.id} has loaded the same input into the same target, and this one ` +
    `starts again; to continue it, set metadata.name to ${twin.id}`;
  return [createProblem("earlier_state", { pipelineId: spec.id, text })];
}

function warnOfSinks(before: PipelineSpec, after: PipelineSpec): Problem[] {
  const earlier = sinksOf(before);
  const now = sinksOf(after);
  const gone = earlier.filter((old) => now.every((it) => it.key !== old.key));
  return now.flatMap(({ key, input, stage }) => {
    const place = { pipelineId: after.id, stageId: stage.id };
    // A database can move, and a file can have the date in its name.
    const old = earlier.find((it) => it.key === key) ??
      gone.find((it) => !isDatabase(stage) || describeStep(it.stage) === describeStep(stage));
    if (old !== undefined) {
      if (old.input === input) return [];
      return countHiding(after) > countHiding(before)
        ? createProblem("target_differs", { ...place, text: NEW_MASK })
        : createProblem("earlier_state", { ...place, text: NEW_STEPS });
    }
    // A copy with another target is refused, but has stored its pipeline.
    if (now.length === 1 && isCopy(after)) return [];
    return createProblem("target_differs", { ...place, text: NEW_SINK });
  });
}

function isCopy(spec: PipelineSpec): boolean {
  return spec.stages.some((stage) => findListedSource(spec, stage)?.rules.isCopy);
}

function countHiding(spec: PipelineSpec): number {
  return hidingStagesOf(spec).length;
}

function sinksOf(spec: PipelineSpec): StageIdentity[] {
  return [...identitiesOf(spec).values()].filter(({ stage }) => stage.stageType === "sink");
}

function describeEnds({ stages }: PipelineSpec): string {
  const ends = stages.filter(({ stageType }) => stageType === "source" || stageType === "sink");
  return ends.map((it) => describeStep(it)).join();
}
