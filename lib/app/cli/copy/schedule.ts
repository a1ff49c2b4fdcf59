/** What `--schedule` means for a copy: it prints a job, whose second run must work too. */
import { checkCron, checkTimeZone, type Schedule } from "../../../model/job/mod.ts";
import type { Origin } from "../../../steps/mod.ts";
import type { Invocation } from "../command.ts";
import { UsageError } from "../errors.ts";
import type { CopyRequest } from "./request.ts";

type Flags = Invocation["flagValues"];

/** Throws UsageError. */
export function parseSchedule(flags: Flags): Schedule | undefined {
  const cron = flags.get("schedule")?.at(-1);
  const timeZone = flags.get("time-zone")?.at(-1);
  if (cron === undefined) {
    if (timeZone === undefined) return undefined;
    throw new UsageError("--time-zone: needs --schedule");
  }
  if (!flags.has("print")) {
    throw new UsageError("--schedule: needs --print; apply the job that it prints to a node");
  }
  const cronError = checkCron(cron);
  if (cronError !== undefined) throw new UsageError(`--schedule: ${cronError}`);
  const zoneError = timeZone && checkTimeZone(timeZone);
  if (zoneError) throw new UsageError(`--time-zone: ${zoneError}`);
  return { cron, timeZone: timeZone || "UTC" };
}

/** Whether the job continues, as a copy with `--data-dir` does. */
export function continuesOnSchedule(origin: Origin, flags: Flags): boolean {
  if (flags.has("data-dir")) return true;
  if (origin.kind === "database") return flags.has("cursor");
  const replaces = flags.has("sync") || flags.has("replace") ||
    flags.get("write")?.some((it) => /^replace(Where)?=/.test(it));
  return !replaces && origin.readWholeAs === undefined;
}

/** Throws UsageError if the second run would find the rows of the first, and refuse them. */
export function checkRepeatable(origin: Origin, { existing, write }: CopyRequest): void {
  if (existing.kind !== "refuse" || write.replace || write.replaceWhere) return;
  const others = origin.kind === "database" ? "--sync, --cursor COLUMN, " : "";
  throw new UsageError(
    `--schedule: the second run would find the data of the first; add ${others}--key COLUMNS or --replace`,
  );
}
