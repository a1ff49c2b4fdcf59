/** Bugs in the reassignment of partitions within a group. */
import { LeaseManager } from "../../../lib/cluster/node/leases/lease_manager.ts";
import { nextRebalanceStep } from "../../../lib/cluster/state/groups/rebalance.ts";
import { type Command, ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import type { Mutant } from "./mutant.ts";
import { patch } from "./mutant.ts";

export const GROUP_MUTANTS: readonly Mutant[] = [
  {
    name: "a partition is reassigned before its owner has released it",
    apply: () =>
      patch(ReplicatedState.prototype, "apply", (original) =>
        function (stamped, index) {
          return original.call(
            this,
            { ...stamped, command: skipRelease(this, stamped.command) },
            index,
          );
        }),
  },
  {
    name: "commands in a lost heartbeat response count as acknowledged",
    apply: () => {
      const sentGenerations = new Map<string, ReadonlyMap<string, number>>();
      return patch(LeaseManager.prototype, "heartbeat", (original) =>
        async function (heartbeats) {
          const results = await original.call(
            this,
            heartbeats.map((heartbeat) => {
              const groups = sentGenerations.get(heartbeat.registrationId);
              return groups === undefined ? heartbeat : { ...heartbeat, groups };
            }),
          );
          results?.forEach(({ pendingCommands }, i) => {
            if (pendingCommands !== undefined) {
              sentGenerations.set(heartbeats[i]!.registrationId, pendingCommands.generations);
            }
          });
          return results;
        });
    },
  },
];

/** Replaces the command that requests a release by one that confirms it. */
function skipRelease(state: ReplicatedState, command: Command): Command {
  const group = command.type === "rebalance_group" ? state.groups.get(command.groupId) : undefined;
  const step = group && nextRebalanceStep(group);
  if (group === undefined || step?.kind !== "revoke") return command;
  const { serviceId, registrationId } = step.member;
  const { groupId, generation } = group;
  return { type: "acknowledge_revokes", groupId, serviceId, registrationId, generation };
}
