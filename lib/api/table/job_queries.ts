import * as z from "zod";
import { allow, READERS } from "../../base/auth/mod.ts";
import { count, next, page } from "./fields.ts";
import { required } from "./format.ts";
import { JOB_COLUMNS, RUN_COLUMNS } from "./job_columns.ts";
import { JOB_SCHEMAS, toJobData, toRunData } from "./job_schemas.ts";
import { operation } from "./operation.ts";

type OfJob = { readonly job_id: string };

const readOne = allow<OfJob>(READERS, ({ job_id }) => [job_id]);
/** Without a job, a limited token sees its own. */
const readAll = allow<OfJob>(READERS, ({ job_id }) => job_id ? [job_id] : []);

const selection = () =>
  z.object({ name: z.string().optional().describe("The id of one job"), ...page });

export const JOB_QUERIES = [
  operation("jobs", "ListJobs", {
    summary: "List jobs with their next slot and last run",
    permission: readAll,
    route: "GET /api/jobs",
    input: () =>
      selection().extend({
        recent_runs: z.coerce.number().int().min(0).max(100).optional()
          .describe("Entries of `recent_runs` per job; none by default"),
      }),
    output: () =>
      z.object({ jobs: z.array(JOB_SCHEMAS.job()), next, total: count.describe("On all pages") }),
    run: async ({ name = "", after = "", limit = 0, recent_runs = 0 }, call) => {
      const { jobs, next, total } = await call({ job_id: name, after, limit, recent_runs });
      return { jobs: jobs.map(toJobData), next: next || null, total };
    },
    command: {
      kind: "list",
      words: ["get", "jobs"],
      description: "schedule, next slot and last run of each job",
      columns: JOB_COLUMNS,
    },
  }),
  operation("jobs", "GetJob", {
    summary: "Get a job with the status of each run in its history",
    permission: readOne,
    route: "GET /api/jobs/{id}",
    isWatchable: true,
    input: () => z.object({ id: z.string() }),
    output: JOB_SCHEMAS.job,
    run: async ({ id }, call) => toJobData(required((await call({ job_id: id })).status)),
  }),
  operation("jobs", "ListRuns", {
    summary: "List runs without their logs, the newest first",
    permission: readAll,
    route: "GET /api/runs",
    input: selection,
    output: () => z.object({ runs: z.array(JOB_SCHEMAS.run()), next }),
    run: async ({ name = "", after = "", limit = 0 }, call) => {
      const { runs, next } = await call({ job_id: name, after, limit });
      return { runs: runs.map(toRunData), next: next || null };
    },
    command: {
      kind: "list",
      words: ["get", "runs"],
      description: "runs of jobs, the newest first",
      columns: RUN_COLUMNS,
    },
  }),
  operation("jobs", "GetRun", {
    summary: "Get a run with its tables and its log",
    permission: readOne,
    route: "GET /api/jobs/{id}/runs/{number}",
    isWatchable: true,
    input: () => z.object({ id: z.string(), number: z.coerce.number().pipe(z.uint32()) }),
    output: () => JOB_SCHEMAS.run().extend({ log: z.string() }),
    run: async ({ id, number }, call) => {
      const { run, log } = await call({ job_id: id, number });
      return { ...toRunData(required(run)), log };
    },
  }),
] as const;
