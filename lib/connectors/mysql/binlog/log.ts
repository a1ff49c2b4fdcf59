/** The binary log of MySQL or MariaDB. */
import type {
  ChangeLog,
  LogCursor,
  LogEvents,
  LogStream,
  Opened,
} from "../../../databases/changes/change_log.ts";
import type { Run, Scanner } from "../../../databases/changes/ports.ts";
import { PermanentError, StepUnavailableError } from "../../../steps/step.ts";
import type { Database } from "../connection/database.ts";
import type { Table } from "./catalog.ts";
import { Decoder } from "./decoder.ts";
import { dumpLog } from "./dump.ts";
import { MysqlDatabase } from "./logged_database.ts";
import { LoggedTables, type ReaderOptions } from "./logged_tables.ts";
import { compare } from "./migrations.ts";
import { type Names, startAgain } from "./names.ts";
import { type Position, POSITION_FORMAT } from "./position.ts";
import { Resumption, serverHash, startOf } from "./resume.ts";
import {
  measureLog,
  readEnd,
  readSettings,
  type Settings,
  startSnapshot,
  takeSnapshot,
  Unlogged,
  waitUntilCommitted,
} from "./server.ts";
import { Transactions } from "./transactions.ts";
import { checkCatalog, refuseUnlogged, warnOfLostGtids } from "./warnings.ts";

export type LogPorts = {
  readonly options: ReaderOptions;
  readonly names: Names;
  readonly database: Database;
  readonly run: Run;
  readonly cursor: () => LogCursor<Position>;
};

const BLANK = { run: "", lsn: 0n, tables: [], listed: 0, aliases: [] };

export class MysqlLog implements ChangeLog<Table, Position> {
  readonly format = POSITION_FORMAT;
  readonly compare = compare;
  readonly startAgain: string;
  readonly tables: LoggedTables;
  readonly database: MysqlDatabase;
  readonly #resumption: Resumption;
  readonly #transactions = new Transactions();
  #settings!: Settings;
  /** The position of the earlier run, until the server is known to log the tables. */
  #unchecked: Position | undefined;

