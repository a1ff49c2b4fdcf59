/** Converts the settings of a job between the model and the wire. */
import { type FieldError, JOB_LIMITS, PIPELINE_LIMITS } from "../../../base/mod.ts";
import {
  checkCron,
  checkTimeZone,
  JOB_DEFAULTS,
  type JobSettings,
} from "../../../model/job/mod.ts";
import type {
  JobSettings as WireSettings,
  JobSettings__Output,
} from "../../../../proto/gen/conveyor_etl/job/JobSettings.ts";
import { checkCount, checkId, checkName, RequestErrors } from "../rpc/validation.ts";

const PATH = "config.settings";

export function toWireSettings(settings: JobSettings): WireSettings {
  const { schedule, after, continues } = settings;
  return {
    schedule: schedule ? { cron: schedule.cron, time_zone: schedule.timeZone } : null,
    after: after.map((it) => ({ job_id: it.jobId, allow_dead_letters: it.allowsDeadLetters })),
    retries: settings.retries,
    backoff_ms: settings.backoffMs,
    timeout_ms: settings.timeoutMs,
    memory_bytes: settings.memoryBytes,
    late_ms: settings.lateMs,
    ...continues !== undefined && { continues },
  };
}

export function fromWireSettings(given: JobSettings__Output | null): JobSettings {
  if (given === null) return JOB_DEFAULTS;
  const { schedule, after } = given;
  return {
    schedule: schedule ? { cron: schedule.cron, timeZone: schedule.time_zone || "UTC" } : undefined,
    after: after.map((it) => ({ jobId: it.job_id, allowsDeadLetters: it.allow_dead_letters })),
    retries: given.retries ?? JOB_DEFAULTS.retries,
    backoffMs: Number(given.backoff_ms ?? JOB_DEFAULTS.backoffMs),
    timeoutMs: Number(given.timeout_ms ?? JOB_DEFAULTS.timeoutMs),
    memoryBytes: Number(given.memory_bytes ?? JOB_DEFAULTS.memoryBytes),
    lateMs: Number(given.late_ms),
    continues: given.continues,
  };
}

/** Checks the limits that the schema of a manifest has, since a client need not use one. */
export function validateSettings(settings: JobSettings): readonly FieldError[] {
  const errors = new RequestErrors();
  const { schedule, after } = settings;
  if (schedule !== undefined) {
    checkText(errors, "schedule.cron", schedule.cron, checkCron);
    checkText(errors, "schedule.time_zone", schedule.timeZone, checkTimeZone);
  }
  if (checkCount(errors, `${PATH}.after`, after.length, JOB_LIMITS.upstreamJobs)) {
    after.forEach(({ jobId }, i) => checkId(errors, `${PATH}.after[${i}].job_id`, jobId));
  }
  const ranges = [
    ["retries", settings.retries, 0, JOB_LIMITS.retries],
    ["backoff_ms", settings.backoffMs, 0, JOB_LIMITS.backoffMs],
    ["timeout_ms", settings.timeoutMs, 1, JOB_LIMITS.timeoutMs],
    ["memory_bytes", settings.memoryBytes, JOB_LIMITS.minMemoryBytes, Number.MAX_SAFE_INTEGER],
    ["late_ms", settings.lateMs, 0, PIPELINE_LIMITS.alertMs],
  ] as const;
  for (const [name, value, min, max] of ranges) {
    if (value >= min && value <= max) continue;
    errors.add(`${PATH}.${name}`, `must be ${min} to ${max}, got ${value}`);
  }
  return errors.list;
}

/** A text that is too long is not parsed. */
function checkText(
  errors: RequestErrors,
  name: string,
  text: string,
  check: (text: string) => string | undefined,
): void {
  const errorCount = errors.list.length;
  checkName(errors, `${PATH}.${name}`, text);
  const message = errors.list.length === errorCount ? check(text) : undefined;
  if (message !== undefined) errors.add(`${PATH}.${name}`, message);
}
