import type { RecordList } from "../../../model/record/mod.ts";
import type { RowReader } from "../../../steps/capabilities/mirror_ports.ts";
import { Database, type Query } from "../connection/database.ts";
import type { Bulk } from "../../../databases/sql/write/bulk.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import {
  type Connection,
  type Counter,
  type Dialect,
  PROGRESS_TABLE,
  type Replacement,
  type Session,
} from "../../../databases/sql/dialect.ts";
import { HeldTransaction } from "../../../databases/sql/job/held_transaction.ts";
import type { SqlOptions } from "../../../databases/sql/options.ts";
import type { ReplaceProof } from "../../../databases/sql/job/replace_proof.ts";
import type { TableShape } from "../../../databases/sql/table_shape.ts";
import type { ServerSettings } from "../../../steps/options/server_settings.ts";
import type { StepContext } from "../../../steps/step.ts";
import { statementOf } from "./alterations.ts";
import { ChangedKeys } from "./changed_keys.ts";
import { markTransaction, recoverCommit, rolledBack } from "./commit_outcome.ts";
import { rounds, valuesOf } from "./column_types.ts";
import {
  isMisfit,
  lacksPartition,
  sqlState,
  tableError,
  toWriteError,
  unavailable,
} from "../connection/errors.ts";
import { canEncode } from "./copy_format.ts";
import { type Loads, MIN_COPIED_ROWS } from "./loads.ts";
import { remedyFor, remedyForError } from "./remedies.ts";
import { ReplacedTables } from "./replaced_tables.ts";
import { advanceSequences, findUnsetSequences } from "./sequences.ts";
import { PostgresRows } from "../read/row_reader.ts";
import { PostgresSession, type SessionParts } from "./session.ts";
import { isDuration } from "./special_fits.ts";
import { planLines } from "./statements.ts";
import { NAME_RULES, type PostgresColumn } from "./table.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";
import type { ReplacedPart } from "../../../databases/sql/job/replaced_part.ts";
import { withPeriod } from "../connection/syntax.ts";
import { countRows } from "./replaced_part.ts";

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
  otherTypeFor: ({ baseType, isArray }, json) =>
    baseType === "time" && !isArray && isDuration(json) ? "interval" : undefined,
  stateZone: (zone) => `add ?TimeZone=${zone} to its URL`,
  hasSchemas: true,
  rounds,
  convertsValues: true,
  statementOf,
  toWriteError,
  toTableError: tableError,
  isConflict: (error) => ["23503", "23505", "23P01"].includes(sqlState(error) ?? ""),
  lacksValue: (error) => sqlState(error) === "23502",
  lacksPartition,
  isMisfit,
  remedyFor,
  remedyForError,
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

export type Options = SqlOptions & ServerSettings & ServerOptions & {
  readonly connections: number;
  readonly triggers: boolean;
  readonly sequences: boolean;
};

/** The tables of a job can refer to each other. */
const HOLD = "set constraints all deferred";

export class PostgresConnection implements Connection<PostgresColumn> {
  readonly sendsAhead = true;
  readonly #database: Database;
  readonly #changedKeys: ChangedKeys;
  readonly #parts: SessionParts;

  constructor(
    private readonly options: Options,
    private readonly context: StepContext,
    loads: Loads,
  ) {
    this.#parts = { options, context, loads, role: {} };
    this.#database = new Database({ ...options, applicationName: "conveyor-etl-router" }, context);
    this.#changedKeys = new ChangedKeys(this.#database, context);
  }

