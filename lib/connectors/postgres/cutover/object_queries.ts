/** The queries that describe what a database has beside its tables. They run with an empty search path. */
import { FIRST_USER_OID, is, IS_USER_SCHEMA, needsOf, PARTS } from "./catalog_queries.ts";

function isInExtension(catalog: string, oid: string): string {
  return `exists (select from pg_depend where classid = ${catalog} and objid = ${oid} and deptype = 'e')`;
}

/** A dump and its restore can move the casts and parentheses of an expression. */
function digestOf(text: string): string {
  return `md5(regexp_replace(${text}, '::(character varying|text)([[][]])?|[()[:space:]]', '', 'g'))`;
}

function stateOf(enabled: string): string {
  return `case ${enabled} when 'D' then 'disabled' when 'R' then 'enabled for replicas'
    when 'A' then 'always enabled' else 'enabled' end`;
}

const DOMAIN =
  `format('create domain %s as %s', t.oid::regtype, format_type(typbasetype, typtypmod))
  || coalesce((select format(' collate %s.%I', collnamespace::regnamespace, collname) from pg_collation
    where oid = t.typcollation and collname <> 'default'), '')
  || coalesce(' default ' || pg_get_expr(typdefaultbin, 0), '') || case when typnotnull then ' not null' else '' end
  || coalesce((select string_agg(format(' constraint %I %s', conname, pg_get_constraintdef(oid)), '' order by conname)
    from pg_constraint where contypid = t.oid and contype = 'c' and convalidated), '')`;
const DOMAIN_PARTS = `(${is("pg_type", "t.oid")}) or (d.classid = 'pg_constraint'::regclass
  and d.objid in (select oid from pg_constraint where contypid = t.oid))`;

/** Expressions for `SchemaObject.body`, `query` and `state` of the object `o`. */
const BODY = `case catalog
  when 'pg_proc'::regclass then (select md5(concat_ws(' ', prosrc, prosecdef, provolatile, proisstrict, proconfig,
    pg_get_function_result(oid))) from pg_proc where oid = o.oid)
  when 'pg_class'::regclass then (select md5(string_agg(attname || ' ' || format_type(atttypid, null), ',' order by attnum))
    from pg_attribute where attrelid = o.oid and attnum > 0 and not attisdropped)
  when 'pg_trigger'::regclass then ${digestOf("pg_get_triggerdef(o.oid)")}
  when 'pg_policy'::regclass then (select ${
  digestOf(
    `concat_ws(';', polcmd, polpermissive, array(select unnest(polroles)::regrole::text order by 1),
    coalesce(pg_get_expr(polqual, polrelid), ''), pg_get_expr(polwithcheck, polrelid))`,
  )
} from pg_policy where oid = o.oid)
  when 'pg_type'::regclass then case typtype when 'd' then ${digestOf(DOMAIN)} end end`;
const QUERY = digestOf(`case catalog
  when 'pg_class'::regclass then pg_get_viewdef(o.oid)
  when 'pg_rewrite'::regclass then pg_get_ruledef(o.oid)
  when 'pg_proc'::regclass then (select pg_get_functiondef(oid) from pg_proc where oid = o.oid and prosrc = '') end`);
const STATE = `case catalog
  when 'pg_trigger'::regclass then (select ${
  stateOf("tgenabled")
} from pg_trigger where oid = o.oid)
  when 'pg_event_trigger'::regclass then (
    select ${stateOf("evtenabled")} from pg_event_trigger where oid = o.oid) end`;

