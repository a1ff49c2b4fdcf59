/** Rows as JSON lines. */

export type Row = { readonly id: number | string; readonly [column: string]: unknown };

export function formatRows(rows: readonly Row[]): string {
  return rows.map((row) => `${JSON.stringify(row)}\n`).join("");
}

/** Sorts by `id`, since the order between files is not kept. */
export function parseRows(text: string): Row[] {
  const rows: Row[] = text.split("\n").filter((line) => line !== "").map((line) =>
    JSON.parse(line)
  );
  return rows.sort((left, right) => Number(left.id) - Number(right.id));
}

export function parseIds(text: string): number[] {
  return parseRows(text).map(({ id }) => Number(id));
}
