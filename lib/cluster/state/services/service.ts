import type { Endpoint, Millis, Revision } from "../../../base/mod.ts";

/** The role of a service in a pipeline. */
export type ServiceType = "source" | "transform" | "sink" | "lookup";

export type HealthStatus = "healthy" | "degraded" | "unhealthy";

export type ComponentHealth = {
  readonly name: string;
  readonly status: HealthStatus;
  readonly message: string;
};

export type ServiceHealth = {
  readonly status: HealthStatus;
  readonly message: string;
  /** By the key under which the service reports them. */
  readonly components: ReadonlyMap<string, ComponentHealth>;
};

/** What a service declares when it registers. */
export type ServiceSpec = {
  readonly serviceId: string;
  readonly serviceType: ServiceType;
  readonly name: string;
  readonly version: string;
  readonly capabilities: readonly string[];
  readonly groupId: string;
  readonly endpoint: Endpoint;
  readonly labels: ReadonlyMap<string, string>;
  readonly recordTypes: readonly string[];
  readonly maxConcurrentRequests: number;
  readonly weight: number;
  readonly heartbeatInterval: Millis;
  readonly sidecarId: string;
};

/** A request to finish current work and accept nothing new. */
export type Drain = { readonly reason: string; readonly timeout: Millis };

/** Partitions of one consumer group: at least one, ascending. */
export type GroupPartitions = { readonly groupId: string; readonly partitions: readonly number[] };

/** A registered service. Immutable: every change replaces the whole record. */
export type Service = ServiceSpec & {
  /** Fences off earlier registrations of the same `serviceId`. */
  readonly registrationId: string;
  /** Wall-clock time of the leader. */
  readonly registeredAt: Millis;
  /** As the service reported it last. */
  readonly health: ServiceHealth;
  /** The service counts as unhealthy until its lease is renewed. */
  readonly leaseExpired: boolean;
  /** Set while the service drains: it gets no new work. */
  readonly drain: Drain | undefined;
  /** It registered again while draining: heartbeat replies tell it to resume. */
  readonly resumed: boolean;
  /** In code-unit order of the group ids. */
  readonly ownedPartitions: readonly GroupPartitions[];
  /** The revision of the last change of this record. */
  readonly modifiedRevision: Revision;
  /** Equal for services at one address; see `hashAddress`. */
  readonly addressHash: number;
  /** Estimated memory size. */
  readonly memoryBytes: number;
};
