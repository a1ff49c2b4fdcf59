/**
 * One run of a `mysql_changes` source.
 *
 * Rows are read with a snapshot whose place in the log is known, so the changes continue exactly behind them.
 * After an interruption, or if a busy MySQL does not show that place, the snapshot is newer. Changes are then
 * repeated on rows that have them already, which gives the same result as long as none in between is missing.
 * A table without a key cannot bear that, and is then read between the changes.
 */
import type { Buffer } from "node:buffer";
import { crc32 } from "node:zlib";
import { sleep } from "../../../base/wait.ts";
import {
  inspectCopies,
  NOT_STARTED,
  readFirst,
} from "../../../steps/database/changes/first_read.ts";
import { Outbox } from "../../../steps/database/changes/outbox.ts";
import { CatalogChanged, type Run, type Scanner } from "../../../steps/database/changes/ports.ts";
import { Rereads } from "../../../steps/database/changes/rereads.ts";
import type { Database } from "../database.ts";
import { PermanentError, type ResumePoint, StepUnavailableError } from "../../../steps/step.ts";
import type { Table } from "./catalog.ts";
import { Changes } from "./changes.ts";
import { dumpLog } from "./dump.ts";
import { MysqlDatabase } from "./logged_database.ts";
import { LoggedTables, type ReaderOptions } from "./logged_tables.ts";
import { Migrations } from "./migrations.ts";
import { type Names, startAgain } from "./names.ts";
import { type Position, POSITION_FORMAT } from "./position.ts";
import { Resumption, serverHash, startOf } from "./resume.ts";
import {
  readEnd,
  readSettings,
  type Settings,
  startSnapshot,
  takeSnapshot,
  Unlogged,
} from "./server.ts";
import { Transactions } from "./transactions.ts";
import { checkCatalog, warnOfLostGtids } from "./warnings.ts";
import { baseNumber } from "../../../steps/numbering.ts";

/** Between two positions without a record: each is an entry in the Raft log. */
const MARK_MS = 1_000;
const INSPECT_MS = 5_000;

export class ChangeReader {
  readonly #tables: LoggedTables;
  readonly #logged: MysqlDatabase;
  readonly #resumption: Resumption;
  readonly #transactions = new Transactions();
  #settings!: Settings;
  #outbox!: Outbox<Position>;

  constructor(
    private readonly options: ReaderOptions,
    private readonly names: Names,
    private readonly database: Database,
    private readonly run: Run,
  ) {
    this.#tables = new LoggedTables(options, database, run);
    this.#logged = new MysqlDatabase(database, run);
    this.#resumption = new Resumption(database, names, run);
  }

