import { createProblem, type Problem } from "../../base/mod.ts";
import { findEditEffects, identitiesOf } from "../../engine/catalog/mod.ts";
import type { PipelineSpec, StageIdentity } from "../../model/pipeline/mod.ts";
import type { JobNode } from "./job_node.ts";
import { findListedSource } from "./loads/listed_source.ts";

/** What `apply` would warn of, and records that this run leaves waiting for another one. */
export function findChangeWarnings({ specs, earlierSpecs, records }: JobNode): Problem[] {
  return [...earlierSpecs].flatMap(([id, before]) => {
    const waitingCount = records.buffer.backlog(id).ledger.waiting;
    const after = specs.find((spec) => spec.id === id);
    if (after === undefined) {
      const text = `${id} is not part of this job, so its waiting records ` +
        `(${waitingCount}) stay; run it to deliver them`;
      return waitingCount === 0 ? [] : createProblem("earlier_state", { text });
    }
    const listed = after.stages.flatMap((it) => findListedSource(after, it) ?? []);
    if (waitingCount === 0 && listed.some(({ hasChecks, isDirect }) => hasChecks && isDirect)) {
      return [];
    }
    // A source with a list of loads says itself what an edit makes it read.
    const stages = before.stages.map((old) =>
      listed.find(({ stage }) => stage.id === old.id)?.stage ?? old
    );
    return findEditEffects({ ...before, stages }, after, {
      waitingCount,
      deadCounts: new Map(),
      isOfJob: true,
    })
      .filter(({ severity }) => severity === "warning")
      .map(({ code = "earlier_state", message: text }) =>
        createProblem(code, { pipelineId: id, text })
      );
  });
}

/** What an edit of steps or sinks means for the rows that a list of loads has passed. */
export function findLoadedWarnings({ specs, earlierSpecs, records }: JobNode): Problem[] {
  return specs.flatMap((after) => {
    const before = earlierSpecs.get(after.id);
    const { delivered, filtered } = records.buffer.backlog(after.id).ledger.counts;
    const isListed = after.stages.some((it) => findListedSource(after, it));
    if (before === undefined || delivered + filtered === 0 || !isListed) return [];
    const earlier = sinksOf(before);
    const now = sinksOf(after);
    return now.flatMap(({ key, input, stage: { id: stageId } }) => {
      const place = { pipelineId: after.id, stageId };
      // The address of a sink can change.
      const gone = earlier.filter((old) => now.every((it) => it.key !== old.key));
      const old = earlier.find((it) => it.key === key) ?? gone[0];
      if (old === undefined) {
        const text =
          "this sink was not in the last run, and does not get the rows that earlier runs " +
          "have loaded; if it needs them, add --from-start";
        return createProblem("target_differs", { ...place, text });
      }
      const text =
        "the steps have changed, but the rows of earlier runs stay as they were written " +
        "or filtered; to pass them through these steps, add --from-start";
      return old.input === input ? [] : createProblem("earlier_state", { ...place, text });
    });
  });
}

function sinksOf(spec: PipelineSpec): StageIdentity[] {
  return [...identitiesOf(spec).values()].filter(({ stage }) => stage.stageType === "sink");
}
