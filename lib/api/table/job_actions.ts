import * as z from "zod";
import { operate } from "../../base/auth/mod.ts";
import type { CancelJobResponse__Output } from "../../../proto/gen/conveyor_etl/job/CancelJobResponse.ts";
import { count, message, queryCount } from "./fields.ts";
import { required, toTimestamp } from "./format.ts";
import { JOB_SCHEMAS, toPeriodData } from "./job_schemas.ts";
import { operation } from "./operation.ts";

const permission = operate<{ readonly job_id: string }>(({ job_id }) => [job_id]);

const REVISION_RULE = "Fail if the job has another `revision` by now";

const job = () => z.object({ id: z.string() });
const seenRevision = () => job().extend({ revision: count.optional().describe(REVISION_RULE) });
const seenJob = () =>
  seenRevision().extend({
    last_run: z.uint32().optional().describe("Fail if the last run has another number; 0 for none"),
  });
const result = () => z.object({ job_id: z.string(), message });
const pauseResult = () => result().extend({ is_changed: z.boolean() });

const text = ({ message }: { readonly message: string }): string => message;

export const JOB_ACTIONS = [
  operation("jobs", "RunJob", {
    summary: "Open a run of a job now; does not wait for it",
    permission,
    route: "POST /api/jobs/{id}/run",
    input: () =>
      seenJob().extend({
        from_start: z.boolean().optional().describe("Forget where the last run ended"),
      }),
    output: () => result().extend({ number: count, period: JOB_SCHEMAS.period().nullable() }),
    run: async ({ id: job_id, from_start = false, ...seen }, call) => {
      const { number, period } = await call({ job_id, from_start, ...toExpectations(seen) });
      const message = `run ${number} of job ${job_id} requested${period ? `: ${period.text}` : ""}`;
      return { job_id, message, number, period: period && toPeriodData(period) };
    },
  }),
  operation("jobs", "BackfillJob", {
    summary: "Run the periods of a range in order; does not wait for them",
    permission,
    route: "POST /api/jobs/{id}/backfill",
    input: () =>
      seenJob().extend({
        from: z.string().describe("A date or a time; by default in the time zone of the job"),
        to: z.string().describe("The same; a period that starts then is not included"),
      }),
    output: () =>
      result().extend({
        range: JOB_SCHEMAS.period(),
        last_run: count.describe("The runs of the backfill have higher numbers"),
      }),
    run: async ({ id: job_id, from, to, ...seen }, call) => {
      const response = await call({ job_id, from, to, ...toExpectations(seen) });
      const range = toPeriodData(required(response.range));
      const message = `backfill of job ${job_id} requested: ${range.text}`;
      return { job_id, message, range, last_run: response.last_run };
    },
  }),
  operation("jobs", "CancelJob", {
    summary: "End the run and the backfill of a job",
    permission,
    route: "POST /api/jobs/{id}/cancel",
    input: () =>
      job().extend({
        number: z.uint32().optional().describe("A later run is cancelled only within a backfill"),
        only_run: z.boolean().optional().describe("Fail if the job has a backfill by now"),
        backfill: JOB_SCHEMAS.period().optional().describe(
          "Fail if the job has another one by now",
        ),
      }),
    output: () => result().extend({ number: count.nullable().describe("The cancelled run") }),
    run: async ({ id: job_id, number, only_run = false, backfill }, call) => {
      const response = await call({
        job_id,
        only_run,
        ...number !== undefined && { number },
        ...backfill &&
          {
            expected_backfill: {
              start: toTimestamp(backfill.start),
              end: toTimestamp(backfill.end),
            },
          },
      });
      return { job_id, message: describeCancel(job_id, response), number: response.number || null };
    },
    command: {
      kind: "action",
      words: ["cancel", "job"],
      arguments: { id: "ID" },
      flags: { number: "if-run" },
      description: "What the run has committed stays. The schedule continues.",
      examples: [["Stop the current run", "cancel job payments"]],
      text,
    },
  }),
  operation("jobs", "PauseJob", {
    summary: "Pause the schedule of a job",
    permission,
    route: "POST /api/jobs/{id}/pause",
    input: seenRevision,
    output: pauseResult,
    run: async ({ id: job_id, revision }, call) => {
      const { changed } = await call({ job_id, ...toExpectations({ revision }) });
      const message = `job ${job_id} ${changed ? "paused" : "is paused already"}`;
      return { job_id, message, is_changed: changed };
    },
    command: {
      kind: "action",
      words: ["pause", "job"],
      arguments: { id: "ID" },
      flags: { revision: "if-revision" },
      description: "A paused job starts no run by itself. A run that has started ends as usual.",
      examples: [["Stop the schedule of a job", "pause job payments"]],
      text,
    },
  }),
  operation("jobs", "ResumeJob", {
    summary: "Resume the schedule of a job",
    permission,
    route: "POST /api/jobs/{id}/resume",
    input: seenRevision,
    output: pauseResult,
    run: async ({ id: job_id, revision }, call) => {
      const { changed } = await call({ job_id, ...toExpectations({ revision }) });
      const message = `job ${job_id} ${changed ? "resumed" : "is not paused"}`;
      return { job_id, message, is_changed: changed };
    },
    command: {
      kind: "action",
      words: ["resume", "job"],
      arguments: { id: "ID" },
      flags: { revision: "if-revision" },
      examples: [["Continue the schedule of a job", "resume job payments"]],
      text,
    },
  }),
  operation("jobs", "DeleteJob", {
    summary: "Delete a job with its history, state and dead letters",
    permission,
    route: "DELETE /api/jobs/{id}",
    input: () =>
      job().extend({
        revision: queryCount.describe(REVISION_RULE),
        dead_letters: queryCount.pipe(z.uint32().optional()).describe(
          "Fail if the job has more by now",
        ),
      }),
    output: result,
    run: async ({ id: job_id, revision, dead_letters }, call) => {
      const letters = dead_letters !== undefined && { expected_dead_letters: dead_letters };
      await call({ job_id, ...toExpectations({ revision }), ...letters });
      return { job_id, message: `job ${job_id} deleted` };
    },
    command: {
      kind: "action",
      words: ["delete", "job"],
      arguments: { id: "ID" },
      flags: { revision: "if-revision" },
      examples: [["Delete a job with its history, state and dead letters", "delete job payments"]],
      text,
    },
  }),
] as const;

function toExpectations(
  { revision, last_run }: { revision?: number | undefined; last_run?: number | undefined },
): { expected_revision?: number; expected_last_run?: number } {
  return {
    ...revision !== undefined && { expected_revision: revision },
    ...last_run !== undefined && { expected_last_run: last_run },
  };
}

function describeCancel(
  jobId: string,
  { number, cancelling, had_backfill }: CancelJobResponse__Output,
): string {
  const ofRun = `run ${number} ${cancelling ? "is being cancelled" : "cancelled"}`;
  const parts = [had_backfill && "backfill cancelled", number > 0 && ofRun].filter(Boolean);
  return `job ${jobId}: ${parts.join(", ") || "its run has ended before it was cancelled"}`;
}
