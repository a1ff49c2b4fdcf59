/** Refuses the calls of members that have lost their partitions. */
import { type CommandRefusal, quote, refuse } from "../command.ts";
import { type ConsumerGroup, type Generation, getMember } from "./group.ts";
import type { ReadonlyGroupTable } from "./group_table.ts";

/** Returns `aborted` unless the service is a member of the group in its current generation. */
export function checkGroupFence(
  groups: ReadonlyGroupTable,
  groupId: string,
  serviceId: string,
  generation: bigint,
): CommandRefusal | undefined {
  if (serviceId === "" || generation === 0n) {
    return refuse(
      "aborted",
      `${
        serviceId === "" ? "service_id" : "generation"
      } is missing; service_id and generation go ` +
        "together: send the member's id and the generation from its last JoinGroup or Heartbeat " +
        "response, or neither for a commit without fencing",
    );
  }
  const group = groups.get(groupId);
  if (group === undefined || getMember(group, serviceId) === undefined) {
    const { message } = notMember(groupId, serviceId);
    return refuse("aborted", `${message}; release its partitions, and join again`);
  }
  return generation === BigInt(group.generation) ? undefined : staleGeneration(group, generation);
}

/** Returns `aborted` unless the member owns the partition, or has not released it yet. */
export function checkPartitionOwner(
  groups: ReadonlyGroupTable,
  groupId: string,
  serviceId: string,
  partition: number,
): CommandRefusal | undefined {
  const group = groups.get(groupId);
  const { owned = [], releasing = [] } = (group && getMember(group, serviceId)) ?? {};
  if (owned.includes(partition) || releasing.some((it) => it.partition === partition)) {
    return undefined;
  }
  return refuse(
    "aborted",
    `service ${JSON.stringify(serviceId)} does not own partition ${partition} of group ` +
      `${JSON.stringify(groupId)}; commit only the partitions that are assigned to it`,
  );
}

export function notMember(groupId: string, serviceId: string): CommandRefusal {
  return refuse(
    "not_found",
    `service ${quote(serviceId)} is not a member of group ${quote(groupId)}`,
  );
}

export function staleGeneration(
  { groupId, generation: current }: ConsumerGroup,
  generation: Generation | bigint,
): CommandRefusal {
  return refuse(
    "aborted",
    `generation ${generation} of group ${quote(groupId)} is not the current one, ${current}`,
  );
}
