/** Entries of the form `TABLE.COLUMN` in the options of a step that hides data. Pure. */
import type { HiddenNames } from "./capabilities/hides.ts";
import { matchesPattern } from "./names.ts";

type Metadata = ReadonlyMap<string, string>;

/**
 * Returns the column, or the path into one, that an entry names in the table with this metadata. The table can have a
 * schema and be a pattern, in any letter case. `*` also matches records without a table.
 */
export function columnIn(entry: string, metadata: Metadata): string | undefined {
  const table = (metadata.get("table") ?? "").toLowerCase();
  const qualified = `${metadata.get("schema")}.${table}`.toLowerCase();
  for (let dot = entry.lastIndexOf("."); dot > 0; dot = entry.lastIndexOf(".", dot - 1)) {
    const pattern = entry.slice(0, dot).toLowerCase();
    const hasSchema = pattern.includes(".") && metadata.has("schema");
    if (matchesPattern(pattern, table) || (hasSchema && matchesPattern(pattern, qualified))) {
      return entry.slice(dot + 1);
    }
  }
  return undefined;
}

export function columnsIn(entries: readonly string[], metadata: Metadata): string[] {
  return entries.flatMap((entry) => columnIn(entry, metadata) ?? []);
}

/** Returns the paths that a step hides in the records of a table. */
export function pathsOf({ fields, columns }: HiddenNames, metadata: Metadata): string[] {
  return [...fields, ...columnsIn(columns, metadata)];
}

/** Whether an entry applies to any table that has the column, as `*.email` does. */
export function isForAnyTable(entry: string): boolean {
  return entry.slice(0, entry.lastIndexOf(".")).includes("*");
}

/** Returns the names that are `path` or start it: the exact ones, or else those in another letter case. */
export function findStarts(names: readonly string[], path: string): string[] {
  const starts = (name: string, text: string): boolean => `${text}.`.startsWith(`${name}.`);
  const exact = names.filter((name) => starts(name, path));
  if (exact.length > 0) return exact;
  return names.filter((name) => starts(name.toLowerCase(), path.toLowerCase()));
}

/** Returns the columns that are neither hidden by a path nor match an entry of `clear`. */
export function findUnlisted(
  columns: readonly string[],
  hidden: readonly string[],
  clear: readonly string[],
): string[] {
  const listed = new Set(hidden.flatMap((path) => findStarts(columns, path)));
  return columns.filter((name) =>
    !listed.has(name) && !clear.some((it) => matchesPattern(it.toLowerCase(), name.toLowerCase()))
  );
}
