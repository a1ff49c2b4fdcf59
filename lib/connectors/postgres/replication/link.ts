import { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { connect, type Connection, destroy, listenToCopyData } from "../connection/connect.ts";
import { setFormats, setKnown } from "../connection/database.ts";
import { sqlState } from "../connection/errors.ts";
import { READER_NAME } from "../connection/open_transactions.ts";
import { noteServerZone } from "../connection/server_zone.ts";
import type { TypedColumn } from "../read/fields.ts";
import { parseUrl } from "../connection/url.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { type TimeLimit, withTimeLimit } from "../../../steps/time_limit.ts";
import { setTlsReading } from "../../../base/credentials/mod.ts";
import { Inbox } from "./inbox.ts";
import { isKeepalive } from "./pgoutput.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import type { ServerOptions } from "../../../steps/login_options.ts";

export type Wait = Partial<Pick<TimeLimit, "waitsFor" | "limitMs" | "slowMs">>;

export type SnapshotSettings = {
  readonly mayWrite?: boolean;
  /** Whether the server ends a statement when the connection closes. Otherwise it notices that only with the next row. */
  readonly endsWithClient?: boolean;
  readonly own?: Readonly<Record<string, string | number>>;
};

const SETTINGS = {
  statement_timeout: 0,
  idle_in_transaction_session_timeout: 0,
  lock_timeout: 0,
  idle_session_timeout: 0,
  transaction_timeout: 0,
  // A policy then is an error, instead of hiding rows.
  row_security: "off",
};
/** PostgreSQL has the setting since version 14, and refuses it on some systems. */
const CHECK_CLIENT = `case when version() ilike '%linux%' then ${
  setKnown({ client_connection_check_interval: "1s" }, true).join()
} end`;
/** Rows take several times their size in memory. */
const READ_AHEAD_BYTES = STEP_LIMITS.pushBytes / 4;
const GATHER_MS = 5;
const NOTHING = (): void => {};
const POOLER =
  "connect to PostgreSQL itself: a pooler such as PgBouncer does not pass replication on";

/** A connection that streams the output of statements. */
export class Link implements Disposable {
  /** Starts another transaction like that of `openSnapshot`. */
  beginSql = "";
  /** Gives a transaction the settings of `openSnapshot`. */
  #settingsSql = "";
  #inbox = new Inbox();
  #wake: () => void = NOTHING;
  /** The size of the inbox from which a message calls `#wake`. */
  #wakeBytes = 0;
  #isReplicating = false;
  #receivedLsn = 0n;

  private constructor(
    private readonly connection: Connection,
    private readonly context: StepContext,
    private readonly signal: AbortSignal,
  ) {
    listenToCopyData(connection.client, (body) => this.#add(body));
  }

  /** A replication connection, whose statements take no parameters. */
  static async open(
    server: ServerOptions,
    context: StepContext,
    signal: AbortSignal,
  ): Promise<Link> {
    const parsed = parseUrl(server.url, context.env, server);
    const options = new Map([
      ["application_name", READER_NAME],
      ...parsed.options,
      ["replication", "database"],
    ]);
    const connection = await connect({ ...parsed, options }, context, signal).catch((error) => {
      throw withRemedy(error, options.get("user") ?? "ROLE");
    });
    const link = new Link(connection, context, signal);
    try {
      // Frees the slot of a node that has stopped responding.
      const own = setKnown({ ...SETTINGS, wal_sender_timeout: POSTGRES_LIMITS.senderMs }, false);
      await link.query(`select ${[...setFormats(parsed, false), ...own].join()}`);
      await link.query("IDENTIFY_SYSTEM");
      return link;
    } catch (error) {
      destroy(connection.client);
      if (sqlState(error) !== "42601") throw error;
      throw new PermanentError(`${connection.name} knows no replication commands; ${POOLER}`);
    }
  }

  /** An ordinary connection, in a transaction that sees all that is committed. It also passes a pooler. */
  static async openSnapshot(
    server: ServerOptions,
    context: StepContext,
    signal: AbortSignal,
    { mayWrite = false, endsWithClient = false, own = {} }: SnapshotSettings = {},
  ): Promise<Link> {
    const parsed = parseUrl(server.url, context.env, server);
    const options = new Map([["application_name", READER_NAME], ...parsed.options]);
    using cleanUp = new DisposableStack();
    const connection = await connect({ ...parsed, options }, context, signal);
    const link = cleanUp.use(new Link(connection, context, signal));
    // Queries of the catalog look costly, and compiling them takes far longer than running them.
    const settings = [
      ...setFormats(parsed, true),
      ...setKnown({ ...SETTINGS, jit: "off", ...own }, true),
      ...endsWithClient ? [CHECK_CLIENT] : [],
    ];
    link.#settingsSql = `${noteServerZone(parsed)}; select ${settings.join()}`;
    link.beginSql = `begin ${mayWrite ? "" : "read only "}isolation level repeatable read; ` +
      link.#settingsSql;
    await link.query(link.beginSql);
    cleanUp.move();
    return link;
  }

  async query<Row>(
    statement: string,
    wait: Wait = {},
    parameters: readonly string[] = [],
  ): Promise<readonly Row[]> {
    const { client } = this.connection;
    return (await this.#wait(wait, () => client.query(statement, [...parameters]))).rows;
  }

  /** Sends the statements as one implicit transaction with the settings of `openSnapshot`, and returns the rows of the last. */
  async queryAlone<Row>(statements: readonly string[], wait: Wait): Promise<readonly Row[]> {
    const text = [this.#settingsSql, ...statements].join("; ");
    const results = await this.#wait(wait, () => this.connection.client.query(text));
    return [results].flat().at(-1)?.rows ?? [];
  }

  get isClosed(): boolean {
    return this.connection.client.connection.stream.destroyed;
  }

  /** The columns of a `select`, which does not run. */
  async describe(select: string): Promise<TypedColumn[]> {
    const { fields } = await this.#wait(
      {},
      () => this.connection.client.query(`${select} limit 0`),
    );
    return fields.map((it) => ({
      name: it.name,
      type: it.dataTypeID,
      modifier: it.dataTypeModifier,
    }));
  }

  /** The output of `copy` or `START_REPLICATION`, in the parts in which it has arrived. */
  async *stream(statement: string, wait: Wait): AsyncGenerator<Inbox> {
    const { client } = this.connection;
    this.#isReplicating = statement.startsWith("START_REPLICATION");
    let hasEnded = false;
    const ended = client.query(statement);
    ended.catch(() => {}).finally(() => {
      hasEnded = true;
      this.#wake();
    });
    while (this.#inbox.size > 0 || !hasEnded) {
      this.signal.throwIfAborted();
      if (this.#inbox.size === 0) {
        // Not within the limit: data can arrive before its call starts.
        const woken = new Promise<void>((resolve) => this.#wake = resolve);
        await this.#wait(wait, () => woken);
        continue;
      }
      if (!this.#isReplicating && !hasEnded) await this.#gather();
      const inbox = this.#inbox;
      this.#inbox = new Inbox(inbox.size);
      this.#setReading(true);
      yield inbox;
    }
    await ended;
  }

  /** Lets the server remove the WAL before `confirmedLsn`; 0 confirms nothing. */
  sendStatus(confirmedLsn: bigint, asksForReply: boolean): void {
    const { connection } = this.connection.client;
    if (this.#receivedLsn === 0n || !connection.stream.writable) return;
    const message = Buffer.alloc(39);
    message.write("d\0\0\0\x26r");
    message.writeBigUInt64BE(this.#receivedLsn, 6);
    for (const at of [14, 22]) message.writeBigUInt64BE(confirmedLsn, at);
    message[38] = Number(asksForReply);
    connection.stream.write(message);
  }

  [Symbol.dispose](): void {
    destroy(this.connection.client);
  }

  /** Waits briefly for more rows, since each part of them costs a push. */
  async #gather(): Promise<void> {
    if (this.#inbox.size >= READ_AHEAD_BYTES) return;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#wake = resolve;
    this.#wakeBytes = READ_AHEAD_BYTES;
    const cancel = this.context.timers.after(GATHER_MS, resolve);
    await promise;
    cancel();
    this.#wakeBytes = 0;
  }

  #add(body: Uint8Array): void {
    if (this.#isReplicating) this.#noteLsn(Buffer.from(body.buffer, body.byteOffset, body.length));
    this.#inbox.add(body);
    if (this.#inbox.size >= READ_AHEAD_BYTES) this.#setReading(false);
    if (this.#inbox.size < this.#wakeBytes) return;
    this.#wake();
    this.#wake = NOTHING;
  }

  #noteLsn(chunk: Buffer): void {
    if (this.#receivedLsn === 0n || isKeepalive(chunk)) {
      this.#receivedLsn = chunk.readBigUInt64BE(1) || 1n;
      // A server that shuts down waits until all is confirmed, or without a confirmation, received.
      if (isKeepalive(chunk) && chunk[17] === 1) this.sendStatus(0n, false);
    }
  }

  #setReading(isReading: boolean): void {
    const { stream } = this.connection.client.connection;
    if (stream.isPaused() !== isReading) return;
    setTlsReading(stream, isReading);
    if (isReading) stream.resume();
    else stream.pause();
  }

  #wait<T>(wait: Wait, call: () => Promise<T>): Promise<T> {
    const limit = { waitsFor: this.connection.name, signal: this.signal, ...wait };
    return withTimeLimit(this.context, limit, call);
  }
}

function withRemedy(error: unknown, user: string): unknown {
  if (!(error instanceof StepUnavailableError)) return error;
  // Another sender can end.
  if (/max_wal_senders/.test(error.message)) {
    return new StepUnavailableError(
      `${error.message}; raise max_wal_senders, and restart PostgreSQL`,
    );
  }
  const remedies: readonly (readonly [RegExp, string])[] = [
    [/startup parameter: replication/, POOLER],
    [/\[42501\]/, `run \`alter role "${user}" replication\``],
  ];
  const [, remedy] = remedies.find(([pattern]) => pattern.test(error.message)) ?? [];
  return remedy === undefined ? error : new PermanentError(`${error.message}; ${remedy}`);
}
