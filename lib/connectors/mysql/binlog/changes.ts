/** Turns the events of one stream into records and positions. */
import type { Buffer } from "node:buffer";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { ChangeMetadata, type Details, type Op } from "../../../steps/database/changes/metadata.ts";
import type { Run, Tuple } from "../../../steps/database/changes/ports.ts";
import { parseRequest } from "../../../steps/database/mirror/requests.ts";
import { PermanentError } from "../../../steps/step.ts";
import { Undecodable } from "./bytes.ts";
import type { Table } from "./catalog.ts";
import {
  type Begin,
  type Event,
  EventReader,
  eventsOf,
  formatLsn,
  type RowsEvent,
} from "./events.ts";
import type { MysqlDatabase } from "./logged_database.ts";
import type { Relation } from "./logged_tables.ts";
import type { Commit, MigrationPorts, Migrations } from "./migrations.ts";
import { type Names, REQUESTS_TABLE, startAgain } from "./names.ts";
import { type Image, type Layout, readRows, type Rows } from "./rows.ts";
import { readSettings, type Settings } from "./server.ts";
import { effectsOf } from "./statements.ts";
import { readName } from "./table_map.ts";
import type { Meaning, Transactions } from "./transactions.ts";
import { MYSQL_LIMITS } from "../limits.ts";

export type ChangePorts = MigrationPorts & {
  readonly run: Run;
  readonly names: Names;
  readonly settings: Settings;
  readonly database: MysqlDatabase;
  readonly migrations: Migrations;
  readonly transactions: Transactions;
};

/** What follows a table map. */
type Mapped =
  | { readonly kind: "table"; readonly relation: Relation }
  | { readonly kind: "undecodable"; readonly table: Table; readonly error: Undecodable }
  | { readonly kind: "requests"; readonly layout: Layout }
  | { readonly kind: "other" };

const KNOWN_MAPS = 4_096;
const CONVERTED_VALUES = 200;

function lostXa(): Undecodable {
  return new Undecodable(
    "commits an XA transaction whose rows are unknown: it was prepared before the source started " +
      `on this server, its part of the log is purged, or open ones exceed ${MYSQL_LIMITS.binlogHeldBytes} bytes`,
    "let open XA transactions end (`xa recover` lists them)",
  );
}

export class Changes {
  readonly #reader = new EventReader();
  readonly #maps = new Map<
    number,
    { readonly body: Buffer; readonly catalog: unknown; readonly mapped: Mapped }
  >();
  /** The tables that have rows in the transaction. */
  readonly #touched = new Set<Table>();
  #commit: Commit = { lsn: 0n, details: { lsn: "" }, eventTimeMs: NaN };
  /** Events of the transaction so far, and those of them that were read before. */
  #count = 0;
  #skippedCount = 0;
  /** The event that the position has last passed. */
  #passedCount = 0;

  constructor(private readonly ports: ChangePorts) {
    ports.transactions.abandon();
  }

  /** Returns a promise only if it must wait. Call in the turn. */
  apply(bytes: Buffer): Promise<void> | void {
    try {
      const event = this.#reader.read(bytes);
      const done = event.type === "compressed" ? this.#unpack(event.body) : this.#take(event);
      return done?.catch((error: unknown) => this.#block(error));
    } catch (error) {
      this.#block(error);
    }
  }

  #take(event: Event): Promise<void> | void {
    const { transactions, outbox, settings } = this.ports;
    const { events, ends } = transactions.take(event);
    if (event.type === "begin") return this.#begin(event);
    if (events.length === 1 && events[0] === event && !ends) return this.#carryOut(event);
    if (events.length > 0) return this.#carryOutAll({ events, ends });
    if (ends) return this.#end();
    if (transactions.current !== undefined) return;
    const { lsn } = this.#reader;
    if (lsn <= outbox.position.lsn) return;
    // A server that has got GTIDs lists all earlier ones at the start of each file.
    const gtids = outbox.position.gtids ??
      (event.type === "gtids" && settings.hasGtids ? event.gtids : undefined);
    outbox.position = { ...outbox.position, lsn, gtids };
  }

