import type { JSX } from "preact";
import type { PartitionOffset } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Time } from "../../components/basics.tsx";
import { type Column, List } from "../../components/list.tsx";
import { canChange } from "../../state/session.ts";
import { Paged, pageOf } from "./paged.tsx";
import { RESET } from "./reset.tsx";

export function OffsetsPanel({ name }: { readonly name: string }): JSX.Element {
  const live = useLive("GET /api/offsets", { name: name || undefined, ...pageOf("offsets") });
  const empty = name === "" ? "No source has committed an offset." : `No offset matches “${name}”.`;
  return (
    <section class="panel" aria-labelledby="offsets">
      <header>
        <h2 id="offsets">Offsets</h2>
        <span class="muted">After a restart, a source continues after its committed offset.</span>
      </header>
      <Paged list="offsets" live={live} empty={live.data?.offsets.length === 0 && empty}>
        {({ offsets }) => (
          <List
            labelledBy="offsets"
            columns={columnsFor(offsets)}
            rows={offsets}
            keyOf={({ source_id, partition }) => `${source_id}/${partition}`}
          />
        )}
      </Paged>
    </section>
  );
}

const COLUMNS: readonly Column<PartitionOffset>[] = [
  {
    title: "Partition",
    cell: ({ source_id: source, partition }) => <b>{source}/{partition}</b>,
  },
  {
    title: "Committed offset",
    label: "Committed offset",
    isNumber: true,
    cell: ({ offset }) => offset,
  },
  {
    title: "Committed at",
    label: "at",
    isNumber: true,
    cell: ({ committed_at: at }) => at !== null && <Time at={at} precision="seconds" />,
  },
  {
    title: "Owner",
    label: "Owner",
    isNumber: true,
    cell: ({ node_id: node }) => node !== null && `Node ${node}`,
  },
  {
    title: "Held by",
    label: "Held by",
    cell: ({ held_by: nodes }) => nodes.length > 0 && `Node ${nodes.join(", ")}`,
  },
];

/** Only a commit of a client can have a time. */
function columnsFor(offsets: readonly PartitionOffset[]): Column<PartitionOffset>[] {
  const hasTimes = offsets.some(({ committed_at }) => committed_at !== null);
  const shown = COLUMNS.filter(({ title }) => hasTimes || title !== "Committed at");
  return canChange.value ? [...shown, RESET] : shown;
}
