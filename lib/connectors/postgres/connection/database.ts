import { Buffer } from "node:buffer";
// @ts-types="@types/pg"
import type { QueryResult } from "pg";
import { Semaphore } from "../../../base/concurrency.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import type { StepContext } from "../../../steps/step.ts";
import { TimeLimitError, withTimeLimit } from "../../../steps/time_limit.ts";
import { connect, type Connection, destroy } from "./connect.ts";
import { sqlState, unavailable } from "./errors.ts";
import { ENTER_SERVER_ZONE, noteServerZone } from "./server_zone.ts";
import { parseUrl, type Target } from "./url.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

const IDLE_MS = 60_000;
const CLOSE_MS = 1_000;

/** They decide how values are written as text. Poolers refuse most of them at the start of a session. */
const FORMATS = [
  ["DateStyle", "ISO"],
  ["IntervalStyle", "postgres"],
  ["extra_float_digits", "3"],
  ["bytea_output", "hex"],
  ["xmloption", "content"],
  ["standard_conforming_strings", "on"],
] as const;

/** Parts of the lines. */
export type CopyInput = readonly (string | Buffer)[];

/**
 * Runs a statement of a transaction. It is sent at once, without waiting for those before it, and fails
 * with the error of the first that has failed. `input`: the lines for `copy … from stdin`.
 */
export type Query = <Row = unknown>(
  statement: string,
  parameters?: readonly string[],
  input?: CopyInput,
) => Promise<readonly Row[]>;

/** Only such a statement can follow an error. */
const ROLL_BACK_TO = "rollback to ";
export const ROLL_BACK_ATTEMPT: string = `${ROLL_BACK_TO}attempt`;

/** The types of the library lack them. */
type CopyWire = { sendCopyFromChunk(chunk: Buffer): void; endCopyFrom(): void };

type ResultField = {
  readonly name: string;
  readonly dataTypeID: number;
  readonly dataTypeModifier: number;
};

/** Of results without rows. */
const FIELDS = new WeakMap<readonly unknown[], readonly ResultField[]>();

/** The row count in the command tag of each result that has no rows. */
const ROW_COUNTS = new WeakMap<readonly unknown[], number | null>();

/** The number of rows that a statement without a result has written. */
export function rowCountOf(result: readonly unknown[]): number | undefined {
  return ROW_COUNTS.get(result) ?? undefined;
}

/** The columns of a `select`, with the ids and modifiers of their types. */
export async function describe(
  query: Query,
  select: string,
): Promise<{ readonly name: string; readonly type: number; readonly modifier: number }[]> {
  return (FIELDS.get(await query(`${select} limit 0`)) ?? [])
    .map((it) => ({ name: it.name, type: it.dataTypeID, modifier: it.dataTypeModifier }));
}

export type DatabaseOptions = ServerOptions & {
  readonly connections: number;
  readonly applicationName: string;
};

export type TransactionOptions = {
  /** The time limit of each statement. */
  readonly limitMs?: number;
  /** After this time, a statement is reported as a wait. */
  readonly slowMs?: number;
  /** The transaction lasts as long as its job. No lower limit of the role ends it, and each statement sees the latest commit. */
  readonly isPatient?: boolean;
  /** Whether the transaction runs in the server's zone instead of UTC. */
  readonly isInServerZone?: boolean | undefined;
  /** The server refuses writes. The transaction ends with a rollback, which also undoes settings and large objects. */
  readonly isReadOnly?: boolean;
};

/** The connections of one step. Every statement runs in a transaction and has a time limit. */
export class Database {
  readonly #target: Target;
  readonly #slots: Semaphore;
  /** With the function that cancels the end of each. */
  readonly #idle = new Map<Connection, () => void>();
  /** A pooler can lose track of a session in which `COPY` has failed before it read its input. */
  readonly #spent = new WeakSet<Connection>();
  #isClosed = false;

  constructor(
    { url, connections, applicationName, ...login }: DatabaseOptions,
    private readonly context: StepContext,
  ) {
    const target = parseUrl(url, context.env, login);
    const options = new Map([["application_name", applicationName], ...target.options]);
    this.#target = { ...target, options };
    this.#slots = new Semaphore(connections);
  }

