/** One connection. Its settings are the same on every server, and every statement has a time limit. */
import { Buffer } from "node:buffer";
import { EventEmitter } from "node:events";
import type { Socket } from "node:net";
import type { Connection, FieldPacket, ResultSetHeader, TypeCast } from "mysql2";
import type { StepContext } from "../../../steps/step.ts";
import { UTC_NAMES } from "../../../steps/options/server_settings.ts";
import { type TimeLimit, withTimeLimit } from "../../../steps/time_limit.ts";
import { setTlsReading } from "../../../base/credentials/mod.ts";
import { errorNumber } from "./errors.ts";
import { parseVersion } from "./version.ts";
import { MYSQL_LIMITS } from "../limits.ts";

export type Server = {
  readonly isMariaDb: boolean;
  /** 80406 for 8.4.6. */
  readonly version: number;
  /** `server_uuid`, or for MariaDB `server_id`. */
  readonly id: string;
  readonly isReadOnly: boolean;
  readonly maxPacketBytes: number;
  /** Of the connection, for `grant`. */
  readonly account: string;
  readonly database: string | null;
  readonly ignoresCase: boolean;
  /** Such a server refuses writes in `read committed`. */
  readonly logsStatements: boolean;
  /** A backslash in a string escapes the next character. */
  readonly hasEscapes: boolean;
  /** The time zone that other clients get; undefined if that is UTC. */
  readonly zone: { readonly setting: string; readonly name: string } | undefined;
  /** The `sql_mode` that other clients get. */
  readonly mode: string;
};

export type Wait = Omit<TimeLimit, "waitsFor">;
export type Value = string | number | Buffer | null;
export type TextRow = readonly (string | null)[];

type Context = Pick<StepContext, "timers" | "status">;
type Packet = {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
  asError(encoding: string): Error;
  isEOF(): boolean;
};
/** What the library needs to run a command that it does not know. */
type Internals = {
  addCommand(command: object): void;
  write(bytes: Buffer): void;
  sequenceId: number;
  readonly stream: Socket;
};
/** A state of a command of the library. It returns the next one. */
type State = (packet: Packet, connection: Connection) => unknown;
type Answer = { readonly result: unknown; readonly fields: readonly FieldPacket[] };
type Feed<T> = { add(item: T, bytes: number): void; end(error?: Error): void };

const LOCK_WAIT_S = MYSQL_LIMITS.lockWaitMs / 1_000;
const QUEUED_BYTES = 256 * 1_024;
/** Each batch of rows costs a push. */
const GATHER_MS = 5;
/** These change how a query of the user is parsed. */
const KEPT_MODES = ["ANSI_QUOTES", "PIPES_AS_CONCAT", "NO_BACKSLASH_ESCAPES"]
  .map((mode) => `if(find_in_set('${mode}', @@sql_mode), '${mode}', null)`);
/** A limit for the statements of applications would cut the read of a table. Each server reads its own comment. */
const NO_TIME_LIMIT = "/*!80000 , max_execution_time = 0 */ /*M! , max_statement_time = 0 */";
const SETTINGS = `set names utf8mb4, time_zone = '+00:00', autocommit = 1, completion_type = 0,
  sql_mode = concat_ws(',', 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION', ${KEPT_MODES}),
  sql_notes = 1, sql_safe_updates = 0, sql_auto_is_null = 0, sql_select_limit = 18446744073709551615,
  foreign_key_checks = 1, unique_checks = 1, net_write_timeout = 3600, group_concat_max_len = 1073741824,
  lock_wait_timeout = ${LOCK_WAIT_S}, innodb_lock_wait_timeout = ${LOCK_WAIT_S}
  ${NO_TIME_LIMIT}`;
const READ_COMMITTED = "set session transaction isolation level read committed";
const DEFAULTS = "select @@time_zone, @@system_time_zone, @@sql_mode limit 1";
const FACTS = `select version(), @@server_id, @@read_only, @@max_allowed_packet, current_user(),
  database(), @@lower_case_table_names, @@binlog_format, @@sql_mode`;

export class Link implements Disposable {
  server!: Server;
  readonly #onEnd = new Set<(error: Error) => void>();
  #error: Error | undefined;