  constructor(private readonly ports: LogPorts) {
    const { options, names, database, run, cursor } = ports;
    this.startAgain = startAgain(names);
    this.tables = new LoggedTables(options, database, run, () => cursor().position.aliases);
    this.database = new MysqlDatabase(database, run, () => this.#streamed());
    this.#resumption = new Resumption(database, names, run);
  }

  async open(bytes: Uint8Array | undefined): Promise<Opened<Position>> {
    const blank = await this.openWithoutLog();
    const stored = this.#unchecked = bytes && POSITION_FORMAT.decode(bytes);
    this.#settings = await this.database.use(readSettings).catch((error) => this.#noteGap(error));
    if (bytes === undefined) return blank;
    if (stored === undefined) {
      throw new PermanentError(
        `the committed offset belongs to another kind of source; change it back, or ${this.startAgain}`,
      );
    }
    const position = await this.#resumption.adopt(stored, this.tables.server, this.#settings);
    await this.#resumption.recover(position, this.#transactions);
    return { ...blank, position };
  }

  openWithoutLog(): Promise<Opened<Position>> {
    return this.database.use(async ({ rows, server }) => {
      this.tables.server = server;
      this.ports.database.checkServer = ({ id }) => {
        if (id !== server.id) throw new StepUnavailableError("the URL now leads to another server");
      };
      const [[micros] = []] = await rows(
        "select concat(cast(1000000 * unix_timestamp(now(6)) as unsigned))",
      );
      return { position: { ...BLANK, server: serverHash(server) }, micros: BigInt(micros ?? 0) };
    });
  }

  async start(readCatalog: () => Promise<void>): ReturnType<ChangeLog<Table, Position>["start"]> {
    using cleanUp = new DisposableStack();
    const scanner = cleanUp.use(await this.database.openScanner());
    const { lsn, gtids, isExact } = await startSnapshot(scanner.client, this.#settings.hasGtids);
    const place = { lsn, gtids, start: await this.#resumption.startAt(lsn) };
    if (!isExact) await waitUntilCommitted(scanner.client, place, this.ports.run);
    // Afterwards, since the log has no statement for a table that is created before.
    await readCatalog();
    if (!isExact) return { place, snapshot: undefined };
    cleanUp.move();
    return { place, snapshot: scanner };
  }

  /** The server reports a place that it lacks when it is asked for it. */
  checkPosition(): Promise<void> {
    return Promise.resolve();
  }

  async checkCatalog(): Promise<void> {
    const end = await this.database.use(readEnd);
    try {
      checkCatalog(this.tables.catalog, this.#settings, end, this.ports.run.context);
    } catch (error) {
      this.#noteGap(error);
    }
    refuseUnlogged(this.tables.catalog, this.#settings, end, this.ports.options.acceptUnlogged);
    this.#unchecked = undefined;
  }

  /** The log has the changes of all tables. */
  planLogging(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async openSnapshot(): Promise<Scanner<Table>> {
    using cleanUp = new DisposableStack();
    const scanner = cleanUp.use(await this.database.openScanner());
    await takeSnapshot(scanner.client);
    cleanUp.move();
    return scanner;
  }

  openStream(): LogStream<Table, Position> {
    const decoder = new Decoder({
      ...this.ports,
      tables: this.tables,
      database: this.database,
      settings: this.#settings,
      startAgain: this.startAgain,
      transactions: this.#transactions,
    });
    return { batches: () => this.#dump(decoder), placeAfter: (index) => decoder.placeAfter(index) };
  }

  measure(lsn: bigint): Promise<{ readonly end: bigint; readonly bytes: number }> {
    return this.database.use((client) => measureLog(client, lsn));
  }

  /** Notices settings that have changed, and an edit of the pipeline. */
  async inspect(): Promise<void> {
    const { cursor, run } = this.ports;
    await this.database.use(readSettings);
    const { position } = cursor();
    if (position.last ?? position.start) warnOfLostGtids(position, this.#settings, run.context);
    if (this.tables.hasOtherSinks) this.tables.isOutdated = true;
    // A grant is in no statement about the table.
    else if (this.tables.catalog.skipped.length > 0) await this.tables.inspect({ name: "" });
  }

  async *#dump(decoder: Decoder): AsyncGenerator<LogEvents<Table, Position>> {
    const { database, cursor, run } = this.ports;
    const from = startOf(cursor().position, this.tables.server);
    try {
      for await (const events of dumpLog(database, from, true, run)) yield decoder.decode(events);
    } catch (error) {
      throw this.#resumption.explain(error);
    } finally {
      warnOfLostGtids(cursor().position, this.#settings, run.context);
    }
    throw new StepUnavailableError("MySQL has ended the binary log; it may be shutting down");
  }

  /** The last transaction that the stream has begun. */
  #streamed(): Pick<Position, "lsn" | "gtids"> {
    const { gtids, last } = this.ports.cursor().position;
    const begin = this.#transactions.current;
    const lsn = begin?.lsn ?? last?.lsn;
    const gtid = begin?.gtid ?? "anonymous";
    return {
      lsn: lsn === undefined ? 0n : lsn + 1n,
      gtids: gtid === "anonymous" ? gtids : gtids?.with(gtid),
    };
  }

  /** Throws `error`. Nothing in the log shows later that it has left changes out. */
  #noteGap(error: unknown): never {
    const stored = this.#unchecked;
    if (!(error instanceof Unlogged) || stored?.server !== serverHash(this.tables.server)) {
      throw error;
    }
    const wasRead = (oid: number): boolean =>
      stored.tables.includes(oid) || stored.copy?.table.startsWith(`${oid} `) === true;
    if (stored.hasGap || error.tables?.some(wasRead) === false) throw error;
    this.ports.run.progress?.mark(POSITION_FORMAT.encode({ ...stored, hasGap: true }));
    throw error;
  }
}
