/** Jobs and runs in the tables of commands. */
import { formatAge } from "../../base/mod.ts";
import type { JobData, RunData } from "./job_schemas.ts";

type RunSummary = Omit<RunData, "tables">;
type Columns<Item> = Readonly<Record<string, (item: Item) => string>>;

/** `describe job` has the whole text. */
const CELL_LENGTH = 80;

export const JOB_COLUMNS: Columns<JobData> = {
  JOB: (it) => it.job_id,
  SCHEDULE: formatSchedule,
  "NEXT SLOT": formatNextSlot,
  "LAST RUN": ({ last_run: run }) => run ? `${run.number} ${formatRunStatus(run)}` : "",
  "STARTED AT": ({ last_run: run }) => withoutFraction(run?.started_at ?? ""),
  "WAITS FOR": (it) => it.waits_for,
  BACKFILL: (it) => it.backfill?.text ?? "",
};

export const RUN_COLUMNS: Columns<RunData> = {
  JOB: (it) => it.job_id,
  RUN: (it) => String(it.number),
  "SLOT OR PERIOD": (it) => it.subject,
  STATUS: formatRunStatus,
  "STARTED AT": (it) => withoutFraction(it.started_at ?? ""),
  DURATION: formatRunDuration,
  NODE: (it) => String(it.node_id ?? ""),
  ATTEMPTS: (it) => String(it.attempts || ""),
  ROWS: formatRows,
  CURSOR: (it) => toCell(formatCursors(it)),
  ERROR: (it) => it.skipped ? "a later slot has run in its place" : toCell(it.error),
};

export function formatSchedule({ schedule, after }: JobData): string {
  const names = after.map(({ job_id }) => job_id).join(", ");
  const parts = [schedule && `${schedule.cron} ${schedule.time_zone}`, names && `after ${names}`];
  return parts.filter(Boolean).join(", ") || "manual";
}

export function formatNextSlot({ is_enabled, is_paused, next_slot }: JobData): string {
  if (!is_enabled) return "disabled";
  return is_paused ? "paused" : next_slot ?? "";
}

export function formatRunStatus({ status, is_cancelling, share }: RunSummary): string {
  if (is_cancelling) return "cancelling";
  return status === "running" && share !== null ? `running ${Math.floor(share * 100)}%` : status;
}

export function formatRunDuration({ duration_ms: ms }: RunSummary): string {
  if (ms === 0) return "";
  return ms < 10_000 ? `${(ms / 1_000).toFixed(1)}s` : formatAge(ms);
}

function formatRows({ status, attempts, finished, delivered, dead }: RunSummary): string {
  if (attempts === 0) return "";
  if (status === "running") return String(finished);
  return dead > 0 ? `${delivered}, ${dead} dead` : String(delivered);
}

function formatCursors({ tables }: RunData): string {
  const found = tables.filter(({ cursor }) => cursor !== "");
  return found.map(({ name, cursor }) => found.length > 1 ? `${name}: ${cursor}` : cursor)
    .join(", ");
}

function withoutFraction(time: string): string {
  return time.replace(/\.\d+Z$/, "Z");
}

function toCell(text: string): string {
  const [line = ""] = text.split("\n");
  return line.length > CELL_LENGTH ? `${line.slice(0, CELL_LENGTH - 1).toWellFormed()}…` : line;
}
