import type { GetClusterStatusResponse__Output } from "../../../../proto/gen/conveyor_etl/router/GetClusterStatusResponse.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { formatEnum, toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import type { ResourceList } from "./resource.ts";

export async function getCluster(client: ClusterClient): Promise<ResourceList> {
  const status = await client.call(loadProtos().admin.GetClusterStatus, {});
  // The library adds a marker for each optional field.
  const nodes = status.nodes.map(({ _partitions_active, _load, ...node }) => node);
  return { data: toPlainData({ ...status, nodes }), text: () => formatNodes(status) };
}

export function formatNodes({ nodes }: GetClusterStatusResponse__Output): string {
  return formatTable(
    ["NODE", "ADDRESS", "ROLE", "HEALTHY", "MATCH INDEX", "PARTITIONS", "LOAD"],
    nodes.map((
      { node_id, address, role, is_worker, healthy, match_index, partitions_active, load },
    ) => [
      node_id,
      address,
      is_worker ? "worker" : formatEnum(role, "NODE_ROLE_"),
      healthy ? "yes" : "no",
      match_index,
      `${partitions_active ?? "-"}`,
      load === undefined ? "-" : `${Math.round(100 * load)}%`,
    ]),
    "no nodes",
  );
}
