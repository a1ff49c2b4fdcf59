import { effectiveHealth } from "./filter.ts";
import type { HealthStatus, Service, ServiceType } from "./service.ts";

export type ServiceCount = {
  readonly type: ServiceType;
  readonly health: HealthStatus;
  readonly count: number;
};

type MutableCount = { -readonly [Name in keyof ServiceCount]: ServiceCount[Name] };

/** Running totals of services by type and health: counting all of them takes too long. */
export class ServiceCounts {
  readonly #counts = new Map<string, MutableCount>();
  #memoryBytes = 0;

  /** Includes counts that have dropped to 0, so that a metric does not stop at its last value. */
  values(): ServiceCount[] {
    return [...this.#counts.values()].map((count) => ({ ...count }));
  }

  /** Estimated memory size of all services. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  add(service: Service): void {
    this.#update(service, 1);
  }

  remove(service: Service): void {
    this.#update(service, -1);
  }

  #update(service: Service, change: 1 | -1): void {
    this.#memoryBytes += change * service.memoryBytes;
    const [type, health] = [service.serviceType, effectiveHealth(service)];
    const key = `${type} ${health}`;
    const known = this.#counts.get(key);
    if (known === undefined) this.#counts.set(key, { type, health, count: change });
    else known.count += change;
  }
}
