/** The log of PostgreSQL: a publication and a replication slot. */
import { crc32 } from "node:zlib";
import type { ChangeLog, LogCursor, Opened } from "../../../databases/changes/change_log.ts";
import { CatalogChanged, type Run, type Scanner } from "../../../databases/changes/ports.ts";
import { PermanentError } from "../../../steps/step.ts";
import type { Query } from "../connection/database.ts";
import { sqlState } from "../connection/errors.ts";
import type { PostgresRows } from "../read/row_reader.ts";
import { readFingerprint } from "./catalog.ts";
import { Link } from "./link.ts";
import { PostgresDatabase } from "./logged_database.ts";
import { compare } from "./marks.ts";
import { dropSlotStatement, type Names, startAgain } from "./names.ts";
import { createSlot } from "./new_slot.ts";
import { decodePosition, parseLsn, type Position, POSITION_FORMAT } from "./position.ts";
import { changePublication, planPublication, protectWriters } from "./publication.ts";
import { PublishedTables, type ReaderOptions } from "./published_tables.ts";
import {
  allowFailover,
  checkServer,
  checkSlot,
  readFlushedLsn,
  readFreeSlot,
  readServer,
  readSlot,
  type Server,
  warnOfStandbyNames,
} from "./slot.ts";
import { PostgresScanner } from "./snapshot.ts";
import { ReplicationStream } from "./stream.ts";
import type { Table } from "./tables.ts";
import { checkTableCount, warnOfCatalog } from "./warnings.ts";
import { wentBack, Witness } from "./witness.ts";

export type LogPorts = {
  readonly options: ReaderOptions;
  readonly names: Names;
  /** Each statement is a transaction. */
  readonly query: Query;
  readonly rows: (tables: readonly Table[]) => PostgresRows;
  readonly run: Run;
  readonly cursor: () => LogCursor<Position>;
};

/** From the database, or from the publication. */
const TABLE_IS_GONE = ["42P01", "42704"];
const MANY_TABLES = 100;
const BLANK = { run: "", lsn: 0n, tables: [], listed: 0 };

export class PostgresLog implements ChangeLog<Table, Position> {
  readonly format = POSITION_FORMAT;
  readonly compare = compare;
  readonly startAgain: string;
  readonly tables: PublishedTables;
  readonly database: PostgresDatabase;
  #server!: Server;
  #fingerprint = "";
  /** Of the slot; undefined before the changes have a start. */
  #confirmedLsn: bigint | undefined;

