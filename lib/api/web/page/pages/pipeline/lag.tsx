import type { JSX } from "preact";
import type { Pipeline } from "../../../../http/api/contract.ts";
import { type Column, List } from "../../components/list.tsx";
import { formatBytes, formatDuration, plural } from "../../format.ts";

type Row = { readonly stage: string; readonly name: string; readonly amount: string };

const COLUMNS: readonly Column<Row>[] = [
  { title: "Source", cell: ({ stage }) => stage },
  { title: "Input", cell: ({ name }) => name },
  { title: "Lag", cell: ({ amount }) => amount, isNumber: true },
];

/** What waits for the sources in the systems that they read. */
export function LagPanel({ pipeline }: { readonly pipeline: Pipeline }): JSX.Element | null {
  const rows = pipeline.stages.flatMap((
    { id: stage, lag, retained_bytes: bytes, log_lag: log },
  ): Row[] => [
    ...lag.map(({ name, records }) => ({ stage, name, amount: plural(records, "record") })),
    ...(log
      ? [{ stage, name: "Log", amount: `${formatDuration(log.ms)}, ${formatBytes(log.bytes)}` }]
      : []),
    ...(bytes > 0 ? [{ stage, name: "Retained WAL", amount: formatBytes(bytes) }] : []),
  ]);
  if (rows.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="lag">
      <header>
        <h2 id="lag">Lag</h2>
        <span class="muted">What the other system keeps until it is delivered.</span>
      </header>
      <List
        labelledBy="lag"
        columns={COLUMNS}
        rows={rows}
        keyOf={({ stage, name }) => `${stage} ${name}`}
      />
    </section>
  );
}
