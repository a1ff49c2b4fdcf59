/** The rules of `cutover` and `copy` for sequences that no column owns. Some frameworks call these themselves. */

export const UNSET_COUNTER =
  "the source has no counter for it; if it makes the ids of copied rows, run `setval`";

type Placed = { readonly schema: string; readonly name: string };

/** Whether a sequence has the name that PostgreSQL would give one of this column. */
export function isNamedAfter(sequence: Placed, table: Placed, column: string): boolean {
  return sequence.schema === table.schema &&
    sequence.name.toLowerCase() === `${table.name}_${column}_seq`.toLowerCase();
}

/** Returns the sequences beside the tables that have never been called or set. */
export function findUnset<S extends Placed & { readonly isUsed: boolean }>(
  unmatched: readonly S[],
  tables: readonly Placed[],
): S[] {
  const schemas = new Set(tables.map(({ schema }) => schema));
  return unmatched.filter((it) => !it.isUsed && schemas.has(it.schema));
}
