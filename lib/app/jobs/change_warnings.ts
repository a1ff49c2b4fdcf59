import { findEditEffects } from "../../engine/catalog/mod.ts";
import type { JobNode } from "./job_node.ts";

/** What `apply` would warn of, and records that this run leaves waiting for another one. */
export function findChangeWarnings({ specs, earlierSpecs, records }: JobNode): string[] {
  return [...earlierSpecs].flatMap(([id, before]) => {
    const waitingCount = records.buffer.backlog(id).ledger.waiting;
    const after = specs.find((spec) => spec.id === id);
    if (after === undefined) {
      return waitingCount === 0 ? [] : `${id} is not part of this job, so its waiting records ` +
        `(${waitingCount}) stay; run it to deliver them`;
    }
    return findEditEffects(before, after, { waitingCount, deadCounts: new Map(), isOfJob: true })
      .filter(({ severity }) => severity === "warning")
      .map(({ message }) => `${id}: ${message}`);
  });
}
