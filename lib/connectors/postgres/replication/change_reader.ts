/**
 * One run of a `postgres_changes` source.
 *
 * Rows are read with the snapshot of a new slot, so the changes continue exactly behind them. Every later
 * snapshot is newer than the position. Changes are then repeated on rows that have them already, which
 * gives the same result as long as none in between is missing. So the position says that rows are being
 * read before the first one is pushed, and the slot stays where it is.
 */
import { crc32 } from "node:zlib";
import { sleep } from "../../../base/wait.ts";
import {
  type FirstRead,
  inspectCopies,
  NOT_STARTED,
  readFirst,
} from "../../../steps/database/changes/first_read.ts";
import { Outbox } from "../../../steps/database/changes/outbox.ts";
import { CatalogChanged, type Run } from "../../../steps/database/changes/ports.ts";
import { Rereads } from "../../../steps/database/changes/rereads.ts";
import type { Query } from "../database.ts";
import type { PostgresRows } from "../row_reader.ts";
import { PermanentError, type ResumePoint } from "../../../steps/step.ts";
import { Changes } from "./changes.ts";
import { follow } from "./follow.ts";
import { Link } from "./link.ts";
import { PostgresDatabase } from "./logged_database.ts";
import { createLookups } from "./lookups.ts";
import { compare, markOf } from "./marks.ts";
import { dropSlotStatement, type Names, startAgain } from "./names.ts";
import { decodePosition, parseLsn, type Position, POSITION_FORMAT } from "./position.ts";
import { type Catalog, changePublication, planPublication, protectWriters } from "./publication.ts";
import { PublishedTables, type ReaderOptions } from "./published_tables.ts";
import {
  allowFailover,
  checkSlot,
  createSlot,
  readFreeSlot,
  readServer,
  readSlot,
  type Server,
  warnOfStandbyNames,
} from "./slot.ts";
import { encodingError, fromOf, isEncodingError, PostgresScanner } from "./snapshot.ts";
import type { Table } from "./tables.ts";
import { waitForWriters } from "./visibility.ts";
import { checkTables, warnOfCatalog } from "./warnings.ts";
import { Witness } from "./witness.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { baseNumber } from "../../../steps/numbering.ts";

const INSPECT_MS = 2_000;

/** A table that has got columns without values. */
type Extension = { readonly table: Table; readonly added: readonly string[] };

export class ChangeReader {
  readonly #tables: PublishedTables;
  readonly #database: PostgresDatabase;
  #server!: Server;
  #outbox!: Outbox<Position>;
  #rereads: Rereads<Table> | undefined;

