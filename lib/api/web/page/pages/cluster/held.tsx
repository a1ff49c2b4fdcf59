import type { JSX } from "preact";
import type { PipelineSummary } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { type Column, List } from "../../components/list.tsx";
import { formatCount, plural } from "../../format.ts";
import { addressOf } from "../../state/address.ts";

const HELD_COLUMNS: readonly Column<PipelineSummary>[] = [
  {
    title: "Pipeline",
    cell: ({ id }) => <a class="open" href={addressOf(["pipelines", id])}>{id}</a>,
  },
  { title: "Node", cell: ({ held_by: nodes }) => `Node ${nodes.join(", ")}` },
  {
    title: "Records waiting",
    label: "Waiting",
    isNumber: true,
    cell: ({ backlog }) => formatCount(backlog),
  },
];

/** Pipelines that wait for records of absent nodes. */
export function HeldPanel(): JSX.Element | null {
  const { data } = useLive("GET /api/pipelines", {});
  const held = data?.pipelines.filter((one) => one.held_by.length > 0) ?? [];
  if (held.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="held">
      <header>
        <h2 id="held">Held by absent nodes</h2>
        <span class="muted">{plural(held.length, "pipeline")}</span>
      </header>
      <List labelledBy="held" columns={HELD_COLUMNS} rows={held} keyOf={({ id }) => id} />
      <footer>
        <p>
          Earlier records of their partitions may still be on the disks of these nodes. Start the
          nodes, and delivery continues in order.
        </p>
      </footer>
    </section>
  );
}