/** The query skips the parts of extensions and of other objects. */
export const OBJECTS = `
  with objects (catalog, oid, topic) as (
    select tableoid, oid, case relkind when 'f' then 'tables' else 'views' end from pg_class where relkind in ('v', 'm', 'f')
    union all select tableoid, oid, 'types' from pg_type t where typtype in ('e', 'd', 'r', 'b')
      or (select relkind from pg_class where oid = typrelid) = 'c'
    union all select tableoid, oid, 'triggers' from pg_trigger where not tgisinternal and tgparentid = 0
    union all select tableoid, oid, 'triggers' from pg_rewrite where rulename <> '_RETURN'
    ${
  Object.entries({
    proc: "routines",
    policy: "policies",
    operator: "other objects",
    opclass: "other objects",
    collation: "other objects",
    ts_config: "other objects",
    cast: "other objects",
    statistic_ext: "statistics",
    event_trigger: "triggers",
  }).map(([it, topic]) => `union all select tableoid, oid, '${topic}' from pg_${it}`).join(" ")
})
  select found.type || ' ' || found.identity as id, topic, o.oid < ${FIRST_USER_OID} as "isImplied", nspname as schema,
    case when topic in ('views', 'routines', 'triggers') then (select object_names[cardinality(object_names)]
      from pg_identify_object_as_address(catalog, o.oid, 0)) end as name,
    case typtype when 'd' then ${DOMAIN} when 'e' then format('create type %s as enum', t.oid::regtype) end as statement,
    case when typtype = 'd' then array_remove(${
  needsOf(DOMAIN_PARTS)
}, found.type || ' ' || found.identity) else '{}' end as needs,
    case when typtype = 'e' then array(
      select enumlabel::text from pg_enum where enumtypid = t.oid order by enumsortorder) end as labels,
    ${BODY} as body, ${QUERY} as query, ${STATE} as state
  from objects o left join pg_type t on catalog = 'pg_type'::regclass and t.oid = o.oid
    left join pg_namespace n on n.oid = typnamespace, pg_identify_object(catalog, o.oid, 0) found
  where (o.oid >= ${FIRST_USER_OID} or catalog = 'pg_collation'::regclass) and coalesce(found.schema, '') !~ '^pg_temp'
    and not exists (select from pg_depend where classid = catalog and objid = o.oid and deptype in ('e', 'i'))
  union all
  select 'extension ' || extname, 'extensions', e.oid < ${FIRST_USER_OID}, nspname, null,
    format('create extension %I schema %I cascade', extname, nspname), '{}', null, null, null, null
  from pg_extension e join pg_namespace n on n.oid = extnamespace
  union all
  select 'schema ' || nspname, 'other objects', true, null, null, null, '{}', null, null, null, null from pg_namespace
  order by 1`;

const CONSTRAINT = digestOf("pg_get_constraintdef(k.oid)");

/**
 * Properties of the tables `$1` and of the database that a `Table` has no place for, as objects. Policies do not apply
 * to the owner of a table unless they are forced, so the owner counts. Time zones are compared by their effect.
 */
export const PROPERTIES = `
  with found (id, topic, body, state, reason, "isImplied", root) as (
    select format('%srow level security of table %s', kind, oid::regclass), 'row level security', null, null, null,
      false, null::oid
    from ${PARTS} join pg_class on oid = part,
      lateral (values ('', relrowsecurity), ('forced ', relforcerowsecurity)) kinds (kind, is_on) where is_on
    union all select format('the role that is exempt from the policies of table %s', oid::regclass), 'policies', null,
      relowner::regrole::text, null, true, null
    from pg_class where oid = any($1::oid[]) and relrowsecurity and not relforcerowsecurity
    union all select format('inheritance of table %s from %s', inhrelid::regclass, inhparent::regclass), 'tables',
      null, null, null, false, null
    from pg_inherits join pg_class on oid = inhrelid where oid = any($1::oid[]) and not relispartition
    union all select 'partition ' || partition, 'partitions', md5(pg_get_expr(relpartbound, oid)), null, null, false, root
    from ${PARTS} join pg_class on oid = part where partition is not null
    union all select format('unique index %s of partition %s', relname, partition), 'unique indexes',
      ${digestOf("pg_get_indexdef(oid)")}, null, null, false, null
    from ${PARTS} join pg_index on indrelid = part join pg_class on oid = indexrelid
    where partition is not null and indisunique and indisvalid and not relispartition
    union all select format('constraint %s of partition %s', conname, partition), 'constraints', ${CONSTRAINT}, null,
      null, false, null
    from ${PARTS} join pg_constraint k on conrelid = part
    where partition is not null and contype in ('c', 'f', 'x') and conparentid = 0 and coninhcount = 0
    union all select format('constraint %s of table %s', conname, conrelid::regclass),
      case when is_enforced then 'constraints' else 'unenforced constraints' end, ${CONSTRAINT}, null,
      case when is_enforced then 'it has a period' else 'it is not enforced' end, false, null
    from pg_constraint k, lateral (select coalesce((to_jsonb(k) ->> 'conenforced')::boolean, true)) _ (is_enforced)
    where conrelid = any($1::oid[]) and (not is_enforced or (contype = 'f' and (to_jsonb(k) ->> 'conperiod')::boolean))
    union all select format('check %I of domain %s', conname, contypid::regtype), 'constraints', null, null,
      'it is not valid', convalidated, null
    from pg_constraint where contypid >= ${FIRST_USER_OID} and contype = 'c'
    union all select format('setting %s of %sthe database', name, 'role ' || nullif(setrole, 0)::regrole || ' in '),
      'settings', md5(substr(setting, length(name) + 2)), null,
      case setrole when 0 then 'set it with \`alter database\`' else 'set it with \`alter role … in database\`' end, false, null
    from pg_db_role_setting join pg_database d on d.oid = setdatabase, unnest(setconfig) setting,
      lower(split_part(setting, '=', 1)) name
    where datname = current_database() and (setrole <> 0 or name <> 'timezone')
    union all select (select format('comment on %s %s', type, identity) from pg_identify_object(classoid, objoid, objsubid)),
      'comments', md5(description), null, null, false, null
    from pg_description where objoid >= ${FIRST_USER_OID}
      and classoid <> all('{pg_extension,pg_largeobject,pg_publication}'::regclass[])
      and not ${isInExtension("classoid", "objoid")})
  select * from found order by id`;

