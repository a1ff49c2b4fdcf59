import type { JSX } from "preact";
import type { ServiceInstance } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, Time } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { Opened } from "./opened.tsx";
import { Paged, pageOf } from "./paged.tsx";

export function InstancesPanel({ name }: { readonly name: string }): JSX.Element {
  const live = useLive("GET /api/services/{name}", { name, ...pageOf("instances") });
  return (
    <Opened id="instances" title={`Instances of ${name}`}>
      <Paged
        list="instances"
        live={live}
        empty={live.data?.instances.length === 0 && "No instance is registered."}
      >
        {({ instances }) => (
          <List
            labelledBy="instances"
            columns={COLUMNS}
            rows={instances}
            keyOf={({ id }) => id}
          />
        )}
      </Paged>
    </Opened>
  );
}

const COLUMNS: readonly Column<ServiceInstance>[] = [
  {
    title: "Id",
    cell: ({ id, endpoint }) => (
      <>
        <b>{id}</b>
        <small>{endpoint}</small>
      </>
    ),
  },
  {
    title: "Health",
    cell: ({ health, health_reason: reason }) => (
      <>
        <Badge
          state={health === "healthy" ? "flowing" : health === "degraded" ? "held" : "blocked"}
        >
          {health.charAt(0).toUpperCase() + health.slice(1)}
        </Badge>
        <small>{reason}</small>
      </>
    ),
  },
  {
    title: "Last heartbeat",
    label: "Last heartbeat",
    isNumber: true,
    cell: ({ last_heartbeat: at }) => at !== null && <Time at={at} precision="seconds" />,
  },
  {
    title: "Group",
    label: "Group",
    cell: ({ group_id, joined_groups, partitions }) =>
      [[...new Set([group_id, ...joined_groups])].filter(Boolean), partitions]
        .map((list) => list.join(", ")).filter(Boolean).join(": "),
  },
  { title: "Version", label: "Version", isNumber: true, cell: ({ version }) => version },
  {
    title: "Labels",
    label: "Labels",
    cell: ({ labels }) =>
      Object.entries(labels).map(([name, value]) => `${name}=${value}`).join(", "),
  },
];
