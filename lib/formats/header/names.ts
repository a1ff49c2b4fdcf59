/** The names of columns, from the rows of a header. */

/** Unique names for all columns: `column_3` for one without a name, `x_2` for the second `x`. */
export function nameColumns(header: readonly string[]): string[] {
  const given = header.map((name) => name.trim());
  const taken = new Set(given);
  const used = new Set<string>();
  const nextNumbers = new Map<string, number>();
  return given.map((name, i) => {
    const base = name || `column_${i + 1}`;
    let unique = base;
    let n = nextNumbers.get(base) ?? 2;
    while (used.has(unique) || (unique !== name && taken.has(unique))) unique = `${base}_${n++}`;
    nextNumbers.set(base, n);
    used.add(unique);
    return unique;
  });
}

/** Joins the cells of each column. The name of a group extends to the right, as in merged cells. */
export function joinHeaderRows(rows: readonly (readonly string[])[]): readonly string[] {
  if (rows.length <= 1) return rows[0] ?? [];
  const width = Math.max(...rows.map((row) => row.length));
  let left: readonly string[] = [];
  return Array.from({ length: width }, (_, i) => {
    const parts = rows.map((row) => row[i]?.trim() ?? "");
    const start = parts.findIndex((part) => part !== "");
    left = parts.map((part, level) => level < start ? left[level] ?? "" : part);
    return left.filter((part) => part !== "").join(" ");
  });
}

/** Whether a first row is the header of the option `columns`. That can name one column more. */
export function matchColumns(
  columns: readonly string[],
  row: readonly string[],
): "header" | "partly" | "data" {
  const countSame = (names: readonly string[]): number =>
    names.filter((name, i) => name.toLowerCase() === row[i]?.trim().toLowerCase()).length;
  const count = countSame(columns);
  const isOneShort = row.length > 0 && row.length === columns.length - 1 &&
    Math.max(count, countSame(columns.slice(1))) === row.length;
  if (count === columns.length || isOneShort) return "header";
  return count > 0 ? "partly" : "data";
}
