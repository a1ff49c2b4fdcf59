import type { JSX } from "preact";
import type { Watermark } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { type Column, List } from "../../components/list.tsx";
import { Paged, pageOf } from "./paged.tsx";

export function WatermarksPanel({ name }: { readonly name: string }): JSX.Element {
  const live = useLive("GET /api/watermarks", { name: name || undefined, ...pageOf("watermarks") });
  const empty = name === ""
    ? "No source has reported a watermark."
    : `No watermark matches “${name}”.`;
  return (
    <section class="panel" aria-labelledby="watermarks">
      <header>
        <h2 id="watermarks">Watermarks</h2>
        <span class="muted">A source is complete up to its lowest watermark.</span>
      </header>
      <Paged list="watermarks" live={live} empty={live.data?.watermarks.length === 0 && empty}>
        {({ watermarks }) => (
          <List
            labelledBy="watermarks"
            columns={COLUMNS}
            rows={watermarks}
            keyOf={({ source_id, partition }) => `${source_id}/${partition}`}
          />
        )}
      </Paged>
    </section>
  );
}

const COLUMNS: readonly Column<Watermark>[] = [
  {
    title: "Partition",
    cell: ({ source_id, partition, is_lowest }) => (
      <>
        <b>{source_id}/{partition}</b>
        {is_lowest && <small>Lowest of its source</small>}
      </>
    ),
  },
  { title: "Position", label: "Position", isNumber: true, cell: ({ position }) => position },
  { title: "Event time", label: "Event time", isNumber: true, cell: ({ timestamp }) => timestamp },
];
