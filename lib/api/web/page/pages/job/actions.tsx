import type { JSX } from "preact";
import type { Job } from "../../../../http/api/contract.ts";
import { hasEnded } from "../../components/runs.tsx";
import { addressOf, go } from "../../state/address.ts";
import { backfill, cancel, pause, remove, resume, runNow } from "../../state/job_actions.ts";
import { canChange } from "../../state/session.ts";
import { AskButton } from "../pipeline/actions.tsx";

export function JobActions({ job }: { readonly job: Job }): JSX.Element | null {
  if (!canChange.value) return null;
  const { job_id: id, last_run: run } = job;
  const isBusy = job.backfill !== null || (run !== null && !hasEnded(run));
  return (
    <div class="row push">
      {isBusy
        ? (
          <AskButton
            label={job.backfill === null ? "Cancel run…" : "Cancel backfill…"}
            class="risk"
            action={cancel(job)}
          />
        )
        : <AskButton label="Run now…" class="main" action={runNow(job, false)} />}
      {!isBusy && job.continues && <AskButton label="Run from start…" action={runNow(job, true)} />}
      {job.uses_period && job.backfill === null && (
        <AskButton label="Backfill…" action={backfill(job)} />
      )}
      {job.is_paused
        ? <AskButton label="Resume…" action={resume(job)} />
        : <AskButton label="Pause…" action={pause(job)} />}
      <a class="btn" href={addressOf(["apply"], { job: id })}>Edit</a>
      <AskButton label="Delete…" class="risk" action={remove(job, () => go(addressOf(["jobs"])))} />
    </div>
  );
}
