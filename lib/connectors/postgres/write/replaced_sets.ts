/** The tables that a statement on the replaced ones reaches. */

/**
 * Starts a statement whose `$1` has the names of the tables, as JSON. `own`: each by its `position` in that list,
 * with its partitions and child tables. `replaced`: these without the child tables.
 * `reached`: all, and the tables behind views.
 */
export const WITH_REPLACED = `with recursive named as (
    select position::int - 1 as position, to_regclass(name)::oid as id
    from jsonb_array_elements_text($1::jsonb) with ordinality list (name, position) where to_regclass(name) is not null),
  own as (select * from named union select position, inhrelid from own join pg_inherits on inhparent = id),
  replaced as (select id from named union select relid::oid from named, pg_partition_tree(id)),
  reached as (select id from named union select next.id from reached, lateral (
    select inhrelid as id from pg_inherits where inhparent = reached.id
    union all select refobjid from pg_rewrite r join pg_depend on classid = 'pg_rewrite'::regclass and objid = r.oid
      where ev_class = reached.id and ev_type = '1' and refclassid = 'pg_class'::regclass) next)`;

/** A condition for the foreign key `k`. Before PostgreSQL 18 the catalog lacks the column. */
export const IS_ENFORCED =
  "k.contype = 'f' and to_jsonb(k) ->> 'conenforced' is distinct from 'false'";
