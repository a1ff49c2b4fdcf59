/** A PostgreSQL database that an application leaves. */
import type { SourceSchema } from "../../../steps/capabilities/cutover/schema.ts";
import type { Origin, SourceTable } from "../../../steps/capabilities/cutover/ports.ts";
import type { Database } from "../connection/database.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { readSchema } from "./read_schema.ts";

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
      return {
        ...schema,
        // An index of a failed build is not used.
        tables: schema.tables.map((it) => ({
          ...it,
          indexes: it.indexes.filter(({ isInvalid }) => !isInvalid),
        })),
        isForeign: false,
        leftOut: [],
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
