/** Protobuf enum names in requests and the state's values for them. */
import { byWireName } from "../rpc/encoding/enum.ts";

export const SERVICE_TYPE_FROM_WIRE = byWireName("SERVICE_TYPE", [
  "source",
  "transform",
  "sink",
  "lookup",
]);
/** As a filter: any type. */
export const SERVICE_TYPE_UNSPECIFIED = "SERVICE_TYPE_UNSPECIFIED";

export const HEALTH_STATUS_FROM_WIRE = byWireName("HEALTH_STATUS", [
  "healthy",
  "degraded",
  "unhealthy",
]);
/** In a heartbeat: no health report. */
export const HEALTH_STATUS_UNSPECIFIED = "HEALTH_STATUS_UNSPECIFIED";
