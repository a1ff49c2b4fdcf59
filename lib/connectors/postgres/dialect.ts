import type { Field } from "../../model/record/mod.ts";
import type { RowReader } from "../../steps/database/mirror/ports.ts";
import { Database, type Query } from "./database.ts";
import { quoteTable } from "../../steps/database/sql/column_types.ts";
import {
  type Alteration,
  type Cells,
  type Connection,
  type Dialect,
  type Note,
  type NoteFilter,
  PROGRESS_TABLE,
  type Replacement,
  type Session,
  type TextRow,
} from "../../steps/database/sql/dialect.ts";
import { NOTES_TABLE } from "../../steps/database/sql/dialect.ts";
import { HeldTransaction } from "../../steps/database/sql/held_transaction.ts";
import type { SqlOptions } from "../../steps/database/sql/options.ts";
import type { Row } from "../../steps/database/sql/rows.ts";
import type { Table, TableShape } from "../../steps/database/sql/table_shape.ts";
import type { StepContext } from "../../steps/step.ts";
import { WriteError } from "../../steps/write_records.ts";
import { alter, attempt, statementOf } from "./alterations.ts";
import { rounds, typesOf, valuesOf } from "./column_types.ts";
import { isMisfit, sqlState, tableError, toWriteError, unavailable } from "./errors.ts";
import { remedyFor } from "./remedies.ts";
import { AS_REPLICA, hasRows, ReplacedTables } from "./replaced_tables.ts";
import { advanceSequences } from "./sequences.ts";
import { PostgresRows } from "./row_reader.ts";
import { planStatements } from "./statements.ts";
import {
  checkTypes,
  isUnchanged,
  NAME_RULES,
  type PostgresColumn,
  type PostgresTable,
  readTable,
} from "./table.ts";
import { POSTGRES_LIMITS } from "./limits.ts";

export const POSTGRES: Dialect<PostgresColumn> = {
  name: "postgres",
  maxColumns: POSTGRES_LIMITS.columns,
  normalize: (name) => name,
  names: NAME_RULES,
  guessedTypes: {
    number: "numeric",
    string: "text",
    timestamp: "timestamptz",
    boolean: "boolean",
    json: "jsonb",
  },
  valuesOf,
  rounds,
  convertsValues: true,
  statementOf,
  toWriteError,
  toTableError: tableError,
  isConflict: (error) => ["23503", "23505", "23P01"].includes(sqlState(error) ?? ""),
  isMisfit,
  remedyFor,
  costOfTable: "costs statements of its own per batch",
  progress: {
    textType: "text",
    tableOptions: "",
    forUpdate: " for update",
    selectSchema: `select nullif(
      coalesce(
        (select nspname from pg_class join pg_namespace n on n.oid = relnamespace
          where pg_class.oid = to_regclass(quote_ident(nullif(?, '')))),
        current_schema()),
      (select nspname from pg_class join pg_namespace n on n.oid = relnamespace
        where pg_class.oid = to_regclass('${PROGRESS_TABLE}')))::text as name`,
  },
};

type Options = SqlOptions & {
  readonly url: string;
  readonly connections: number;
  readonly triggers: boolean;
  readonly sequences: boolean;
};

/** The source of a job can be slow, and its tables can refer to each other. */
const HOLD = "set local idle_in_transaction_session_timeout = 0; set constraints all deferred";

export class PostgresConnection implements Connection<PostgresColumn> {
  readonly sendsAhead = true;
  readonly #database: Database;
  /** Whether the role may keep triggers from firing. */
  readonly #role: { isAllowed?: boolean } = {};

  constructor(private readonly options: Options, private readonly context: StepContext) {
    this.#database = new Database({ ...options, applicationName: "conveyor-etl-router" }, context);
  }

  transaction<T>(
    signal: AbortSignal,
    body: (session: Session<PostgresColumn>) => Promise<T>,
  ): Promise<T> {
    const { options, context } = this;
    return this.#database.transaction(
      signal,
      (query) => body(new PostgresSession(query, options, context, this.#role)),
    );
  }

  inTurn<T>(call: () => Promise<T>): Promise<T> {
    return call();
  }

  reader(signal: AbortSignal): RowReader {
    return new PostgresRows(this.#database, signal, (name) => ({ sqlName: quoteTable(name) }));
  }

  async probe(signal: AbortSignal): Promise<void> {
    await this.#database.transaction(signal, () => Promise.resolve()).catch((error: unknown) => {
      throw unavailable(error);
    });
  }

