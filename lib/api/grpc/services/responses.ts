import {
  allOwnedPartitions,
  effectiveHealth,
  type HealthStatus,
  type HeartbeatCommand,
  ownedPartitionsIn,
  type Service,
  type ServiceName,
  type ServiceType,
} from "../../../cluster/state/mod.ts";
import type { EndpointInfo } from "../../../../proto/gen/conveyor_etl/registry/EndpointInfo.ts";
import type { RouterCommand } from "../../../../proto/gen/conveyor_etl/registry/RouterCommand.ts";
import type { ServiceName as WireServiceName } from "../../../../proto/gen/conveyor_etl/registry/ServiceName.ts";
import { toDuration } from "../rpc/encoding/time.ts";

const HEALTH_STATUS_TO_WIRE = {
  healthy: "HEALTH_STATUS_HEALTHY",
  degraded: "HEALTH_STATUS_DEGRADED",
  unhealthy: "HEALTH_STATUS_UNHEALTHY",
} as const satisfies Record<HealthStatus, string>;

const SERVICE_TYPE_TO_WIRE = {
  source: "SERVICE_TYPE_SOURCE",
  transform: "SERVICE_TYPE_TRANSFORM",
  sink: "SERVICE_TYPE_SINK",
  lookup: "SERVICE_TYPE_LOOKUP",
} as const satisfies Record<ServiceType, string>;

/** Includes the partitions in `groupId`, or in all groups if it is empty. */
export function toEndpointInfo(service: Service, groupId: string): EndpointInfo {
  const { host, port, useTls } = service.endpoint;
  return {
    service_id: service.serviceId,
    endpoint: { host, port, use_tls: useTls },
    weight: service.weight,
    health: HEALTH_STATUS_TO_WIRE[effectiveHealth(service)],
    assigned_partitions: [
      ...(groupId === "" ? allOwnedPartitions(service) : ownedPartitionsIn(service, groupId)),
    ],
  };
}

export function toServiceName(
  { name, type, instances, healthy, versions, pipelineIds }: ServiceName,
): WireServiceName {
  return {
    name,
    type: SERVICE_TYPE_TO_WIRE[type],
    instances,
    healthy,
    versions: [...versions],
    pipelines: [...pipelineIds],
  };
}

export function toRouterCommand(command: HeartbeatCommand): RouterCommand {
  switch (command.type) {
    case "drain":
      return { drain: { reason: command.reason, timeout: toDuration(command.timeout) } };
    case "resume":
      return { resume: {} };
    case "revoke": {
      const { groupId, partitions, generation } = command;
      return { revoke: { group_id: groupId, partitions: [...partitions], generation } };
    }
    case "assign": {
      const { groupId, partitions, generation, all } = command;
      const assign = { group_id: groupId, partitions: [...partitions], generation, all: [...all] };
      return { assign };
    }
    default: {
      const rest: never = command;
      return rest;
    }
  }
}
