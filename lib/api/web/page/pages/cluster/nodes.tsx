import type { ClusterNode } from "../../../../http/api/contract.ts";
import { Badge, Time } from "../../components/basics.tsx";
import type { Column } from "../../components/list.tsx";
import { formatBytes, formatCount } from "../../format.ts";
import { stoppedAt } from "../../state/clock.ts";

export const NODE_COLUMNS: readonly Column<ClusterNode>[] = [
  {
    title: "Node",
    cell: ({ id, address }) => (
      <>
        <b>Node {id}</b>
        <small>{address}</small>
      </>
    ),
  },
  {
    title: "Health",
    cell: ({ is_healthy: isHealthy, role }) =>
      isHealthy
        ? <Badge state="flowing">Healthy</Badge>
        : <Badge state="held">{role === "awaited" ? "Not started" : "Absent"}</Badge>,
  },
  { title: "Role", cell: ({ role }) => role.charAt(0).toUpperCase() + role.slice(1) },
  {
    title: "Last contact",
    label: "Last contact",
    isNumber: true,
    cell: ({ is_healthy: isHealthy, last_contact: last }) => {
      if (isHealthy && stoppedAt.value === undefined) return "now";
      const at = isHealthy ? stoppedAt.value : last;
      return at && <Time at={at} precision="seconds" />;
    },
  },
  {
    title: "Disk",
    label: "Disk",
    isNumber: true,
    cell: ({ disk_free_bytes: free, disk_total_bytes: total }) =>
      free !== null && total !== null && `${formatBytes(total - free)} of ${formatBytes(total)}`,
  },
  {
    title: "Memory",
    label: "Memory",
    isNumber: true,
    cell: ({ memory_bytes: bytes }) => bytes !== null && formatBytes(bytes),
  },
  {
    title: "Load",
    label: "Load",
    isNumber: true,
    cell: ({ load }) => typeof load === "number" && `${Math.round(100 * load)} %`,
  },
  {
    title: "Active partitions",
    label: "Partitions",
    isNumber: true,
    cell: ({ partitions_active: count }) => count !== null && formatCount(count),
  },
  { title: "Version", label: "Version", isNumber: true, cell: ({ version }) => version },
];
