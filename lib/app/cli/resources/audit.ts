import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { formatCount, formatTime, toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { isSelected, type ResourceList } from "./resource.ts";

export async function getAudit(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const response = await client.call(loadProtos().access.ListAuditEvents, {});
  const events = response.events.filter((event) => isSelected(names, event.client));
  const { unreachable_nodes } = response;
  const text = () => {
    const table = formatTable(
      ["TIME", "NODE", "CLIENT", "ADDRESS", "CALL", "NAMES", "REVISION", "STATUS"],
      events.map((event) => [
        formatTime(event.time),
        event.node_id,
        event.client || "-",
        event.address,
        event.method.replace(/^.*\//, ""),
        event.names.join(", "),
        event.revision === "0" ? "" : event.revision,
        event.count > 1 ? `${event.status} (${formatCount(event.count, "time")})` : event.status,
      ]),
      "no audit events",
    );
    if (unreachable_nodes.length === 0) return table;
    return `${table}\n\nwithout the events of node ${unreachable_nodes.join(", ")}: no response`;
  };
  return { data: { events: toPlainData(events), unreachable_nodes }, text };
}
