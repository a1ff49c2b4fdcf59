/** The tables of a source, and what the catalog says about them. */
import type { Query } from "../connection/database.ts";
import type { TypedColumn } from "../read/fields.ts";
import type { TableName } from "../../../databases/changes/selection.ts";
import { quoteName } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";

export type TableColumn = Required<TypedColumn> & {
  readonly isGenerated: boolean;
  /** The rows that existed when it was added have got a value. */
  readonly isFilled: boolean;
};

export type Table = {
  readonly oid: number;
  readonly schema: string;
  readonly name: string;
  /** With its schema, quoted where SQL needs it. */
  readonly sqlName: string;
  /** As `relkind`; `u` if it is unlogged or temporary. */
  readonly kind: string;
  /** Of the primary key, or else of the index that is the replica identity. */
  readonly key: readonly string[];
  /** The table or a partition whose updates and deletes would fail in a publication. */
  readonly withoutIdentity: string | null;
  /** The table or a partition whose replica identity lacks a column of the primary key. */
  readonly withOtherIdentity: string | null;
  readonly hasGeneratedKey: boolean;
  readonly isReadable: boolean;
  /** The quoted name of the schema, if the role lacks `usage` on it. */
  readonly closedSchema?: string | null;
  /** The role may publish it. */
  readonly isOwned: boolean;
  /** Quoted. */
  readonly owner: string;
  /** The names of all its generated columns. */
  readonly generated: readonly string[];
  /** Of the connection, quoted. */
  readonly role: string;
  /** Tables that its foreign keys refer to. */
  readonly parents: readonly number[];
  /** Tables of which it is a partition. */
  readonly partitionAncestors: readonly number[];
  /** Those that are published. */
  readonly columns: readonly TableColumn[];
  /** The condition for the rows that are published. */
  readonly filter: string | null;
  /** Changes when the table is republished; empty if it is not published. */
  readonly membership: string;
  /** Changes when a column is altered in any way. */
  readonly revision: string;
  /** Changes when the table is rewritten or truncated. */
  readonly file: string;
  /** Changes with the enums and composite types of its columns. */
  readonly labels: string | null;
  /** `id` changes when one is truncated. `isAttached`: it was not created as a partition. */
  readonly partitions: readonly { readonly id: string; readonly isAttached: boolean }[];
  /** Tables that inherit from it. */
  readonly childTables: readonly { readonly oid: number; readonly name: string }[];
  /** Whether the rows of its child tables are read as its own. */
  readonly includesChildTables?: boolean;
  /** Of a primary key that is deferrable. */
  readonly deferredKey: readonly string[];
  readonly isIdentityFull: boolean;
  /** Its replica identity is another index than its primary key. */
  readonly hasWiderIdentity: boolean;
  /** The table or a partition whose replica identity has a generated column, which PostgreSQL 18 refuses. */
  readonly withGeneratedIdentity: string | null;
  /** Row level security applies to the role. */
  readonly isHidden: boolean;
};

const KEY_COLUMNS = "(indkey::int2[])[0:indnkeyatts - 1]";
const IS_18 = "current_setting('server_version_num')::int >= 180000";
const LEAVES = `pg_class leaf where leaf.oid = any(${treeOf("c.oid")}) and leaf.relkind = 'r'`;

/** A table and its partitions. For a subquery in place of the array, the planner would scan the catalog. */
export function treeOf(oid: string): string {
  return `(${oid} || array(select relid::oid from pg_partition_tree(${oid}::regclass) where level > 0))`;
}

