import type { GroupInfo__Output } from "../../../../../proto/gen/conveyor_etl/registry/GroupInfo.ts";
import type { RegisteredService__Output } from "../../../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";
import type { SidecarInfo__Output } from "../../../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import { API_LIMITS } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { Group, ServiceInstance, Sidecar } from "../contract.ts";
import { toAddress, toEnum, toTime } from "../convert.ts";
import type { Handlers } from "../handler.ts";
import { GroupLags } from "./group_lags.ts";

const { pageSize } = API_LIMITS;

export const SERVICE_HANDLERS = {
  "GET /api/services": async ({ search = "", limit = pageSize, after = "" }, { grpc }) => {
    const { ListServiceNames } = loadProtos().registry;
    const { names, next } = await grpc.call(ListServiceNames, { search, limit, after });
    return {
      services: names.map((one) => ({ ...one, type: toEnum(one.type, "SERVICE_TYPE_") })),
      next: next || null,
    };
  },
  "GET /api/services/{name}": async ({ name, limit = pageSize, after = "" }, { grpc }) => {
    const request = { name, limit, after, include_unhealthy: true };
    const { services, next } = await grpc.call(loadProtos().registry.ListServices, request);
    return { instances: services.map(toInstance), next: next || null };
  },
  "GET /api/sidecars": async ({ limit = pageSize, after = "" }, { grpc }) => {
    const { ListSidecars } = loadProtos().sidecars;
    const { sidecars, next } = await grpc.call(ListSidecars, { limit, after });
    return { sidecars: sidecars.map(toSidecar), next: next || null };
  },
  "GET /api/groups": async ({ limit = pageSize, after = "" }, { grpc }) => {
    const { groups, next } = await grpc.call(loadProtos().registry.ListGroups, { limit, after });
    const lags = new GroupLags(grpc);
    return {
      groups: await Promise.all(groups.map(async (group) => {
        return toGroup(group, await lags.of(group.group_id));
      })),
      next: next || null,
    };
  },
} satisfies Partial<Handlers>;

function toInstance(
  { identity, endpoint, metadata, health, assigned_partitions, last_heartbeat }:
    RegisteredService__Output,
): ServiceInstance {
  return {
    id: identity?.service_id ?? "",
    name: identity?.name ?? "",
    type: toEnum(identity?.service_type ?? "unspecified", "SERVICE_TYPE_"),
    version: identity?.version ?? "",
    endpoint: toAddress(endpoint),
    health: toEnum(health?.status ?? "unspecified", "HEALTH_STATUS_"),
    group_id: identity?.group_id ?? "",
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

function toGroup(
  { group_id: id, generation, partitions, members }: GroupInfo__Output,
  lag: number | null,
): Group {
  return {
    id,
    generation: Number(generation),
    partition_count: partitions,
    lag,
    members: members.map(({ service_id, partitions, releasing, target, leaving }) => ({
      service_id,
      partitions,
      releasing,
      waiting_for: target.filter((partition) => !partitions.includes(partition)),
      is_leaving: leaving,
    })),
  };
}
