import type { JSX } from "preact";
import type { Job, Output } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Time } from "../../components/basics.tsx";
import { Bones, type Column, List } from "../../components/list.tsx";
import { LiveNotice } from "../../components/live_notice.tsx";
import { ProblemNotices } from "../../components/problems.tsx";
import { RunBadge, RunGrid, RunLegend } from "../../components/runs.tsx";
import { formatCount, plural } from "../../format.ts";
import { addressOf, query } from "../../state/address.ts";
import { canChange } from "../../state/session.ts";
import { hasNextSlot, NextSlot, Schedule } from "./schedule.tsx";

const SHOWN_RUNS = 12;

const COLUMNS: readonly Column<Job>[] = [
  {
    title: "Name",
    cell: ({ job_id: id }) => <a class="open" href={addressOf(["jobs", id])}>{id}</a>,
  },
  {
    title: "Last run",
    cell: ({ last_run: run }) =>
      run === null ? <span class="muted">None</span> : (
        <>
          <RunBadge run={run} />
          {run.started_at !== null && (
            <small>
              <Time at={run.started_at} />
            </small>
          )}
        </>
      ),
  },
  { title: "Schedule", cell: (job) => <Schedule job={job} /> },
  {
    title: "Next slot",
    label: "Next",
    isNil: (job) => !hasNextSlot(job),
    cell: (job) => <NextSlot job={job} />,
  },
  {
    title: "Waits for",
    label: "Waits for",
    isWide: true,
    isNil: ({ waits_for }) => waits_for === "",
    cell: ({ waits_for }) => waits_for,
  },
  {
    title: `Last ${SHOWN_RUNS} runs`,
    isWide: true,
    cell: (job) => (
      <>
        <RunGrid job={job} />
        {job.backfill !== null && <small>Backfill: {job.backfill.text}</small>}
      </>
    ),
  },
];

export function JobsPage(): JSX.Element {
  const after = query.value.get("after") ?? undefined;
  const live = useLive("GET /api/jobs", { after, recent_runs: SHOWN_RUNS });
  const { problems = [] } = useLive("GET /api/problems", {}).data ?? {};
  const { data, error } = live;
  return (
    <>
      <div class="row">
        <h1>Jobs</h1>
        {canChange.value && (
          <a class="btn main push" href={addressOf(["apply"], { new: "job" })}>New job</a>
        )}
      </div>
      <LiveNotice live={live} subject="The jobs" />
      <ProblemNotices problems={problems.filter(({ is_of_job }) => is_of_job)} />
      {(data !== undefined || error === undefined) && (
        <section class="panel" aria-labelledby="all">
          <header>
            <h2 id="all">{data === undefined ? "All jobs" : plural(data.total, "job")}</h2>
            <RunLegend />
          </header>
          {data === undefined ? <Bones count={6} /> : <Rows page={data} />}
        </section>
      )}
    </>
  );
}

function Rows({ page }: { readonly page: Output<"GET /api/jobs"> }): JSX.Element {
  const { jobs, next, total } = page;
  if (total === 0) {
    return (
      <p class="body">
        <span>
          A job runs a copy, a sync or a query on a schedule. See{" "}
          <a href={addressOf(["manual", "jobs"])} target="_blank">Scheduled jobs</a>.
        </span>
      </p>
    );
  }
  return (
    <>
      <List labelledBy="all" columns={COLUMNS} rows={jobs} keyOf={({ job_id }) => job_id} />
      {jobs.length < total && (
        <footer>
          <span class="muted">
            {formatCount(jobs.length)} of {formatCount(total)} are shown, by name.
          </span>
          {query.value.has("after") && <a class="btn" href={addressOf(["jobs"])}>First page</a>}
          {next !== null && (
            <a class="btn" href={addressOf(["jobs"], { after: next })}>Next page</a>
          )}
        </footer>
      )}
    </>
  );
}
