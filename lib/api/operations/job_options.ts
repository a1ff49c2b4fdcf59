/** The settings of a job in the words of its manifest. */
import { MIB } from "../../base/mod.ts";
import { formatDuration } from "../../model/aliases/mod.ts";
import { JOB_DEFAULTS, type JobSettings } from "../../model/job/mod.ts";
import { DEFAULT_NAMESPACE } from "../../model/manifest/mod.ts";

/** Has every option; that of a default is undefined unless `withDefaults` is set. */
export function toJobOptions(
  jobId: string,
  settings: JobSettings,
  withDefaults: boolean,
): Readonly<Record<string, unknown>> {
  const { schedule, after, lateMs, continues } = settings;
  const option = (
    key: "retries" | "backoffMs" | "timeoutMs" | "memoryBytes",
    format: (value: number) => unknown,
  ): unknown =>
    withDefaults || settings[key] !== JOB_DEFAULTS[key] ? format(settings[key]) : undefined;
  const upstreams = after.map(({ jobId: upstreamId, allowsDeadLetters }) => {
    const job = nameFrom(jobId, upstreamId);
    return allowsDeadLetters ? { job, allowDeadLetters: true } : job;
  });
  return {
    schedule,
    after: upstreams.length === 0 ? undefined : upstreams,
    retries: option("retries", Number),
    backoff: option("backoffMs", formatDuration),
    timeout: option("timeoutMs", formatDuration),
    memory: option("memoryBytes", formatMemory),
    continue: continues,
    alerts: lateMs === 0 ? undefined : { late: formatDuration(lateMs) },
  };
}

/** A name without a slash is in the namespace of the job that has the `after`. */
function nameFrom(jobId: string, upstreamId: string): string {
  const needsNamespace = jobId.includes("/") && !upstreamId.includes("/");
  return needsNamespace ? `${DEFAULT_NAMESPACE}/${upstreamId}` : upstreamId;
}

function formatMemory(bytes: number): string {
  const mebibytes = bytes / MIB;
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}GiB` : `${mebibytes}MiB`;
}
