import { NO_PROBLEMS } from "../../steps/mod.ts";
import { BoundedMap, type Clock, createProblem, type Problem } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { ReplicatedState, Service } from "../../cluster/state/mod.ts";
import type { ChannelPool } from "./channel_pool.ts";

/** Above it, the oldest warning is dropped. The log has all. */
const MAX_WARNINGS = 100;

type Warning = Pick<Service, "name" | "serviceId"> & { readonly problem: Problem };

/**
 * Reports records that the wrong process may have taken: one that is still connected when it registers under
 * another name. A heartbeat of the suspended service shows that the process has both.
 */
export class MisroutedRecords {
  /** By the id of the suspended registration. */
  readonly #warnings = new BoundedMap<string, Warning>(MAX_WARNINGS);

  constructor(
    private readonly channels: ChannelPool,
    private readonly logger: Logger,
    private readonly clock: Clock,
  ) {}

  /** For the stages that select this name. */
  problemsOf(serviceName: string): readonly Problem[] {
    if (this.#warnings.size === 0) return NO_PROBLEMS;
    return [...this.#warnings.values()].flatMap(({ name, problem }) =>
      name === serviceName ? problem : []
    );
  }

  /** Call when services have changed. */
  check({ services }: ReplicatedState): void {
    for (const [registrationId, { serviceId }] of this.#warnings) {
      const service = services.get(serviceId);
      const isAlive = service?.registrationId === registrationId && !service.leaseExpired;
      if (isAlive) this.#warnings.delete(registrationId);
    }
    for (const { isConnected, takenCounts } of this.channels.values()) {
      for (const [serviceId, count] of takenCounts) {
        const service = services.get(serviceId);
        if (service?.leaseExpired === false) continue;
        takenCounts.delete(serviceId);
        if (service === undefined || !isConnected) continue;
        const newer = services.addresses.findSuccessor(service);
        if (newer !== undefined) this.#warn(service, newer, count);
      }
    }
  }

  #warn({ name, serviceId, registrationId }: Service, newer: Service, count: number): void {
    const text = `${count} records for service ${serviceId} may have reached ${newer.serviceId}, ` +
      "which has registered at its address since; they count as delivered, so check both services";
    this.logger.warn(text);
    const since = this.clock.wall();
    const details = { key: `misrouted ${registrationId}`, since, lastAt: since, text };
    const problem = createProblem("delivery_unconfirmed", details);
    this.#warnings.set(registrationId, { name, serviceId, problem });
  }
}
