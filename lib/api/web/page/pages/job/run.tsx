import type { JSX } from "preact";
import { COMMANDS } from "../../../../http/api/commands.ts";
import type { Job, Run } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Command, Notice, Stat, Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { LiveNotice } from "../../components/live_notice.tsx";
import { addressOfRun, RunBadge } from "../../components/runs.tsx";
import { formatCount, formatDuration, plural } from "../../format.ts";

const TABLE_COLUMNS: readonly Column<Run["tables"][number]>[] = [
  { title: "Table or file", cell: ({ name }) => <b>{name}</b> },
  { title: "Action", cell: ({ action }) => action },
  { title: "Rows", label: "Rows", isNumber: true, cell: ({ rows }) => formatCount(rows) },
  {
    title: "Dead",
    label: "Dead",
    isNumber: true,
    isNil: ({ dead }) => dead === 0,
    cell: ({ dead }) => formatCount(dead),
  },
  {
    title: "Cursor",
    label: "Cursor",
    isWide: true,
    isNil: ({ cursor }) => cursor === "",
    cell: ({ cursor }) => <code>{cursor}</code>,
  },
];

type Props = { readonly job: Job; readonly number: number };

export function RunPanel({ job: { job_id: id, last_run: last }, number }: Props): JSX.Element {
  const live = useLive("GET /api/jobs/{id}/runs/{number}", { id, number });
  const { data: run, error } = live;
  return (
    <section class="panel run" aria-labelledby="run">
      <header>
        <h2 id="run">
          <a href={addressOfRun(id, number)}>Run {number}</a>
        </h2>
        {run !== undefined && (
          <>
            <span role="status">
              <RunBadge run={run} />
            </span>
            <span class="muted">{run.subject}</span>
          </>
        )}
        {last !== null && last.number > number && (
          <span class="muted push">The last run is {last.number}.</span>
        )}
      </header>
      {run === undefined && error === undefined && <Bones count={3} />}
      <div class="body">
        <LiveNotice live={live} subject={`Run ${number}`} />
        {run !== undefined && <Outcome run={run} />}
      </div>
      {run !== undefined && run.tables.length > 0 && (
        <List
          labelledBy="run"
          columns={TABLE_COLUMNS}
          rows={run.tables}
          keyOf={({ name }) => name}
        />
      )}
      {run !== undefined && run.log !== "" && (
        <div class="body">
          <h3 id="log">Log</h3>
          {/* It scrolls, so the keyboard must reach it. */}
          <pre class="log" role="region" aria-labelledby="log" tabIndex={0}>{run.log}</pre>
        </div>
      )}
      <footer class="desk">
        <Command command={COMMANDS.getRun({ id, number })} />
      </footer>
    </section>
  );
}

function Outcome({ run }: { readonly run: Run }): JSX.Element {
  const { status, started_at, node_id, attempts, share, error } = run;
  if (run.skipped !== null) return <p>A later slot has run in its place.</p>;
  if (started_at === null) return <p>It has not started.</p>;
  const isOfEarlierAttempt = status === "waiting" || status === "running";
  return (
    <>
      {error !== "" && (
        <Notice state="blocked" title={isOfEarlierAttempt ? "An attempt has failed" : "Error"}>
          <span class="lines">{error}</span>
        </Notice>
      )}
      {status === "running"
        ? (
          <div class="row">
            <progress aria-label="Progress" {...share !== null && { value: share }} />
            {plural(run.finished, "record")} so far
          </div>
        )
        : (
          <dl class="stats">
            <Stat name="Delivered">{formatCount(run.delivered)}</Stat>
            <Stat name="Filtered">{formatCount(run.filtered)}</Stat>
            <Stat name="Dead">{formatCount(run.dead)}</Stat>
          </dl>
        )}
      <p class="muted">
        Attempt {attempts} started on node {node_id} at <Time at={started_at} precision="seconds" />
        {run.duration_ms > 0 && `; ${formatDuration(run.duration_ms)}`}. Trigger: {run.trigger}
        {run.is_from_start && ", from the start"}.
      </p>
    </>
  );
}
