/**
 * Encodes services for lists, discovery and watches without the generated types: a list may have 200,000
 * services, and protobufjs would take several times as long.
 */
import { Buffer } from "node:buffer";
import type { Millis, Revision } from "../../../base/mod.ts";
import {
  allOwnedPartitions,
  effectiveHealth,
  type HealthStatus,
  ownedPartitionsIn,
  type Service,
  type ServiceEventKind,
  type ServiceType,
} from "../../../cluster/state/mod.ts";
import { ProtobufWriter } from "../../../base/protobuf/mod.ts";

/** `common.ServiceType`. */
const SERVICE_TYPE_NUMBERS = {
  source: 1,
  transform: 2,
  sink: 3,
  lookup: 4,
} as const satisfies Record<
  ServiceType,
  number
>;

/** `common.HealthStatus`. */
const HEALTH_STATUS_NUMBERS = { healthy: 1, degraded: 2, unhealthy: 3 } as const satisfies Record<
  HealthStatus,
  number
>;

/** `registry.EventType`. */
const EVENT_TYPE_NUMBERS = {
  added: 1,
  modified: 2,
  removed: 3,
  health_changed: 4,
  partitions_assigned: 5,
  partitions_revoked: 6,
  bookmark: 50,
} as const satisfies Record<ServiceEventKind | "bookmark", number>;

/** A service as lists and watches show it. */
export type ListedService = {
  readonly service: Service;
  /** Wall-clock time; undefined if unknown. */
  readonly lastHeartbeat: Millis | undefined;
  /** The consumer groups that it has joined. */
  readonly groupIds?: readonly string[];
};

/** Encodes a `registry.ListServicesResponse` that has only `services`. */
export function encodeServices(services: readonly ListedService[]): Buffer {
  const writer = new ProtobufWriter();
  for (const service of services) writer.message(1, () => writeService(writer, service));
  return writer.finish();
}

/**
 * Encodes a `registry.GetServiceEndpointsResponse` that has only `endpoints`. Includes the partitions
 * in `groupId`, or in all groups if it is empty.
 */
export function encodeEndpoints(services: readonly Service[], groupId: string): Buffer {
  const writer = new ProtobufWriter();
  for (const service of services) {
    const partitions = groupId === ""
      ? allOwnedPartitions(service)
      : ownedPartitionsIn(service, groupId);
    writer.message(1, () => {
      writer.string(1, service.serviceId);
      writer.message(2, () => writeEndpoint(writer, service));
      writer.number(3, service.weight);
      writer.number(4, HEALTH_STATUS_NUMBERS[effectiveHealth(service)]);
      writer.numbers(5, partitions);
    });
  }
  return writer.finish();
}

/** Encodes a `registry.ServiceEvent`; a bookmark has no service. */
export function encodeServiceEvent(
  kind: keyof typeof EVENT_TYPE_NUMBERS,
  revision: Revision,
  service: ListedService | undefined,
): Buffer {
  const writer = new ProtobufWriter();
  writer.number(1, EVENT_TYPE_NUMBERS[kind]);
  if (service !== undefined) writer.message(2, () => writeService(writer, service));
  writer.number(50, revision);
  const event = writer.finish();
  // Events are cached, and a view would keep a whole buffer of Node's pool in memory.
  return event.length < event.buffer.byteLength ? Buffer.from(event) : event;
}

/** `registry.RegisteredService`. */
function writeService(writer: ProtobufWriter, listed: ListedService): void {
  const { service, lastHeartbeat, groupIds = [] } = listed;
  writer.message(1, () => writeIdentity(writer, service));
  writer.message(2, () => writeEndpoint(writer, service));
  writer.message(3, () => {
    for (const [key, value] of service.labels) {
      writer.entry(1, key, value);
    }
    writer.strings(2, service.recordTypes);
    writer.number(3, service.maxConcurrentRequests);
    writer.number(4, service.weight);
  });
  writer.message(4, () => writeHealth(writer, service));
  writer.message(5, () => writeTimestamp(writer, service.registeredAt));
  if (lastHeartbeat !== undefined) writer.message(6, () => writeTimestamp(writer, lastHeartbeat));
  writer.numbers(7, allOwnedPartitions(service));
  writer.strings(50, groupIds);
}

function writeEndpoint(writer: ProtobufWriter, { endpoint }: Service): void {
  writer.string(1, endpoint.host);
  writer.number(2, endpoint.port);
  writer.number(3, endpoint.useTls ? 1 : 0);
}

function writeIdentity(writer: ProtobufWriter, service: Service): void {
  writer.string(1, service.serviceId);
  writer.number(2, SERVICE_TYPE_NUMBERS[service.serviceType]);
  writer.string(3, service.name);
  writer.string(4, service.version);
  writer.strings(5, service.capabilities);
  writer.string(6, service.groupId);
}

/** The effective health, which may differ from what the service reported. */
function writeHealth(writer: ProtobufWriter, service: Service): void {
  const { health, drain, leaseExpired } = service;
  const message = leaseExpired ? "no heartbeat: the lease has expired" : health.message;
  writer.number(1, HEALTH_STATUS_NUMBERS[effectiveHealth(service)]);
  writer.string(2, drain === undefined ? message : `draining: ${drain.reason}`);
  for (const [key, { name, status, message }] of health.components) {
    writer.message(3, () => {
      writer.string(1, key);
      writer.message(2, () => {
        writer.string(1, name);
        writer.number(2, HEALTH_STATUS_NUMBERS[status]);
        writer.string(3, message);
      });
    });
  }
}

function writeTimestamp(writer: ProtobufWriter, wallTime: Millis): void {
  const seconds = Math.floor(wallTime / 1_000);
  writer.number(1, seconds);
  writer.number(2, Math.floor((wallTime - seconds * 1_000) * 1e6));
}
