/**
 * The default of a row of `pg_attribute` as SQL, or an empty string. `pg_get_expr` locks its table, and in a
 * condition of the subquery it can run for all tables.
 */
export const COLUMN_DEFAULT =
  "coalesce((select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = attrelid and adnum = attnum), '')";