  /** Commits unless `body` throws. */
  transaction<T>(
    signal: AbortSignal,
    body: (query: Query) => Promise<T>,
    options: TransactionOptions = {},
  ): Promise<T> {
    const { limitMs = STEP_LIMITS.callTimeoutMs } = options;
    return this.#slots.run(async () => {
      signal.throwIfAborted();
      const connection = this.#takeIdle() ?? await connect(this.#target, this.context, signal);
      const query = this.#createQuery(connection, signal, limitMs, options.slowMs);
      try {
        const begun = query(beginStatement(this.#target, limitMs, options)).catch(
          (error: unknown) => {
            throw explainStart(error);
          },
        );
        begun.catch(() => {});
        // A busy node reads an answer only between two slices of its work, so each round trip idles the server.
        const result = await body(query).finally(() => begun);
        await query(options.isReadOnly ? "rollback" : "commit");
        return result;
      } catch (error) {
        const rollBack = this.#createQuery(connection, signal, limitMs);
        await rollBack("rollback").catch(() => destroy(connection.client));
        throw error;
      } finally {
        await this.#release(connection);
      }
    });
  }

  /** Transactions that are under way go on, so that their outcome is known. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([...this.#idle.keys()].map((connection) => this.#end(connection)));
  }

  #createQuery(
    connection: Connection,
    signal: AbortSignal,
    limitMs: number,
    slowMs?: number,
  ): Query {
    const { client, name } = connection;
    let last: Promise<unknown> = Promise.resolve();
    return <Row>(
      statement: string,
      parameters?: readonly string[],
      input?: CopyInput,
    ) => {
      const sent = input === undefined
        ? client.query(statement, [...parameters ?? []])
        : sendCopy(connection, statement, input);
      if (input !== undefined) sent.catch(() => this.#spent.add(connection));
      const wait = async () => {
        try {
          const limit = { waitsFor: name, signal, limitMs, slowMs };
          const { rows, fields, rowCount } = await withTimeLimit(this.context, limit, () => sent);
          if (rows?.length === 0) {
            FIELDS.set(rows, fields);
            ROW_COUNTS.set(rows, rowCount);
          }
          return rows as Row[];
        } catch (error) {
          if (sqlState(error) === undefined) destroy(client);
          throw error;
        }
      };
      const answered = statement.startsWith(ROLL_BACK_TO) ? last.then(wait, wait) : last.then(wait);
      // After an error, the later statements are not awaited.
      for (const promise of [sent, answered]) promise.catch(() => {});
      last = answered;
      return answered;
    };
  }

  #takeIdle(): Connection | undefined {
    for (const [connection, cancelEnd] of [...this.#idle].reverse()) {
      cancelEnd();
      this.#idle.delete(connection);
      if (isOpen(connection)) return connection;
    }
    return undefined;
  }

  async #release(connection: Connection): Promise<void> {
    const isUsable = !this.#isClosed && isOpen(connection) && !this.#spent.has(connection);
    if (!isUsable) return await this.#end(connection);
    const cancelEnd = this.context.timers.after(IDLE_MS, () => void this.#end(connection));
    this.#idle.set(connection, cancelEnd);
  }

  async #end(connection: Connection): Promise<void> {
    this.#idle.get(connection)?.();
    this.#idle.delete(connection);
    if (!isOpen(connection)) return;
    const late = Promise.withResolvers<void>();
    const cancel = this.context.timers.after(CLOSE_MS, late.resolve);
    await Promise.race([connection.client.end().catch(() => {}), late.promise]);
    cancel();
    destroy(connection.client);
  }
}

/** A pooler accepts any connection, and leaves its `begin` unanswered until a session is free. */
function explainStart(error: unknown): Error {
  if (!(error instanceof TimeLimitError)) return unavailable(error);
  const text =
    `${error.message}; if that is a pooler, its pool can be too small: a sync needs 2 sessions`;
  return new TimeLimitError({ ...error.data, text });
}

/** It does not wait until the server asks for the input. After an error, the server ignores these messages. */
function sendCopy(
  { client }: Connection,
  statement: string,
  input: CopyInput,
): Promise<QueryResult> {
  const { stream } = client.connection;
  stream.cork();
  const sent = client.query(statement);
  const wire = client.connection as unknown as CopyWire;
  for (const part of input) {
    wire.sendCopyFromChunk(typeof part === "string" ? Buffer.from(part) : part);
  }
  wire.endCopyFrom();
  stream.uncork();
  return sent;
}

function isOpen({ client }: Connection): boolean {
  return !client.connection.stream.destroyed;
}

/**
 * The server gives up before the client does. So its error names the cause, and a session that the
 * client has left neither waits nor holds locks for ever. Lower limits of the database stay.
 */
function beginStatement(
  target: Target,
  limitMs: number,
  { isPatient, isInServerZone, isReadOnly }: TransactionOptions,
): string {
  const limits = Object.entries({
    lock_timeout: POSTGRES_LIMITS.lockWaitMs,
    statement_timeout: limitMs - STEP_LIMITS.slowCallMs,
    idle_in_transaction_session_timeout: limitMs,
  }).map(([name, ms]) =>
    `case when current_setting('${name}')::interval not between '1ms' and '${ms}ms'
      then set_config('${name}', '${ms}', true) end`
  );
  // Queries of the catalog look costly, and compiling them takes far longer than running them.
  const noJit =
    "case when current_setting('jit', true) = 'on' then set_config('jit', 'off', true) end";
  const settings = [...setFormats(target, true), ...limits, noJit];
  const lifted = setKnown({
    statement_timeout: limitMs - STEP_LIMITS.slowCallMs,
    idle_in_transaction_session_timeout: 0,
    transaction_timeout: 0,
  }, true);
  // A write must see what was committed while it waited for a lock, whatever the role's default is.
  const isolation = isPatient || !isReadOnly ? " isolation level read committed" : "";
  return [
    `begin${isolation}${isReadOnly ? " read only" : ""}`,
    noteServerZone(target),
    `select ${settings.join(", ")}`,
    ...isPatient ? [`select ${lifted.join(", ")}`] : [],
    ...isInServerZone ? [ENTER_SERVER_ZONE] : [],
  ].join("; ");
}

/** Expressions that apply those of the settings that the server's version has. */
export function setKnown(
  settings: Readonly<Record<string, string | number>>,
  isLocal: boolean,
): string[] {
  return Object.entries(settings).map(([name, value]) =>
    `case when current_setting('${name}', true) is not null then set_config('${name}', '${value}', ${isLocal}) end`
  );
}

/** Expressions that apply the settings of the URL and the formats, to a transaction or the session. */
export function setFormats({ settings }: Target, isLocal: boolean): string[] {
  return [["TimeZone", "UTC"] as const, ...settings, ...FORMATS]
    .map(([name, value]) => `set_config(${quoteText(name)}, ${quoteText(value)}, ${isLocal})`);
}

/** Quotes a string, whatever `standard_conforming_strings` is. */
export function quoteText(text: string): string {
  const quoted = `'${text.replaceAll("'", "''")}'`;
  return text.includes("\\") ? `E${quoted.replaceAll("\\", "\\\\")}` : quoted;
}
