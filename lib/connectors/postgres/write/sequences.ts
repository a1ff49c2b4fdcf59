import {
  findUnset,
  isNamedAfter,
  UNSET_COUNTER,
} from "../../../databases/cutover/plan/unowned_sequences.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { Counter } from "../../../databases/sql/dialect.ts";
import type { Query } from "../connection/database.ts";
import { COLUMN_DEFAULT } from "./column_default.ts";

/** The rising sequences of identity columns and of defaults. */
const SEQUENCES = `
  select attname as column, seqrelid::regclass::text as sequence
  from pg_attribute a join pg_sequence on seqincrement > 0 and (
    seqrelid = pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass or
    ${COLUMN_DEFAULT} = format('nextval(%L::regclass)', seqrelid::regclass))
  where attrelid = to_regclass($1) and attnum > 0 and not attisdropped
    and atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)`;

/** The rising sequences that neither a column, a default nor an extension has. */
const UNOWNED = `
  select c.oid::regclass::text as sequence, relnamespace::text as schema, relname as name,
    case when has_sequence_privilege(seqrelid, 'select, usage') then pg_sequence_last_value(seqrelid) is not null
      else true end as "isUsed"
  from pg_sequence join pg_class c on c.oid = seqrelid where seqincrement > 0 and relpersistence <> 't'
    and not exists (select from pg_depend where classid = c.tableoid and objid = c.oid and deptype in ('a', 'i', 'e'))
    and not exists (select from pg_depend
      where refclassid = c.tableoid and refobjid = c.oid and classid = 'pg_attrdef'::regclass)`;

const INTEGER_COLUMNS = `
  select relnamespace::text as schema, relname as name, attname as column
  from json_array_elements_text($1) listed join pg_class c on c.oid = to_regclass(listed)
    join pg_attribute on attrelid = c.oid
  where attnum > 0 and not attisdropped and atttypid in ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)`;

type Found = { readonly column: string; readonly sequence: string };
type Placed = { readonly schema: string; readonly name: string };

/** Returns the sequences without an owner that are named after a column of the tables, and those that stay unset. */
async function matchUnowned(
  query: Query,
  tables: readonly string[],
): Promise<{ readonly matched: Found[]; readonly unset: string[] }> {
  const sequences = await query<Placed & { sequence: string; isUsed: boolean }>(UNOWNED);
  if (sequences.length === 0) return { matched: [], unset: [] };
  const columns = await query<Placed & { column: string }>(INTEGER_COLUMNS, [
    JSON.stringify(tables.map(quoteTable)),
  ]);
  const all = sequences.map((it) => ({
    ...it,
    column: columns.find((table) => isNamedAfter(it, table, table.column))?.column,
  }));
  return {
    matched: all.flatMap(({ sequence, column }) =>
      column === undefined ? [] : { sequence, column }
    ),
    unset: findUnset(all.filter((it) => it.column === undefined), columns).map((it) => it.sequence),
  };
}

/** See `Connection.findUnsetCounters`. */
export async function findUnsetSequences(
  query: Query,
  tables: readonly string[],
): Promise<string[]> {
  const { unset } = await matchUnowned(query, tables);
  return unset.map((name) => `sequence ${name} is not set: ${UNSET_COUNTER}`);
}

/** So that the next ordinary insert gets a free id. No sequence goes back. */
export async function advanceSequences(
  query: Query,
  table: string,
  counter: Counter | undefined,
): Promise<void> {
  const owned = await query<Found>(SEQUENCES, [quoteTable(table)]);
  const { matched } = await matchUnowned(query, [table]);
  for (const { column, sequence } of [...owned, ...matched]) {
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
