import type { HealthStatus, Service, ServiceType } from "./service.ts";

/** A service must meet all conditions. */
export type ServiceFilter = {
  /** Undefined for all types. */
  readonly type?: ServiceType | undefined;
  /** Labels that the service must have, with these values. */
  readonly labels: ReadonlyMap<string, string>;
  /** Includes services that are `unhealthy` or whose lease has expired. */
  readonly includeUnhealthy: boolean;
};

/**
 * The health that clients see: a service with an expired lease is unhealthy, whatever it reported
 * last, and a draining service is degraded at best, so that it gets no new work.
 */
export function effectiveHealth({ leaseExpired, drain, health }: Service): HealthStatus {
  if (leaseExpired) return "unhealthy";
  return drain !== undefined && health.status === "healthy" ? "degraded" : health.status;
}

export function matchesFilter(filter: ServiceFilter, service: Service): boolean {
  if (!filter.includeUnhealthy && effectiveHealth(service) === "unhealthy") return false;
  return matchesTypeAndLabels(filter, service);
}

/** Ignores health. */
export function matchesTypeAndLabels(filter: ServiceFilter, service: Service): boolean {
  if (filter.type !== undefined && filter.type !== service.serviceType) return false;
  if (filter.labels.size === 0) return true;
  const { labels } = service;
  for (const [key, value] of filter.labels) {
    if (labels.get(key) !== value) return false;
  }
  return true;
}