/** `to_regclass` fails for a name in a schema without `usage`. */
const TABLES = `
  select c.oid, nspname as schema, relname as name, quote_ident(nspname) || '.' || quote_ident(relname) as "sqlName",
    case relpersistence when 'p' then relkind::text else 'u' end as kind,
    array(select attname::text from pg_attribute where attrelid = c.oid and attnum = any(key.columns)
      order by array_position(key.columns, attnum)) as key,
    exists (select from pg_attribute where attrelid = c.oid and attnum = any(key.columns)
      and attgenerated <> '') as "hasGeneratedKey",
    (select min(leaf.oid::regclass::text) from ${LEAVES} and leaf.relreplident <> 'f' and not exists (
      select from pg_index where indrelid = leaf.oid and indisvalid and indimmediate
        and case leaf.relreplident when 'd' then indisprimary when 'i' then indisreplident end
    )) as "withoutIdentity",
    (select min(leaf.oid::regclass::text) from ${LEAVES} and leaf.relreplident = 'i' and exists (
      select from pg_index p join pg_index i using (indrelid)
      where indrelid = leaf.oid and p.indisprimary and i.indisreplident
        and not (p.indkey::int2[])[0:p.indnkeyatts - 1] <@ (i.indkey::int2[])[0:i.indnkeyatts - 1]
    )) as "withOtherIdentity",
    has_any_column_privilege(c.oid, 'select') as "isReadable", quote_ident(current_user) as role,
    pg_has_role(c.relowner, 'usage') as "isOwned", c.relowner::regrole::text as owner,
    array(select attname::text from pg_attribute where attrelid = c.oid and attgenerated <> '' and not attisdropped
      order by attnum) as generated,
    to_json(array(select confrelid::bigint from pg_constraint
      where conrelid = c.oid and contype = 'f' order by 1)) as parents,
    to_json(array(select relid::oid::bigint from pg_partition_ancestors(c.oid) where relid <> c.oid)) as "partitionAncestors",
    (select coalesce(json_agg(json_build_object('name', attname, 'type', atttypid::bigint, 'modifier', atttypmod,
        'id', attnum, 'isNullable', not attnotnull, 'isGenerated', attgenerated <> '',
        'isFilled', atthasmissing or (atthasdef and relkind = 'p')) order by attnum), '[]')
      from pg_attribute where attrelid = c.oid and attnum > 0 and not attisdropped
        and ($2 = 'all' or attgenerated = '' or (attgenerated = 's' and ${IS_18}))) as columns,
    null as filter, '' as membership, c.relfilenode::text as file,
    (select md5(string_agg(xmin::text, ',' order by attnum)) from pg_attribute
      where attrelid = c.oid and attnum > 0) as revision,
    (select md5(string_agg(label, ',' order by label)) from pg_attribute a join pg_type t on t.oid = a.atttypid,
      lateral (select e.oid || enumlabel as label from pg_enum e where enumtypid in (t.oid, typelem, typbasetype)
        union all select f.attnum || f.attname from pg_attribute f where f.attrelid = typrelid) labels
      where a.attrelid = c.oid and a.attnum > 0 and t.oid >= 16384) as labels,
    to_json(array(select json_build_object('id', p.oid || '/' || p.relfilenode, 'isAttached', not i.xmin = t.xmin)
      from pg_partition_tree(c.oid) join pg_class p on p.oid = relid join pg_inherits i on inhrelid = p.oid
        join pg_type t on t.oid = p.reltype
      where level > 0 order by p.oid)) as partitions,
    to_json(array(select json_build_object('oid', inhrelid::bigint, 'name', inhrelid::regclass::text)
      from pg_inherits where inhparent = c.oid and c.relkind = 'r' order by inhrelid)) as "childTables",
    array(select attname::text from pg_index join pg_attribute on attrelid = indrelid and attnum = any(${KEY_COLUMNS})
      where indrelid = c.oid and indisprimary and not indimmediate) as "deferredKey",
    c.relreplident = 'f' as "isIdentityFull", c.relreplident = 'i' as "hasWiderIdentity",
    (select min(leaf.oid::regclass::text) from ${LEAVES} and leaf.relreplident = 'f' and ${IS_18} and exists (
      select from pg_attribute where attrelid = leaf.oid and attgenerated <> '' and not attisdropped
    )) as "withGeneratedIdentity",
    row_security_active(c.oid) as "isHidden", closed.name as "closedSchema"
  from json_array_elements_text($1) with ordinality listed (name, position)
  cross join parse_ident(listed.name) parts
  left join lateral (
    select oid, quote_ident(nspname) as name from pg_namespace
    where cardinality(parts) = 2 and nspname = parts[1]::name and not has_schema_privilege(oid, 'usage')
    limit 1) closed on true
  left join pg_class c on c.oid = case when closed.oid is null then to_regclass(listed.name)::oid
    else (select oid from pg_class where relnamespace = closed.oid and relname = parts[2]::name) end
  left join pg_namespace n on n.oid = relnamespace
  left join lateral (
    select ${KEY_COLUMNS} as columns from pg_index
    where indrelid = c.oid and indimmediate and (indisprimary or indisreplident)
    order by indisprimary desc limit 1) key on true
  order by position`;

