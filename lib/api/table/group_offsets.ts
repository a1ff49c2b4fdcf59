import * as z from "zod";
import type { GroupOffsets__Output } from "../../../proto/gen/conveyor_etl/checkpoint/GroupOffsets.ts";
import { allow, EVERYONE, operateServices } from "../../base/auth/mod.ts";
import { ConveyorError } from "../../base/mod.ts";
import { count, next, offset, page } from "./fields.ts";
import { operation } from "./operation.ts";

const group = () => z.object({ group_id: z.string() });
const groupOffset = () =>
  group().extend({
    source_id: z.string(),
    partition: count,
    offset: offset.describe("0 if the group has not committed in this partition"),
    lag: count.nullable().describe("Records up to the offset of the source; null if that has none"),
    members: count.describe("Current members of the group"),
  });

export type GroupOffset = z.output<ReturnType<typeof groupOffset>>;

export const GROUP_OFFSET_OPERATIONS = [
  operation("checkpoint", "ListGroupOffsets", {
    summary: "List the offsets of consumer groups",
    permission: allow(EVERYONE),
    route: "GET /api/group-offsets",
    isWatchable: true,
    input: () => z.object({ name: z.string().optional().describe("The id of a group"), ...page }),
    output: () => z.object({ group_offsets: z.array(groupOffset()), next }),
    run: async ({ name = "", after = "", limit = 0 }, call) => {
      const { groups, next } = await call({ name, after, limit });
      return { group_offsets: groups.flatMap(toGroupOffsets), next: next || null };
    },
  }),
  operation("checkpoint", "DeleteGroupOffsets", {
    summary: "Delete the offsets of a consumer group without members",
    permission: operateServices(({ group_id }) => [group_id]),
    route: "DELETE /api/group-offsets/{group_id}",
    input: group,
    output: () => group().extend({ deleted_partitions: count }),
    run: async ({ group_id }, call) => {
      const { deleted } = await call({ group_id });
      if (deleted > 0) return { group_id, deleted_partitions: deleted };
      throw new ConveyorError("not_found", `group ${JSON.stringify(group_id)} has no offsets`);
    },
    command: {
      kind: "action",
      words: ["delete", "group"],
      arguments: { group_id: "ID" },
      examples: [["Delete the offsets of the group billing", "delete group billing"]],
      text: ({ group_id }) => `offsets of group ${group_id} deleted`,
      json: (output) => ({ ...output, action: "deleted" }),
    },
  }),
] as const;

/** Returns a row for each partition of the group's sources. All of one without a commit is lag. */
export function toGroupOffsets(
  { group_id, source_offsets, latest_offsets, members }: GroupOffsets__Output,
): GroupOffset[] {
  return Object.entries(source_offsets).flatMap(([source_id, { offsets }]) => {
    const latest = latest_offsets[source_id]?.offsets ?? {};
    return Object.keys({ ...latest, ...offsets }).map(Number).map((partition) => {
      const offset = offsets[partition] ?? "0";
      const end = latest[partition];
      const lag = end === undefined ? null : countBetween(offset, end);
      return { group_id, source_id, partition, offset, lag, members };
    });
  });
}

function countBetween(from: string, to: string): number {
  return Math.min(Math.max(0, Number(BigInt(to) - BigInt(from))), Number.MAX_SAFE_INTEGER);
}