  /** Each statement of `query` is a transaction. */
  constructor(
    private readonly options: ReaderOptions,
    private readonly names: Names,
    private readonly query: Query,
    rows: (tables: readonly Table[]) => PostgresRows,
    private readonly run: Run,
  ) {
    this.#tables = new PublishedTables(options, names, query, run);
    const readRows = () => rows(this.#tables.catalog.tables);
    this.#database = new PostgresDatabase(query, run, readRows, () => this.#connect());
  }

  /** The tasks of a run, which ends with the first of them. */
  tasks(from: ResumePoint | undefined): Promise<void>[] {
    const started = this.#start(from);
    return [started.then((it) => this.#read(it)), started.then((it) => it.run()), this.#watch()];
  }

  /** Reads the existing rows alone, and creates nothing: no later run would use a slot. */
  async readRows(): Promise<void> {
    const { micros } = await readServer(this.query);
    const catalog = await this.#readCatalog();
    if (catalog.tables.length === 0) planPublication(catalog, this.names);
    const missing = await inspectCopies(this.#tables, false);
    using link = await this.#connect();
    await link.query("begin read only isolation level repeatable read");
    const position = { origin: 0, run: "", lsn: await this.#currentLsn(), tables: [], listed: 0 };
    this.#outbox = new Outbox<Position>(this.run, POSITION_FORMAT, position, BigInt(micros));
    await this.#readFirst(link, "alone", missing);
  }

  async #read(rereads: Rereads<Table>): Promise<void> {
    const untilLsn = this.run.context.endsWithInput ? await this.#currentLsn() : undefined;
    for (;;) {
      try {
        const confirmedLsn = await this.#adopt(rereads);
        if (confirmedLsn === undefined) continue;
        if (await this.#follow(rereads, confirmedLsn, untilLsn) === "done") return;
      } catch (error) {
        if (isEncodingError(error)) await this.#passInvalidText(rereads, error);
        else if (!(error instanceof CatalogChanged)) throw error;
      }
    }
  }

  /** Runs also while the others wait for the pipeline. Ends only with an error. */
  async #watch(): Promise<never> {
    const { query, names, run: { context, signal } } = this;
    for (;;) {
      await sleep(context.timers, INSPECT_MS, signal);
      await this.#measure();
      await protectWriters(query, await this.#tables.inspect(), names);
    }
  }

  async #measure(): Promise<void> {
    const slot = await readSlot(this.query, this.names);
    this.run.context.status.setRetainedBytes(slot?.retainedBytes ?? undefined);
    if (slot !== undefined) warnOfStandbyNames(slot, this.run.context);
  }

  async #start(from: ResumePoint | undefined): Promise<Rereads<Table>> {
    const { names, query, run } = this;
    const server = this.#server = await readServer(query);
    const micros = BigInt(server.micros);
    await this.#measure();
    using link = await this.#connect();
    const [system] = await link.query<{ readonly systemid: string }>("IDENTIFY_SYSTEM");
    const origin = this.#tables.origin = crc32(
      JSON.stringify([system?.systemid, server.database, names.slot, names.publication]),
    );
    // The clock of the server is the same for all nodes.
    const sequence = baseNumber("records", Number(micros / 1_000n), from, run.progress);
    const stored = from === undefined
      ? { origin, lsn: 0n, tables: [], listed: 0, copy: NOT_STARTED }
      : decodePosition(from.position);
    if (stored?.origin !== origin) {
      throw new PermanentError(
        "the committed offset belongs to another server, database, slot or publication; change the " +
          `source back, or ${startAgain(names)}`,
      );
    }
    const position = {
      witness: { lsn: stored.lsn, micros: 0n },
      ...stored,
      run: micros.toString(36),
    };
    const outbox = this.#outbox = new Outbox<Position>(run, POSITION_FORMAT, position, sequence);
    if (from === undefined) await this.#create(link);
    else if (names.ownsSlot) await allowFailover(link, query, names, server);
    return this.#rereads = new Rereads({
      ...{ database: this.#database, run, outbox, tables: this.#tables },
      isListed: () => this.options.tables !== undefined && outbox.position.listed === this.#listed,
    });
  }

  async #create(link: Link): Promise<void> {
    const { query, names, run: { context, signal } } = this;
    const outbox = this.#outbox;
    const statement = planPublication(await this.#readCatalog(), names);
    let slot = await readFreeSlot(query, names, context, signal);
    if (slot?.fits && names.ownsSlot) {
      await query(dropSlotStatement(names));
      slot = undefined;
    }
    const start = slot && checkSlot(slot, names, undefined);
    // A slot cannot decode changes from before its publication.
    if (statement !== undefined) await changePublication(query, statement);
    await this.#readCatalog();
    const missing = this.options.snapshot ? await inspectCopies(this.#tables, true) : undefined;
    const lsn = start ?? await createSlot(link, names, this.#server);
    outbox.position = { ...outbox.position, lsn, witness: { lsn, micros: 0n } };
    await outbox.commit();
    if (slot !== undefined || missing === undefined) return;
    await this.#readFirst(link, "exact", missing).catch((error: unknown) => {
      if (!(error instanceof CatalogChanged)) throw error;
    });
  }

  /** Makes publication and position match the tables. Returns where the slot is, unless it must be called again. */
  async #adopt(rereads: Rereads<Table>): Promise<bigint | undefined> {
    const { query, names, run: { context, signal } } = this;
    const outbox = this.#outbox;
    const slot = await readFreeSlot(query, names, context, signal);
    const confirmedLsn = checkSlot(slot, names, outbox.position.lsn);
    const count = outbox.position.tables.length;
    const extended: Extension[] = [];
    const catalog = await this.#readCatalog((before) =>
      extended.push(...this.#review(rereads, before))
    );
    if (catalog.published === undefined) {
      throw new PermanentError(
        `publication ${names.publication} is gone, so changes are missing; ${startAgain(names)}`,
      );
    }
    if (await this.#currentLsn() < outbox.position.lsn) throw this.#wentBack();
    await protectWriters(query, catalog, names);
    const statement = planPublication(catalog, names);
    if (statement !== undefined) {
      // The position must forget a table before the publication hides that it was missing.
      if (outbox.position.tables.length < count) await outbox.commit();
      return void await changePublication(query, statement);
    }
    if (this.#isFirstRead) return void await this.#resumeFirstRead();
    for (const { table, added } of extended) {
      await rereads.announce(table, added).catch(() => rereads.schedule(table));
    }
    return confirmedLsn;
  }

  /** Takes the tables out of the position whose copies can differ. Returns those that only have more columns. */
  #review(rereads: Rereads<Table>, before: Catalog): Extension[] {
    const [outbox, tables, { snapshot }] = [this.#outbox, this.#tables, this.options];
    rereads.cancelIfChanged();
    const read = outbox.position.tables.filter((oid) => tables.find(oid)?.membership);
    outbox.position = { ...outbox.position, tables: read };
    if (this.#isFirstRead && snapshot) return [];
    const extended: Extension[] = [];
    const marks = new Map<number, string>();
    for (const table of tables.catalog.tables.filter(({ membership }) => membership !== "")) {
      const { oid } = table;
      const mark = read.includes(oid) ? outbox.position.marks?.get(oid) : undefined;
      const old = before.tables.find((it) => it.oid === oid);
      const difference = mark && compare(mark, old, table);
      const added = table.columns.slice(old?.columns.length).map(({ name }) => name);
      marks.set(oid, markOf(table));
      if (difference === "extended" && tables.isComplete) extended.push({ table, added });
      else if (difference === "missed" || (difference === "altered" && tables.hasCopies)) {
        if (snapshot) rereads.schedule(table);
        else tables.warn(table, "was altered or republished, so its copies can differ");
      } else if (difference === "altered") tables.warnOfPlainFiles(table);
      const isAskedFor = rereads.scheduled.has(oid) ||
        outbox.position.copy?.table.startsWith(`${oid} `);
      if (!snapshot && !read.includes(oid) && !isAskedFor) {
        outbox.position = { ...outbox.position, tables: [...outbox.position.tables, oid] };
      }
    }
    outbox.position = { ...outbox.position, marks, ...this.#isFirstRead && { copy: undefined } };
    return extended;
  }

  async #resumeFirstRead(): Promise<void> {
    const { query, run } = this;
    for (const { oid, sqlName } of this.#rereads?.pending ?? []) {
      await waitForWriters(query, run, oid, (names) => {
        run.context.status.setWarning("reading", `table ${sqlName} waits for ${names} to commit`);
      });
    }
    const missing = await inspectCopies(this.#tables, false);
    using link = await this.#connect();
    await link.query("begin read only isolation level repeatable read");
    await this.#readFirst(link, "newer", missing);
  }

  async #readFirst(
    link: Link,
    snapshot: FirstRead<Table>["snapshot"],
    missing: Set<number>,
  ): Promise<void> {
    await readFirst({
      database: this.#database,
      scanner: new PostgresScanner(link),
      run: this.run,
      snapshot,
      missing,
      outbox: this.#outbox,
      tables: this.#tables,
    });
  }

  async #follow(
    rereads: Rereads<Table>,
    confirmedLsn: bigint,
    untilLsn: bigint | undefined,
  ): ReturnType<typeof follow> {
    const { query, names, run, options: { oldValues } } = this;
    const [outbox, tables] = [this.#outbox, this.#tables];
    const witness = new Witness(outbox.position, confirmedLsn, () => this.#wentBack());
    const { recent } = this.#database;
    const complete = createLookups(query, run, tables, recent);
    const ports = {
      outbox,
      tables,
      rereads,
      recent,
      witness,
      complete,
      oldValues,
      prefix: names.slot,
    };
    const isAllRead = () => {
      const isRead = rereads.pending.length === 0;
      if (isRead && outbox.position.listed !== this.#listed) {
        outbox.position = { ...outbox.position, listed: this.#listed };
      }
      return isRead;
    };
    isAllRead();
    using link = await this.#connect();
    return await follow({
      ...{ link, query, names, outbox, run, changes: new Changes(ports), turn: rereads.turn },
      ...{ startLsn: witness.startLsn, hasMessages: this.#server.version >= 140_000 },
      isOutdated: () => tables.isOutdated,
      isDone: () => isAllRead() && untilLsn !== undefined && outbox.position.lsn >= untilLsn,
    });
  }

  /** The server cannot send a change, also after its row was corrected. Reading all tables replaces the rest. */
  async #passInvalidText(rereads: Rereads<Table>, cause: unknown): Promise<void> {
    const [outbox, tables] = [this.#outbox, this.#tables];
    const lsn = await this.#currentLsn();
    for (const table of tables.catalog.tables) {
      const columns = table.columns.map(({ name }) => `t."${name.replaceAll('"', '""')}"`);
      const check = `select count(convert_to(row(${columns})::text, 'UTF8')) from ${
        fromOf(table)
      } t`;
      using link = await this.#connect();
      await link.query(check, { limitMs: POSTGRES_LIMITS.readMs }).catch((error: unknown) => {
        throw isEncodingError(error) ? encodingError(table, error) : error;
      });
    }
    if (!tables.isComplete) {
      throw new PermanentError(
        `a change of ${this.#tableNames} has text without a UTF-8 form (${
          (cause as Error).message
        }), ` +
          `which PostgreSQL cannot send; ${startAgain(this.names)}`,
      );
    }
    for (const table of tables.catalog.tables) rereads.schedule(table);
    outbox.position = { ...outbox.position, lsn, within: undefined, witness: { lsn, micros: 0n } };
  }

  async #readCatalog(adopt?: (before: Catalog) => void): Promise<Catalog> {
    const { options, names, run } = this;
    const catalog = await this.#tables.refresh(adopt);
    const read = this.#rereads === undefined ? [] : this.#outbox.position.tables;
    checkTables(
      catalog,
      catalog.tables.filter(({ oid }) => options.snapshot && !read.includes(oid)),
    );
    warnOfCatalog(catalog, names, options, run.context);
    return catalog;
  }

  #wentBack(): PermanentError {
    return new PermanentError(
      "the server has lost transactions that were read: it was restored, or was a standby that was " +
        `behind; the copies of ${this.#tableNames} can differ; ${startAgain(this.names)}`,
    );
  }

  get #tableNames(): string {
    return this.#tables.catalog.tables.map(({ sqlName }) => sqlName).join(", ");
  }

  get #isFirstRead(): boolean {
    const { copy, isRereading } = this.#outbox.position;
    return copy !== undefined && !isRereading;
  }

  get #listed(): number {
    return crc32(JSON.stringify(this.options.tables?.toSorted() ?? []));
  }

  async #currentLsn(): Promise<bigint> {
    const [now] = await this.query<{ lsn: string }>(
      "select pg_current_wal_flush_lsn()::text as lsn",
    );
    return parseLsn(now?.lsn ?? "");
  }

  #connect(): Promise<Link> {
    return Link.open(this.options.url, this.run.context, this.run.signal);
  }
}
