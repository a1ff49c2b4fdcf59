import type { JSX } from "preact";
import type { Sidecar } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Badge, type State } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { Paged, pageOf } from "./paged.tsx";

export function SidecarsPanel(): JSX.Element {
  const live = useLive("GET /api/sidecars", pageOf("sidecars"));
  return (
    <section class="panel" aria-labelledby="sidecars">
      <header>
        <h2 id="sidecars">Sidecars</h2>
      </header>
      <Paged
        list="sidecars"
        live={live}
        empty={live.data?.sidecars.length === 0 &&
          "None: the nodes deliver all records themselves."}
      >
        {({ sidecars }) => (
          <List
            labelledBy="sidecars"
            columns={COLUMNS}
            rows={sidecars}
            keyOf={({ id }) => id}
          />
        )}
      </Paged>
    </section>
  );
}

const STATES: Readonly<Record<Sidecar["state"], { state: State; text: string }>> = {
  healthy: { state: "flowing", text: "Healthy" },
  draining: { state: "paused", text: "Draining" },
  expired: { state: "blocked", text: "No heartbeat" },
};

const COLUMNS: readonly Column<Sidecar>[] = [
  {
    title: "Sidecar",
    cell: ({ id, pod }) => (
      <>
        <b>{id}</b>
        <small>{pod}</small>
      </>
    ),
  },
  {
    title: "State",
    cell: ({ state }) => <Badge state={STATES[state].state}>{STATES[state].text}</Badge>,
  },
  {
    title: "Services",
    label: "Services",
    cell: ({ services }) =>
      services.map(({ name, is_healthy: isHealthy }) => isHealthy ? name : `${name} (unhealthy)`)
        .join(", "),
  },
  {
    title: "Pipelines",
    label: "Pipelines",
    isWide: true,
    cell: ({ assignments }) =>
      assignments.map(({ pipeline_id: id, version, applied_version: applied, rejected }) => {
        if (rejected !== "") return `${id} (refused: ${rejected})`;
        return applied < version ? `${id} (being applied)` : id;
      }).join(", "),
  },
];
