import type { HeartbeatCommand, ServiceName, ServiceType } from "../../../cluster/state/mod.ts";
import type { RouterCommand } from "../../../../proto/gen/conveyor_etl/registry/RouterCommand.ts";
import type { ServiceName as WireServiceName } from "../../../../proto/gen/conveyor_etl/registry/ServiceName.ts";
import { toDuration } from "../rpc/encoding/time.ts";

const SERVICE_TYPE_TO_WIRE = {
  source: "SERVICE_TYPE_SOURCE",
  transform: "SERVICE_TYPE_TRANSFORM",
  sink: "SERVICE_TYPE_SINK",
  lookup: "SERVICE_TYPE_LOOKUP",
} as const satisfies Record<ServiceType, string>;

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
  }
}
