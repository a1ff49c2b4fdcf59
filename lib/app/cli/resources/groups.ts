import type { GroupMember__Output } from "../../../../proto/gen/conveyor_etl/registry/GroupMember.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { readAllPages } from "../read_all_pages.ts";
import { readGroupOffsets, withGroupOffsets } from "./group_offsets.ts";
import type { ResourceList } from "./resource.ts";

export async function getGroups(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const { registry } = loadProtos();
  const selections = names.length === 0 ? [""] : names;
  const pages = await Promise.all(selections.map((group_id) =>
    readAllPages(
      (after) => client.call(registry.ListGroups, { group_id, after }),
      (page) => page.groups,
    )
  ));
  const groups = pages.flat();
  const offsets = await Promise.all(selections.map(async (name) => {
    const found = await readGroupOffsets(client, name);
    return found.filter(({ group_id }) => name === "" || group_id === name);
  }));
  const group_offsets = offsets.flat();
  const members = () =>
    formatTable(
      ["GROUP", "GENERATION", "MEMBER", "PARTITIONS", "REBALANCING"],
      groups.flatMap(({ group_id, generation, members }) =>
        members.map((member) => [
          group_id,
          generation,
          member.service_id,
          formatPartitions(member.partitions),
          formatRebalancing(member),
        ])
      ),
      group_offsets.length === 0 ? "no groups" : "",
    );
  const text = () => withGroupOffsets(members(), group_offsets);
  return { data: { groups: toPlainData(groups), group_offsets }, text };
}

function formatRebalancing(
  { partitions, releasing, target, leaving }: GroupMember__Output,
): string {
  const pending = target.filter((partition) => !partitions.includes(partition));
  return [
    ...(leaving ? ["leaving"] : []),
    ...(releasing.length > 0 ? [`releasing ${formatPartitions(releasing)}`] : []),
    ...(pending.length > 0 ? [`waiting for ${formatPartitions(pending)}`] : []),
  ].join(", ");
}

/** For example `0-3,7`. */
export function formatPartitions(partitions: readonly number[]): string {
  const ranges: [first: number, last: number][] = [];
  for (const partition of [...partitions].sort((a, b) => a - b)) {
    const range = ranges.at(-1);
    if (range !== undefined && range[1] === partition - 1) range[1] = partition;
    else ranges.push([partition, partition]);
  }
  return ranges.map(([first, last]) => first === last ? `${first}` : `${first}-${last}`)
    .join(",") || "none";
}
