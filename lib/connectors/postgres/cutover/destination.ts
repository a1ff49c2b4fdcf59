/** A PostgreSQL database that an application moves to. */
import type { TargetSchema } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteText } from "../../../databases/cutover/plan/sql.ts";
import { type Destination, StatementError } from "../../../steps/capabilities/cutover/ports.ts";
import { quoteTable } from "../../../databases/sql/column_types.ts";
import { NOTES_TABLE } from "../../../databases/sql/dialect.ts";
import { ownerOf } from "../../../databases/sql/preparation.ts";
import type { StepContext } from "../../../steps/step.ts";
import { attempt } from "../write/alterations.ts";
import { connect, type Connection, destroy } from "../connection/connect.ts";
import { Database, setFormats } from "../connection/database.ts";
import { messageOf, sqlState, unavailable } from "../connection/errors.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { parseUrl } from "../connection/url.ts";
import { IS_USER_SCHEMA } from "./catalog_queries.ts";
import { PostgresJournal } from "./journal.ts";
import { readSchema } from "./read_schema.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

type Options = ServerOptions & { readonly triggers: boolean };

const APPLICATION = "conveyor-etl-router cutover";
/** The mirror queues behind a statement that waits for its lock. */
const LOCK_WAIT_MS = 5_000;
const CANCEL_MS = 5_000;

/** With `client_connection_check_interval`, the server ends the statement of a node that was killed. */
const SESSION = `
  select pg_backend_pid() as pid, set_config(name, wanted, false) from (values ('statement_timeout', '0'),
    ('idle_in_transaction_session_timeout', '0'), ('idle_session_timeout', '0'), ('transaction_timeout', '0'),
    ('row_security', 'off'), ('jit', 'off')) settings (name, wanted) where current_setting(name, true) is not null`;
const CHECK_CLIENT = "set client_connection_check_interval = 1000";

const FACTS = `
  select quote_ident(current_user) as role, current_database() as database,
    has_database_privilege(current_database(), 'temporary') as "mayCreateTemporary",
    array(select 'extension ' || name from pg_available_extensions) as installable,
    (select coalesce(json_agg(json_build_object('schema', nspname, 'name', relname)), '[]')
      from pg_class join pg_namespace n on n.oid = relnamespace where ${IS_USER_SCHEMA}) as names`;

const PROGRESS = `
  select case when cardinality(pg_blocking_pids($1)) > 0
    then 'waiting for process ' || array_to_string(pg_blocking_pids($1), ', ')
    else (select phase || coalesce(', ' || 100 * tuples_done / nullif(tuples_total, 0) || '%',
        ', ' || 100 * blocks_done / nullif(blocks_total, 0) || '%', '')
      from pg_stat_progress_create_index where pid = $1) end as text`;

export async function withDestination<T>(
  options: Options,
  context: StepContext,
  signal: AbortSignal,
  task: (destination: Destination) => Promise<T>,
): Promise<T> {
  const parsed = parseUrl(options.url, context.env, options);
  const target = {
    ...parsed,
    options: new Map([["application_name", APPLICATION], ...parsed.options]),
  };
  // `connect` ends its connection with the signal, but a cancelled step has to be undone through it.
  const connecting = new AbortController();
  const abort = () => connecting.abort();
  signal.addEventListener("abort", abort);
  const session = await connect(target, context, connecting.signal)
    .finally(() => signal.removeEventListener("abort", abort));
  const database = new Database(
    { ...options, connections: 1, applicationName: APPLICATION },
    context,
  );
  try {
    const destination = new PostgresDestination(options, context, session, database, signal);
    await destination.start(`select ${setFormats(target, false).join(", ")}`);
    return await task(destination);
  } finally {
    destroy(session.client);
    await database.close();
  }
}

class PostgresDestination implements Destination {
  readonly journal: PostgresJournal;
  #pid = "";
  #lockWaitMs: number | undefined;

  constructor(
    private readonly options: Options,
    private readonly context: StepContext,
    private readonly session: Connection,
    private readonly database: Database,
    private readonly signal: AbortSignal,
  ) {
    this.journal = new PostgresJournal(this, context, signal);
  }

