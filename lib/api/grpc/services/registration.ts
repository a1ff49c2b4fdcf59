import { isIPv6 } from "node:net";
import {
  type Endpoint,
  hasControlCharacter,
  type Millis,
  REQUEST_LIMITS,
} from "../../../base/mod.ts";
import type { ServiceSpec } from "../../../cluster/state/mod.ts";
import type { Endpoint__Output } from "../../../../proto/gen/conveyor_etl/common/Endpoint.ts";
import type { ServiceIdentity__Output } from "../../../../proto/gen/conveyor_etl/common/ServiceIdentity.ts";
import type { RegisterRequest__Output } from "../../../../proto/gen/conveyor_etl/registry/RegisterRequest.ts";
import type { ServiceMetadata__Output } from "../../../../proto/gen/conveyor_etl/registry/ServiceMetadata.ts";
import {
  checkByteLength,
  checkDuration,
  checkId,
  checkLabels,
  checkName,
  checkNames,
  checkPort,
  checkSize,
  checkString,
  parseEnum,
  RequestErrors,
} from "../rpc/validation.ts";
import { SERVICE_TYPE_FROM_WIRE } from "./enums.ts";

/** Throws `invalid_argument` that lists all errors. */
export function parseServiceSpec(
  request: RegisterRequest__Output,
  requestBytes: number,
): ServiceSpec {
  const errors = new RequestErrors();
  checkSize(errors, "request", requestBytes, REQUEST_LIMITS.registrationBytes);
  checkName(errors, "sidecar_id", request.sidecar_id);
  const identity = parseIdentity(errors, request.identity);
  const spec = {
    ...identity,
    endpoint: parseEndpoint(errors, request.endpoint, identity.serviceType),
    ...parseMetadata(errors, request.metadata),
    heartbeatInterval: parseHeartbeatInterval(errors, request),
    sidecarId: request.sidecar_id,
  };
  errors.throwIfAny();
  return spec;
}

function parseIdentity(
  errors: RequestErrors,
  given: ServiceIdentity__Output | null,
): Pick<
  ServiceSpec,
  "serviceId" | "serviceType" | "name" | "version" | "capabilities" | "groupId"
> {
  if (given === null) {
    errors.add("identity", "is missing");
    return {
      serviceId: "",
      serviceType: "source",
      name: "",
      version: "",
      capabilities: [],
      groupId: "",
    };
  }
  checkId(errors, "identity.service_id", given.service_id);
  checkName(errors, "identity.name", given.name);
  checkString(errors, "identity.version", given.version);
  checkNames(errors, "identity.capabilities", given.capabilities);
  checkName(errors, "identity.group_id", given.group_id);
  const serviceType = parseEnum(
    errors,
    "identity.service_type",
    SERVICE_TYPE_FROM_WIRE,
    given.service_type,
  );
  return {
    serviceId: given.service_id,
    serviceType: serviceType ?? "source",
    name: given.name,
    version: given.version,
    capabilities: given.capabilities,
    groupId: given.group_id,
  };
}

/** Nodes never call a source, so its host may also be a URL. */
function parseEndpoint(
  errors: RequestErrors,
  given: Endpoint__Output | null,
  serviceType: ServiceSpec["serviceType"],
): Endpoint {
  if (given === null) {
    errors.add("endpoint", "is missing");
    return { host: "", port: 0, useTls: false };
  }
  const { host, port, use_tls } = given;
  if (host === "") errors.add("endpoint.host", "is missing");
  checkByteLength(errors, "endpoint.host", host, REQUEST_LIMITS.hostBytes);
  if (/\s/.test(host) || hasControlCharacter(host)) {
    errors.add("endpoint.host", "contains white space or a control character");
  } else if (serviceType !== "source" && isAddressOrUrl(host)) {
    const rule = "must be a host name or an IP address, without a scheme or a port";
    errors.add("endpoint.host", `${rule}; the port belongs in endpoint.port`);
  }
  checkPort(errors, "endpoint.port", port);
  return { host, port, useTls: use_tls };
}

/** Nodes can call an IPv6 address with or without brackets. */
function isAddressOrUrl(host: string): boolean {
  return /[:/]/.test(host) && !isIPv6(host.replace(/^\[(.*)\]$/, "$1"));
}

function parseMetadata(
  errors: RequestErrors,
  given: ServiceMetadata__Output | null,
): Pick<ServiceSpec, "labels" | "recordTypes" | "maxConcurrentRequests" | "weight"> {
  if (given === null) {
    return { labels: new Map(), recordTypes: [], maxConcurrentRequests: 0, weight: 0 };
  }
  checkNames(errors, "metadata.record_types_handled", given.record_types_handled);
  return {
    labels: checkLabels(errors, "metadata.labels", given.labels),
    recordTypes: given.record_types_handled,
    maxConcurrentRequests: given.max_concurrent_requests,
    weight: given.weight,
  };
}

function parseHeartbeatInterval(errors: RequestErrors, request: RegisterRequest__Output): Millis {
  const { heartbeatIntervalMinMs: min, heartbeatIntervalMaxMs: max } = REQUEST_LIMITS;
  const { heartbeat_interval: given } = request;
  if (given === null) return REQUEST_LIMITS.heartbeatIntervalDefaultMs;
  const interval = checkDuration(errors, "heartbeat_interval", given);
  if (interval < min || interval > max) {
    const range = `must be ${min / 1_000} s to ${max / 60_000} min`;
    errors.add("heartbeat_interval", `${range}, got ${interval / 1_000} s`);
  }
  return interval;
}