/** Those of the user. A partition is read with its table. */
export function listTables(query: Query): Promise<readonly TableName[]> {
  return query<TableName>(`
    select nspname as schema, relname as name from pg_class c join pg_namespace n on n.oid = relnamespace
    where relkind in ('r', 'p') and not relispartition and relpersistence <> 't'
      and nspname <> 'information_schema' and nspname !~ '^pg_'
      and not exists (select from pg_depend where classid = 'pg_class'::regclass and objid = c.oid and deptype = 'e')
    order by 1, 2`);
}

/** `names`: as in a statement. `columns`: `logged` leaves out the generated ones that no log has. */
export async function lookUp(
  query: Query,
  names: readonly string[],
  columns: "logged" | "all" = "logged",
): Promise<(Table | undefined)[]> {
  const rows = await query<Table>(TABLES, [JSON.stringify(names), columns]);
  return rows.map((row) => row.oid === null ? undefined : row);
}

export function quotedNameOf({ schema, name }: TableName): string {
  return `${quoteName(schema)}.${quoteName(name)}`;
}

/** Why the changes of the table cannot be applied to a copy, with the remedy. */
export function whyChangesFail(table: Table): string | undefined {
  const { sqlName, withOtherIdentity, hasGeneratedKey } = table;
  if (hasGeneratedKey) {
    return `the key of table ${sqlName} has a generated column, which PostgreSQL does not replicate; ` +
      "give it another primary key, or add it to exclude";
  }
  if (withOtherIdentity === null) return undefined;
  return `the replica identity of table ${withOtherIdentity} lacks its primary key, so a delete would ` +
    `not name its row; run \`alter table ${withOtherIdentity} replica identity default\``;
}

/** Why a publication cannot have the table, or would make writes to it fail. */
export function whyUnpublishable(table: Table): string | undefined {
  const { sqlName, kind, key } = table;
  if (kind === "u") {
    return `table ${sqlName} is unlogged; run \`alter table ${sqlName} set logged\``;
  }
  if (kind !== "r" && kind !== "p") return `${sqlName} is not a table; remove it from tables`;
  if (kind === "r" || key.length > 0) return whyWritesFail(table);
  return `table ${sqlName} has no primary key, so PostgreSQL would refuse updates and deletes in new ` +
    "partitions; add one, or list its partitions in tables and add it to exclude";
}

/** Why a publication makes the updates and deletes of the table fail, with the remedy. */
export function whyWritesFail(table: Table): string | undefined {
  const { key, columns, withoutIdentity, withGeneratedIdentity: full } = table;
  const refuses = "so PostgreSQL would refuse its updates and deletes";
  if (full !== null && !columns.some(({ isGenerated }) => isGenerated)) {
    const remedy = `${
      key.length > 0 ? "" : "add a primary key and "
    }run \`alter table ${full} replica identity default\``;
    return `table ${full} has a generated column in its replica identity, ${refuses}; ${remedy}`;
  }
  if (withoutIdentity === null) return undefined;
  const remedy = key.length > 0
    ? `run \`alter table ${withoutIdentity} replica identity default\``
    : `${
      table.deferredKey.length > 0 ? "make its key not deferrable" : "add a primary key"
    }, or run \`alter table ${withoutIdentity} replica identity full\``;
  return `table ${withoutIdentity} has no replica identity, ${refuses}; ${remedy}`;
}

export function whySchemaIsClosed({ sqlName, closedSchema, role }: Table): string | undefined {
  if (!closedSchema) return undefined;
  return `the role may not use the schema of table ${sqlName}; run \`grant usage on schema ${closedSchema} to ${role}\``;
}

export function whyRowsAreHidden(
  { sqlName, isHidden, isReadable, role }: Table,
): string | undefined {
  if (isHidden) {
    return `row level security hides rows of table ${sqlName}; run \`alter role ${role} bypassrls\``;
  }
  if (isReadable) return undefined;
  return `the role may not read table ${sqlName}; run \`grant select on ${sqlName} to ${role}\``;
}

export function checkVisible(table: Table): void {
  if (table.isHidden) throw new PermanentError(whyRowsAreHidden(table));
}
