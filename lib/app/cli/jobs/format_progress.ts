import type { Millis } from "../../../base/mod.ts";
import type { JobProgress } from "../../jobs/mod.ts";

/** For example `12.0 MB of 200.0 MB, 60000 records, 30000/s, 31 s left`. */
export function formatProgress(
  { readBytes, totalBytes, finishedRecords, share }: JobProgress,
  elapsedMs: Millis,
): string {
  const total = totalBytes === undefined ? "" : ` of ${megabytes(totalBytes)}`;
  return [
    readBytes > 0 && `${megabytes(readBytes)}${total}`,
    `${finishedRecords} records`,
    `${Math.round(finishedRecords * 1_000 / elapsedMs)}/s`,
    share && `${formatSeconds(elapsedMs * (1 - share) / share / 1_000)} left`,
  ].filter(Boolean).join(", ");
}

function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

function formatSeconds(seconds: number): string {
  return seconds < 120 ? `${Math.ceil(seconds)} s` : `${Math.round(seconds / 60)} min`;
}
