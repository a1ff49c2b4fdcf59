import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { Counter } from "../../../databases/sql/dialect.ts";
import type { Query } from "../connection/database.ts";

/** The rising sequences of identity columns and of defaults. */
const SEQUENCES = `
  select attname as column, seqrelid::regclass::text as sequence
  from pg_attribute a join pg_sequence on seqincrement > 0 and (
    seqrelid = pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass or exists (
      select from pg_attrdef d where adrelid = attrelid and adnum = attnum
        and pg_get_expr(adbin, adrelid) = format('nextval(%L::regclass)', seqrelid::regclass)))
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped
    and atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)`;

/** So that the next ordinary insert gets a free id. No sequence goes back. */
export async function advanceSequences(
  query: Query,
  table: string,
  counter: Counter | undefined,
): Promise<void> {
  type Found = { readonly column: string; readonly sequence: string };
  for (const { column, sequence } of await query<Found>(SEQUENCES, [quoteTable(table)])) {
    const lastId = counter?.field.toLowerCase() === column.toLowerCase() ? counter.lastId : "null";
    await query(
      `select setval($1, highest) from ${sequence},
        (select greatest(max(${quoteName(column)}), ${lastId}) as highest from ${
        quoteTable(table)
      }) ids
        where highest > last_value or (highest = last_value and not is_called)`,
      [sequence],
    );
  }
}
