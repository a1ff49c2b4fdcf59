/** Actions on a job. Each names what the page has shown, and reports the words of the node. */
import { COMMANDS } from "../../../http/api/commands.ts";
import type { Job } from "../../../http/api/contract.ts";
import { call } from "../api/client.ts";
import { plural } from "../format.ts";
import type { Action } from "./actions.ts";

export function runNow(job: Job, isFromStart: boolean): Action {
  const { job_id: id, uses_period } = job;
  const subject = uses_period ? "It runs its last complete period." : "It runs once.";
  return {
    title: isFromStart ? `Run ${id} from the start?` : `Run ${id} now?`,
    text: isFromStart
      ? "It forgets where the last run ended, and reads everything again. A sink without a key " +
        "can get rows twice."
      : `${subject} It does not wait for other jobs.`,
    button: `Run ${id}`,
    isRisk: isFromStart,
    command: () => COMMANDS.runJob({ ...seenOf(job), from_start: isFromStart }),
    run: () =>
      call("POST /api/jobs/{id}/run", { ...seenOf(job), from_start: isFromStart }).then(messageOf),
  };
}

export function backfill(job: Job): Action {
  const { job_id: id, schedule } = job;
  const field = { value: "", pattern: ".+" };
  return {
    title: `Backfill ${id}?`,
    text: "It runs each period that starts in this range, in order. Enter a date or a time in " +
      `${schedule?.time_zone}, such as 2026-03-01 or 2026-03-01T14:00.`,
    button: `Backfill ${id}`,
    fields: [{ ...field, label: "From" }, { ...field, label: "To (not included)" }],
    command: (from, to) =>
      COMMANDS.backfillJob({ ...seenOf(job), from: from || "FROM", to: to || "TO" }),
    run: (from = "", to = "") =>
      call("POST /api/jobs/{id}/backfill", { ...seenOf(job), from: from.trim(), to: to.trim() })
        .then(messageOf),
  };
}

export function cancel({ job_id: id, last_run: run, backfill }: Job): Action {
  const subject = backfill === null ? `run ${run?.number} of ${id}` : `the backfill of ${id}`;
  const rest = backfill === null ? "" : `The periods from ${backfill.text} stay unfinished. `;
  return {
    title: `Cancel ${subject}?`,
    text: `${rest}What is committed stays, and the schedule continues.`,
    button: `Cancel ${subject}`,
    dismissal: "Keep it",
    isRisk: true,
    command: () => COMMANDS.cancelJob({ id, number: run?.number ?? 0 }),
    run: () =>
      call("POST /api/jobs/{id}/cancel", {
        id,
        number: run?.number ?? 0,
        only_run: backfill === null,
        backfill: backfill ?? undefined,
      }).then(messageOf),
  };
}

export function pause({ job_id: id, revision }: Job): Action {
  return {
    title: `Pause ${id}?`,
    text: "Its schedule stops, and the jobs after it wait. A run that has started ends as usual.",
    button: `Pause ${id}`,
    command: () => COMMANDS.pauseJob({ id, revision }),
    run: () => call("POST /api/jobs/{id}/pause", { id, revision }).then(messageOf),
  };
}

export function resume({ job_id: id, revision, uses_period }: Job): Action {
  return {
    title: `Resume ${id}?`,
    text: uses_period
      ? "It runs once for each period that it has missed."
      : "If it has missed slots, it runs once now.",
    button: `Resume ${id}`,
    command: () => COMMANDS.resumeJob({ id, revision }),
    run: () => call("POST /api/jobs/{id}/resume", { id, revision }).then(messageOf),
  };
}

/** The loss of a run that has not ended yet stays. */
export function dismiss({ job_id: id, recent_runs: runs }: Job): Action {
  const upTo = runs.findLast(({ status }) => status !== "waiting" && status !== "running")?.number;
  return {
    title: `Dismiss the loss of ${id}?`,
    text: "The problem ends. No record is read again.",
    button: `Dismiss the loss of ${id}`,
    isRisk: true,
    command: () => COMMANDS.dismissNotices({ id }),
    run: () => call("POST /api/pipelines/{id}/dismiss", { id, up_to: upTo ?? 0 }).then(messageOf),
  };
}

export function remove({ job_id: id, revision, dead_letters }: Job, onDone: () => void): Action {
  const letters = dead_letters === 0 ? "" : `, with ${plural(dead_letters, "dead letter")}`;
  return {
    title: `Delete ${id}?`,
    text: `Its manifest, history and state are deleted${letters}. What it has written stays.`,
    button: `Delete ${id}`,
    isRisk: true,
    command: () => COMMANDS.deleteJob({ id, revision }),
    run: async () => {
      const { message } = await call("DELETE /api/jobs/{id}", { id, revision, dead_letters });
      onDone();
      return message;
    },
  };
}

function seenOf(job: Job): { id: string; revision: number; last_run: number } {
  return { id: job.job_id, revision: job.revision, last_run: job.last_run?.number ?? 0 };
}

function messageOf({ message }: { readonly message: string }): string {
  return message;
}
