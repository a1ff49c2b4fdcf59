import { createHash } from "node:crypto";
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { Field } from "../../../model/record/mod.ts";
import type { RowReader } from "../../../steps/capabilities/mirror_ports.ts";
import type {
  Alteration,
  Cells,
  Connection,
  Dialect,
  Note,
  Replacement,
  Session,
  TextRow,
} from "../../../databases/sql/dialect.ts";
import { NOTES_TABLE, selectCount } from "../../../databases/sql/dialect.ts";
import { DOT_IN_NAME } from "../../../databases/sql/column_types.ts";
import { parseDefinition } from "../../../databases/sql/migration.ts";
import type { SqlOptions } from "../../../databases/sql/options.ts";
import type { ReplaceProof } from "../../../databases/sql/job/replace_proof.ts";
import type { Row } from "../../../databases/sql/rows.ts";
import type { Table, TableShape } from "../../../databases/sql/table_shape.ts";
import { firingTriggers } from "../../../databases/sql/triggers.ts";
import { adviceOf } from "../../../steps/advice.ts";
import { type ServerSettings, unstatedSettings } from "../../../steps/options/server_settings.ts";
import { type StepContext, StepUnavailableError, type TableRules } from "../../../steps/step.ts";
import { alter, collationOf, keyType, statementOf } from "./alterations.ts";
import { findUsers, listCreated } from "./catalog_facts.ts";
import { Client, Database } from "../connection/database.ts";
import {
  CONFLICTS,
  DENIED,
  errorNumber,
  MISFITS,
  NO_PARTITION,
  NO_TABLE,
  NO_VALUE,
  READ_ONLY,
} from "../connection/errors.ts";
import { tableError, toWriteError, unavailable } from "../connection/errors.ts";
import { partsOf, quoteName, quoteTable, quoteText } from "../connection/quote.ts";
import { hasRows } from "./foreign_keys.ts";
import { NamedLocks } from "./named_locks.ts";
import { MysqlReplacement, type Staging } from "./replacement.ts";
import { Misfit } from "./row_literals.ts";
import { MysqlRows } from "../read/row_reader.ts";
import {
  type MysqlColumn,
  type MysqlTable,
  NAME_RULES,
  readTable,
  takesLocalTime,
} from "../columns/table.ts";
import { columnTypeOf, valuesOf } from "../columns/types.ts";
import type { TableCells } from "../../../databases/sql/write/bulk.ts";
import { RowWriter } from "./write_rows.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";
import type { ReplacedPart } from "../../../databases/sql/job/replaced_part.ts";
import { MysqlPart } from "./replaced_part.ts";

export const MYSQL: Dialect<MysqlColumn> = {
  name: "mysql",
  maxColumns: MYSQL_LIMITS.columns,
  normalize: (name) => name.toLowerCase(),
  names: NAME_RULES,
  guessedTypes: {
    number: "decimal(65,30)",
    string: "longtext",
    timestamp: "datetime(6)",
    boolean: "tinyint(1)",
    json: "json",
  },
  valuesOf,
  // Each value that would be rounded is refused.
  rounds: () => false,
  commitsAlterations: true,
  convertsValues: false,
  keyTypeOf: keyType,
  statementOf,
  toWriteError,
  toTableError: tableError,
  isConflict: (error) => CONFLICTS.includes(errorNumber(error)),
  lacksValue: (error) => NO_VALUE.includes(errorNumber(error)),
  lacksPartition: (error) => errorNumber(error) === NO_PARTITION,
  isMisfit: (error) => error instanceof Misfit || MISFITS.includes(errorNumber(error)),
  remedyFor: ({ table, column, run }) =>
    /^(decimal|float|double|date|time|datetime|timestamp)$/.test(column.family)
      ? run(`alter table ${quoteTable(table)} modify ${quoteName(column.name)} longtext`)
      : undefined,
  costOfTable: "costs statements of its own per batch",
  progress: {
    textType: "longtext",
    tableOptions: " engine = InnoDB character set utf8mb4",
    forUpdate: " for update",
  },
};

export type Options = SqlOptions & ServerSettings & ServerOptions & {
  readonly connections: number;
  readonly triggers: boolean;
};

const NO_DATABASE = 1046;
const NO_STAGING: Staging = { nameOf: (table) => table, onAltered() {} };

