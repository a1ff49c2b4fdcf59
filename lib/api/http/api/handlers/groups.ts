import type { GroupOffsets__Output } from "../../../../../proto/gen/conveyor_etl/checkpoint/GroupOffsets.ts";
import type { GroupInfo__Output } from "../../../../../proto/gen/conveyor_etl/registry/GroupInfo.ts";
import { API_LIMITS } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { toGroupOffsets } from "../../../table/mod.ts";
import type { Group } from "../contract.ts";
import type { Handlers } from "../handler.ts";

export const GROUP_HANDLERS = {
  // A group has members, offsets or both. Both lists are sorted by id.
  "GET /api/groups": async ({ id = "", limit = API_LIMITS.pageSize, after = "" }, { grpc }) => {
    const { registry, checkpoint } = loadProtos();
    const pages = await Promise.all([
      grpc.call(registry.ListGroups, { group_id: id, limit, after }),
      grpc.call(checkpoint.ListGroupOffsets, { name: id, limit, after }),
    ]);
    const joined = byId(pages[0].groups);
    const committed = byId(pages[1].groups);
    const all = [...new Set([...joined.keys(), ...committed.keys()])].sort();
    const ids = all.filter((one) => id === "" || one === id).slice(0, limit);
    const hasMore = id === "" && (all.length > limit || pages.some(({ next }) => next !== ""));
    return {
      groups: ids.map((one) => toGroup(one, joined.get(one), committed.get(one))),
      next: hasMore ? ids.at(-1) ?? null : null,
    };
  },
} satisfies Partial<Handlers>;

function byId<T extends { readonly group_id: string }>(groups: readonly T[]): Map<string, T> {
  return new Map(groups.map((group) => [group.group_id, group]));
}

function toGroup(
  id: string,
  joined: GroupInfo__Output | undefined,
  committed: GroupOffsets__Output | undefined,
): Group {
  const { generation = "0", partitions = 0, members = [] } = joined ?? {};
  const lag = committed && toGroupOffsets(committed).reduce((sum, it) => sum + (it.lag ?? 0), 0);
  return {
    id,
    generation: Number(generation),
    partition_count: partitions,
    lag: lag === undefined ? null : Math.min(lag, Number.MAX_SAFE_INTEGER),
    members: members.map(({ service_id, partitions, releasing, target, leaving }) => ({
      service_id,
      partitions,
      releasing,
      waiting_for: target.filter((partition) => !partitions.includes(partition)),
      is_leaving: leaving,
    })),
  };
}
