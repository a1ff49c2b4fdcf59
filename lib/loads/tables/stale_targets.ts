/** Finds the targets of a sync that no table of the source fills any more. */
import { type ListedTarget, matchesPattern } from "../../steps/mod.ts";
import type { Selection } from "../../databases/changes/selection.ts";

/** `unclaimed` got no rows in this run. `others`: the tables that have failed, or have a cursor. */
export function findStale(
  unclaimed: readonly ListedTarget[],
  { tables = [], exclude = [] }: Selection,
  others: readonly string[],
): string[] {
  const isStale = ({ table }: ListedTarget): boolean => {
    if (table === undefined) return true;
    // The name of a target can lack the schema, and have another letter case.
    const matches = (entry: string): boolean =>
      matchesPattern(entry.toLowerCase().replace(/^[^.]*\./, ""), table.toLowerCase());
    return tables.some(matches) && !exclude.some(matches) && !others.some(matches);
  };
  return unclaimed.filter(isStale).map(({ name }) => name).sort();
}
