/** The lines that say what a job with a list of loads does with each file or table. */
import type { LoadResult } from "../../../loads/mod.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";

/** `areTables`: a cursor does not show whether a table has changed. */
export function formatLoads(loads: readonly LoadResult[] = [], areTables = true): string[] {
  const lines = loads.filter(({ action }) => action !== "equal")
    .map((it) => `${escapeControlCharacters(it.name)}: ${describe(it, areTables)}`);
  const equalCount = loads.length - lines.length;
  if (equalCount === 0) return lines;
  const tables = formatCount(equalCount, lines.length > 0 ? "other table" : "table");
  return [...lines, `${tables} ${equalCount === 1 ? "is" : "are"} equal`];
}

function describe(load: LoadResult, isTable: boolean): string {
  const { action, rows, dead, added, changed, deleted } = load;
  const counts = added !== undefined && `${added} added, ${changed} changed, ${deleted} deleted`;
  if (action === "synced") return String(counts);
  if (action === "unchanged" && isTable) return "no new rows";
  const hasRows = rows !== undefined && (rows > 0 || !["unchanged", "failed"].includes(action));
  const parts = [
    action,
    hasRows && formatCount(rows, "row"),
    dead && `${dead} dead`,
    !counts && deleted && `deletes ${formatCount(deleted, "old row")}`,
  ];
  return parts.filter(Boolean).join(", ") + (counts ? ` (${counts})` : "");
}
