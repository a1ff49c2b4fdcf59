/** The lines that say what a job with a list of loads does with each file or table. */
import type { LoadResult } from "../../../steps/mod.ts";
import { escapeControlCharacters, formatCount } from "../output/format.ts";

export function formatLoads(loads: readonly LoadResult[] = []): string[] {
  return loads.map(({ name, action, rows, dead }) => {
    const hasRows = rows !== undefined && (rows > 0 || !["unchanged", "failed"].includes(action));
    const parts = [action, hasRows && formatCount(rows, "row"), dead && `${dead} dead`];
    return `${escapeControlCharacters(name)}: ${parts.filter(Boolean).join(", ")}`;
  });
}
