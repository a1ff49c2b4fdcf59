import type { JSX } from "preact";
import type { Job } from "../../../../http/api/contract.ts";
import { useLive } from "../../api/live.ts";
import { Notice } from "../../components/basics.tsx";
import { Bones } from "../../components/list.tsx";
import { LiveNotice } from "../../components/live_notice.tsx";
import { ProblemNotices } from "../../components/problems.tsx";
import { formatCount } from "../../format.ts";
import { addressOf, path } from "../../state/address.ts";
import { dismiss } from "../../state/job_actions.ts";
import { canChange } from "../../state/session.ts";
import { hasNextSlot, NextSlot, Schedule } from "../jobs/schedule.tsx";
import { AskButton } from "../pipeline/actions.tsx";
import { JobActions } from "./actions.tsx";
import { HistoryPanel } from "./history.tsx";
import { RunPanel } from "./run.tsx";

type Props = { readonly job: Job };

/** `/jobs/ID` shows the last run, and `/jobs/ID/runs/N` stays with one. */
export function JobPage(): JSX.Element {
  const [, id = "", , chosen] = path.value;
  const live = useLive("GET /api/jobs/{id}", { id });
  const { data: job, error } = live;
  const number = chosen === undefined ? job?.last_run?.number : Number(chosen);
  return (
    <>
      <div class="row">
        <h1>
          <a href={addressOf(["jobs"])}>Jobs /</a> {id}
        </h1>
        {job !== undefined && <JobActions job={job} />}
      </div>
      <LiveNotice live={live} subject={id} />
      {job === undefined && error === undefined && (
        <section class="panel">
          <Bones count={4} />
        </section>
      )}
      {job !== undefined && (
        <>
          <Problems job={job} />
          <Overview job={job} />
          {number !== undefined && (
            <div class="split runs-and-run">
              <HistoryPanel job={job} selected={number} />
              <RunPanel job={job} number={number} />
            </div>
          )}
        </>
      )}
    </>
  );
}

function Problems({ job }: Props): JSX.Element {
  const { problems: all = [] } = useLive("GET /api/problems", {}).data ?? {};
  const problems = all.filter(({ pipeline }) => pipeline === job.job_id);
  const hasLoss = problems.some(({ code }) => code === "job_incorrect");
  return (
    <>
      <ProblemNotices problems={problems} />
      {hasLoss && canChange.value && (
        <div class="row">
          <AskButton label="Dismiss the loss…" action={dismiss(job)} />
        </div>
      )}
      {job.waits_for !== "" && <Notice state="held" title={`It waits for ${job.waits_for}`} />}
    </>
  );
}

function Overview({ job }: Props): JSX.Element {
  const { job_id: id, version, backfill, dead_letters: deadCount, last_run: run } = job;
  return (
    <section class="panel" aria-labelledby="schedule">
      <header>
        <h2 id="schedule">Schedule</h2>
        <span class="muted">version {version}{run === null && ", has not run yet"}</span>
      </header>
      <div class="body">
        <dl class="facts">
          <div>
            <dt>Runs</dt>
            <dd>
              <Schedule job={job} />
            </dd>
          </div>
          {hasNextSlot(job) && (
            <div>
              <dt>Next slot</dt>
              <dd>
                <NextSlot job={job} />
              </dd>
            </div>
          )}
          {backfill !== null && (
            <div>
              <dt>Unfinished backfill</dt>
              <dd>{backfill.text}</dd>
            </div>
          )}
          <div>
            <dt>Dead letters</dt>
            <dd>
              {deadCount === 0 ? "None" : (
                <a href={addressOf(["dead-letters"], { pipeline: id })}>
                  Show {formatCount(deadCount)}
                </a>
              )}
            </dd>
          </div>
        </dl>
      </div>
    </section>
  );
}
