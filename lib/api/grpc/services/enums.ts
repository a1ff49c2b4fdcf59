/** Protobuf enum names in requests and the state's values for them. */
import type { HealthStatus, ServiceType } from "../../../cluster/state/mod.ts";

export const SERVICE_TYPE_FROM_WIRE: ReadonlyMap<string, ServiceType> = new Map([
  ["SERVICE_TYPE_SOURCE", "source"],
  ["SERVICE_TYPE_TRANSFORM", "transform"],
  ["SERVICE_TYPE_SINK", "sink"],
  ["SERVICE_TYPE_LOOKUP", "lookup"],
]);
/** As a filter: any type. */
export const SERVICE_TYPE_UNSPECIFIED = "SERVICE_TYPE_UNSPECIFIED";

export const HEALTH_STATUS_FROM_WIRE: ReadonlyMap<string, HealthStatus> = new Map([
  ["HEALTH_STATUS_HEALTHY", "healthy"],
  ["HEALTH_STATUS_DEGRADED", "degraded"],
  ["HEALTH_STATUS_UNHEALTHY", "unhealthy"],
]);
/** In a heartbeat: no health report. */
export const HEALTH_STATUS_UNSPECIFIED = "HEALTH_STATUS_UNSPECIFIED";
