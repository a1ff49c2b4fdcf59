import type { HeartbeatCommand, ServiceName } from "../../../cluster/state/mod.ts";
import type { RouterCommand } from "../../../../proto/gen/conveyor_etl/registry/RouterCommand.ts";
import type { ServiceName as WireServiceName } from "../../../../proto/gen/conveyor_etl/registry/ServiceName.ts";
import { toDuration } from "../rpc/encoding/time.ts";
import { toWireEnum } from "../rpc/encoding/enum.ts";

export function toServiceName(
  { name, type, instances, healthy, versions, pipelineIds }: ServiceName,
): WireServiceName {
  return {
    name,
    type: toWireEnum("SERVICE_TYPE", type),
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
