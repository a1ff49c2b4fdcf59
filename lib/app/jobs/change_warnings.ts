import { createProblem, type Problem } from "../../base/mod.ts";
import { findEditEffects } from "../../engine/catalog/mod.ts";
import type { JobNode } from "./job_node.ts";
import { findListedSource } from "../../loads/mod.ts";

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
    if (waitingCount === 0 && listed.some(({ rules, isDirect }) => rules.isCopy && isDirect)) {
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
