import type { JSX } from "preact";
import type { Job, Run } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { type Column, List } from "../../components/list.tsx";
import { addressOfRun, hasEnded, RunBadge, RunGrid, RunLegend } from "../../components/runs.tsx";
import { formatCount, formatDuration, plural } from "../../format.ts";

const LISTED_RUNS = 10;

const COLUMNS: readonly Column<Run>[] = [
  {
    title: "Run",
    cell: ({ job_id, number }) => (
      <a class="open" href={addressOfRun(job_id, number)}>Run {number}</a>
    ),
  },
  { title: "Status", cell: (run) => <RunBadge run={run} /> },
  { title: "Slot or period", isWide: true, isMuted: true, cell: ({ subject }) => subject },
  {
    title: "Duration",
    label: "Duration",
    isNumber: true,
    isNil: ({ duration_ms: ms }) => ms === 0,
    cell: ({ duration_ms: ms }) => ms > 0 && formatDuration(ms),
  },
  {
    title: "Rows",
    label: "Rows",
    isNumber: true,
    isNil: ({ attempts }) => attempts === 0,
    cell: (run) => run.attempts > 0 && formatCount(hasEnded(run) ? run.delivered : run.finished),
  },
];

type Props = { readonly job: Job; readonly selected: number };

export function HistoryPanel({ job, selected }: Props): JSX.Element {
  const { data } = useLive("GET /api/runs", { name: job.job_id, limit: LISTED_RUNS });
  const droppedCount = (job.recent_runs[0]?.number ?? 1) - 1;
  const notes = [
    data?.next && `The list has the last ${LISTED_RUNS} runs; the grid also opens the others.`,
    droppedCount > 0 && `The history has dropped ${plural(droppedCount, "older run")}.`,
  ].filter(Boolean);
  return (
    <section class="panel" aria-labelledby="history">
      <header>
        <h2 id="history">History</h2>
      </header>
      <div class="body">
        <RunGrid job={job} selected={selected} />
        <RunLegend />
      </div>
      <List
        labelledBy="history"
        columns={COLUMNS}
        rows={data?.runs ?? []}
        keyOf={({ number }) => String(number)}
        isCurrent={({ number }) => number === selected}
      />
      {notes.length > 0 && <footer class="muted">{notes.join(" ")}</footer>}
    </section>
  );
}
