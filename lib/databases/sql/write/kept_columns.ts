/** A null in place of a flattened object names none of its columns, so an update by key keeps their old values. */
import type { StepStatus } from "../../../steps/step.ts";
import type { Row, Rows } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";

/** A field of the record, and a column that it lacks and whose name starts with that field. */
type Parent = { readonly field: string; readonly column: string };

const SEPARATOR = /[^\p{L}\p{N}]/gu;

/** Counts such rows, as after a miss of a `lookup`. Call it once the rows of a sink with a key have their results. */
export function countKeptColumns<C extends Column>(
  { rows, results }: Rows,
  findTable: (name: string) => TableShape<C> | undefined,
  status: StepStatus,
): void {
  // The rows of a mirror alternate between tables.
  const byTable = new Map<string, { readonly row: Row; readonly parents: readonly Parent[] }>();
  let example: Parent | undefined;
  let count = 0;
  for (const row of rows) {
    if (row?.op !== "upsert" || row.shape?.isPartial) continue;
    let known = byTable.get(row.table);
    if (known === undefined || !row.isLike(known.row)) {
      known = { row, parents: findParents(row, findTable(row.table)) };
      byTable.set(row.table, known);
    }
    const { parents } = known;
    if (parents.length === 0 || results[row.index]?.kind !== "done") continue;
    const parent = parents.find(({ field }) => row.object.get(field) === "null");
    if (parent !== undefined) count++;
    example ??= parent;
  }
  if (example === undefined) return;
  const text =
    `written with null in "${example.field}" and no field "${example.column}", so a row with ` +
    "the same key keeps the old value of that column; to clear it, give the record that field with null";
  status.report({
    kind: "count",
    code: "target_differs",
    key: "kept columns",
    count,
    unit: "record",
    text,
  });
}

function findParents<C extends Column>(row: Row, table: TableShape<C> | undefined): Parent[] {
  if (table === undefined || table.key.length === 0) return [];
  const given = table.fieldsOf(row);
  const names = new Set(row.names);
  return table.columns.filter((it) => !given.has(it) && !it.isGenerated).flatMap((column) => {
    const starts = column.name.matchAll(SEPARATOR).map(({ index }) => column.name.slice(0, index));
    const field = starts.find((it) => names.has(it));
    // Two columns of the user, such as `email` and `email_checked`, are independent.
    const isNested = field !== undefined && (table.isCreated(column) || !table.find(field));
    return isNested ? [{ field, column: column.name }] : [];
  });
}
