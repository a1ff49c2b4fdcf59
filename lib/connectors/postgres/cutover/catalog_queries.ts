/** The queries that describe tables and sequences. They run with an empty search path, so names have their schema. */

export const FIRST_USER_OID = 16_384;

export const IS_USER_SCHEMA = "nspname !~ '^(pg_|information_schema$)'";

/** An expression for `SchemaObject.id`. A part of an extension is that extension, and an array type its item type. */
function idOf(catalog: string, oid: string): string {
  return `(select coalesce(
      (select 'extension ' || extname from pg_depend member join pg_extension e on e.oid = member.refobjid
        where member.classid = ${catalog} and member.objid = own.oid and member.deptype = 'e'),
      (select type || ' ' || identity from pg_identify_object(${catalog}, own.oid, 0)))
    from (select coalesce((select item.oid from pg_type list join pg_type item on item.oid = list.typelem
      where ${catalog} = 'pg_type'::regclass and list.oid = ${oid} and item.typarray = list.oid), ${oid}) as oid) own)`;
}

/** The ids of what the objects depend on. `objects` is a condition on `pg_depend d`. */
export function needsOf(objects: string): string {
  return `array(select distinct ${
    idOf("d.refclassid", "d.refobjid")
  } from pg_depend d where (${objects})
    and d.refclassid = any('{pg_proc,pg_type,pg_operator,pg_opclass,pg_am,pg_collation,pg_ts_config}'::regclass[])
    and (d.refobjid >= ${FIRST_USER_OID} or d.refclassid = 'pg_collation'::regclass))`;
}

export function is(catalog: string, oid: string): string {
  return `d.classid = '${catalog}'::regclass and d.objid = ${oid}`;
}

/** An expression for a `Sql`. */
function sqlOf(text: string, table: string, objects: string): string {
  return `json_build_object('text', ${text}, 'needs', ${needsOf(objects)}, 'columns', array(
    select distinct used.attname from pg_depend d
      join pg_attribute used on used.attrelid = d.refobjid and used.attnum = d.refobjsubid
    where (${objects}) and d.refclassid = 'pg_class'::regclass and d.refobjid = ${table}))`;
}

function namesOf(table: string, numbers: string): string {
  return `array(select attname::text from unnest(${numbers}) with ordinality listed (number, at)
    join pg_attribute on attrelid = ${table} and attnum = number order by at)`;
}

/** `$1` is a JSON list of names. It runs with the search path of the user. */
export const OIDS = `
  select to_regclass(name)::oid as oid from json_array_elements_text($1) with ordinality listed (name, at) order by at`;

/** In this and the next queries, `$1` is an array of the oids of tables. */
export const TABLES = `
  select c.oid, nspname as schema, relname as name, relkind = 'p' as "isPartitioned",
    coalesce(pg_stat_get_last_analyze_time(c.oid), pg_stat_get_last_autoanalyze_time(c.oid)) is not null as "isAnalyzed",
    array(select tgname::text from pg_trigger where tgrelid = c.oid and not tgisinternal) as triggers
  from pg_class c join pg_namespace n on n.oid = relnamespace where c.oid = any($1::oid[])`;

/** Before PostgreSQL 15, the generated column itself depends on what its expression uses. */
const EXPRESSION = `(${is("pg_attrdef", "def.oid")}) or (a.attgenerated <> '' and ${
  is("pg_class", "a.attrelid")
}
  and d.objsubid = a.attnum)`;

export const COLUMNS = `
  select a.attrelid as "table", a.attname as name, a.attnotnull as "isNotNull", a.attgenerated <> '' as "isGenerated",
    json_build_object('text', format_type(a.atttypid, a.atttypmod), 'columns', '[]'::json, 'needs',
      case when a.atttypid < ${FIRST_USER_OID} then '{}' else array[${
  idOf("'pg_type'::regclass", "a.atttypid")
}] end) as type,
    t.typtype = 'c' or exists (select from pg_type where oid in (t.typelem, t.typbasetype) and typtype = 'c') as "isComposite",
    (select json_build_object('text', format('%s.%I', collnamespace::regnamespace, collname), 'columns', '[]'::json,
        'needs', array[${idOf("'pg_collation'::regclass", "a.attcollation")}])
      from pg_collation where oid = a.attcollation and oid <> t.typcollation) as collation,
    case when def.oid is not null then ${
  sqlOf("pg_get_expr(adbin, adrelid)", "a.attrelid", EXPRESSION)
} end as expression,
    col_description(a.attrelid, a.attnum) as comment
  from pg_attribute a join pg_type t on t.oid = a.atttypid
    left join pg_attrdef def on adrelid = a.attrelid and adnum = a.attnum
  where a.attrelid = any($1::oid[]) and a.attnum > 0 and not a.attisdropped order by a.attrelid, a.attnum`;