export class MysqlConnection implements Connection<MysqlColumn> {
  readonly #database: Database;
  /** Rises when a failed transaction may have altered tables, so that the sink reads them again. */
  #databaseId = 0;

  constructor(
    private readonly options: Options,
    private readonly context: StepContext,
    private readonly staging: Staging = NO_STAGING,
  ) {
    this.#database = new Database(options, options.connections, context);
  }

  transaction<T>(
    signal: AbortSignal,
    body: (session: Session<MysqlColumn>) => Promise<T>,
  ): Promise<T> {
    const { options, context, staging } = this;
    return this.#database.use({ signal }, async (client) => {
      using locks = new NamedLocks(this.#database);
      const session = new MysqlSession(client, options, context, staging, locks, this.#databaseId);
      try {
        await client.execute("begin");
        const result = await body(session);
        await client.execute("commit");
        return result;
      } catch (error) {
        if (session.hasAltered) this.#databaseId++;
        // After a failover, a new connection finds the writable server.
        if (READ_ONLY.includes(errorNumber(error))) client.link[Symbol.dispose]();
        await client.execute("rollback").catch(() => client.link[Symbol.dispose]());
        throw error;
      } finally {
        await session.reset().catch(() => client.link[Symbol.dispose]());
      }
    });
  }

  inTurn<T>(call: () => Promise<T>): Promise<T> {
    return call();
  }

  reader(signal: AbortSignal): RowReader {
    return new MysqlRows(this.#database, signal);
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.#database.use({ signal }, ({ execute }) => execute("do 1")).catch(
      (error: unknown) => {
        throw unavailable(error);
      },
    );
  }

