import type { Millis, Revision } from "../../../base/mod.ts";
import { getMember } from "./group.ts";
import { partitionsToKeep, partitionsToRevoke } from "./rebalance.ts";
import type { ReplicatedState } from "../state.ts";
import type { Service } from "../services/service.ts";

/** A request to a service. Heartbeat replies repeat it until the service has carried it out. */
export type HeartbeatCommand =
  /** Finish current work and accept nothing new. */
  | { readonly type: "drain"; readonly reason: string; readonly timeout: Millis }
  /** Accept work again: the service has registered again while draining. */
  | { readonly type: "resume" }
  /** Release these partitions, then acknowledge the generation. */
  | {
    readonly type: "revoke";
    readonly groupId: string;
    readonly partitions: readonly number[];
    readonly generation: number;
  }
  /** `all` is everything that the member owns; `partitions` is what a stream has not sent before. */
  | {
    readonly type: "assign";
    readonly groupId: string;
    readonly partitions: readonly number[];
    readonly generation: number;
    readonly all: readonly number[];
    /** Changes when the service has left the group and joined again. */
    readonly joinedRevision?: Revision;
  };

/** The part of a heartbeat reply that follows from the state. */
export type HeartbeatCommands = {
  readonly commands: readonly HeartbeatCommand[];
  /** The current generation of each group of the service. */
  readonly generations: ReadonlyMap<string, number>;
};

/** Returns undefined in O(1) if there is nothing to send, the usual case. */
export function getHeartbeatCommands(
  { groups }: ReplicatedState,
  service: Service,
): HeartbeatCommands | undefined {
  const { serviceId, drain, resumed } = service;
  const groupIds = groups.groupIdsOf(serviceId);
  if (drain === undefined && !resumed && groupIds.length === 0) return undefined;
  const commands: HeartbeatCommand[] = [];
  if (drain !== undefined) commands.push({ type: "drain", ...drain });
  else if (resumed) commands.push({ type: "resume" });
  const generations = new Map<string, number>();
  for (const groupId of groupIds) {
    const group = groups.get(groupId);
    const member = group && getMember(group, serviceId);
    if (group === undefined || member === undefined) continue;
    const { generation } = group;
    generations.set(groupId, generation);
    const partitions = partitionsToRevoke(member);
    if (partitions.length > 0) commands.push({ type: "revoke", groupId, partitions, generation });
    const all = partitionsToKeep(member);
    const { joinedRevision } = member;
    commands.push({ type: "assign", groupId, partitions: all, generation, all, joinedRevision });
  }
  return { commands, generations };
}
