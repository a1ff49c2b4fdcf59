import { messageOf, type Millis } from "../base/mod.ts";
import { sleep } from "../base/wait.ts";
import type { ExpireAttempt, OpenRun } from "../cluster/state/mod.ts";
import { ExpiryWatch, findNextRun, pendingSlotOf } from "./core/mod.ts";
import type { SchedulerOptions } from "./options.ts";

const RETRY_MS: Millis = 500;
/** Many jobs can share a slot, and the proposals of clients must not wait behind all of them. */
const MAX_PROPOSALS = 64;

/** The leader's part: opens the runs that are due, and ends the attempts whose node is silent. */
export class RunOpener {
  #expiries = new ExpiryWatch();
  /** The jobs for which a command is under way. */
  readonly #proposing = new Set<string>();

  constructor(private readonly options: SchedulerOptions) {}

  /** Returns the time until the next slot. */
  check(): Millis {
    const { plane, nodeId, clock } = this.options;
    if (plane.leadership.leader !== nodeId) {
      this.#expiries = new ExpiryWatch();
      return Infinity;
    }
    const { jobs } = plane.localState;
    this.#expiries.observe(jobs.values(), clock.monotonic());
    for (const command of this.#expiries.findExpired(clock.monotonic())) this.#propose(command);
    const now = clock.wall();
    let nextSlot = Infinity;
    for (const job of jobs.values()) {
      const slot = pendingSlotOf(job);
      if (slot > now) nextSlot = Math.min(nextSlot, slot);
      const command = this.#proposing.size < MAX_PROPOSALS && findNextRun(job, jobs, now);
      if (command) this.#propose(command);
    }
    return nextSlot - clock.wall();
  }

  #propose(command: OpenRun | ExpireAttempt): void {
    const { plane, timers, logger } = this.options;
    const { jobId: job } = command;
    if (this.#proposing.has(job)) return;
    this.#proposing.add(job);
    plane.propose(command).then(() => {
      if (command.type === "expire_attempt") logger.warn("the node of a run is silent", { job });
    }, (error: unknown) => {
      logger.debug(`${command.type} failed`, { job, error: messageOf(error) });
      return sleep(timers, RETRY_MS);
    }).finally(() => this.#proposing.delete(job));
  }
}
