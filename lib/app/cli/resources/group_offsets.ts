import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { type GroupOffset, toGroupOffsets } from "../../../api/table/mod.ts";
import type { ClusterClient } from "../client.ts";
import { readAllPages } from "../read_all_pages.ts";
import { formatTable } from "../output/table.ts";

/** `name` selects groups; "" selects all. */
export async function readGroupOffsets(
  client: ClusterClient,
  name: string,
): Promise<GroupOffset[]> {
  const { ListGroupOffsets } = loadProtos().checkpoint;
  return await readAllPages(
    (after) => client.call(ListGroupOffsets, { name, after }),
    (page) => page.groups.flatMap(toGroupOffsets),
  );
}

/** Adds a second table to `text`, unless there are no offsets. */
export function withGroupOffsets(text: string, offsets: readonly GroupOffset[]): string {
  if (offsets.length === 0) return text;
  const rows = offsets.map(({ group_id, source_id, partition, offset, lag, members }) =>
    [group_id, source_id, partition, offset, lag ?? "", members].map(String)
  );
  const table = formatTable(["GROUP", "SOURCE", "PARTITION", "OFFSET", "LAG", "MEMBERS"], rows, "");
  return text === "" ? table : `${text}\n\n${table}`;
}
