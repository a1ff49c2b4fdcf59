/** A run as `run job` and `describe job` print it. */
import { formatRunDuration, formatRunStatus } from "../../../api/table/mod.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";
import { formatFields } from "../output/fields.ts";
import { formatTable } from "../output/table.ts";
import type { LoggedRun } from "./job_client.ts";

/** The log, and then one line with the result. */
export function formatResult(run: LoggedRun): string {
  const { job_id, number, period, node_id, attempts, error } = run;
  const details = [
    period?.text,
    attempts > 0 && formatRecords(run),
    formatRunDuration(run),
    node_id !== null && `node ${node_id}`,
    attempts > 1 && formatCount(attempts, "attempt"),
  ].filter(Boolean).join("; ");
  const result = `job ${job_id}, run ${number}: ${run.status}${details && ` (${details})`}`;
  const isLogged = error !== "" && run.log.includes(error);
  return [run.log.trimEnd(), escapeControlCharacters(result), isLogged ? "" : error]
    .filter(Boolean).join("\n");
}

/** Returns the sections of `describe job`. */
export function formatRun(run: LoggedRun): string[] {
  const fields = formatFields([
    ["Run", String(run.number)],
    ["Status", formatRunStatus(run)],
    ["Reason", run.skipped ? "a later slot has run in its place" : ""],
    ["Trigger", run.is_from_start ? `${run.trigger}, from the start` : run.trigger],
    [run.period ? "Period" : "Slot", run.period?.text ?? (run.slot ? run.subject : "")],
    ["Started", run.started_at ?? ""],
    ["Duration", formatRunDuration(run)],
    ["Node", String(run.node_id ?? "")],
    ["Attempts", String(run.attempts || "")],
    ["Records", run.attempts === 0 ? "" : formatRecords(run)],
    ["Error", run.error],
  ]);
  const tables = formatTable(
    ["TABLE", "ACTION", "ROWS", "DEAD", "CURSOR"],
    run.tables.map((it) => [it.name, it.action, String(it.rows), String(it.dead), it.cursor]),
    "",
  );
  const log = run.log && `Log:\n${run.log.trimEnd().replaceAll(/^/gm, "  ")}`;
  return [fields, tables, log].filter(Boolean);
}

function formatRecords({ status, finished, delivered, filtered, dead }: LoggedRun): string {
  if (status === "running") return `${finished} so far`;
  return `${delivered} delivered, ${filtered} filtered, ${dead} dead`;
}
