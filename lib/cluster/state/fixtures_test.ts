/** Sample data and a replica for tests. */
import { PIPELINE_DEFAULTS, type PipelineSpec, STAGE_DEFAULTS } from "../../model/pipeline/mod.ts";
import type { Command, Outcome } from "./command.ts";
import type { ServiceEvent } from "./event.ts";
import type { ServiceFilter } from "./services/filter.ts";
import type { HealthStatus, Service, ServiceHealth, ServiceSpec } from "./services/service.ts";
import { SnapshotDecoder } from "./snapshot/decoder.ts";
import { encodeSnapshot } from "./snapshot/encoder.ts";
import { ReplicatedState } from "./state.ts";

/** A service with defaults where possible. */
export function spec(serviceId: string, rest: Partial<ServiceSpec> = {}): ServiceSpec {
  return {
    serviceId,
    serviceType: "transform",
    name: "enricher",
    version: "",
    capabilities: [],
    groupId: "",
    endpoint: { host: "10.0.0.1", port: 9000, useTls: false },
    recordTypes: [],
    maxConcurrentRequests: 0,
    weight: 0,
    heartbeatInterval: 10_000,
    sidecarId: "",
    ...rest,
    labels: rest.labels ?? new Map(),
  };
}

/** A service with no default values. */
export const FULL_SPEC: ServiceSpec = {
  serviceId: "enricher-1",
  serviceType: "sink",
  name: "enricher",
  version: "1.2.3",
  capabilities: ["batch", "stream"],
  groupId: "orders",
  endpoint: { host: "enricher.local", port: 65_535, useTls: true },
  labels: new Map([["zone", "b"], ["env", "prod"]]),
  recordTypes: ["order.created"],
  maxConcurrentRequests: 2 ** 32 - 1,
  weight: 7,
  heartbeatInterval: 1_500,
  sidecarId: "sidecar-9",
};

/** A pipeline that sets every field of the first stored format. */
export const FULL_PIPELINE: PipelineSpec = {
  id: "orders",
  name: "Orders",
  description: "from shops to the lake",
  stages: [
    {
      id: "in",
      name: "In",
      stageType: "source",
      selector: {
        serviceName: "shop",
        groupId: "g",
        labels: new Map([["zone", "b"]]),
        loadBalance: "consistent_hash",
      },
      routingRules: [{
        name: "vip",
        condition: {
          type: "and",
          conditions: [
            { type: "record_type", recordType: "order.created" },
            { type: "not", condition: { type: "metadata_match", key: "tier", pattern: "^b" } },
            { type: "or", conditions: [{ type: "always" }] },
          ],
        },
        targetStages: ["out"],
        priority: 2 ** 32 - 1,
      }],
      parallelism: 4,
      config: new Map([["topic", "orders"]]),
      endpoint: undefined,
      ...STAGE_DEFAULTS,
    },
    {
      id: "out",
      name: "",
      stageType: "sink",
      selector: { serviceName: "", groupId: "", labels: new Map(), loadBalance: "round_robin" },
      routingRules: [],
      parallelism: 0,
      config: new Map(),
      endpoint: { host: "lake.local", port: 65_535, useTls: true },
      ...STAGE_DEFAULTS,
    },
  ],
  edges: [{
    fromStage: "in",
    toStage: "out",
    condition: { type: "expression", expression: "record.partition == 3" },
  }],
  enabled: true,
  metadata: new Map([["owner", "data"]]),
  deadLetter: {
    serviceName: "dead",
    maxRetries: 3,
    initialBackoff: 100,
    maxBackoff: 30_000,
    endpoint: { host: "dead.local", port: 1, useTls: false },
    keep: false,
  },
  ...PIPELINE_DEFAULTS,
};

export function health(status: HealthStatus, message = ""): ServiceHealth {
  return { status, message, components: new Map() };
}

export const ALL_SERVICES: ServiceFilter = { labels: new Map(), includeUnhealthy: true };

/** A state with a log index and a clock. */
export class Replica {
  index = 0;
  now = 1_000;
  readonly state = new ReplicatedState();

  apply(command: Command): { readonly outcome: Outcome; readonly event?: ServiceEvent } {
    const { outcome, event } = this.state.apply({ at: this.now, command }, ++this.index);
    return event === undefined ? { outcome } : { outcome, event };
  }

  /** Returns the registration id. */
  register(serviceId: string, rest: Partial<ServiceSpec> = {}): string {
    this.apply({ type: "register", service: spec(serviceId, rest) });
    return `reg-${this.index}`;
  }
}

/** Encodes the state as a snapshot and decodes it again. */
export function restore(state: ReplicatedState, chunkBytes = 1_000): ReplicatedState {
  const decoder = new SnapshotDecoder();
  for (const chunk of encodeSnapshot(state.freeze(), chunkBytes)) decoder.push(chunk);
  return decoder.finish();
}

/** A plain object for comparisons, without derived fields. */
export function plainService(service: Service): Omit<Service, "addressHash" | "memoryBytes"> {
  return {
    serviceId: service.serviceId,
    serviceType: service.serviceType,
    name: service.name,
    version: service.version,
    capabilities: service.capabilities,
    groupId: service.groupId,
    endpoint: service.endpoint,
    labels: new Map(service.labels),
    recordTypes: service.recordTypes,
    maxConcurrentRequests: service.maxConcurrentRequests,
    weight: service.weight,
    heartbeatInterval: service.heartbeatInterval,
    sidecarId: service.sidecarId,
    registrationId: service.registrationId,
    registeredAt: service.registeredAt,
    health: service.health,
    leaseExpired: service.leaseExpired,
    drain: service.drain,
    resumed: service.resumed,
    ownedPartitions: service.ownedPartitions,
    modifiedRevision: service.modifiedRevision,
  };
}