  async finishLoad(table: string): Promise<void> {
    if (!this.options.sequences) return;
    const { signal } = new AbortController();
    const advance = (query: Query) => advanceSequences(query, table);
    await this.#database.transaction(signal, advance, POSTGRES_LIMITS.readMs).catch((error) => {
      const { message } = unavailable(error);
      this.context.job?.note?.(
        `warning: a sequence of table ${table} can be behind its rows: ${message}`,
      );
    });
  }

  replace(): Replacement<PostgresColumn> {
    const { options, context } = this;
    const held = new HeldTransaction<PostgresSession>((body) =>
      this.#database.transaction(new AbortController().signal, async (query) => {
        await query(HOLD);
        await body(new PostgresSession(query, options, context, this.#role));
      }, POSTGRES_LIMITS.readMs)
    );
    const tables = new ReplacedTables(!options.triggers);
    return {
      transaction: (_, body) => held.run(body),
      clear: (names) => held.run(({ query }) => tables.clear(query, names)),
      check: () => held.run(({ query }) => tables.check(query)),
      commit: () => held.commit(),
      close: () => held.close(),
    };
  }

  close(): Promise<void> {
    return this.#database.close();
  }
}

type Shapes = ReadonlyMap<string, TableShape<PostgresColumn>>;

class PostgresSession implements Session<PostgresColumn> {
  readonly databaseId = 0;
  #asReplica: Promise<boolean> | undefined;

  constructor(
    readonly query: Query,
    private readonly options: Options,
    private readonly context: StepContext,
    private readonly role: { isAllowed?: boolean },
  ) {}

  async readTable(
    name: string,
    known: Table<PostgresColumn> | undefined,
    isMirror: boolean,
  ): Promise<PostgresTable> {
    const mayMute = isMirror && !this.options.triggers;
    const isMuted = mayMute && await this.#mute();
    const table = await readTable(this.query, name, known as PostgresTable | undefined, isMuted);
    if (mayMute && !isMuted && table.hasTriggers) {
      this.context.status.setWarning(
        `triggers ${name}`,
        `triggers or foreign keys of table ${name} fire again, and can change or delete rows; drop ` +
          `them, or run \`grant set on parameter session_replication_role to ${table.role}\`, ` +
          `then disable and enable the pipeline and run \`verify ${this.context.pipelineId} --repair\``,
      );
    }
    return table;
  }

  async attempt<T>(body: (session: PostgresSession) => Promise<T>): Promise<T> {
    const { query, options, context, role } = this;
    await query("savepoint part");
    try {
      // The rollback takes back the settings of a session too.
      const result = await body(new PostgresSession(query, options, context, role));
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
    return hasRows(this.query, quoteTable(name));
  }

  async lock(name: string): Promise<void> {
    await this.query("select pg_advisory_xact_lock(hashtext($1))", [`conveyor table ${name}`]);
  }

  typesOf(fields: readonly Field[]): Promise<readonly string[]> {
    return typesOf(this.query, fields);
  }

  alter(
    name: string,
    table: Table<PostgresColumn>,
    alteration: Alteration,
    mayClear: boolean,
  ): Promise<void> {
    return alter(this.query, name, table as PostgresTable, alteration, mayClear);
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

  write(tables: Shapes, rows: readonly Row[], cells: Cells<PostgresColumn>): Promise<void> {
    return this.#run(tables, rows, cells, false);
  }

  async writeIfUnchanged(
    tables: Shapes,
    rows: readonly Row[],
    cells: Cells<PostgresColumn>,
    areChanges: boolean,
  ): Promise<boolean> {
    const isMuted = areChanges && !this.options.triggers && await this.#mute();
    const checks = Array.from(
      tables,
      ([name, { table }]) => isUnchanged(this.query, name, table as PostgresTable, isMuted),
    );
    const written = this.#run(tables, rows, cells, false);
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
    await this.#run(tables, rows, cells, true);
  }

  /** Each statement is sent when it is encoded, so the server runs it while the next one is. */
  async #run(
    tables: Shapes,
    rows: readonly Row[],
    cells: Cells<PostgresColumn>,
    isEmpty: boolean,
  ): Promise<void> {
    const answers = planStatements(rows, { deletes: this.options.deletes, tables, cells, isEmpty })
      .map(({ text, parameters }) => this.query(text, parameters()));
    const [repeated] = await Promise.all([Promise.all(answers), checkTypes(this.query, tables)]);
    if (repeated.flat().length > 0) throw new WriteError("records have the same key", "unknown");
  }

  #mute(): Promise<boolean> {
    return this.#asReplica ??= this.#actAsReplica();
  }

  async #actAsReplica(): Promise<boolean> {
    const { query, role } = this;
    // An error fails the statements after it.
    if (role.isAllowed) query(AS_REPLICA).catch(() => {});
    return role.isAllowed ??= await attempt(query, /^42501$/, () => query(AS_REPLICA));
  }
}
