import type { CodeDeclaration } from "./effect.ts";

/** The problems of scheduled jobs. */
export const JOB_CODES = {
  job_incorrect: {
    effect: "loss",
    meaning: "A run of a job has finished, but records are lost, changed or repeated.",
    remedy: "read its log with `describe job`, correct the target, then run `dismiss`",
    quotesNoRecord: true,
  },
  job_run_failed: {
    effect: "stalled",
    meaning: "The last run of a job has failed, after its retries.",
    remedy: "read its log with `describe job`, correct the cause, then `run job`",
    quotesNoRecord: true,
  },
  job_periods_missing: {
    effect: "stalled",
    meaning: "Periods of a job have no run that has succeeded, so the target lacks their rows.",
    remedy: "run them again with `run job NAME --from … --to …`, or accept that with `dismiss`",
    quotesNoRecord: true,
  },
  job_late: {
    effect: "stalled",
    meaning: "A run of a job cannot start, or has not ended within `alerts.late`.",
    remedy: "`get jobs` shows what it waits for",
    quotesNoRecord: true,
  },
} as const satisfies Record<string, CodeDeclaration>;