  transaction<T>(
    signal: AbortSignal,
    body: (session: Session<PostgresColumn>) => Promise<T>,
  ): Promise<T> {
    return this.#database.transaction(
      signal,
      (query) => body(new PostgresSession(query, this.#parts)),
      { isInServerZone: this.options.serverSettings },
    );
  }

  noteChanges(records: RecordList, signal: AbortSignal): Promise<void> {
    return this.#changedKeys.note(records, signal);
  }

  takesLines(table: TableShape<PostgresColumn>, bulk: Bulk): boolean {
    return this.#mayCopy(table, bulk) && planLines(table, bulk.first) !== undefined;
  }

  takesCells(table: TableShape<PostgresColumn>, bulk: Bulk): boolean {
    return this.#mayCopy(table, bulk) && table.fieldsOf(bulk.first).keys().every(canEncode);
  }

  #mayCopy(table: TableShape<PostgresColumn>, { count, first }: Bulk): boolean {
    // `COPY` does not return its rows, so they could not be checked.
    if (this.options.replaceWhere !== undefined) return false;
    return count >= MIN_COPIED_ROWS && this.#parts.loads.isOpen(first.table, table);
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

  async finishLoad(table: string, counter: Counter | undefined): Promise<void> {
    if (!this.options.sequences) return;
    const { signal } = new AbortController();
    const advance = (query: Query) => advanceSequences(query, table, counter);
    await this.#database.transaction(signal, advance, { limitMs: POSTGRES_LIMITS.readMs }).catch(
      (error) => {
        const { message } = unavailable(error);
        const text = `warning: a sequence of table ${table} can be behind its rows: ${message}`;
        this.context.status.report({ kind: "note", text });
      },
    );
  }

  async findUnsetCounters(tables: readonly string[]): Promise<readonly string[]> {
    if (!this.options.sequences) return [];
    const { signal } = new AbortController();
    return await this.#database.transaction(signal, (query) => findUnsetSequences(query, tables))
      .catch((error) => [`the sequences cannot be checked: ${unavailable(error).message}`]);
  }

  replace(proof: ReplaceProof, syncs: boolean, part?: ReplacedPart): Replacement<PostgresColumn> {
    const condition = part && withPeriod(part.condition, part.period);
    const { signal } = new AbortController();
    const held = new HeldTransaction<PostgresSession>((body) =>
      this.#database.transaction(signal, async (query) => {
        await query(HOLD);
        await body(new PostgresSession(query, { ...this.#parts, condition }));
      }, {
        limitMs: POSTGRES_LIMITS.readMs,
        isPatient: true,
        isInServerZone: this.options.serverSettings,
      })
    );
    const tables = new ReplacedTables(!this.options.triggers, proof, syncs, condition);
    return {
      transaction: (_, body) =>
        held.run((session) => writeDeferring(session, tables, body)).catch((error: unknown) => {
          const cause = sqlState(error) === "23503" ? tables.whyCheckedAtOnce : undefined;
          const text = "foreign keys are not checked at the end, so a row cannot come before the " +
            `one that it refers to: ${cause}`;
          if (cause) {
            this.context.status.report({
              kind: "warning",
              code: "database_setup",
              key: "foreign keys",
              text,
            });
          }
          throw error;
        }),
      inspect: async (names) =>
        void await this.#database.transaction(signal, (query) => tables.inspect(query, names)),
      countPart: (name) =>
        this.#database.transaction(
          signal,
          (query) => countRows(query, quoteTable(name), condition),
          {
            limitMs: POSTGRES_LIMITS.readMs,
            isInServerZone: this.options.serverSettings,
          },
        ),
      hold: (names, isDryRun) => held.run(({ query }) => tables.hold(query, names, isDryRun)),
      clear: (names, patches) => held.run(({ query }) => tables.clear(query, names, patches)),
      firesTriggers: () => tables.firesTriggers,
      mutesTriggers: () => tables.isMuted,
      check: () => held.run(({ query }) => tables.check(query)),
      commit: async () => {
        const mark = await held.run(({ query }) => markTransaction(query)).catch(
          (error: unknown) => {
            throw rolledBack(error);
          },
        );
        await held.commit().catch((error: unknown) =>
          recoverCommit(this.#database, this.context, mark, error)
        );
      },
      close: () => held.close(),
    };
  }

  close(): Promise<void> {
    return this.#database.close();
  }
}

/** Writes again if a row has come before its parent, and the role can have that key checked at the end. */
async function writeDeferring<T>(
  session: PostgresSession,
  tables: ReplacedTables,
  body: (session: PostgresSession) => Promise<T>,
): Promise<T> {
  if (!tables.mayDefer) return await body(session);
  return await session.attempt(body).catch(async (error: unknown) => {
    if (sqlState(error) !== "23503" || !await tables.deferKeys(session.query)) throw error;
    return await body(session);
  });
}
