/** A flattened object replaces all its columns, but its record names only those for which it has a field. */
import { FLATTENED, JsonObject, quoteString } from "../../../model/record/mod.ts";
import type { Row } from "../rows.ts";
import type { Column, TableShape } from "../table_shape.ts";

/** A column that a row lacks. With `field`, it is cleared only if that is null or an empty object. */
type Lacking = { readonly column: string; readonly field?: string };

/** Gives each row null for the columns that an update by key would otherwise keep. */
export function withClearedColumns<C extends Column>(
  rows: readonly Row[],
  tables: ReadonlyMap<string, TableShape<C>>,
): readonly Row[] {
  if (!rows.some(({ shape }) => shape?.[FLATTENED])) return rows;
  // The rows of a mirror alternate between tables.
  const byTable = new Map<string, { readonly row: Row; readonly lacking: readonly Lacking[] }>();
  return rows.map((row) => {
    let known = byTable.get(row.table);
    if (known === undefined || !row.isLike(known.row)) {
      known = { row, lacking: findLacking(row, tables.get(row.table) as TableShape<C>) };
      byTable.set(row.table, known);
    }
    const cleared = known.lacking.filter(({ field }) =>
      field === undefined || isEmpty(row.object.get(field))
    );
    return cleared.length === 0 ? row : withNulls(row, cleared);
  });
}

function findLacking<C extends Column>(row: Row, table: TableShape<C>): Lacking[] {
  const note = row.shape?.[FLATTENED];
  if (note === undefined || row.op !== "upsert" || table.key.length === 0) return [];
  const { separator, objects } = note;
  const given = table.fieldsOf(row);
  const { names } = row;
  const open = table.columns.filter((it) => !given.has(it) && !it.isGenerated && !it.isNotNull);
  return open.flatMap(({ name: column }): Lacking | [] => {
    const isIn = (field: string): boolean =>
      column.toLowerCase().startsWith((field + separator).toLowerCase());
    const hasFields = (object: string): boolean =>
      names.some((it) => it.startsWith(object + separator));
    if (objects.values().some((it) => isIn(it) && hasFields(it))) return { column };
    // Two columns such as `email` and `email_checked` are independent.
    const field = names.find((it) => isIn(it) && (objects.has(it) || table.find(it) === undefined));
    return field === undefined ? [] : { column, field };
  });
}

function isEmpty(json: string | undefined): boolean {
  return json === "null" || /^\{\s*\}$/.test(json ?? "");
}

function withNulls(row: Row, cleared: readonly Lacking[]): Row {
  const { names, values } = row.object;
  const fields = names.map((name, i) => `${quoteString(name)}:${values[i]}`)
    .concat(cleared.map(({ column }) => `${quoteString(column)}:null`));
  return row.withFields(JsonObject.parse(`{${fields.join()}}`) as JsonObject);
}
