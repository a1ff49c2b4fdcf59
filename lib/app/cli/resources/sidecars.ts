import type { AssignmentInfo__Output } from "../../../../proto/gen/conveyor_etl/sidecar/AssignmentInfo.ts";
import type { SidecarInfo__Output } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import type { ClusterClient } from "../client.ts";
import { toPlainData } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { readAllPages } from "../read_all_pages.ts";
import type { ResourceList } from "./resource.ts";

export const SIDECAR_COLUMNS: readonly string[] = [
  "SIDECAR",
  "POD",
  "ENDPOINT",
  "STATE",
  "SERVICES",
  "PIPELINES",
];

export function sidecarRow(sidecar: SidecarInfo__Output): string[] {
  return [
    sidecar.sidecar_id,
    [sidecar.namespace, sidecar.pod_name].filter(Boolean).join("/"),
    sidecar.sidecar_endpoint,
    formatState(sidecar),
    formatServices(sidecar),
    sidecar.assignments.map(formatAssignment).join(", "),
  ];
}

export async function getSidecars(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const { ListSidecars } = loadProtos().sidecars;
  const selections = names.length === 0 ? [""] : names;
  const pages = await Promise.all(selections.map((sidecar_id) =>
    readAllPages(
      (after) => client.call(ListSidecars, { sidecar_id, after }),
      (page) => page.sidecars,
    )
  ));
  const sidecars = pages.flat();
  const text = () => formatTable(SIDECAR_COLUMNS, sidecars.map(sidecarRow), "no sidecars");
  return { data: { sidecars: toPlainData(sidecars) }, text };
}

function formatState({ lapsed, draining }: SidecarInfo__Output): string {
  if (lapsed) return "expired";
  return draining ? "draining" : "healthy";
}

function formatServices({ local_services, unhealthy_services }: SidecarInfo__Output): string {
  return local_services.map(({ service_name: name }) =>
    unhealthy_services.includes(name) ? `${name} (unhealthy)` : name
  ).join(", ");
}

function formatAssignment(
  { pipeline_id, version, applied, rejected }: AssignmentInfo__Output,
): string {
  if (rejected !== "") return `${pipeline_id} (rejected: ${rejected})`;
  return version === applied ? pipeline_id : `${pipeline_id} (unconfirmed)`;
}
