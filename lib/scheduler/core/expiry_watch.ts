import type { Millis } from "../../base/mod.ts";
import { type ExpireAttempt, type Job, jobIdOf } from "../../cluster/state/mod.ts";

/** The leader waits longer than the lease, for clocks of different speed and for writes that are under way. */
const LEASE_FACTOR = 1.5;

type Sighting = { readonly command: ExpireAttempt; readonly expiresAt: Millis };

/**
 * Finds the attempts whose lease has ended. A node counts a lease from before it proposes the renewal, and this class
 * from after it has seen that. So it needs no shared clock, and a new leader only waits longer.
 */
export class ExpiryWatch {
  #byAttempt: ReadonlyMap<string, Sighting> = new Map();

  /** `now` is monotonic. */
  observe(jobs: Iterable<Job>, now: Millis): void {
    const sightings = new Map<string, Sighting>();
    for (const job of jobs) {
      if (job.current?.attempt === undefined) continue;
      const { id: attemptId, renewals, leaseMs } = job.current.attempt;
      const before = this.#byAttempt.get(attemptId);
      const command = { type: "expire_attempt", jobId: jobIdOf(job), attemptId, renewals } as const;
      const isSilent = before?.command.renewals === renewals;
      sightings.set(
        attemptId,
        isSilent ? before : { command, expiresAt: now + LEASE_FACTOR * leaseMs },
      );
    }
    this.#byAttempt = sightings;
  }

  findExpired(now: Millis): ExpireAttempt[] {
    return [...this.#byAttempt.values()].flatMap((it) => it.expiresAt <= now ? it.command : []);
  }
}
