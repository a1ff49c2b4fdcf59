/**
 * The foreign keys from and to the tables that a job replaces. The catalog hides the keys of tables on which the
 * role has no privilege, so the server is made to show them by what it does.
 */
import { lacksParent, referredTo } from "../../../databases/sql/job/replace_proof.ts";
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import { PermanentError } from "../../../steps/step.ts";
import { isTable, type MysqlTable } from "../columns/table.ts";
import type { Client } from "../connection/database.ts";
import { DENIED, errorNumber } from "../connection/errors.ts";
import { partsOf, quoteName, quoteTable, quoteText } from "../connection/quote.ts";
import { type Effects, executeCounted } from "./row_counters.ts";

/** A row or table is referred to. */
const IS_REFERRED_TO = [1217, 1451, 3776];
/** The engine cannot be changed in place, or not for a table with partitions, which has no foreign keys. */
const NOT_IN_PLACE = [1178, 1845, 1846];
/** MySQL counts the rows that a cascade changes from this version on. */
const COUNTS_CASCADES = 90600;

export async function hasRows({ rows }: Client, sqlName: string): Promise<boolean> {
  return (await rows(`select 1 from ${sqlName} limit 1`)).length > 0;
}

export function fullNameOf({ server }: Client, table: string): string {
  const [name, database = server.database ?? ""] = partsOf(table);
  const fullName = `${quoteName(database)}.${quoteName(name)}`;
  return server.ignoresCase ? fullName.toLowerCase() : fullName;
}

/** Throws if a table that is not in `replaced` has rows, and a foreign key to `table` that the role sees. */
export async function refuseReferrers(
  client: Client,
  table: string,
  replaced: readonly string[],
): Promise<void> {
  const inside = new Set(replaced.map((it) => fullNameOf(client, it)));
  for (const referrer of await listReferrers(client, table)) {
    if (inside.has(referrer) || !await hasRows(client, referrer)) continue;
    throw referredTo(table, referrer.replaceAll("`", ""));
  }
}

/**
 * Changes nothing. Throws if the table has rows and a hidden foreign key to it. Returns true if the keys that the
 * role sees could mask one; `rehearseDelete` then looks for it.
 */
export async function probeHiddenKeys(
  client: Client,
  table: string,
  facts: MysqlTable,
): Promise<boolean> {
  if (await seesAllDatabases(client) || !await hasRows(client, quoteTable(table))) return false;
  if (facts.hasForeignKeys || (await listReferrers(client, table)).length > 0) return true;
  // No server changes an engine in place, so this always fails. It first checks for foreign keys.
  const number = await client.execute(
    `alter table ${quoteTable(table)} engine = MEMORY, algorithm = inplace`,
  )
    .then(() => 0, (error: unknown) => errorNumber(error) || Promise.reject(error));
  if (IS_REFERRED_TO.includes(number)) throw hiddenReferrer(client, table);
  return !NOT_IN_PLACE.includes(number);
}

/**
 * Deletes the rows with foreign keys enforced, and rolls that back. Throws if it meets a hidden key. Returns whether
 * this rules one out.
 */
export async function rehearseDelete(client: Client, table: string): Promise<boolean> {
  const referrers = await listReferrers(client, table);
  const own = fullNameOf(client, table);
  const rehearse = async (checksKeys: boolean): Promise<Effects | undefined> => {
    const { execute } = client;
    await execute("set foreign_key_checks = 0");
    await execute("begin");
    try {
      // The rows that the role sees must neither refuse the delete nor follow it.
      for (const it of referrers.filter((it) => it !== own)) {
        if (await hasRows(client, it)) await execute(`delete from ${it}`);
      }
      if (referrers.includes(own) && !await clearOwnReferences(client, table)) return undefined;
      await execute(`set foreign_key_checks = ${Number(checksKeys)}`);
      return await executeCounted(client, `delete from ${quoteTable(table)}`);
    } catch (error) {
      throw IS_REFERRED_TO.includes(errorNumber(error)) ? hiddenReferrer(client, table) : error;
    } finally {
      await execute("rollback");
    }
  };
  const enforced = await rehearse(true);
  if (enforced === undefined) return false;
  const changesOf = (it = enforced): number => it.deletedCount + it.updatedCount - it.rowCount;
  // Triggers also change rows without the keys, and cascades do not.
  if (changesOf() > 0 && changesOf() > changesOf(await rehearse(false))) {
    throw hiddenReferrer(client, table);
  }
  const { isMariaDb, version } = client.server;
  if (!isMariaDb) return version >= COUNTS_CASCADES;
  // MariaDB does not count the rows of a cascade, but opens their table. So does a trigger, which then writes to it.
  if (referrers.length > 0) return false;
  if (enforced.openedTableCount <= 1) return true;
  if (changesOf() + enforced.insertedCount > 0) return false;
  throw hiddenReferrer(client, table);
}