  /** The tasks of a run, which ends with the first of them. */
  tasks(from: ResumePoint | undefined): Promise<void>[] {
    const started = this.#start(from).catch((error: unknown) => {
      if (error instanceof Unlogged) this.#noteGap(from, error);
      throw error;
    });
    return [
      started.then((it) => this.#follow(it)),
      started.then((it) => it.run()),
      started.then(() => this.#watch()),
    ];
  }

  /** Reads the existing rows alone, which needs no binary log. */
  async readRows(): Promise<void> {
    const micros = await this.#connect();
    const position = { server: 0, run: "", lsn: 0n, tables: [], listed: 0, aliases: [] };
    const outbox = new Outbox<Position>(this.run, POSITION_FORMAT, position, micros);
    await this.#tables.refresh();
    const missing = await inspectCopies(this.#tables, false);
    using scanner = await this.#logged.openScanner();
    await takeSnapshot(scanner.client);
    await readFirst<Table>({
      database: this.#logged,
      scanner,
      run: this.run,
      outbox,
      tables: this.#tables,
      snapshot: "alone",
      missing,
    });
  }

  /** Returns the time of the server, in microseconds. */
  #connect(): Promise<bigint> {
    return this.#logged.use(async ({ rows, server }) => {
      this.#tables.server = server;
      this.database.checkServer = ({ id }) => {
        if (id !== server.id) throw new StepUnavailableError("the URL now leads to another server");
      };
      const [[micros] = []] = await rows(
        "select concat(cast(1000000 * unix_timestamp(now(6)) as unsigned))",
      );
      return BigInt(micros ?? 0);
    });
  }

  async #start(from: ResumePoint | undefined): Promise<Rereads<Table>> {
    const { run, names, options } = this;
    const [tables, database, micros] = [this.#tables, this.#logged, await this.#connect()];
    const settings = this.#settings = await database.use(readSettings);
    const stored = from && POSITION_FORMAT.decode(from.position);
    if (from !== undefined && stored === undefined) {
      throw new PermanentError(
        `the committed offset belongs to another kind of source; change it back, or ${
          startAgain(names)
        }`,
      );
    }
    using scanner = await database.openScanner();
    const start = stored ? undefined : await startSnapshot(scanner.client, settings.hasGtids);
    const position = stored ? await this.#resumption.adopt(stored, tables.server, settings) : {
      ...{ lsn: start?.lsn ?? 0n, gtids: start?.gtids, server: serverHash(tables.server) },
      start: start && await this.#resumption.startAt(start.lsn),
      ...{ tables: [], listed: 0, aliases: [], copy: options.snapshot ? NOT_STARTED : undefined },
    };
    // The clock of the server is the same for all nodes.
    const sequence = baseNumber("records", Number(micros / 1_000n), from, run.progress);
    const outbox = this.#outbox = new Outbox<Position>(run, POSITION_FORMAT, {
      ...position,
      run: micros.toString(36),
    }, sequence);
    tables.aliases = () => outbox.position.aliases;
    database.streamed = () => {
      const [{ gtids, last }, begin] = [outbox.position, this.#transactions.current];
      const lsn = begin?.lsn ?? last?.lsn;
      const gtid = begin?.gtid ?? "anonymous";
      return {
        lsn: lsn === undefined ? 0n : lsn + 1n,
        gtids: gtid === "anonymous" ? gtids : gtids?.with(gtid),
      };
    };
    const isListed = () => options.tables !== undefined && outbox.position.listed === this.#listed;
    const rereads = new Rereads<Table>({ database, run, outbox, tables, isListed });
    await this.#refresh(rereads);
    if (stored?.hasGap) this.#closeGap(rereads);
    if (from === undefined) await outbox.commit();
    await this.#resumption.recover(outbox.position, this.#transactions);
    if (start?.isExact && options.snapshot) await this.#readFirst(rereads, scanner, "exact", true);
    scanner[Symbol.dispose]();
    for (
      let isNew = start?.isExact === false;
      outbox.position.copy && !outbox.position.isRereading;
      isNew = false
    ) {
      await database.waitUntilVisible();
      using later = await database.openScanner();
      await later.begin(undefined, false);
      await this.#readFirst(rereads, later, "newer", isNew);
    }
    return rereads;
  }

  /** Nothing in the log shows later that it has left changes out. */
  #noteGap(from: ResumePoint | undefined, { tables }: Unlogged): void {
    const stored = from && POSITION_FORMAT.decode(from.position);
    if (stored?.server !== serverHash(this.#tables.server) || stored.hasGap) return;
    const wasRead = (oid: number) =>
      stored.tables.includes(oid) || stored.copy?.table.startsWith(`${oid} `);
    if (tables?.some(wasRead) === false) return;
    this.run.progress?.mark(POSITION_FORMAT.encode({ ...stored, hasGap: true }));
  }

  /** A mirror reads all tables again. Any other pipeline would lack changes. */
  #closeGap(rereads: Rereads<Table>): void {
    const [outbox, tables] = [this.#outbox, this.#tables];
    const problem = "the server has run without logging the changes of the tables";
    if (!tables.isComplete) throw new PermanentError(`${problem}; ${startAgain(this.names)}`);
    outbox.position = {
      ...outbox.position,
      ...{ hasGap: undefined, copy: undefined, isRereading: undefined },
    };
    for (const table of tables.catalog.tables) rereads.schedule(table);
    this.run.context.status.setWarning("gap", `${problem}, so all of them had to be read again`);
  }

  async #readFirst(
    rereads: Rereads<Table>,
    scanner: Scanner<Table>,
    snapshot: "exact" | "newer",
    isNew: boolean,
  ): Promise<void> {
    const [outbox, tables, database] = [this.#outbox, this.#tables, this.#logged];
    const missing = await inspectCopies(tables, isNew);
    try {
      await readFirst<Table>({
        database,
        scanner,
        run: this.run,
        outbox,
        tables,
        snapshot,
        missing,
      });
    } catch (error) {
      if (!(error instanceof CatalogChanged)) throw error;
      await this.#refresh(rereads);
    }
  }

  /** Reads the catalog, and makes the position match it. */
  async #refresh(rereads: Rereads<Table>): Promise<void> {
    const [outbox, tables] = [this.#outbox, this.#tables];
    const catalog = await tables.refresh(() => {
      rereads.cancelIfChanged();
      const { tables: read, copy } = outbox.position;
      const isAskedFor = (oid: number) =>
        this.options.snapshot || rereads.scheduled.has(oid) || copy?.table.startsWith(`${oid} `);
      const oids = tables.catalog.tables.map(({ oid }) => oid).filter((oid) =>
        read.includes(oid) || !isAskedFor(oid)
      );
      outbox.position = { ...outbox.position, tables: oids };
    });
    checkCatalog(catalog, this.#settings, await this.#logged.use(readEnd), this.run.context);
  }

  /** Notices settings that have changed, and an edit of the pipeline. Ends only with an error. */
  async #watch(): Promise<never> {
    const { context, signal } = this.run;
    for (;;) {
      await sleep(context.timers, INSPECT_MS, signal);
      await this.#logged.use(readSettings);
      if (this.#tables.hasOtherSinks) this.#tables.isOutdated = true;
    }
  }

  async #follow(rereads: Rereads<Table>): Promise<void> {
    const { run, names, options, run: { context: { clock, endsWithInput } } } = this;
    const [outbox, tables, database] = [this.#outbox, this.#tables, this.#logged];
    const untilLsn = endsWithInput ? await database.currentLsn() : undefined;
    const ports = { options, outbox, tables, rereads, refresh: () => this.#refresh(rereads) };
    const migrations = new Migrations(ports);
    const changes = new Changes({
      ...ports,
      run,
      names,
      database,
      migrations,
      settings: this.#settings,
      transactions: this.#transactions,
    });
    let markedAt = clock.monotonic();
    try {
      for await (
        const events of dumpLog(this.database, startOf(outbox.position, tables.server), true, run)
      ) {
        let next = 0;
        const applySome = async () => {
          if (tables.isOutdated) await ports.refresh();
          while (next < events.length && !migrations.hasNews) {
            const waiting = changes.apply(events[next++] as Buffer);
            if (waiting !== undefined) await waiting;
          }
          await outbox.flush();
        };
        while (next < events.length) {
          await rereads.turn.run(applySome);
          await migrations.announce();
        }
        const isAllRead = rereads.pending.length === 0;
        if (isAllRead && outbox.position.listed !== this.#listed) {
          outbox.position = { ...outbox.position, listed: this.#listed };
        }
        const isAtEnd = isAllRead && untilLsn !== undefined && outbox.position.lsn >= untilLsn &&
          !outbox.isHolding;
        if (!isAtEnd && clock.monotonic() - markedAt < MARK_MS) continue;
        warnOfLostGtids(outbox.position, this.#settings, run.context);
        if (isAtEnd) return await outbox.commit();
        markedAt = clock.monotonic();
        await outbox.mark();
      }
    } catch (error) {
      // The changes before an event that blocks the source are delivered.
      if (error instanceof PermanentError) await outbox.mark();
      throw this.#resumption.explain(error);
    }
    throw new StepUnavailableError("MySQL has ended the binary log; it may be shutting down");
  }

  get #listed(): number {
    return crc32(JSON.stringify(this.options.tables?.toSorted() ?? []));
  }
}