/** The tables and their partitions. */
export const PARTS = `(
  select root, root as part, null as partition from unnest($1::oid[]) root union all
  select root, relid, relid::text from unnest($1::oid[]) root, pg_partition_tree(root) where level > 0) parts`;

const INDEX_START =
  `format('CREATE %sINDEX %I ON %s%s USING ', case when indisunique then 'UNIQUE ' end,
  c.relname, case when c.relkind = 'I' then 'ONLY ' end, indrelid::regclass)`;
const INDEX_PARTS = `(${is("pg_class", "c.oid")}) or (${is("pg_constraint", "k.oid")})`;

/** Without those that are part of a `Constraint`, or of an index of the partitioned table. */
export const INDEXES = `
  select root as "table", partition, c.relname as name, indisunique as "isUnique", not indisvalid as "isInvalid",
    ${
  sqlOf(`substr(pg_get_indexdef(c.oid), length(${INDEX_START}) + 1)`, "indrelid", INDEX_PARTS)
} as body,
    case when indexprs is null and indpred is null
      then ${namesOf("indrelid", "(indkey::int2[])[0:indnkeyatts - 1]")} end as key,
    case contype when 'p' then 'primary key' when 'u' then 'unique' end as constraint
  from ${PARTS} join pg_index on indrelid = part join pg_class c on c.oid = indexrelid
    left join pg_constraint k on conindid = c.oid and conrelid = part and contype in ('p', 'u', 'x')
  where indimmediate and not indisexclusion and (partition is null or not c.relispartition)
  order by root, partition nulls first, c.relname`;

const CONSTRAINT_PARTS = `(${is("pg_constraint", "k.oid")}) or (contype <> 'f' and ${
  is("pg_class", "conindid")
})`;
const CONSTRAINT_TEXT =
  "case contype when 'c' then pg_get_expr(conbin, conrelid) else pg_get_constraintdef(k.oid) end";

/** The objects that a cut-over can create. */
export const CONSTRAINTS = `
  select conrelid as "table", conname as name, contype as type, convalidated as "isValidated",
    ${sqlOf(CONSTRAINT_TEXT, "conrelid", CONSTRAINT_PARTS)} as body, connoinherit as "isNoInherit",
    ${namesOf("conrelid", "conkey")} as columns, ${
  namesOf("confrelid", "confkey")
} as "parentColumns",
    confrelid as parent, confrelid::regclass::text as "parentName"
  from pg_constraint k
  where conrelid = any($1::oid[]) and (contype in ('c', 'f', 'x') or (contype in ('p', 'u')
      and exists (select from pg_index where indexrelid = conindid and (indisexclusion or not indimmediate))))
    and (contype <> 'f' or conparentid = 0 or (select conrelid from pg_constraint where oid = k.conparentid) <> k.conrelid)
    and coalesce((to_jsonb(k) ->> 'conenforced')::boolean, true)
    and not (contype = 'f' and coalesce((to_jsonb(k) ->> 'conperiod')::boolean, false))
  order by conrelid, conname`;

export const SEQUENCES = `
  select c.oid::regclass::text as id, nspname as schema, relname as name, format_type(seqtypid, null) as type,
    format('increment %s minvalue %s maxvalue %s start %s cache %s%s', seqincrement, seqmin, seqmax, seqstart,
      seqcache, case when seqcycle then ' cycle' end) as options,
    seqincrement::text as increment, seqcycle as cycles, attrelid as "table", attname as "column",
    case when deptype = 'i' then case attidentity when 'a' then 'always' else 'by default' end end as identity,
    has_sequence_privilege(seqrelid, 'select') and has_schema_privilege(n.oid, 'usage') as "isReadable",
    quote_ident(current_user) as role,
    exists (select from pg_depend used join pg_attrdef def on def.oid = used.objid
      where used.classid = 'pg_attrdef'::regclass and used.refclassid = 'pg_class'::regclass
        and used.refobjid = c.oid and adrelid = any($1::oid[])) as "isUsed"
  from pg_sequence join pg_class c on c.oid = seqrelid join pg_namespace n on n.oid = relnamespace
    left join pg_depend d on ${
  is("pg_class", "c.oid")
} and refclassid = 'pg_class'::regclass and deptype in ('a', 'i')
    left join pg_attribute on attrelid = refobjid and attnum = refobjsubid
  where ${IS_USER_SCHEMA} order by 1`;