/** The query skips the tables `$1` and their partitions. */
export const OTHER_TABLES = `
  select c.oid::regclass::text as id, nspname as schema, relname as name
  from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind in ('r', 'p') and ${IS_USER_SCHEMA} and c.oid <> all($1::oid[])
    and relname !~ '^conveyor_(tables|progress|cutover|loads)$'
    and not exists (select from pg_partition_ancestors(c.oid) where relid = any($1::oid[]))
    and not ${isInExtension("c.tableoid", "c.oid")}
  order by 1`;

/** A view reaches more relations than any view that it reads, so their number gives the order. */
export const MATERIALIZED_VIEWS = `
  with recursive reads (view, relation) as (
    select oid, oid from pg_class where relkind = 'm'
    union select view, refobjid from reads join pg_rewrite r on ev_class = relation
      join pg_depend on classid = r.tableoid and objid = r.oid and refclassid = 'pg_class'::regclass)
  select 'materialized view ' || oid::regclass as id, relispopulated as "isPopulated",
    pg_has_role(relowner, 'usage') as "mayRefresh"
  from pg_class join reads on view = oid group by oid, relispopulated, relowner order by count(*), 1`;

/**
 * What everyone may do in the schema `public` depends on the release, and a dump leaves it out.
 */
export const GRANTS = `
  with objects (catalog, oid, owner, acl, suffix) as (
    select tableoid, oid, relowner,
      coalesce(relacl, acldefault(case relkind when 'S' then 's' else 'r' end::"char", relowner)), ''
    from pg_class where relkind in ('r', 'p', 'v', 'm', 'f', 'S')
    union all select c.tableoid, c.oid, relowner, attacl, format(' (%I)', attname)
    from pg_attribute join pg_class c on c.oid = attrelid where attacl is not null and not attisdropped
    union all select tableoid, oid, proowner, coalesce(proacl, acldefault('f', proowner)), '' from pg_proc
    union all select tableoid, oid, nspowner, coalesce(nspacl, acldefault('n', nspowner)), '' from pg_namespace
    union all select tableoid, oid, datdba, coalesce(datacl, acldefault('d', datdba)), '' from pg_database
    where datname = current_database()),
  own as materialized (select * from objects
    where (oid >= ${FIRST_USER_OID} or (catalog = 'pg_namespace'::regclass and oid = to_regnamespace('public')))
      and not ${isInExtension("catalog", "objects.oid")})
  select case catalog when 'pg_database'::regclass then 'the database'
      else (select type || ' ' || identity from pg_identify_object(catalog, oid, 0)) end as object,
    case grantee when 0 then 'public' else grantee::regrole::text end as role,
    array_agg(lower(privilege_type) || suffix order by privilege_type, suffix) as privileges,
    bool_or(grantee in (owner, (select oid from pg_roles where rolname = current_user))) as "isImplied"
  from own, aclexplode(acl)
  where (oid >= ${FIRST_USER_OID} or grantee <> 0) and privilege_type <> 'MAINTAIN'
  group by catalog, oid, grantee order by 2, 1`;

export const LARGE_OBJECTS = `
  select min(id)::float8 as first, max(id)::float8 as last from (
    select oid::bigint as id, oid::bigint - row_number() over (order by oid) as run from pg_largeobject_metadata) ids
  group by run order by 1`;

/** The column of the locale has another name in each of the last versions. */
export const DATABASE = `
  select coalesce(to_jsonb(d) ->> 'datlocale', to_jsonb(d) ->> 'daticulocale', datcollate::text) as collation,
    current_setting('server_version_num')::integer / 10000 as release
  from pg_database d where datname = current_database()`;

/** The zone of the session. */
export const ZONE = `
  select current_setting('TimeZone') as name, current_setting('TimeZone') as setting,
    array[extract(timezone from now()), extract(timezone from now() + interval '6 months')]::integer[] as "offsetsS"`;