  constructor(private readonly ports: LogPorts) {
    const { options, names, query, rows, run, cursor } = ports;
    this.startAgain = startAgain(names);
    this.tables = new PublishedTables(options, names, query, run, () => cursor().position.tables);
    const readRows = (): PostgresRows => rows(this.tables.catalog.tables);
    this.database = new PostgresDatabase(query, run, readRows, () => this.#connect());
  }

  async open(stored: Uint8Array | undefined): Promise<Opened<Position>> {
    const { names, query } = this.ports;
    const server = this.#server = await readServer(query);
    checkServer(server);
    await this.#measureSlot();
    using link = await this.#connect();
    const [system] = await link.query<{ readonly systemid: string }>("IDENTIFY_SYSTEM");
    const origin = this.tables.origin = crc32(
      JSON.stringify([system?.systemid, server.database, names.slot, names.publication]),
    );
    const position = stored === undefined ? { ...BLANK, origin } : decodePosition(stored);
    if (position?.origin !== origin) {
      throw new PermanentError(
        "the committed offset belongs to another server, database, slot or publication; change the " +
          `source back, or ${this.startAgain}`,
      );
    }
    if (stored !== undefined && names.ownsSlot) await allowFailover(link, query, names, server);
    const witness = position.witness ?? { lsn: position.lsn, micros: 0n };
    return { position: { ...position, witness }, micros: BigInt(server.micros) };
  }

  async openWithoutLog(): Promise<Opened<Position>> {
    const { micros, lsn } = await readServer(this.ports.query);
    return { position: { ...BLANK, origin: 0, lsn: parseLsn(lsn) }, micros: BigInt(micros) };
  }

  async start(readCatalog: () => Promise<void>): ReturnType<ChangeLog<Table, Position>["start"]> {
    const { query, names, run } = this.ports;
    await readCatalog();
    const statement = planPublication(this.tables.catalog, names);
    let slot = await readFreeSlot(query, names, run.context, run.signal);
    if (slot?.fits && names.ownsSlot) {
      await query(dropSlotStatement(names));
      slot = undefined;
    }
    const confirmedLsn = slot && checkSlot(slot, names, undefined);
    // A slot cannot decode changes from before its publication.
    if (statement !== undefined) await changePublication(query, statement);
    await readCatalog();
    if (confirmedLsn !== undefined) return { place: startAt(confirmedLsn), snapshot: undefined };
    using cleanUp = new DisposableStack();
    const link = cleanUp.use(await this.#connect());
    const lsn = await createSlot(link, names, this.#server, this.tables.catalog.tables, run);
    cleanUp.move();
    return { place: startAt(lsn), snapshot: new PostgresScanner(link) };
  }

  async checkPosition(): Promise<void> {
    const { query, names, cursor, run: { context, signal } } = this.ports;
    const slot = await readFreeSlot(query, names, context, signal);
    this.#confirmedLsn = checkSlot(slot, names, cursor().position.lsn);
  }

  async checkCatalog(): Promise<void> {
    const { query, names, options, cursor, run } = this.ports;
    const { catalog } = this.tables;
    checkTableCount(catalog);
    warnOfCatalog(catalog, names, options, run.context);
    if (this.#confirmedLsn === undefined) return;
    if (catalog.published === undefined) {
      throw new PermanentError(
        `publication ${names.publication} is gone, so changes are missing; ${this.startAgain}`,
      );
    }
    if (await readFlushedLsn(query) < cursor().position.lsn) throw wentBack(catalog, names);
  }

  async planLogging(): Promise<(() => Promise<void>) | undefined> {
    const { query, names } = this.ports;
    if (await protectWriters(query, this.tables.catalog, names)) throw new CatalogChanged();
    const statement = planPublication(this.tables.catalog, names);
    if (statement === undefined) return undefined;
    return () =>
      changePublication(query, statement).catch((error: unknown) => {
        throw TABLE_IS_GONE.includes(sqlState(error) ?? "") ? new CatalogChanged() : error;
      });
  }

  async openSnapshot(): Promise<Scanner<Table>> {
    const { options, run } = this.ports;
    return new PostgresScanner(await Link.openSnapshot(options, run.context, run.signal));
  }

  openStream(): ReplicationStream {
    const { names, cursor } = this.ports;
    const { tables } = this;
    const onLost = (): PermanentError => wentBack(tables.catalog, names);
    return new ReplicationStream({
      ...this.ports,
      tables,
      recent: this.database.recent,
      witness: new Witness(cursor().position, this.#confirmedLsn ?? 0n, onLost),
      hasMessages: this.#server.version >= 140_000,
      connect: () => this.#connect(),
    });
  }

  async measure(lsn: bigint): Promise<{ readonly end: bigint; readonly bytes: number }> {
    const end = await readFlushedLsn(this.ports.query);
    return { end, bytes: Math.max(0, Number(end - lsn)) };
  }

  async inspect(): Promise<void> {
    const { query, names } = this.ports;
    await this.#measureSlot();
    if (!await this.#mayHaveChanged()) return;
    await protectWriters(query, await this.tables.inspect(), names);
  }

  /** Spares the server the catalog of many tables. Roles, schemas and locks are not in the fingerprint. */
  async #mayHaveChanged(): Promise<boolean> {
    const { query, run: { context: { clock } } } = this.ports;
    if (this.tables.catalog.tables.length < MANY_TABLES || this.tables.hasOtherSinks) return true;
    const minute = Math.floor(clock.monotonic() / 60_000);
    const before = this.#fingerprint;
    this.#fingerprint = `${minute} ${await readFingerprint(query)}`;
    return this.#fingerprint !== before;
  }

  async #measureSlot(): Promise<void> {
    const { query, names, run: { context } } = this.ports;
    const slot = await readSlot(query, names);
    context.status.setRetainedBytes(slot?.retainedBytes ?? undefined);
    if (slot !== undefined) warnOfStandbyNames(slot, context);
  }

  #connect(): Promise<Link> {
    const { options, run } = this.ports;
    return Link.open(options, run.context, run.signal);
  }
}

function startAt(lsn: bigint): Partial<Position> {
  return { lsn, witness: { lsn, micros: 0n } };
}
