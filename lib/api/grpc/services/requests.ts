/** Converts ServiceRegistry requests; throws `invalid_argument` that lists all errors. */
import { type Millis, REQUEST_LIMITS } from "../../../base/mod.ts";
import type { Heartbeat } from "../../../cluster/node/api.ts";
import type {
  ComponentHealth,
  DeregisterService,
  DrainService,
  EndpointQuery,
  HealthStatus,
  ServiceFilter,
  ServiceHealth,
  ServiceNamesQuery,
  ServiceType,
} from "../../../cluster/state/mod.ts";
import type { DeregisterRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/DeregisterRequest.ts";
import type { GetServiceEndpointsRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/GetServiceEndpointsRequest.ts";
import type { HeartbeatRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/HeartbeatRequest.ts";
import type { ListServiceNamesRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/ListServiceNamesRequest.ts";
import type { ServiceHealth__Output } from "../../../../proto/gen/conveyor_etl/registry/ServiceHealth.ts";
import type { Duration__Output } from "../../../../proto/gen/google/protobuf/Duration.ts";
import {
  checkByteLength,
  checkCount,
  checkDuration,
  checkId,
  checkLabels,
  checkName,
  checkPageSize,
  checkString,
  mapEntryPath,
  parseEnum,
  RequestErrors,
} from "../rpc/validation.ts";
import {
  HEALTH_STATUS_FROM_WIRE,
  HEALTH_STATUS_UNSPECIFIED,
  SERVICE_TYPE_FROM_WIRE,
  SERVICE_TYPE_UNSPECIFIED,
} from "./enums.ts";

/** An empty registration id means the current registration. */
export function parseDeregister(
  request: DeregisterRequest__Output,
): DeregisterService | DrainService {
  const errors = new RequestErrors();
  checkId(errors, "service_id", request.service_id);
  checkName(errors, "registration_id", request.registration_id);
  const timeout = parseDrainTimeout(errors, request.drain_timeout);
  errors.throwIfAny();
  const key = { serviceId: request.service_id, registrationId: request.registration_id };
  if (!request.graceful) return { type: "deregister", ...key };
  return { type: "drain_service", ...key, reason: "deregistered", timeout };
}

/** No timeout, or 0, means the default. */
function parseDrainTimeout(errors: RequestErrors, given: Duration__Output | null): Millis {
  const { drainTimeoutDefaultMs, drainTimeoutMaxMs } = REQUEST_LIMITS;
  const timeout = given === null ? 0 : checkDuration(errors, "drain_timeout", given);
  if (timeout < 0 || timeout > drainTimeoutMaxMs) {
    const range = `must be 0 to ${drainTimeoutMaxMs / 60_000} min`;
    errors.add("drain_timeout", `${range}, got ${timeout / 1_000} s`);
  }
  return timeout === 0 ? drainTimeoutDefaultMs : timeout;
}

/** A health report without a status is ignored. */
export function parseHeartbeat(request: HeartbeatRequest__Output): Heartbeat {
  const errors = new RequestErrors();
  checkId(errors, "service_id", request.service_id);
  checkName(errors, "registration_id", request.registration_id);
  const health = request.health !== null && request.health.status !== HEALTH_STATUS_UNSPECIFIED
    ? parseHealth(errors, request.health)
    : undefined;
  const groups = parseGenerations(errors, request.groups);
  errors.throwIfAny();
  return {
    serviceId: request.service_id,
    registrationId: request.registration_id,
    ...(health === undefined ? {} : { health }),
    ...(request.load === null ? {} : { activeRequests: Number(request.load.active_requests) }),
    ...(groups === undefined ? {} : { groups }),
  };
}

/** The generations that a group member has applied, by group; undefined if it reports none. */
function parseGenerations(
  errors: RequestErrors,
  given: Readonly<Record<string, string>>,
): ReadonlyMap<string, number> | undefined {
  const entries = Object.entries(given);
  if (entries.length === 0) return undefined;
  if (!checkCount(errors, "groups", entries.length, REQUEST_LIMITS.heartbeatGroups)) return;
  const groups = new Map<string, number>();
  for (const [groupId, value] of entries) {
    const path = mapEntryPath("groups", groupId);
    checkId(errors, path, groupId);
    const generation = Number(value);
    if (!Number.isSafeInteger(generation)) errors.add(path, `generation ${value} does not exist`);
    groups.set(groupId, generation);
  }
  return groups;
}

function parseHealth(errors: RequestErrors, given: ServiceHealth__Output): ServiceHealth {
  checkString(errors, "health.message", given.message);
  const components = new Map<string, ComponentHealth>();
  const entries = Object.entries(given.components);
  if (checkCount(errors, "health.components", entries.length, REQUEST_LIMITS.listItems)) {
    for (const [key, { name, status, message }] of entries) {
      const path = mapEntryPath("health.components", key);
      checkName(errors, path, key);
      checkName(errors, `${path}.name`, name);
      checkString(errors, `${path}.message`, message);
      components.set(key, {
        name,
        status: parseHealthStatus(errors, `${path}.status`, status),
        message,
      });
    }
  }
  const status = parseHealthStatus(errors, "health.status", given.status);
  return { status, message: given.message, components };
}

function parseHealthStatus(errors: RequestErrors, path: string, given: string): HealthStatus {
  return parseEnum(errors, path, HEALTH_STATUS_FROM_WIRE, given) ?? "unhealthy";
}

/** The filter fields that ListServices and WatchServices share. */
export type FilterRequest = {
  readonly type_filter: string;
  readonly label_selector: Readonly<Record<string, string>>;
};

export function parseServiceFilter(
  request: FilterRequest,
  includeUnhealthy: boolean,
): ServiceFilter {
  const errors = new RequestErrors();
  const labels = checkLabels(errors, "label_selector", request.label_selector);
  const type = parseTypeFilter(errors, "type_filter", request.type_filter);
  errors.throwIfAny();
  return { type, labels, includeUnhealthy };
}

export type ServicePage = {
  /** "" for all names. */
  readonly name: string;
  /** 0 for no limit. */
  readonly limit: number;
  /** Starts after this service id. */
  readonly after: string;
};

export function parseServicePage({ name, limit, after }: ServicePage): ServicePage {
  const errors = new RequestErrors();
  checkName(errors, "name", name);
  checkByteLength(errors, "after", after, REQUEST_LIMITS.idBytes);
  errors.throwIfAny();
  return { name, limit, after };
}

export function parseServiceNamesQuery(
  { search, limit, after }: ListServiceNamesRequest__Output,
): ServiceNamesQuery {
  const errors = new RequestErrors();
  const { serviceNamesPageSize, idBytes } = REQUEST_LIMITS;
  checkByteLength(errors, "search", search, idBytes);
  checkByteLength(errors, "after", after, idBytes);
  checkPageSize(errors, limit, serviceNamesPageSize);
  errors.throwIfAny();
  return { search, limit: limit || serviceNamesPageSize, after };
}

export function parseEndpointQuery(request: GetServiceEndpointsRequest__Output): EndpointQuery {
  const errors = new RequestErrors();
  checkName(errors, "service_name", request.service_name);
  checkName(errors, "group_id", request.group_id);
  const type = parseTypeFilter(errors, "service_type", request.service_type);
  errors.throwIfAny();
  return { name: request.service_name, type, groupId: request.group_id };
}

function parseTypeFilter(
  errors: RequestErrors,
  path: string,
  given: string,
): ServiceType | undefined {
  if (given === SERVICE_TYPE_UNSPECIFIED) return undefined;
  return parseEnum(errors, path, SERVICE_TYPE_FROM_WIRE, given);
}
