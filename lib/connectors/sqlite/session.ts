import type { DatabaseSync } from "node:sqlite";
import { Semaphore } from "../../base/concurrency.ts";
import { inSlices, Slices, type Work } from "../../steps/in_slices.ts";
import {
  type Note,
  NOTES_TABLE,
  selectCount,
  type Session,
  type TextRow,
} from "../../databases/sql/dialect.ts";
import { quoteName } from "../../databases/sql/column_types.ts";
import type { SqlOptions } from "../../databases/sql/options.ts";
import { firingTriggers } from "../../databases/sql/triggers.ts";
import { adviceOf } from "../../steps/advice.ts";
import type { StepContext } from "../../steps/step.ts";
import { alter } from "./alterations.ts";
import { type BlobOptions, checkNotation, storesBlobs } from "./blobs.ts";
import { unavailable } from "./errors.ts";
import { hasRows } from "./replaced_tables.ts";
import { hasTriggers, listCreated, readRules, readTable, type SqliteColumn } from "./table.ts";
import { typeOf } from "./values.ts";
import { writeCells } from "./write_cells.ts";
import { writeRows } from "./write_rows.ts";

export interface SqliteSession extends Session<SqliteColumn> {
  attempt<T>(body: (session: SqliteSession) => Promise<T>): Promise<T>;
  /** Runs `task` after the statements that were started before it. */
  use<T>(task: (database: DatabaseSync) => T): Promise<T>;
}

/** For an open transaction. */
export function sessionOf(
  database: DatabaseSync,
  databaseId: number,
  options: SqlOptions & BlobOptions,
  context: StepContext,
): SqliteSession {
  const run = <T>(work: Work<T>) => inSlices(context, work);
  const blobs = storesBlobs(options);
  const order = new Semaphore(1);
  const slices = new Slices(context);
  // A batch can have hundreds of tables.
  const now = <T>(task: () => T) =>
    order.run(async () => {
      if (slices.isOver()) await slices.pause();
      return task();
    });
  const hasNotes = () => readTable(database, { ...options, table: NOTES_TABLE }).columns.length > 0;
  const session: SqliteSession = {
    databaseId,
    async attempt(body) {
      await now(() => database.exec("savepoint part"));
      try {
        const result = await body(session);
        await now(() => database.exec("release part"));
        return result;
      } catch (error) {
        // It fails after an error that has ended the transaction, such as a full disk.
        await now(() => database.exec("rollback to part; release part")).catch(() => {
          throw unavailable(error);
        });
        throw error;
      }
    },
    readTable: (table, _, isMirror) =>
      now(() => {
        if (isMirror && !options.triggers && hasTriggers(database, table)) {
          throw firingTriggers(`triggers of table ${table}`, "drop them", adviceOf(context.mode));
        }
        return readTable(database, { ...options, table });
      }),
    hasRows: (name) => now(() => hasRows(database, name)),
    countRows: (name, limit) =>
      now(() => Number(database.prepare(selectCount(quoteName(name), limit)).get()?.total)),
    readRules: (name) => now(() => readRules(database, name)),
    findValue: (table, column) =>
      now(() => {
        const name = quoteName(column);
        const select = `select substr(${name}, 1, 100) as value from ${quoteName(table)}
          where ${name} is not null limit 1`;
        const row = database.prepare(select).get();
        return row === undefined ? null : String(row.value);
      }),
    listCreated: () => now(() => listCreated(database)),
    use: (task) => now(() => task(database)),
    lock: () => Promise.resolve(),
    typesOf: (fields) => Promise.resolve(fields.map(({ type }) => typeOf(type, blobs))),
    alter: (...given) => run(alter(database, ...given)),
    readNotes: (owner, { name, text } = { name: "", text: "" }) =>
      now(() => {
        const select = `select name, definition from ${NOTES_TABLE}
          where owner = ? and (name = ? or instr(definition, ?) > 0)`;
        return hasNotes() ? database.prepare(select).all(owner, name, text) as Note[] : [];
      }),
    writeNote: (owner, { name, definition }, oldName) =>
      now(() => {
        database.exec(`create table if not exists ${NOTES_TABLE} (
            owner text, name text, definition text not null, primary key (owner, name))`);
        database.prepare(`delete from ${NOTES_TABLE} where owner = ? and name in (?, ?)`)
          .run(owner, name, oldName);
        database.prepare(`insert into ${NOTES_TABLE} values (?, ?, ?)`).run(
          owner,
          name,
          definition,
        );
      }),
    execute: (statement, values) =>
      now(() => database.prepare(statement).all(...values) as TextRow[]),
    async write(tables, rows, cells) {
      for (const [name, table] of tables) {
        const row = rows.find((it) => it.table === name);
        if (row !== undefined) checkNotation(database, options, table, row);
      }
      await run(writeRows(database, tables, rows, cells, { deletes: options.deletes, blobs }));
    },
    async writeCells(table, placed, cells) {
      checkNotation(database, options, table, placed.first);
      await run(writeCells(database, table, placed, cells, blobs));
      return true;
    },
  };
  return session;
}