  replace(proof: ReplaceProof, syncs: boolean, replaced?: ReplacedPart): Replacement<MysqlColumn> {
    const connect = (staging: Staging) => new MysqlConnection(this.options, this.context, staging);
    const part = replaced && new MysqlPart(replaced, this.options.serverSettings === true);
    return new MysqlReplacement(this.#database, proof, { ...this.options, syncs, part }, connect);
  }

  close(): Promise<void> {
    return Promise.resolve(this.#database[Symbol.dispose]());
  }
}

/** A statement that defines a table commits what the transaction has written before it. */
class MysqlSession implements Session<MysqlColumn> {
  hasAltered = false;
  #notes: { readonly owner: string; readonly all: readonly Note[] } | undefined;
  #isMuted = false;
  #hasIdleLimit = false;
  #hasSavepoint = false;
  /** A deadlock ends the transaction, so no statement may follow an error. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly client: Client,
    private readonly options: Options,
    private readonly context: StepContext,
    private readonly staging: Staging,
    private readonly locks: NamedLocks,
    readonly databaseId: number,
  ) {}

  async readTable(
    name: string,
    known: Table<MysqlColumn> | undefined,
    isMirror: boolean,
  ): Promise<MysqlTable> {
    const mayMute = isMirror && !this.options.triggers;
    if (mayMute && !this.#isMuted) {
      this.#isMuted = true;
      await this.client.execute("set foreign_key_checks = 0");
    }
    const table = await readTable(
      this.client,
      this.staging.nameOf(name),
      known as MysqlTable | undefined,
    );
    if (mayMute && table.hasTriggers) {
      throw firingTriggers(`triggers of table ${name}`, "drop them", adviceOf(this.context.mode));
    }
    const serverZone = this.client.server.zone?.name;
    if (table === known || serverZone === undefined) return table;
    const isInZone = this.options.serverSettings === true;
    return { ...table, columns: table.columns.map((it) => ({ ...it, isInZone, serverZone })) };
  }

  async attempt<T>(body: (session: Session<MysqlColumn>) => Promise<T>): Promise<T> {
    const { execute } = this.client;
    await execute("savepoint part");
    this.#hasSavepoint = true;
    try {
      return await body(this);
    } catch (error) {
      // It fails after a deadlock, which has ended the transaction.
      await execute("rollback to part").catch(() => {
        throw unavailable(error);
      });
      throw error;
    } finally {
      this.#hasSavepoint = false;
    }
  }

  /** After a statement that has committed. */
  async #begin(): Promise<void> {
    await this.client.execute("begin");
    if (this.#hasSavepoint) await this.client.execute("savepoint part");
  }

  hasRows(name: string): Promise<boolean> {
    return hasRows(this.client, quoteTable(name));
  }

  async countRows(name: string, limit: number): Promise<number> {
    // MariaDB reads the first comment, and MySQL the hint.
    const select = selectCount(quoteTable(name), limit, "/*+ set_var(lock_wait_timeout = 1) */");
    const [row] = await this.client.rows(
      `/*M! set statement lock_wait_timeout = 1 for */ ${select}`,
    );
    return Number(row?.[0]);
  }

  async findValue(table: string, column: string): Promise<string | null | undefined> {
    const name = quoteName(column);
    try {
      const [row] = await this.client.rows(
        `select left(${name}, 100) from ${
          quoteTable(this.staging.nameOf(table))
        } where ${name} is not null limit 1`,
      );
      return row === undefined ? null : String(row[0]);
    } catch (error) {
      if (DENIED.includes(errorNumber(error))) return undefined;
      throw error;
    }
  }

  async readRules(name: string): Promise<TableRules | undefined> {
    const { isView, hasTriggers, indexes, columns } = await readTable(this.client, name);
    if (isView) return undefined;
    return {
      uniqueKeys: indexes.filter(({ isUnique }) => isUnique).map((it) => it.columns),
      // An enum without a default gets its first label.
      requiredColumns: columns.filter((it) => it.isRequired && it.family !== "enum" && !hasTriggers)
        .map((it) => it.name),
    };
  }

  async findSpellings(table: string): Promise<readonly string[]> {
    const [name, database] = partsOf(table);
    const rows = await this.client.rows(`select table_name from information_schema.tables
      where table_schema = ${database === undefined ? "database()" : quoteText(database)}
        and lower(table_name) = lower(${quoteText(name)})`);
    const start = table.slice(0, table.lastIndexOf(".") + 1);
    return rows.map(([found]) => start + String(found).replaceAll(".", DOT_IN_NAME));
  }

  async findUsers(table: string, column: string, change: "drop" | "retype"): Promise<string[]> {
    return change === "drop" ? await findUsers(this.client, table, column) : [];
  }

  listCreated(isQualified: boolean): Promise<readonly string[]> {
    return listCreated(this.client, isQualified);
  }

  async lock(name: string): Promise<void> {
    const { server } = this.client;
    const id = createHash("sha256").update(`${server.database} ${name}`).digest("hex").slice(0, 32);
    const waitSecs = MYSQL_LIMITS.lockWaitMs / 1_000;
    if (!await this.locks.take(this.client, `conveyor ${id}`, name, waitSecs)) {
      throw new StepUnavailableError(`MySQL: another sink is altering table ${name}`);
    }
  }

  typesOf(fields: readonly Field[]): Promise<readonly string[]> {
    return Promise.resolve(fields.map((field) => columnTypeOf(field, this.client.server)));
  }

  async alter(
    name: string,
    table: Table<MysqlColumn>,
    alteration: Alteration,
    mayClear: boolean,
  ): Promise<void> {
    const { link, wait } = this.client;
    // It can copy the whole table.
    const patient = new Client(link, { ...wait, limitMs: MYSQL_LIMITS.readMs });
    const { owner = "", all = [] } = this.#notes ?? {};
    const note = alteration.kind === "rename" ? all.find((it) => it.name === name) : undefined;
    const isFirst = !this.hasAltered;
    this.hasAltered = true;
    // Renames must not run again after a crash. Without fields in the note, the columns are matched by name.
    if (note !== undefined) {
      const definition = JSON.stringify({ ...parseDefinition(note.definition), fields: [] });
      await this.writeNote(owner, { name, definition }, name);
    }
    const target = this.staging.nameOf(name);
    await alter(patient, target, table, alteration, mayClear).catch(async (error: unknown) => {
      if (note !== undefined && isFirst && link.isOpen) await this.writeNote(owner, note, name);
      throw error;
    });
    this.staging.onAltered(name, alteration);
    if (alteration.kind === "create") await this.staging.part?.indexStaging(patient, name);
    await this.#begin();
  }

  async readNotes(owner: string): Promise<readonly Note[]> {
    const select = `select name, definition from ${NOTES_TABLE} where owner = ${
      quoteText(ownerId(owner))
    }`;
    const all = await this.client.query<Note>(select).catch((error: unknown) => {
      if ([NO_TABLE, NO_DATABASE, ...DENIED].includes(errorNumber(error))) return [];
      throw error;
    });
    this.#notes = { owner, all };
    return all;
  }

  /** Commits it, since the alterations that it describes are committed. */
  async writeNote(owner: string, { name, definition }: Note, oldName: string): Promise<void> {
    const { execute } = this.client;
    const [id, ...values] = [ownerId(owner), name, definition].map(quoteText);
    try {
      await execute(
        `create table if not exists ${NOTES_TABLE} (owner varchar(500), name varchar(255),
        definition longtext not null, primary key (owner, name)) engine = InnoDB collate ${
          collationOf(this.client)
        }`,
      );
      await execute(`replace into ${NOTES_TABLE} values (${id}, ${values})`);
      if (oldName !== name) {
        await execute(
          `delete from ${NOTES_TABLE} where owner = ${id} and name = ${quoteText(oldName)}`,
        );
      }
    } catch (error) {
      if (![NO_DATABASE, ...DENIED].includes(errorNumber(error))) throw error;
    }
    if (this.#notes !== undefined && oldName !== name) {
      const all = this.#notes.all.map((it) => it.name === oldName ? { name, definition } : it);
      this.#notes = { owner, all };
    }
    await this.#begin();
  }

  execute(statement: string, values: readonly string[]): Promise<readonly TextRow[]> {
    const executed = this.#last.then(() => this.#execute(statement, values));
    this.#last = executed;
    return executed;
  }

  async #execute(statement: string, values: readonly string[]): Promise<readonly TextRow[]> {
    const { client } = this;
    let at = 0;
    const sql = statement.replaceAll("?", () => quoteText(values[at++] ?? ""));
    if (!sql.startsWith("select")) return await client.execute(sql).then(() => []);
    // A suspended node must not hold its locks for hours.
    if (!this.#hasIdleLimit) {
      await client.execute(`set wait_timeout = ${STEP_LIMITS.callTimeoutMs / 1_000}`);
    }
    this.#hasIdleLimit = true;
    // In `repeatable read`, only a locking read sees the latest commit.
    const needsLock = client.server.logsStatements && !sql.endsWith(MYSQL.progress.forUpdate);
    return await client.query<TextRow>(needsLock ? `${sql} lock in share mode` : sql);
  }

  async write(
    tables: ReadonlyMap<string, TableShape<MysqlColumn>>,
    rows: readonly Row[],
    cells: Cells<MysqlColumn>,
  ): Promise<void> {
    this.#checkZone(tables, rows);
    const { client, options, staging } = this;
    await new RowWriter(client, options, cells, staging.nameOf).write(tables, rows);
    for (const [name, table] of tables) await staging.part?.checkWrite(client, name, table);
  }

  async writeCells(
    table: TableShape<MysqlColumn>,
    placed: TableCells<MysqlColumn>,
    cells: Cells<MysqlColumn>,
  ): Promise<boolean> {
    const { client, options, staging } = this;
    this.#checkZone(new Map([[placed.first.table, table]]), [placed.first]);
    const writer = new RowWriter(client, options, cells, staging.nameOf);
    const isWritten = await writer.writeCells(table, placed);
    if (isWritten) await staging.part?.checkWrite(client, placed.first.table, table);
    return isWritten;
  }

  #checkZone(tables: ReadonlyMap<string, TableShape<MysqlColumn>>, rows: readonly Row[]): void {
    const { zone } = this.client.server;
    if (zone === undefined || this.options.serverSettings !== undefined) return;
    for (const [name, shape] of tables) {
      const row = rows.find((it) => it.table === name && it.op === "upsert");
      const written = row && shape.fieldsOf(row);
      const column = written &&
        shape.columns.find((it) =>
          !written.has(it) && takesLocalTime(it, shape.table as MysqlTable)
        );
      if (column === undefined) continue;
      throw unstatedSettings(
        `the SQL that fills column "${column.name}" of table ${name}`,
        `the time zone ${zone.name}`,
      );
    }
  }

  /** Leaves the connection as it was. */
  async reset(): Promise<void> {
    if (this.locks.hasOwn) await this.client.execute("do release_all_locks()");
    if (this.#hasIdleLimit) await this.client.execute("set wait_timeout = default");
    if (this.#isMuted) await this.client.execute("set foreign_key_checks = 1");
  }
}

function ownerId(owner: string): string {
  return owner.slice(0, 500).toWellFormed();
}
