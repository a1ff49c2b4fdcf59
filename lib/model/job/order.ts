/** The order that `after` gives to jobs. */
import type { Upstream } from "./job_spec.ts";

/** Returns the entries of `after` of a job; none for an unknown job. */
export type UpstreamsOf = (jobId: string) => readonly Upstream[];

/** Returns the message for a cycle through a job, or undefined. */
export function findCycle(jobId: string, upstreamsOf: UpstreamsOf): string | undefined {
  // A map visits the entries that are added meanwhile.
  const paths = new Map([[jobId, jobId]]);
  for (const [id, path] of paths) {
    for (const { jobId: next } of upstreamsOf(id)) {
      if (next === jobId) {
        return `jobs wait for each other: ${path} after ${jobId}; remove one entry`;
      }
      if (!paths.has(next)) paths.set(next, `${path} after ${next}`);
    }
  }
  return undefined;
}

/** Puts each job behind those of `jobIds` that it waits for. Otherwise the order stays. */
export function sortByAfter(jobIds: readonly string[], upstreamsOf: UpstreamsOf): string[] {
  const unvisited = new Set(jobIds);
  const sorted: string[] = [];
  const visit = (id: string): void => {
    if (!unvisited.delete(id)) return;
    for (const { jobId } of upstreamsOf(id)) visit(jobId);
    sorted.push(id);
  };
  jobIds.forEach(visit);
  return sorted;
}
