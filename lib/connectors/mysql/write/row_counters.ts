/** What a statement does beside its own table. The counters of a session also cover tables that the role cannot see. */
import type { Client } from "../connection/database.ts";

export type Effects = {
  /** The changed rows of the statement's own table. */
  readonly rowCount: number;
  /** The counts of deleted, updated and inserted rows include the rows of the statement itself. */
  readonly deletedCount: number;
  readonly updatedCount: number;
  readonly insertedCount: number;
  readonly openedTableCount: number;
};

const COUNTERS = `show session status where variable_name in
  ('Handler_delete', 'Handler_update', 'Handler_write', 'Table_open_cache_hits', 'Table_open_cache_misses')`;

export async function executeCounted(client: Client, statement: string): Promise<Effects> {
  const before = await readCounters(client);
  const { affectedRows } = await client.execute(statement);
  const after = await readCounters(client);
  const change = (name: string): number => (after.get(name) ?? 0) - (before.get(name) ?? 0);
  return {
    rowCount: Number(affectedRows),
    deletedCount: change("Handler_delete"),
    updatedCount: change("Handler_update"),
    insertedCount: change("Handler_write"),
    openedTableCount: change("Table_open_cache_hits") + change("Table_open_cache_misses"),
  };
}

async function readCounters({ rows }: Client): Promise<ReadonlyMap<string, number>> {
  return new Map((await rows(COUNTERS)).map(([name, value]) => [String(name), Number(value)]));
}
