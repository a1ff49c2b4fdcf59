/** Commands that change registered services, and their results. */
import type { Millis } from "../../../base/mod.ts";
import type { ServiceHealth, ServiceSpec } from "./service.ts";

/** Registers a service, or replaces the registration with the same `serviceId`. */
export type RegisterService = { readonly type: "register"; readonly service: ServiceSpec };

/**
 * Removes a service. An empty `registrationId` matches any registration.
 * Errors: `not_found` (no such service), `aborted` (another registration has replaced this one).
 */
export type DeregisterService = {
  readonly type: "deregister";
  readonly serviceId: string;
  readonly registrationId: string;
};

/**
 * Starts draining a service: it gets no new work, and `end_drain` removes it. Changes nothing if it
 * drains already. An empty `registrationId` matches any registration.
 * Errors: `not_found` (no such service), `aborted` (another registration has replaced this one).
 */
export type DrainService = {
  readonly type: "drain_service";
  readonly serviceId: string;
  readonly registrationId: string;
  /** Passed on to the service. */
  readonly reason: string;
  /** Time for the service to finish its work. */
  readonly timeout: Millis;
};

/** Removes a service if it is still draining: its work is finished, or the timeout has expired. */
export type EndDrain = {
  readonly type: "end_drain";
  readonly serviceId: string;
  readonly registrationId: string;
};

/**
 * Replaces the health that the service reported last.
 * Errors: `not_found` (no such service), `aborted` (another registration has replaced this one).
 */
export type ReportHealth = {
  readonly type: "report_health";
  readonly serviceId: string;
  readonly registrationId: string;
  readonly health: ServiceHealth;
};

/** Marks a service as unhealthy because its lease expired, or a newer registration has its address. */
export type ExpireLease = {
  readonly type: "expire_lease";
  readonly serviceId: string;
  readonly registrationId: string;
};

/** Renews an expired lease after a late heartbeat. */
export type RenewLease = {
  readonly type: "renew_lease";
  readonly serviceId: string;
  readonly registrationId: string;
};

/** Removes a service if its lease is still expired. */
export type RemoveExpiredService = {
  readonly type: "remove_expired_service";
  readonly serviceId: string;
  readonly registrationId: string;
};

export type ServiceCommand =
  | RegisterService
  | DeregisterService
  | DrainService
  | EndDrain
  | ReportHealth
  | ExpireLease
  | RenewLease
  | RemoveExpiredService;

/** Result of `register`. */
export type ServiceRegistration = {
  readonly registrationId: string;
  readonly leaseId: string;
  readonly leaseTtl: Millis;
};
