import type { JSX } from "preact";
import type { Watermark } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Bones, type Column, List } from "../../components/list.tsx";

const SHOWN = 200;

export function WatermarksPanel({ name }: { readonly name: string }): JSX.Element {
  const { data, error } = useLive("GET /api/watermarks", { name: name || undefined, limit: SHOWN });
  return (
    <section class="panel" aria-labelledby="watermarks">
      <header>
        <h2 id="watermarks">Watermarks</h2>
        <span class="muted">A source is complete up to its lowest watermark.</span>
      </header>
      {data === undefined
        ? error === undefined ? <Bones count={3} /> : <p class="body">{error}</p>
        : data.watermarks.length === 0
        ? (
          <p class="body muted">
            {name === ""
              ? "No source has reported a watermark."
              : `No watermark matches “${name}”.`}
          </p>
        )
        : (
          <List
            labelledBy="watermarks"
            columns={COLUMNS}
            rows={data.watermarks}
            keyOf={({ source_id, partition }) => `${source_id}/${partition}`}
          />
        )}
      {data?.next && (
        <footer class="muted">
          There are more: <code>get watermarks</code> lists all.
        </footer>
      )}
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