  async start(formats: string): Promise<void> {
    await this.run(formats, this.signal);
    const [own] = await this.run(SESSION, this.signal) as { pid: number }[];
    this.#pid = String(own?.pid);
    // Not every version and platform has it.
    await this.run(CHECK_CLIENT, this.signal).catch(() => {});
  }

  read(tables: readonly string[]): Promise<TargetSchema> {
    return this.database.transaction(this.signal, async (query) => {
      const { sessionZone, ...schema } = await readSchema(
        query,
        new Map(tables.map((it) => [it, quoteTable(it)])),
      );
      const [{ role, ...facts }] = await query(FACTS) as [
        Pick<TargetSchema, "database" | "mayCreateTemporary" | "installable" | "names"> & {
          role: string;
        },
      ];
      const mayMute = await attempt(
        query,
        /^42501$/,
        () => query("set local session_replication_role = replica"),
      );
      const whyTriggersFire = this.options.triggers
        ? "the sink has `triggers: true`"
        : mayMute
        ? undefined
        : `they would fire for the mirror; to avoid that, run \`grant set on parameter session_replication_role to ${role}\`, then disable and enable the pipeline`;
      return { ...schema, ...facts, sinkZone: sessionZone, whyTriggersFire };
    }, { limitMs: POSTGRES_LIMITS.readMs }).catch((error: unknown) => {
      throw unavailable(error);
    });
  }

  /** The lock is not waited for: a concurrent build of an index would wait for it in turn. */
  async tryLock(): Promise<boolean> {
    return (await this.run(
      "select where pg_try_advisory_lock(hashtext('conveyor cutover'))",
      this.signal,
    )).length > 0;
  }

  async run(statement: string, signal: AbortSignal): Promise<readonly object[]> {
    signal.throwIfAborted();
    const { client } = this.session;
    let stopWaiting = () => {};
    let cancelled: Promise<unknown> | undefined;
    const cancel = () => {
      stopWaiting = this.context.timers.after(CANCEL_MS, () => destroy(client));
      cancelled = this.#aside("select pg_cancel_backend($1)");
    };
    signal.addEventListener("abort", cancel);
    try {
      // Such a statement waits for older transactions, and blocks no change meanwhile.
      const lockWaitMs = /^(create|drop) (unique )?index concurrently /.test(statement)
        ? 0
        : LOCK_WAIT_MS;
      if (lockWaitMs !== this.#lockWaitMs) await client.query(`set lock_timeout = ${lockWaitMs}`);
      this.#lockWaitMs = lockWaitMs;
      signal.throwIfAborted();
      return (await client.query(statement)).rows ?? [];
    } catch (error) {
      signal.throwIfAborted();
      throw toStatementError(error);
    } finally {
      signal.removeEventListener("abort", cancel);
      stopWaiting();
      // Otherwise it could cancel the next statement.
      await cancelled;
    }
  }

  /** The lock keeps the sink of another pipeline from adding a note to a table that is about to be dropped. */
  async removeNotes(pipelineId: string): Promise<void> {
    const block = `begin
      if to_regclass('${NOTES_TABLE}') is null then return; end if;
      lock table ${NOTES_TABLE};
      delete from ${NOTES_TABLE} where starts_with(owner, ${
      quoteText(ownerOf({ pipelineId, table: "" }))
    });
      if not exists (select from ${NOTES_TABLE}) then drop table ${NOTES_TABLE}; end if;
    end`;
    await this.run(`do ${quoteText(block)}`, this.signal);
  }

  async progress(): Promise<string | undefined> {
    return (await this.#aside(PROGRESS))[0]?.text ?? undefined;
  }

  /** Asks about the session through another one. */
  #aside(statement: string): Promise<readonly { readonly text?: string | null }[]> {
    return this.database.transaction(
      new AbortController().signal,
      (query) => query<{ text?: string | null }>(statement, [this.#pid]),
    ).catch(() => []);
  }
}

function toStatementError(error: unknown): Error {
  const state = sqlState(error);
  if (state === undefined || /^(08|57P)/.test(state)) return unavailable(error);
  const kind = /^2[23]/.test(state)
    ? "violation"
    : /^(55P03|40P01)$/.test(state)
    ? "busy"
    : "refused";
  return new StatementError(messageOf(error), kind);
}