  async #unpack(body: Buffer): Promise<void> {
    try {
      for (const event of eventsOf(body)) {
        await this.#take(event);
        await this.#makeRoom();
      }
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      await this.#miss(this.ports.tables.catalog.tables, error);
      this.#end();
    }
  }

  async #carryOutAll({ events, ends }: Meaning): Promise<void> {
    if (events === "lost") await this.#miss(this.ports.tables.catalog.tables, lostXa());
    else for (const event of events) await this.#carryOut(event), await this.#makeRoom();
    if (ends) this.#end();
  }

  async #makeRoom(): Promise<void> {
    const { outbox } = this.ports;
    if (outbox.size >= STEP_LIMITS.pushRecords) await outbox.flush();
  }

  #begin({ lsn, micros, checksum }: Begin): void {
    const { outbox } = this.ports;
    const { last } = outbox.position;
    const eventTimeMs = Math.floor(micros / 1_000);
    const commitTime = `${new Date(eventTimeMs).toISOString().slice(0, -1)}${
      String(micros % 1_000).padStart(3, "0")
    }Z`;
    this.#commit = { lsn, eventTimeMs, details: { lsn: formatLsn(lsn), commitTime } };
    this.#skippedCount = last?.lsn === lsn && last.checksum === checksum ? last.count ?? 0 : 0;
    this.#count = this.#passedCount = 0;
    this.#touched.clear();
    if (this.ports.tables.hasCopies) outbox.beginTransaction();
  }

  #end(): void {
    const { outbox, transactions } = this.ports;
    const [{ position }, begin, { lsn }] = [outbox, transactions.current, this.#reader];
    transactions.abandon();
    outbox.endTransaction();
    if (begin === undefined) return;
    outbox.position = {
      ...position,
      lsn: lsn > position.lsn ? lsn : position.lsn,
      gtids: begin.gtid === "anonymous" ? undefined : position.gtids?.with(begin.gtid),
      last: { lsn: begin.lsn, checksum: begin.checksum },
      prepared: transactions.preparedLsn,
    };
  }

  #carryOut(event: Event): Promise<void> | void {
    switch (event.type) {
      case "table":
        return this.#describe(event.tableId, event.body);
      case "rows":
        return ++this.#count > this.#skippedCount ? this.#change(event) : undefined;
      case "query":
        return ++this.#count > this.#skippedCount
          ? this.#run(event.text, event.database)
          : undefined;
      case "unknown":
        return this.#miss(this.ports.tables.catalog.tables, event.error);
      default:
        return;
    }
  }

  /** Moves the position behind the current event. */
  #pass(): void {
    const { outbox, transactions: { current } } = this.ports;
    if (current === undefined) return;
    this.#passedCount = this.#count;
    outbox.position = {
      ...outbox.position,
      last: { lsn: current.lsn, checksum: current.checksum, count: this.#count },
    };
  }

  async #run(text: string, database: string): Promise<void> {
    const { tables, migrations } = this.ports;
    if (/^ROLLBACK\b/i.test(text)) {
      const error = new Undecodable(
        "takes back rows of its transaction",
        "use InnoDB for all tables of a transaction",
      );
      return await this.#miss([...this.#touched], error);
    }
    const effects = effectsOf(text, database);
    const [first] = effects;
    if (first?.kind !== "written") return await migrations.follow(effects, this.#commit);
    const written = tables.catalog.tables.filter(({ schema, name }) =>
      first.names.has(name.toLowerCase()) &&
      (schema === database || first.names.has(schema.toLowerCase()))
    );
    await this.#miss(
      written,
      new Undecodable(
        "has a statement in place of rows",
        "set binlog_format to 'ROW' in all sessions",
      ),
    );
  }

  #describe(tableId: number, body: Buffer): Promise<void> | void {
    const known = this.#maps.get(tableId);
    if (known?.catalog === this.ports.tables.catalog && known.body.equals(body)) return;
    return this.#map(body).then((mapped) => {
      this.#maps.delete(tableId);
      this.#maps.set(tableId, {
        body: Uint8Array.prototype.slice.call(body) as Buffer,
        catalog: this.ports.tables.catalog,
        mapped,
      });
      if (this.#maps.size > KNOWN_MAPS) this.#maps.delete(this.#maps.keys().next().value as number);
    });
  }

  async #map(body: Buffer): Promise<Mapped> {
    const { tables } = this.ports;
    const name = readName(body);
    const table = tables.named(name);
    try {
      if (table !== undefined) {
        return { kind: "table", relation: await tables.relationOf(table, body) };
      }
      if (name.name !== REQUESTS_TABLE) return { kind: "other" };
      const { columns } = await tables.columnsOf(body);
      return {
        kind: "requests",
        layout: { columns, places: columns.map((_, i) => i), identity: [] },
      };
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      return table === undefined ? { kind: "other" } : { kind: "undecodable", table, error };
    }
  }

  #change(event: RowsEvent): Promise<void> | void {
    const { mapped } = this.#maps.get(event.tableId) ?? {};
    if (mapped === undefined) throw new Undecodable("has rows without a table map");
    if (mapped.kind === "other") return;
    if (mapped.kind === "requests") return this.#request(event, mapped.layout);
    const table = mapped.kind === "table" ? mapped.relation.table : mapped.table;
    this.#touched.add(table);
    if (this.ports.rereads.covers(table, this.#commit.lsn)) return;
    if (mapped.kind === "undecodable") return this.#miss([table], mapped.error);
    let rows: Rows;
    try {
      rows = readRows(event, mapped.relation);
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      return this.#miss([table], error);
    }
    if (rows.foreign.length === 0) return this.#addRows(event.op, mapped.relation, rows.images);
    return this.#convert(rows).then(() => this.#addRows(event.op, mapped.relation, rows.images));
  }

  #addRows(op: RowsEvent["op"], relation: Relation, images: readonly Image[]): void {
    const { rereads, options: { oldValues } } = this.ports;
    const { table, format, identity } = relation;
    const { details } = this.#commit;
    if (format.shape.table?.isOutdated) rereads.schedule(table);
    for (let i = 0; i < images.length; i++) {
      const row = images[i] as Image;
      const after = op === "update" ? images[++i] as Image : undefined;
      const isMoved = after !== undefined &&
        (format.key.length === 0 || format.key.some((at) => row[at] !== after[at]));
      if (isMoved) this.#add("delete", relation, row, details, identity);
      if (i === images.length - 1) this.#pass();
      if (op === "delete") this.#add(op, relation, row, details, oldValues ? undefined : identity);
      else if (after === undefined || isMoved) this.#add("insert", relation, after ?? row, details);
      else {this.#add(
          "update",
          relation,
          after,
          oldValues ? { ...details, old: format.payloadOf(row) } : details,
        );}
    }
  }

  #add(
    op: Op,
    { table, format }: Relation,
    row: Tuple,
    details: Details,
    places?: readonly number[],
  ): void {
    this.ports.outbox.add({
      payload: format.payloadOf(row, places),
      key: format.keyOf(row),
      isWithinEvent: this.#passedCount < this.#count,
      metadata: new ChangeMetadata(op, table, details),
      shape: places === undefined || format.key.length === 0 ? format.shapeOf(row) : format.shape,
      eventTimeMs: this.#commit.eventTimeMs,
    });
  }

  /** Only the server knows how it maps these character sets. */
  async #convert({ foreign }: Rows): Promise<void> {
    for (let from = 0; from < foreign.length; from += CONVERTED_VALUES) {
      const some = foreign.slice(from, from + CONVERTED_VALUES);
      const list = some.map(({ charset, hex }, i) =>
        `convert(convert(x'${hex}' using ${charset}) using utf8mb4) c${i}`
      );
      const [texts = []] = await this.ports.database.use(({ rows }) => rows(`select ${list}`));
      for (const [i, { image, place }] of some.entries()) image[place] = texts[i];
    }
  }

  async #request(event: RowsEvent, layout: Layout): Promise<void> {
    const { names, rereads } = this.ports;
    for (const [, source, text] of event.op === "insert" ? readRows(event, layout).images : []) {
      const request = source === names.source ? parseRequest(text ?? "") : undefined;
      if (request !== undefined) await rereads.carryOut(request);
    }
    this.#pass();
  }

  /** A mirror reads the tables again, which replaces the event. Any other pipeline would lack changes. */
  async #miss(missed: readonly Table[], error: Undecodable): Promise<void> {
    const { tables, rereads, database, run: { context } } = this.ports;
    if (missed.length === 0) return;
    const names = missed.map(({ sqlName }) => sqlName).join(", ");
    const isScheduled = missed.every(({ oid }) => rereads.pending.some((it) => it.oid === oid));
    if (!isScheduled) await database.use(readSettings);
    if (!tables.isComplete) this.#block(error, ` for ${names}`);
    for (const table of missed) rereads.schedule(table);
    context.status.setWarning(
      `undecodable ${error.message}`,
      `an event of the binary log ${error.message}, so ${names} had to be read again${
        error.remedy && "; "
      }${error.remedy}`,
    );
  }

  #block(error: unknown, what = ""): never {
    if (!(error instanceof Undecodable)) throw error;
    throw new PermanentError(
      `an event${what} after ${
        formatLsn(this.ports.outbox.position.lsn)
      } in the binary log ${error.message}; ` +
        `${error.remedy}${error.remedy && ", then "}${startAgain(this.ports.names)}`,
    );
  }
}
