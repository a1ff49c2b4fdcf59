/** Converts SidecarCoordinator requests; throws `invalid_argument` that lists all errors. */
import { type Millis, REQUEST_LIMITS, type Revision, SIDECAR_LIMITS } from "../../../base/mod.ts";
import type { SidecarHeartbeat } from "../../../cluster/node/api.ts";
import type { LocalService, SidecarSpec } from "../../../cluster/state/mod.ts";
import type { LocalService__Output } from "../../../../proto/gen/conveyor_etl/sidecar/LocalService.ts";
import type { LocalServiceHealth__Output } from "../../../../proto/gen/conveyor_etl/sidecar/LocalServiceHealth.ts";
import type { RegisterSidecarRequest__Output } from "../../../../proto/gen/conveyor_etl/sidecar/RegisterSidecarRequest.ts";
import type { SidecarHeartbeatRequest__Output } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarHeartbeatRequest.ts";
import type { SidecarLoad__Output } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarLoad.ts";
import { parseAddress } from "../rpc/addresses.ts";
import {
  checkCount,
  checkId,
  checkName,
  checkSize,
  mapEntryPath,
  parseEnum,
  RequestErrors,
} from "../rpc/validation.ts";
import { byWireName } from "../rpc/encoding/enum.ts";

const LOCAL_SERVICE_TYPE_FROM_WIRE = byWireName("SERVICE_TYPE", ["source", "transform", "sink"]);

export function parseSidecarSpec(
  request: RegisterSidecarRequest__Output,
  requestBytes: number,
  heartbeatInterval: Millis,
): SidecarSpec {
  const errors = new RequestErrors();
  checkSize(errors, "request", requestBytes, REQUEST_LIMITS.registrationBytes);
  checkId(errors, "sidecar_id", request.sidecar_id);
  checkName(errors, "pod_name", request.pod_name);
  checkName(errors, "namespace", request.namespace);
  const endpoint = parseAddress(errors, "sidecar_endpoint", request.sidecar_endpoint);
  const localServices = parseLocalServices(errors, request.local_services);
  errors.throwIfAny();
  return {
    sidecarId: request.sidecar_id,
    podName: request.pod_name,
    namespace: request.namespace,
    endpoint,
    localServices,
    heartbeatInterval,
  };
}

function parseLocalServices(
  errors: RequestErrors,
  given: readonly LocalService__Output[],
): LocalService[] {
  if (!checkCount(errors, "local_services", given.length, SIDECAR_LIMITS.localServices)) return [];
  const indexes = new Map<string, number>();
  return given.map(({ service_name, service_type, local_endpoint }, i) => {
    const path = `local_services[${i}]`;
    checkId(errors, `${path}.service_name`, service_name);
    const endpoint = parseAddress(errors, `${path}.local_endpoint`, local_endpoint);
    const serviceType = parseEnum(
      errors,
      `${path}.service_type`,
      LOCAL_SERVICE_TYPE_FROM_WIRE,
      service_type,
    );
    const key = `${service_type} ${service_name}`;
    const firstIndex = indexes.get(key);
    if (firstIndex === undefined) indexes.set(key, i);
    else errors.add(path, `duplicate name and type (also local_services[${firstIndex}])`);
    return {
      serviceName: service_name,
      serviceType: serviceType ?? "source",
      endpoint,
    };
  });
}

export function parseSidecarHeartbeat(
  request: SidecarHeartbeatRequest__Output,
  requestBytes: number,
): SidecarHeartbeat {
  const errors = new RequestErrors();
  checkSize(errors, "request", requestBytes, SIDECAR_LIMITS.heartbeatBytes);
  checkId(errors, "sidecar_id", request.sidecar_id);
  const health = parseServiceHealth(errors, request.service_health);
  const appliedVersions = parseAppliedVersions(errors, request.applied);
  const rejectionReasons = parseRejectionReasons(errors, request.rejected);
  errors.throwIfAny();
  const sidecarId = request.sidecar_id;
  const heartbeat = { sidecarId, health, appliedVersions, rejectionReasons };
  if (request.load === null) return heartbeat;
  return { ...heartbeat, activeRequests: sumRequests(request.load) };
}

function parseServiceHealth(
  errors: RequestErrors,
  given: readonly LocalServiceHealth__Output[],
): ReadonlyMap<string, boolean> {
  const health = new Map<string, boolean>();
  if (!checkCount(errors, "service_health", given.length, SIDECAR_LIMITS.reportEntries)) {
    return health;
  }
  given.forEach(({ service_name, healthy }, i) => {
    checkId(errors, `service_health[${i}].service_name`, service_name);
    health.set(service_name, healthy);
  });
  return health;
}

function parseAppliedVersions(
  errors: RequestErrors,
  given: Readonly<Record<string, string>>,
): ReadonlyMap<string, Revision> {
  const versions = new Map<string, Revision>();
  const entries = Object.entries(given);
  if (!checkCount(errors, "applied", entries.length, SIDECAR_LIMITS.reportEntries)) return versions;
  for (const [pipelineId, value] of entries) {
    const path = mapEntryPath("applied", pipelineId);
    checkId(errors, path, pipelineId);
    const version = Number(value);
    if (!Number.isSafeInteger(version)) errors.add(path, `version ${value} does not exist`);
    versions.set(pipelineId, version);
  }
  return versions;
}

/** Truncates long reasons: an error would cost the sidecar its heartbeat. */
function parseRejectionReasons(
  errors: RequestErrors,
  given: Readonly<Record<string, string>>,
): ReadonlyMap<string, string> {
  const reasons = new Map<string, string>();
  const entries = Object.entries(given);
  if (!checkCount(errors, "rejected", entries.length, SIDECAR_LIMITS.reportEntries)) {
    return reasons;
  }
  for (const [pipelineId, reason] of entries) {
    checkId(errors, mapEntryPath("rejected", pipelineId), pipelineId);
    const maxLength = Math.floor(REQUEST_LIMITS.textBytes / 4);
    reasons.set(pipelineId, reason.slice(0, maxLength).toWellFormed());
  }
  return reasons;
}

function sumRequests({ total_active_requests, local_queue_depth }: SidecarLoad__Output): number {
  const requests = Number(total_active_requests) + Number(local_queue_depth);
  return Math.min(requests, Number.MAX_SAFE_INTEGER);
}
