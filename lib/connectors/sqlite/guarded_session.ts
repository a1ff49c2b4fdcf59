/** The session of `replaceWhere`, in which temporary triggers judge each stored row. */
import type { DatabaseSync } from "node:sqlite";
import { quoteName } from "../../databases/sql/column_types.ts";
import { OUTSIDE_PART } from "../../databases/sql/job/replaced_part.ts";
import { checkCondition } from "./replaced_part.ts";
import type { SqliteSession } from "./session.ts";

/** Returns a session whose writes refuse each row outside the condition. */
export function guardWrites(session: SqliteSession, condition: string): SqliteSession {
  // A trigger would get in the way of an alteration. After an error, the rollback removes it.
  async function guard<T>(names: readonly string[], write: () => Promise<T>): Promise<T> {
    const triggers = await session.use((database) =>
      names.flatMap((name) => createTriggers(database, name, condition))
    );
    const result = await write();
    for (const trigger of triggers) await session.use((it) => it.exec(`drop trigger ${trigger}`));
    return result;
  }
  return {
    ...session,
    attempt: (body) => session.attempt((inner) => body(guardWrites(inner, condition))),
    write: (tables, rows, cells) =>
      guard([...tables.keys()], () => session.write(tables, rows, cells)),
    writeCells: (table, placed, cells) =>
      guard([placed.first.table], () => session.writeCells(table, placed, cells)),
  };
}

/** Returns their quoted names. */
function createTriggers(database: DatabaseSync, name: string, condition: string): string[] {
  checkCondition(database, name, condition);
  const table = quoteName(name);
  const isNewRow = identityOf(database, name).map((it) => `${it} = new.${it}`).join(" and ");
  return ["insert", "update"].map((event) => {
    const trigger = quoteName(`conveyor part ${event} ${name}`);
    database.prepare(`create temp trigger ${trigger} after ${event} on main.${table}
      when exists (select 1 from ${table} where ${isNewRow} and ${condition} is not true)
      begin select raise(abort, '${OUTSIDE_PART}'); end`).run();
    return trigger;
  });
}

/** Returns the quoted columns that identify a row. */
function identityOf(database: DatabaseSync, name: string): string[] {
  const lacksRowId = database.prepare("select wr from pragma_table_list(?)").get(name)?.wr === 1;
  if (!lacksRowId) return ["_rowid_"];
  return database.prepare("select name from pragma_table_info(?) where pk > 0").all(name)
    .map((it) => quoteName(String(it.name)));
}