export function describeHiddenKeys({ server }: Client, table: string): string {
  return `the server cannot show ${server.account} whether a table that it may not read refers to table ${table}; ` +
    "rows of such a table can lack their parent now; `grant references on *.*` lets the job check that";
}

/** Throws if a row that was written without `foreign_key_checks` lacks its parent. */
export async function checkForeignKeys({ rows }: Client, table: string): Promise<void> {
  const parts = await rows(`
    select constraint_name, column_name, referenced_table_schema, referenced_table_name, referenced_column_name
    from information_schema.key_column_usage where ${
    isTable(table)
  } and referenced_table_name is not null`);
  for (const [name, own] of Map.groupBy(parts, ([name]) => String(name))) {
    const pairs = own.map((part) => part.map((it) => quoteName(String(it))));
    const [[, , database, parent] = []] = pairs;
    const columns = pairs.map(([, column]) => `${column}`);
    const others = pairs.map(([, , , , other]) => other);
    const isSame = pairs.map(([, column, , , other]) => `p.${other} = c.${column}`).join(" and ");
    // The aliases are those of subqueries, since a table must get none; see `columnOf`.
    const [found] = await rows(`select * from (select ${columns} from ${quoteTable(table)}) c
      where ${columns.map((it) => `${it} is not null`).join(" and ")}
        and not exists (select 1 from (select ${others} from ${database}.${parent}) p where ${isSame})
      limit 1`);
    if (found !== undefined) throw lacksParent(table, name, `(${found})`);
  }
}

/** Sets the columns to null by which a table refers to itself. Returns false if the server refuses that. */
async function clearOwnReferences({ rows, execute }: Client, table: string): Promise<boolean> {
  const columns = await rows(`select distinct column_name from information_schema.key_column_usage
    where ${
    isTable(table)
  } and referenced_table_schema = table_schema and referenced_table_name = table_name`);
  const changes = columns.map(([name]) => `${quoteName(String(name))} = null`);
  return await execute(`update ${quoteTable(table)} set ${changes}`)
    .then(() => true, (error: unknown) => errorNumber(error) > 0 ? false : Promise.reject(error));
}

/** The tables with a key that the role sees, as `fullNameOf` writes them. */
async function listReferrers(client: Client, table: string): Promise<string[]> {
  return (await findReferrers(client, table)).map((it) => fullNameOf(client, it));
}

/** The same, as an option would name them. */
export async function findReferrers({ rows, server }: Client, table: string): Promise<string[]> {
  const [name, database = server.database ?? ""] = partsOf(table);
  const found = await rows(`
    select distinct table_schema, table_name from information_schema.key_column_usage
    where referenced_table_schema = ${quoteText(database)} and referenced_table_name = ${
    quoteText(name)
  }`);
  return found.map((parts) => parts.map((it) => String(it).replaceAll(".", DOT_IN_NAME)).join("."));
}

/** Only a role with a global privilege learns that a database does not exist. */
function seesAllDatabases({ rows }: Client): Promise<boolean> {
  return rows("select 1 from conveyor_no_such_database.t limit 0").then(
    () => true,
    (error: unknown) => {
      if (errorNumber(error) === 0) throw error;
      return !DENIED.includes(errorNumber(error));
    },
  );
}

function hiddenReferrer({ server }: Client, table: string): PermanentError {
  return new PermanentError(
    `table ${table} cannot be replaced, since a table that ${server.account} may not read has a foreign key ` +
      "to it; grant select on that table, or update the rows by key",
  );
}