  private constructor(
    private readonly connection: Connection,
    private readonly socket: Socket,
    private readonly name: string,
    private readonly context: Context,
  ) {
    connection.on("error", (error: Error) => this.#end(error));
    socket.on("close", () => this.#end(new Error("the server has closed the connection")));
  }

  /** `name` is for messages. */
  static async start(
    connection: Connection,
    socket: Socket,
    name: string,
    context: Context,
    signal: AbortSignal,
  ): Promise<Link> {
    const link = new Link(connection, socket, name, context);
    try {
      const [defaults = []] = await link.rows(DEFAULTS, { signal });
      await link.query(SETTINGS, { signal });
      link.server = await link.#readServer(defaults, { signal });
      // It takes no locks on gaps, over which concurrent batches would deadlock.
      if (!link.server.logsStatements) await link.query(READ_COMMITTED, { signal });
      return link;
    } catch (error) {
      link[Symbol.dispose]();
      throw error;
    }
  }

  /** Names the connection in `kill`. */
  get threadId(): number {
    return this.connection.threadId;
  }

  get isOpen(): boolean {
    return this.#error === undefined;
  }

  /** Rows as objects. Integers of 64 bits and decimals are strings. */
  async query<Row = unknown>(sql: string, wait: Wait): Promise<readonly Row[]> {
    return (await this.#run(sql, false, wait)).result as Row[];
  }

  /** For a `select` whose columns are all text. */
  async rows(sql: string, wait: Wait): Promise<readonly TextRow[]> {
    return (await this.#run(sql, true, wait)).result as TextRow[];
  }

  async execute(sql: string, wait: Wait): Promise<ResultSetHeader> {
    return (await this.#run(sql, true, wait)).result as ResultSetHeader;
  }

  async describe(select: string, wait: Wait): Promise<readonly FieldPacket[]> {
    return (await this.#run(`${select} limit 0`, true, wait)).fields;
  }

  /** The columns of any `select`, which does not run. */
  async prepare(sql: string, wait: Wait): Promise<readonly FieldPacket[]> {
    const { fields } = await this.#call(
      wait,
      (done) =>
        this.connection.prepare(sql, (error, statement) => {
          const { columns = [] } = (statement ?? {}) as { readonly columns?: FieldPacket[] };
          done(error, undefined, columns);
        }),
    );
    return fields;
  }

  /** As `rows`, in batches. The link is closed if the caller stops early. */
  stream(sql: string, wait: Wait): AsyncGenerator<readonly TextRow[]> {
    return this.#batches<TextRow>(wait, (feed) => {
      const query = this.connection.query({ sql, rowsAsArray: true }) as EventEmitter;
      query.on("error", feed.end).on("end", () => feed.end()).on("result", (row: TextRow) => {
        feed.add(row, row.reduce((sum, it) => sum + 16 + (it?.length ?? 0), 0));
      });
    });
  }

  /** Runs a `select`, and gives `add` the packet of each row. The batches have the sizes that `add` returns. */
  streamPackets(
    sql: string,
    wait: Wait,
    add: (packet: Buffer, start: number, end: number) => number,
  ): AsyncGenerator<readonly number[]> {
    return this.#batches<number>(wait, (feed) => {
      const query = this.connection.query(sql) as unknown as EventEmitter & { row: State };
      const endRows = query.row.bind(query);
      const addRow: State = (packet, connection) => {
        if (packet.isEOF()) return endRows(packet, connection);
        const size = add(packet.buffer, packet.offset, packet.end);
        feed.add(size, size);
        return addRow;
      };
      query.row = addRow;
      query.on("error", feed.end).on("end", () => feed.end());
    }, GATHER_MS);
  }

  /** As `stream`, for any `select`. It is prepared, since a `float` loses digits as text. */
  streamValues(
    sql: string,
    wait: Wait,
    onFields: (fields: readonly FieldPacket[]) => void,
  ): AsyncGenerator<readonly (readonly Value[])[]> {
    const typeCast: TypeCast = (field, next) =>
      field.type === "GEOMETRY" || field.type === "VECTOR" ? field.buffer() : next();
    const sizeOf = (it: Value): number => typeof it === "number" ? 0 : it?.length ?? 0;
    return this.#batches<readonly Value[]>(wait, (feed) => {
      const query = this.connection.execute({ sql, rowsAsArray: true, typeCast }) as EventEmitter;
      query.on("error", feed.end).on("end", () => feed.end()).on("fields", onFields);
      query.on("result", (row: readonly Value[]) => {
        feed.add(row, row.reduce((sum: number, it) => sum + 16 + sizeOf(it), 0));
      });
    });
  }

  /** Sends a command that dumps the binary log, and yields its events. */
  dump(command: Buffer, wait: Wait): AsyncGenerator<readonly Buffer[]> {
    const connection = this.connection as unknown as Internals;
    return this.#batches<Buffer>(wait, (feed) => {
      const execute = (packet: Packet | undefined): boolean => {
        if (packet === undefined) {
          const header = Buffer.alloc(4);
          header.writeUIntLE(command.length, 0, 3);
          connection.sequenceId = 1;
          return connection.write(Buffer.concat([header, command])), false;
        }
        const { buffer, offset, end } = packet;
        if (buffer[offset] === 0) {
          return feed.add(buffer.subarray(offset + 1, end), end - offset), false;
        }
        return feed.end(buffer[offset] === 0xff ? packet.asError("utf8") : undefined), true;
      };
      connection.addCommand(Object.assign(new EventEmitter(), { execute, onResult: feed.end }));
    });
  }

  /** Does not wait for the server. Running statements fail. */
  [Symbol.dispose](): void {
    // Without COM_QUIT, the server logs an aborted connection.
    if (this.isOpen && this.#onEnd.size === 0) {
      (this.connection as unknown as Internals).write(Buffer.from([1, 0, 0, 0, 1]));
    }
    this.#end(new Error("the connection was closed"));
  }

  #setReading(isReading: boolean): void {
    setTlsReading((this.connection as unknown as Internals).stream, isReading);
    if (isReading) this.connection.resume();
    else this.connection.pause();
  }

  #end(error: Error): void {
    if (this.#error !== undefined) return;
    this.#error = error;
    for (const notify of this.#onEnd) notify(error);
    this.connection.destroy();
    this.socket.destroy();
  }

  #run(sql: string, rowsAsArray: boolean, wait: Wait): Promise<Answer> {
    return this.#call(wait, (done) => this.connection.query({ sql, rowsAsArray }, done));
  }

  async #call(
    wait: Wait,
    send: (done: (error: Error | null, result: unknown, fields: FieldPacket[]) => void) => void,
  ): Promise<Answer> {
    if (this.#error !== undefined) throw this.#error;
    wait.signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    this.#onEnd.add(reject);
    try {
      return await withTimeLimit(this.context, { waitsFor: this.name, ...wait }, () => {
        send((error, result, fields) => {
          if (error) reject(error);
          else resolve({ result, fields });
        });
        return promise;
      });
    } catch (error) {
      if (errorNumber(error) === 0) this.#end(error as Error);
      throw error;
    } finally {
      this.#onEnd.delete(reject);
    }
  }

  /** `gatherMs`: how long a batch that is not full waits for more items. */
  async *#batches<T>(
    wait: Wait,
    start: (feed: Feed<T>) => void,
    gatherMs = 0,
  ): AsyncGenerator<readonly T[]> {
    if (this.#error !== undefined) throw this.#error;
    const state = {
      items: [] as T[],
      bytes: 0,
      isDone: false,
      error: undefined as Error | undefined,
    };
    let wake = () => {};
    const end = (error?: Error) => {
      state.error ??= error;
      state.isDone = true;
      wake();
    };
    const add = (item: T, bytes: number) => {
      state.items.push(item);
      if ((state.bytes += bytes) >= QUEUED_BYTES) this.#setReading(false);
      if (state.items.length === 1 || state.bytes >= QUEUED_BYTES) wake();
    };
    this.#onEnd.add(end);
    try {
      start({ add, end });
      while (!state.isDone || state.items.length > 0) {
        wait.signal.throwIfAborted();
        if (state.items.length === 0) {
          const next = new Promise<void>((resolve) => wake = resolve);
          await withTimeLimit(this.context, { waitsFor: this.name, ...wait }, () => next);
          continue;
        }
        if (gatherMs > 0 && !state.isDone && state.bytes < QUEUED_BYTES) {
          const full = new Promise<void>((resolve) => wake = resolve);
          await full.finally(this.context.timers.after(gatherMs, wake));
        }
        const { items, bytes } = state;
        [state.items, state.bytes] = [[], 0];
        if (bytes >= QUEUED_BYTES && this.isOpen) this.#setReading(true);
        yield items;
      }
      if (state.error !== undefined) throw state.error;
    } finally {
      if (!state.isDone) this[Symbol.dispose]();
      this.#onEnd.delete(end);
    }
  }

  async #readServer(defaults: TextRow, wait: Wait): Promise<Server> {
    const [setting = "", systemZone = "", mode = ""] = defaults.map(String);
    const name = setting === "SYSTEM" ? systemZone : setting;
    // A system in London calls its zone GMT in winter.
    const isUtc = new RegExp(UTC_NAMES, "i").test(name) &&
      !(setting === "SYSTEM" && name === "GMT");
    const [facts = []] = await this.rows(FACTS, wait);
    const [version = "", serverId = "", readOnly, packet, user = "", , folds, format] = facts.map(
      String,
    );
    const release = parseVersion(version);
    const id = release.isMariaDb
      ? serverId
      : (await this.rows("select @@server_uuid", wait))[0]?.[0];
    return {
      ...release,
      id: id ?? "",
      zone: isUtc ? undefined : { setting, name },
      mode,
      ...{ isReadOnly: !/^(0|OFF)$/.test(readOnly ?? ""), maxPacketBytes: Number(packet) },
      account: `'${user.replaceAll("'", "''").replace(/@(?!.*@)/, "'@'")}'`,
      ...{
        database: facts[5] ?? null,
        ignoresCase: folds !== "0",
        logsStatements: format === "STATEMENT",
      },
      hasEscapes: !facts[8]?.includes("NO_BACKSLASH_ESCAPES"),
    };
  }
}
