import type { Revision } from "../../../base/mod.ts";
import type { Job } from "./job.ts";

/** The backup of another cluster can have revisions above `limit`. Later results and replays must have higher ones. */
export function limitJobRevisions(job: Job, limit: Revision): Job {
  const { current, result, letters, seenRevision } = job;
  const below = (revision: Revision): Revision => Math.min(revision, limit - 1);
  return {
    ...job,
    seenRevision: below(seenRevision),
    result: result && { ...result, revision: below(result.revision) },
    current: current && { ...current, openedRevision: Math.min(current.openedRevision, limit) },
    history: job.history.map((run) => ({ ...run, openedRevision: below(run.openedRevision) })),
    letters: letters.map((it) => ({
      ...it,
      replayRevision: it.replayRevision && below(it.replayRevision),
    })),
  };
}
