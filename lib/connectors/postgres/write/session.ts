/** One transaction of the sink. */
import type { Field, Lines } from "../../../model/record/mod.ts";
import type { Bulk, TableCells } from "../../../databases/sql/write/bulk.ts";
import {
  type Alteration,
  type Cells,
  type Note,
  type NoteFilter,
  NOTES_TABLE,
  RepeatWrite,
  selectCount,
  type Session,
  type TextRow,
} from "../../../databases/sql/dialect.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import type { Row } from "../../../databases/sql/rows.ts";
import type { Table, TableShape } from "../../../databases/sql/table_shape.ts";
import { type ServerSettings, unstatedSettings } from "../../../steps/options/server_settings.ts";
import { firingTriggers } from "../../../databases/sql/triggers.ts";
import { adviceOf } from "../../../steps/advice.ts";
import type { FiringKeys } from "../../../steps/capabilities/mirror_ports.ts";
import { type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import { alter, attempt } from "./alterations.ts";
import { typesOf } from "./column_types.ts";
import type { Query } from "../connection/database.ts";
import { tableError, toWriteError, unavailable } from "../connection/errors.ts";
import { ENTER_SERVER_ZONE, LEAVE_SERVER_ZONE } from "../connection/server_zone.ts";
import { hasActingTriggers, readFiringKeys, refuseCascades } from "./foreign_keys.ts";
import type { Loads } from "./loads.ts";
import { hasAnyRows } from "./hidden_rows.ts";
import { AS_REPLICA } from "./replaced_tables.ts";
import type { TableRules } from "../../../steps/step.ts";
import { findSpellings, findUsers, findValue, listCreated, readRules } from "./plan_facts.ts";
import { countSkipped, type Summary } from "./skipped_rows.ts";
import {
  type CopyStatement,
  type Ordinary,
  planCells,
  planLines,
  planStatements,
  type Statement,
} from "./statements.ts";
import {
  checkTypes,
  isUnchanged,
  type PostgresColumn,
  type PostgresTable,
  readTable,
} from "./table.ts";
import { outsidePart } from "../../../databases/sql/job/replaced_part.ts";
import { checkCondition } from "./replaced_part.ts";

/** What the sessions of a connection share. */
export type SessionParts = {
  readonly options: ServerSettings & { readonly deletes: boolean; readonly triggers: boolean };
  readonly context: StepContext;
  /** Whether the role may keep triggers from firing. */
  readonly role: { isAllowed?: boolean };
  readonly loads: Loads;
  /** The condition of `replaceWhere`, which each written row must meet. */
  readonly condition?: string | undefined;
};

type Shapes = ReadonlyMap<string, TableShape<PostgresColumn>>;

export class PostgresSession implements Session<PostgresColumn> {
  readonly databaseId = 0;
  #asReplica: Promise<boolean> | undefined;

  constructor(
    readonly query: Query,
    private readonly parts: SessionParts,
  ) {}

  async readTable(
    name: string,
    known: Table<PostgresColumn> | undefined,
    isMirror: boolean,
  ): Promise<PostgresTable> {
    const mayMute = isMirror && !this.parts.options.triggers;
    const isMuted = mayMute && await this.#mute();
    const table = await readTable(this.query, name, known as PostgresTable | undefined, isMuted);
    if (mayMute && !isMuted && table.hasTriggers && await hasActingTriggers(this.query, name)) {
      throw firingTriggers(
        `triggers or foreign keys of table ${name}`,
        `run \`grant set on parameter session_replication_role to ${table.role}\``,
        adviceOf(this.parts.context.mode),
      );
    }
    return table;
  }

  async attempt<T>(body: (session: PostgresSession) => Promise<T>): Promise<T> {
    const { query, parts } = this;
    await query("savepoint part");
    try {
      // The rollback takes back the settings of a session too.
      const result = await body(new PostgresSession(query, parts));
      await query("release part");
      return result;
    } catch (error) {
      await query("rollback to part; release part").catch(() => {
        throw unavailable(error);
      });
      throw error;
    }
  }

  hasRows(name: string): Promise<boolean> {
    return hasAnyRows(this.query, name);
  }

  async countRows(name: string, limit: number): Promise<number> {
    const [, [row]] = await Promise.all([
      this.query("set local lock_timeout = '1s'"),
      this.query<TextRow>(selectCount(quoteTable(name), limit)),
    ]);
    return Number(row?.total);
  }

  findValue(table: string, column: string): Promise<string | null | undefined> {
    return findValue(this.query, table, column);
  }

  readRules(name: string): Promise<TableRules | undefined> {
    return readRules(this.query, name);
  }

  async readFiringKeys(name: string): Promise<FiringKeys | undefined> {
    if (this.parts.options.triggers || await this.#mute()) return undefined;
    return await readFiringKeys(this.query, name);
  }

  findSpellings(name: string): Promise<readonly string[]> {
    return findSpellings(this.query, name);
  }

  findUsers(table: string, column: string, change: "drop" | "retype"): Promise<readonly string[]> {
    return findUsers(this.query, table, column, change);
  }

  listCreated(isQualified: boolean): Promise<readonly string[]> {
    return listCreated(this.query, isQualified);
  }

  async lock(name: string): Promise<void> {
    await this.query("select pg_advisory_xact_lock(hashtext($1))", [`conveyor table ${name}`]);
  }

  typesOf(fields: readonly Field[]): Promise<readonly string[]> {
    return typesOf(this.query, fields);
  }

  async alter(
    name: string,
    table: Table<PostgresColumn>,
    alteration: Alteration,
    mayClear: boolean,
  ): Promise<void> {
    const { query, parts: { options: { serverSettings } } } = this;
    // A new type converts the stored values as it does those of records.
    if (serverSettings) await query(LEAVE_SERVER_ZONE);
    await alter(query, name, table as PostgresTable, alteration, mayClear);
    if (serverSettings) await query(ENTER_SERVER_ZONE);
    const { condition } = this.parts;
    if (condition && alteration.kind === "create") await checkCondition(query, name, condition);
  }

  async readNotes(owner: string, about?: NoteFilter): Promise<readonly Note[]> {
    const [notes] = await this.query<{ isUsable: boolean | null }>(
      `select has_table_privilege(to_regclass('${NOTES_TABLE}'), 'select') as "isUsable"`,
    );
    if (!notes?.isUsable) return [];
    return await this.query(
      `select name, definition from ${NOTES_TABLE}
        where owner = $1 and (name = $2 or strpos(definition, $3) > 0)`,
      [owner, about?.name ?? "", about?.text ?? ""],
    );
  }

  async writeNote(owner: string, { name, definition }: Note, oldName: string): Promise<void> {
    const { query } = this;
    await attempt(query, /^(42501|3F000)$/, async () => {
      if ((await query(`select where to_regclass('${NOTES_TABLE}') is null`)).length > 0) {
        await this.lock(NOTES_TABLE);
        await query(`create table if not exists ${NOTES_TABLE} (
          owner text, name text, definition text not null, primary key (owner, name))`);
      }
      const remove = `delete from ${NOTES_TABLE} where owner = $1 and name in ($2, $3)`;
      await query(remove, [owner, name, oldName]);
      await query(`insert into ${NOTES_TABLE} values ($1, $2, $3)`, [owner, name, definition]);
    });
  }

  execute(statement: string, values: readonly string[]): Promise<readonly TextRow[]> {
    let count = 0;
    return this.query(statement.replaceAll("?", () => `$${++count}`), values);
  }

  async write(tables: Shapes, rows: readonly Row[], cells: Cells<PostgresColumn>): Promise<void> {
    const { options: { deletes }, condition } = this.parts;
    this.#checkZone(tables, rows);
    const emptied = rows.filter((it) => it.op === "truncate" && this.#isRefill(it));
    for (const { table } of emptied) {
      if (tables.get(table)?.columns[0]?.hasTriggers) await refuseCascades(this.query, table);
    }
    // The changes of a log go to rows that exist.
    const isOfLog = rows[0]?.isChange && rows[0].record.transaction;
    const loads = isOfLog || condition !== undefined ? undefined : this.parts.loads;
    if (loads !== undefined) await loads.inspect(this.query, tables, rows);
    const plan = { deletes, tables, cells, loads, condition, isEmpty: false };
    const statements = planStatements(rows, plan);
    await this.#run(tables, statements, cells).catch(async (error: unknown) => {
      const isInexact = error instanceof WriteError && error.data.cause === "inexact_value";
      if (isInexact && rows.length === 1) await this.#awaitMigrations(tables, rows, cells);
      throw error;
    });
  }

  /** A migration that is under way can widen the column that has refused a value. Throws if it has. */
  async #awaitMigrations(
    tables: Shapes,
    rows: readonly Row[],
    cells: Cells<PostgresColumn>,
  ): Promise<void> {
    await this.rehearse(tables, rows, cells).catch((error: unknown) => {
      if (error instanceof StepUnavailableError) throw error;
    });
  }

  async writeIfUnchanged(
    tables: Shapes,
    rows: readonly Row[],
    cells: Cells<PostgresColumn>,
  ): Promise<boolean> {
    const isMuted = this.#mayMute(rows[0]) && await this.#mute();
    const checks = Array.from(
      tables,
      ([name, { table }]) => isUnchanged(this.query, name, table as PostgresTable, isMuted),
    );
    const written = this.write(tables, rows, cells);
    // Its error counts only if the tables are unchanged, and no statement may follow the rollback.
    await Promise.allSettled([written, ...checks]);
    const areSame = await Promise.all(checks).catch((error: unknown) => {
      throw tableError(error);
    });
    if (areSame.includes(false)) return false;
    await written;
    return true;
  }

  async rehearse(
    tables: Shapes,
    rows: readonly Row[],
    cells: Cells<PostgresColumn>,
  ): Promise<void> {
    const { deletes } = this.parts.options;
    const plan = { deletes, tables, cells, loads: undefined, isEmpty: true };
    await this.#run(tables, planStatements(rows, plan), cells);
  }

  async writeLines(
    shape: TableShape<PostgresColumn>,
    { first, count }: Bulk,
    lines: Lines,
  ): Promise<boolean> {
    const isMuted = this.#mayMute(first) && await this.#mute();
    const { table: name } = first;
    const text = planLines(shape, first);
    if (text === undefined) return false;
    const copy = { text, table: name, count, input: () => lines.map(String) };
    return await this.#copyIfUnchanged(name, shape, [copy], isMuted);
  }

  async writeCells(
    shape: TableShape<PostgresColumn>,
    placed: TableCells<PostgresColumn>,
    cells: Cells<PostgresColumn>,
  ): Promise<boolean> {
    const { first } = placed;
    // A `COPY` of lines can just have failed.
    if (!this.parts.loads.isOpen(first.table, shape)) return false;
    this.#checkZone(new Map([[first.table, shape]]), [first]);
    const copies = planCells(placed, cells.of(first, shape));
    return await this.#copyIfUnchanged(first.table, shape, copies, false);
  }

  /** `COPY` has locked the table before the check, so no second one is needed. */
  async #copyIfUnchanged(
    name: string,
    { table }: TableShape<PostgresColumn>,
    copies: readonly CopyStatement[],
    isMuted: boolean,
  ): Promise<boolean> {
    const answers = copies.map((it) => this.#copy(it));
    const isSame = isUnchanged(this.query, name, table as PostgresTable, isMuted);
    isSame.catch(() => {});
    for (const answer of answers) await answer;
    return await isSame;
  }

  /** Each statement is sent when it is encoded, so the server runs it while the next one is. */
  async #run(
    tables: Shapes,
    statements: readonly Statement[],
    cells: Cells<PostgresColumn>,
  ): Promise<void> {
    const answers = statements.map((it) => "input" in it ? this.#copy(it) : this.#send(it, cells));
    const checked = checkTypes(this.query, tables);
    checked.catch(() => {});
    // In order, since the later statements fail with the same error, but only the first knows what it means.
    let hasRepeats = false;
    let isOutside = false;
    for (const answer of answers) {
      const summaries = await answer;
      hasRepeats ||= summaries[0]?.hasRepeats === true;
      isOutside ||= summaries.some((it) => it.isOutside);
    }
    await checked;
    if (hasRepeats) throw new WriteError("records have the same key", "unknown");
    if (isOutside) throw outsidePart();
  }

  #send(statement: Ordinary, cells: Cells<PostgresColumn>): Promise<readonly Summary[]> {
    const { text, check } = statement;
    const parameters = statement.parameters();
    const answer = this.query<Summary>(text, parameters);
    if (check === undefined) return answer;
    const checked = countSkipped(this.query, check, parameters, answer).then((count) => {
      cells.noteSkipped(check.table, count);
      return answer;
    });
    // The caller does not await this promise if an earlier statement fails.
    checked.catch(() => {});
    return checked;
  }

  /** After an error the rows take the ordinary statement, which updates them or finds the one at fault. */
  #copy({ text, table, count, input }: CopyStatement): Promise<readonly Summary[]> {
    const { loads } = this.parts;
    const lines = input();
    if (lines === undefined) {
      loads.onFailed(table);
      throw new RepeatWrite();
    }
    const answer = this.query<Summary>(text, [], lines).then((rows) => {
      loads.onCopied(table, count);
      return rows;
    }, (error: unknown) => {
      loads.onFailed(table);
      throw toWriteError(error) instanceof WriteError ? new RepeatWrite() : error;
    });
    // It is not awaited after an error before it, or if a later row cannot be encoded.
    answer.catch(() => {});
    return answer;
  }

  #checkZone(tables: Shapes, rows: readonly Row[]): void {
    const { options } = this.parts;
    for (const [name, shape] of options.serverSettings === undefined ? tables : []) {
      const clocks = shape.columns.filter((it) => it.serverZone !== "" && it.takesLocalTime);
      const row = clocks.length > 0
        ? rows.find((it) => it.table === name && it.op === "upsert")
        : undefined;
      const column = row && clocks.find((it) => !shape.fieldsOf(row).has(it));
      if (column === undefined) continue;
      throw unstatedSettings(
        `the SQL that fills column "${column.name}" of table ${name}`,
        `the time zone ${column.serverZone}`,
      );
    }
  }

  /** A truncate that no transaction of the source has made precedes the rows of its table. */
  #isRefill(row: Row): boolean {
    return row.isChange && row.record.transaction === undefined;
  }

  #mayMute(row: Row | undefined): boolean {
    return row?.isChange === true && !this.parts.options.triggers;
  }

  #mute(): Promise<boolean> {
    return this.#asReplica ??= this.#actAsReplica();
  }

  async #actAsReplica(): Promise<boolean> {
    const { query, parts: { role } } = this;
    // An error fails the statements after it.
    if (role.isAllowed) query(AS_REPLICA).catch(() => {});
    return role.isAllowed ??= await attempt(query, /^42501$/, () => query(AS_REPLICA));
  }
}
