/** Schemas of the options that a job has beside those of a pipeline. */
import * as z from "zod";
import { JOB_LIMITS, MIB, PIPELINE_LIMITS } from "../../base/mod.ts";
import { expectation } from "../../base/config/mod.ts";
import { formatDuration } from "../aliases/mod.ts";
import { checkCron, checkTimeZone, JOB_DEFAULTS, type JobSettings } from "../job/mod.ts";
import { pipelineId } from "./pipeline_id.ts";
import { duration, integer } from "./values.ts";

const checked = (check: (text: string) => string | undefined): z.ZodString =>
  z.string().superRefine((text, context) => {
    const message = check(text);
    if (message !== undefined) context.addIssue({ code: "custom", message });
  });

const MEMORY_RULE = `must be a size such as 512MiB or 2GiB, at least ${
  JOB_LIMITS.minMemoryBytes / MIB
}MiB`;

/** NaN for another text. */
function parseMemory(text: string): number {
  const [, count, unit] = /^(\d{1,7}(?:\.\d+)?) ?([MG])i?B?$/.exec(text) ?? [];
  return Math.round(Number(count) * (unit === "G" ? 1024 : 1)) * MIB;
}

const memory = z.string({ error: MEMORY_RULE })
  .refine((text) => parseMemory(text) >= JOB_LIMITS.minMemoryBytes, {
    error: ({ input }) => expectation(MEMORY_RULE, input),
    abort: true,
  })
  .transform(parseMemory);

const schedule = z.strictObject({
  cron: checked(checkCron).describe("Minute, hour, day, month and weekday, as in crontab"),
  timeZone: checked(checkTimeZone).default("UTC").describe("IANA name, such as Europe/Berlin"),
}, { error: 'must be a map such as { cron: "0 2 * * *", timeZone: Europe/Berlin }' });

const upstream = z.strictObject({
  job: z.string().min(1).describe("Name of the job"),
  allowDeadLetters: z.boolean().default(false).describe(
    "Whether its dead letters hold nothing back",
  ),
});

const alerts = z.strictObject({
  late: duration(PIPELINE_LIMITS.alertMs).optional().describe(
    "Time after a slot by which its run must have ended",
  ),
});

export const JOB_SHAPE = {
  schedule: schedule.optional().describe("When the job runs"),
  after: z.array(
    z.union([z.string().min(1), upstream], {
      error: "must be the name of a job, or { job: NAME, allowDeadLetters: true }",
    }),
  ).max(JOB_LIMITS.upstreamJobs).default([]).describe("Jobs that must succeed first"),
  retries: integer(JOB_LIMITS.retries).default(JOB_DEFAULTS.retries).describe(
    "Further attempts after a failed one",
  ),
  backoff: duration(JOB_LIMITS.backoffMs).prefault(formatDuration(JOB_DEFAULTS.backoffMs)).describe(
    "Delay before the first retry of a run",
  ),
  timeout: duration(JOB_LIMITS.timeoutMs).refine((ms) => ms > 0, { error: "must be above 0s" })
    .prefault(formatDuration(JOB_DEFAULTS.timeoutMs)).describe("Longest time of one attempt"),
  memory: memory.prefault(`${JOB_DEFAULTS.memoryBytes / MIB}MiB`).describe(
    "Limit of the process of a run",
  ),
  continue: z.boolean().optional().describe(
    "Whether a run continues where the last one ended; by default the steps decide",
  ),
  alerts: alerts.optional().describe("Limits beyond which the job has a problem"),
} as const;

export const JOB_KEYS: readonly string[] = [JOB_SHAPE, schedule.shape, alerts.shape].flatMap(
  Object.keys,
);

/** A name in `after` without a slash is in the namespace of its job. */
export function toJobSettings(
  spec: z.output<z.ZodObject<typeof JOB_SHAPE>>,
  namespace: string,
): JobSettings {
  const after = spec.after.map((it) => {
    const { job, allowDeadLetters = false } = typeof it === "string" ? { job: it } : it;
    const [name = "", otherNamespace = namespace] = job.split("/").reverse();
    return { jobId: pipelineId(name, otherNamespace), allowsDeadLetters: allowDeadLetters };
  });
  return {
    schedule: spec.schedule,
    after,
    retries: spec.retries,
    backoffMs: spec.backoff,
    timeoutMs: spec.timeout,
    memoryBytes: spec.memory,
    lateMs: spec.alerts?.late ?? 0,
    continues: spec.continue,
  };
}
