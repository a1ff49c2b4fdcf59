import { status as Code } from "@grpc/grpc-js";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { type GroupOffset, toGroupOffsets } from "../../../api/table/mod.ts";
import { CallError, type ClusterClient } from "../client.ts";
import { readAllPages } from "../read_all_pages.ts";
import { formatTable } from "../output/table.ts";

/** `name` selects groups; "" selects all. Nodes up to 0.5.0 list none. */
export async function readGroupOffsets(
  client: ClusterClient,
  name: string,
): Promise<GroupOffset[]> {
  const { ListGroupOffsets } = loadProtos().checkpoint;
  try {
    return await readAllPages(
      (after) => client.call(ListGroupOffsets, { name, after }),
      (page) => page.groups.flatMap(toGroupOffsets),
    );
  } catch (error) {
    if (error instanceof CallError && error.code === Code.UNIMPLEMENTED) return [];
    throw error;
  }
}

/** Adds a second table to `text`, unless there are no offsets. */
export function withGroupOffsets(text: string, offsets: readonly GroupOffset[]): string {
  if (offsets.length === 0) return text;
  const rows = offsets.map(({ group_id, source_id, partition, offset, members }) =>
    [group_id, source_id, partition, offset, members].map(String)
  );
  const table = formatTable(["GROUP", "SOURCE", "PARTITION", "OFFSET", "MEMBERS"], rows, "");
  return text === "" ? table : `${text}\n\n${table}`;
}
