/** A PostgreSQL database that an application leaves. */
import type { SourceSchema } from "../../../steps/database/cutover/plan/schema.ts";
import type { Origin, SourceTable } from "../../../steps/database/cutover/ports.ts";
import type { Database } from "../connection/database.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { IS_USER_SCHEMA } from "./catalog_queries.ts";
import { readSchema } from "./read_schema.ts";

const LEFT_OUT = `
  select format('table %s: the pipeline does not mirror it', c.oid::regclass) as text
  from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind in ('r', 'p') and ${IS_USER_SCHEMA} and c.oid <> all($1::oid[])
    and relname !~ '^conveyor_(tables|progress)$'
    and not exists (select from pg_partition_ancestors(c.oid) where relid = any($1::oid[]))
    and not exists (select from pg_depend where classid = c.tableoid and objid = c.oid and deptype = 'e')
  union all select format('row level security of table %s', oid::regclass) from pg_class
    where oid = any($1::oid[]) and relrowsecurity
  union all select format('inheritance of table %s from %s', inhrelid::regclass, inhparent::regclass)
    from pg_inherits where inhrelid = any($1::oid[])
  union all select format('check %I of domain %s: it is not valid', conname, contypid::regtype)
    from pg_constraint where contypid <> 0 and not convalidated
  union all select 'large objects' where exists (select from pg_largeobject_metadata)
  union all select 'comments' where exists (
    select from pg_description where classoid = 'pg_class'::regclass and objoid = any($1::oid[]))
  union all select 'roles, owners, privileges and settings'`;

const WRITERS = `
  select distinct format('%s has an open transaction on table %s',
    coalesce('process ' || pid, 'a prepared transaction'), name) as text
  from json_array_elements_text($1) name join pg_locks on relation in (
    select to_regclass(name) union select relid from pg_partition_tree(to_regclass(name)))
  where mode = 'RowExclusiveLock' and database = (select oid from pg_database where datname = current_database())`;

export class PostgresOrigin implements Origin {
  constructor(private readonly database: Database, private readonly signal: AbortSignal) {}

  read(tables: readonly SourceTable[]): Promise<SourceSchema> {
    return this.database.transaction(this.signal, async (query) => {
      const schema = await readSchema(
        query,
        new Map(tables.map(({ sqlName }) => [sqlName, sqlName])),
      );
      const others = await query<{ text: string }>(LEFT_OUT, [schema.oids]);
      return {
        ...schema,
        // An index of a failed build is not used.
        tables: schema.tables.map((it) => ({
          ...it,
          indexes: it.indexes.filter(({ isInvalid }) => !isInvalid),
        })),
        hasLocalNames: false,
        leftOut: [...schema.leftOut, ...others.map(({ text }) => text)],
        differences: [],
      };
    }, { limitMs: POSTGRES_LIMITS.readMs });
  }

  async writers(tables: readonly SourceTable[]): Promise<readonly string[]> {
    const names = JSON.stringify(tables.map(({ sqlName }) => sqlName));
    const rows = await this.database.transaction(
      this.signal,
      (query) => query<{ text: string }>(WRITERS, [names]),
    );
    return rows.map(({ text }) => text);
  }
}
