import type { Millis } from "../../../base/mod.ts";
import type { Service } from "../../state/mod.ts";

/** A draining service or sidecar. */
type DrainSubject = Pick<Service, "serviceId" | "registrationId"> & {
  readonly drain: Pick<NonNullable<Service["drain"]>, "timeout"> | undefined;
};

export type FinishedDrain = {
  readonly kind: "drained";
  readonly serviceId: string;
  readonly registrationId: string;
};

type DrainState = {
  readonly registrationId: string;
  readonly deadline: Millis;
  /** This leader has sent the drain command to the service. */
  isNotified: boolean;
  /** The service has reported no active requests since it was notified. */
  isIdle: boolean;
  /** When `takeFinished` returned it last. */
  returnedAt: Millis;
};

const RETRY_MS: Millis = 1_000;

/**
 * The leader's view of draining services, in lease time. A drain finishes when the service is idle
 * or its timeout has passed. Reports from before the notification do not count: until then, the
 * service may still get new work.
 */
export class DrainTable {
  readonly #drains = new Map<string, DrainState>();

  /** Ignores services that do not drain. */
  add({ serviceId, registrationId, drain }: DrainSubject, now: Millis): void {
    if (drain === undefined) return;
    this.#drains.set(serviceId, {
      registrationId,
      deadline: now + drain.timeout,
      isNotified: false,
      isIdle: false,
      returnedAt: -Infinity,
    });
  }

  delete(serviceId: string): void {
    this.#drains.delete(serviceId);
  }

  /** Call when the drain command is sent. Returns the time that is left for it. */
  notify(serviceId: string, now: Millis): Millis {
    const drain = this.#drains.get(serviceId);
    if (drain === undefined) return 0;
    drain.isNotified = true;
    return Math.max(0, drain.deadline - now);
  }

  onHeartbeat(serviceId: string, activeRequests: number | undefined): void {
    const drain = this.#drains.get(serviceId);
    if (drain?.isNotified === true && activeRequests !== undefined) {
      drain.isIdle = activeRequests === 0;
    }
  }

  /** Finished drains. Each is returned again after a while, until `delete`. O(draining services). */
  takeFinished(now: Millis): FinishedDrain[] {
    const finished: FinishedDrain[] = [];
    for (const [serviceId, drain] of this.#drains) {
      if (!drain.isIdle && drain.deadline > now) continue;
      if (drain.returnedAt + RETRY_MS > now) continue;
      drain.returnedAt = now;
      finished.push({ kind: "drained", serviceId, registrationId: drain.registrationId });
    }
    return finished;
  }
}
