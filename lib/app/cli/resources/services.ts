import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { formatEndpoint, formatEnum, toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { formatPartitions } from "./groups.ts";
import { isSelected, type ResourceList } from "./resource.ts";
import type { RegisteredService__Output } from "../../../../proto/gen/conveyor_etl/registry/RegisteredService.ts";

export const SERVICE_COLUMNS: readonly string[] = [
  "SERVICE",
  "NAME",
  "TYPE",
  "ENDPOINT",
  "HEALTH",
  "GROUP",
  "PARTITIONS",
];

export function serviceRow(
  { identity, endpoint, health, assigned_partitions, joined_groups }: RegisteredService__Output,
): string[] {
  return [
    identity?.service_id ?? "",
    identity?.name ?? "",
    formatEnum(identity?.service_type ?? "", "SERVICE_TYPE_"),
    formatEndpoint(endpoint),
    formatEnum(health?.status ?? "", "HEALTH_STATUS_"),
    [...new Set([identity?.group_id, ...joined_groups])].filter(Boolean).join(","),
    formatPartitions(assigned_partitions),
  ];
}

export async function getServices(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const { registry } = loadProtos();
  const response = await client.call(registry.ListServices, { include_unhealthy: true });
  const services = response.services.filter(({ identity }) =>
    isSelected(names, identity?.service_id, identity?.name)
  );
  const text = () => formatTable(SERVICE_COLUMNS, services.map(serviceRow), "no services");
  return {
    // Converting 10,000 services takes longer than fetching them, and a table does not need it.
    get data() {
      return { services: toPlainData(services) };
    },
    text,
  };
}
