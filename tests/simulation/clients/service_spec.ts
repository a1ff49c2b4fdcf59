import type { ServiceSpec, ServiceType } from "../../../lib/cluster/state/mod.ts";

const TYPES: readonly ServiceType[] = ["source", "transform", "sink", "lookup"];

/** Heartbeat interval of leases that never expire during a run. */
export const LONG_LEASE = 100_000_000;

/** A registration. Its version is `tag`, which must be unique; `draw` varies the other fields. */
export function serviceSpec(
  serviceId: string,
  tag: string,
  heartbeatInterval: number,
  draw: number,
): ServiceSpec {
  return {
    serviceId,
    serviceType: TYPES[draw % TYPES.length]!,
    name: `name-${draw % 3}`,
    version: tag,
    capabilities: ["a"],
    groupId: "",
    endpoint: { host: serviceId, port: 1 + draw, useTls: false },
    labels: new Map([["zone", draw % 2 === 0 ? "east" : "west"]]),
    recordTypes: [],
    maxConcurrentRequests: 1,
    weight: 1,
    heartbeatInterval,
    sidecarId: "",
  };
}
