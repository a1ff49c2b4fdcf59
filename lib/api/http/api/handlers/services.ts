import type { RegisteredService__Output } from "../../../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import type { SidecarInfo__Output } from "../../../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import { API_LIMITS } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { ServiceInstance, Sidecar } from "../contract.ts";
import { toAddress, toEnum, toTime } from "../convert.ts";
import type { Handlers } from "../handler.ts";

const { pageSize } = API_LIMITS;

export const SERVICE_HANDLERS = {
  "GET /api/services": async (input, { grpc }) => {
    const { search = "", limit = pageSize, after = "", health } = input;
    const { ListServiceNames } = loadProtos().registry;
    const request = { search, limit, after, only_unhealthy: health !== undefined };
    const { names, next, ...counts } = await grpc.call(ListServiceNames, request);
    return {
      services: names.map((one) => ({ ...one, type: toEnum(one.type, "SERVICE_TYPE_") })),
      next: next || null,
      ...counts,
    };
  },
  "GET /api/services/{name}": async ({ name, limit = pageSize, after = "" }, { grpc }) => {
    const request = { name, limit, after, include_unhealthy: true, with_heartbeats: true };
    const { services, next } = await grpc.call(loadProtos().registry.ListServices, request);
    return { instances: services.map(toInstance), next: next || null };
  },
  "GET /api/sidecars": async ({ limit = pageSize, after = "" }, { grpc }) => {
    const { ListSidecars } = loadProtos().sidecars;
    const { sidecars, next } = await grpc.call(ListSidecars, { limit, after });
    return { sidecars: sidecars.map(toSidecar), next: next || null };
  },
} satisfies Partial<Handlers>;

function toInstance(service: RegisteredService__Output): ServiceInstance {
  const { identity, endpoint, metadata, health, assigned_partitions, last_heartbeat } = service;
  const failing = Object.entries(health?.components ?? {})
    .filter(([, { status }]) => status !== "HEALTH_STATUS_HEALTHY")
    .map(([name, { message }]) => message === "" ? name : `${name}: ${message}`);
  return {
    id: identity?.service_id ?? "",
    name: identity?.name ?? "",
    type: toEnum(identity?.service_type ?? "unspecified", "SERVICE_TYPE_"),
    version: identity?.version ?? "",
    endpoint: toAddress(endpoint),
    health: toEnum(health?.status ?? "unspecified", "HEALTH_STATUS_"),
    health_reason: [health?.message, ...failing].filter(Boolean).join("; "),
    group_id: identity?.group_id ?? "",
    joined_groups: service.joined_groups,
    partitions: assigned_partitions,
    labels: metadata?.labels ?? {},
    last_heartbeat: toTime(last_heartbeat),
  };
}

function toSidecar(sidecar: SidecarInfo__Output): Sidecar {
  const { lapsed, draining, unhealthy_services: unhealthy } = sidecar;
  return {
    id: sidecar.sidecar_id,
    pod: [sidecar.namespace, sidecar.pod_name].filter(Boolean).join("/"),
    endpoint: sidecar.sidecar_endpoint,
    state: lapsed ? "expired" : draining ? "draining" : "healthy",
    services: sidecar.local_services.map(({ service_name: name }) => {
      return { name, is_healthy: !unhealthy.includes(name) };
    }),
    assignments: sidecar.assignments.map(({ pipeline_id, version, applied, rejected }) => {
      return {
        pipeline_id,
        version: Number(version),
        applied_version: Number(applied),
        rejected,
      };
    }),
  };
}
