import type { JSX } from "preact";
import type { ServiceInstance } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { setQuery } from "../../state/address.ts";

export function InstancesPanel({ name }: { readonly name: string }): JSX.Element {
  const { data, error } = useLive("GET /api/services/{name}", { name, limit: 200 });
  return (
    <section class="panel" aria-labelledby="instances">
      <header>
        <h2 id="instances">Instances of {name}</h2>
        <button type="button" class="btn push" onClick={() => setQuery({ service: undefined })}>
          Close
        </button>
      </header>
      {data === undefined
        ? error === undefined ? <Bones count={3} /> : <p class="body">{error}</p>
        : (
          <List
            labelledBy="instances"
            columns={COLUMNS}
            rows={data.instances}
            keyOf={({ id }) => id}
          />
        )}
      {data?.next && <footer class="muted">There are more instances.</footer>}
    </section>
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
    cell: ({ health }) => (
      <Badge state={health === "healthy" ? "flowing" : health === "degraded" ? "held" : "blocked"}>
        {health.charAt(0).toUpperCase() + health.slice(1)}
      </Badge>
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
    cell: ({ group_id: group, partitions }) =>
      group !== "" && `${group}${partitions.length > 0 ? `: ${partitions.join(", ")}` : ""}`,
  },
  { title: "Version", label: "Version", isNumber: true, cell: ({ version }) => version },
  {
    title: "Labels",
    label: "Labels",
    cell: ({ labels }) =>
      Object.entries(labels).map(([name, value]) => `${name}=${value}`).join(", "),
  },
];
