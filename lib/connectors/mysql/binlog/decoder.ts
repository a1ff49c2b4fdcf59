/** Turns the events of one dump into those of a log of changes. */
import type { Buffer } from "node:buffer";
import {
  awaited,
  type LogCursor,
  type LogEvent,
  type RowChange,
} from "../../../databases/changes/change_log.ts";
import { parseRequest } from "../../../databases/mirror/requests.ts";
import { PermanentError } from "../../../steps/step.ts";
import { MYSQL_LIMITS } from "../limits.ts";
import { Undecodable } from "./bytes.ts";
import type { Table } from "./catalog.ts";
import {
  type Begin,
  type Event,
  EventReader,
  eventsOf,
  formatLsn,
  type QueryEvent,
  type RowsEvent,
} from "./events.ts";
import { convertRows, textOf } from "./foreign_text.ts";
import type { MysqlDatabase } from "./logged_database.ts";
import type { LoggedTables, ReaderOptions } from "./logged_tables.ts";
import { planMigration } from "./migrations.ts";
import type { Names } from "./names.ts";
import type { Position } from "./position.ts";
import { type Image, type Layout, readRows } from "./rows.ts";
import { readSettings, type Settings } from "./server.ts";
import { parseStatement } from "./statements.ts";
import { TableMaps } from "./table_maps.ts";
import type { Transactions } from "./transactions.ts";

export type DecoderPorts = {
  readonly options: ReaderOptions;
  readonly names: Names;
  readonly startAgain: string;
  readonly settings: Settings;
  readonly tables: LoggedTables;
  readonly database: MysqlDatabase;
  readonly transactions: Transactions;
  readonly cursor: () => LogCursor<Position>;
};

type Events = Generator<LogEvent<Table, Position> | Promise<unknown>, void>;

const lostXa = (): Undecodable =>
  new Undecodable(
    "commits an XA transaction whose rows are unknown: it was prepared before the source started " +
      `on this server, its part of the log is purged, or open ones exceed ${MYSQL_LIMITS.binlogHeldBytes} bytes`,
    "let open XA transactions end (`xa recover` lists them)",
  );
const partialRollback = (): Undecodable =>
  new Undecodable(
    "takes back rows of its transaction",
    "keep temporary tables and tables without transactions out of transactions that roll back",
  );
const statementInLog = (): Undecodable =>
  new Undecodable(
    "has a statement in place of rows",
    "set binlog_format to 'ROW' in all sessions",
  );

export class Decoder {
  readonly #reader = new EventReader();
  readonly #maps: TableMaps;
  /** The tables that have rows in the transaction, also in the part that was read before. */
  readonly #touched = new Set<Table>();
  /** Events of the transaction so far. */
  #count = 0;

  constructor(private readonly ports: DecoderPorts) {
    this.#maps = new TableMaps(ports.tables);
    ports.transactions.abandon();
  }

  *decode(events: readonly Buffer[]): Events {
    try {
      for (const bytes of events) {
        const event = this.#reader.read(bytes);
        yield* event.type === "compressed" ? this.#unpack(event.body) : this.#take(event);
      }
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      const { cursor, startAgain } = this.ports;
      throw new PermanentError(
        `an event after ${formatLsn(cursor().position.lsn)} in the binary log ${error.message}; ` +
          `${error.remedy}${error.remedy && ", then "}${startAgain}`,
      );
    }
  }

  placeAfter(count: number): Partial<Position> {
    const { current } = this.ports.transactions;
    return current ? { last: { lsn: current.lsn, checksum: current.checksum, count } } : {};
  }

  *#unpack(body: Buffer): Events {
    try {
      for (const event of eventsOf(body)) yield* this.#take(event);
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      yield* this.#miss(this.ports.tables.catalog.tables, error);
      yield this.#end();
    }
  }

  *#take(event: Event): Events {
    const { transactions, tables, cursor, settings } = this.ports;
    const { events, ends } = transactions.take(event);
    if (event.type === "begin") return yield this.#begin(event);
    if (events === "lost") yield* this.#miss(tables.catalog.tables, lostXa());
    else for (const one of events) yield* this.#translate(one);
    if (ends) return yield this.#end();
    if (transactions.current !== undefined) return;
    const { lsn } = this.#reader;
    const { position } = cursor();
    if (lsn <= position.lsn) return;
    // A server that has got GTIDs lists all earlier ones at the start of each file.
    const gtids = position.gtids ??
      (event.type === "gtids" && settings.hasGtids ? event.gtids : undefined);
    yield { type: "passed", place: { lsn, gtids } };
  }

  #begin({ lsn, micros, checksum }: Begin): LogEvent<Table, Position> {
    const { last } = this.ports.cursor().position;
    const readCount = last?.lsn === lsn && last.checksum === checksum ? last.count ?? 0 : 0;
    this.#count = 0;
    this.#touched.clear();
    return { type: "begin", transaction: { lsn, id: lsn, micros }, readCount };
  }

  #end(): LogEvent<Table, Position> {
    const { transactions, cursor } = this.ports;
    const { position } = cursor();
    const { lsn } = this.#reader;
    const begin = transactions.current;
    transactions.abandon();
    const place = begin && {
      lsn: lsn > position.lsn ? lsn : position.lsn,
      gtids: begin.gtid === "anonymous" ? undefined : position.gtids?.with(begin.gtid),
      last: { lsn: begin.lsn, checksum: begin.checksum },
      prepared: transactions.preparedLsn,
    };
    return { type: "commit", place: place ?? {} };
  }

  *#translate(event: Event): Events {
    if (event.type === "rows") yield* this.#change(event, ++this.#count);
    else if (event.type === "query") yield* this.#run(event, ++this.#count);
    else if (event.type === "table") {
      const lookup = this.#maps.add(event.tableId, event.body, this.#reader.writer);
      if (lookup !== undefined) yield lookup;
    } else if (event.type === "unknown") {
      yield* this.#miss(this.ports.tables.catalog.tables, event.error);
    }
  }

  *#run(event: QueryEvent, index: number): Events {
    const { tables, database, options, cursor, transactions } = this.ports;
    if (/^ROLLBACK\b/i.test(event.text)) {
      return yield* this.#miss([...this.#touched], partialRollback(), index);
    }
    const text = yield* awaited(textOf(event, tables, database));
    const statement = parseStatement(text, event);
    const { names, effects } = statement;
    if (statement.writesRows) {
      const written = tables.catalog.tables.filter(({ schema, name }) =>
        names.has(name.toLowerCase()) &&
        (schema === event.database || names.has(schema.toLowerCase()))
      );
      return yield* this.#miss(written, statementInLog(), index);
    }
    const seed = transactions.current?.lsn ?? 0n;
    const migration = planMigration(effects, tables, options, cursor().position.aliases, seed);
    if (migration !== undefined) {
      // The list of tables lacks a new name until its statement has committed.
      yield database.waitUntilVisible();
      yield { type: "schema", index, names, ...migration };
    }
    const emptied = effects.flatMap((it) => it.kind === "truncate" && tables.named(it.table) || []);
    if (emptied.length > 0) yield { type: "truncate", index, tables: emptied };
  }

  *#change(event: RowsEvent, index: number): Events {
    const mapped = this.#maps.get(event.tableId);
    if (mapped.kind === "other") return;
    if (mapped.kind === "requests") return yield* this.#request(event, mapped.layout, index);
    const table = mapped.kind === "table" ? mapped.relation.table : mapped.table;
    this.#touched.add(table);
    if (mapped.kind === "undecodable") return yield* this.#miss([table], mapped.error, index);
    const { relation } = mapped;
    try {
      const rows = readRows(event, relation);
      if (rows.foreign.length > 0) yield convertRows(rows, this.ports.database);
      yield { type: "rows", index, relation, rows: changesOf(event.op, rows.images) };
    } catch (error) {
      if (!(error instanceof Undecodable)) throw error;
      yield* this.#miss([table], error, index);
    }
  }

  *#request(event: RowsEvent, layout: Layout, index: number): Events {
    for (const [, source, text] of event.op === "insert" ? readRows(event, layout).images : []) {
      const request = source === this.ports.names.source ? parseRequest(text ?? "") : undefined;
      if (request !== undefined) yield { type: "request", index, request };
    }
  }

  *#miss(tables: readonly Table[], error: Undecodable, index = Infinity): Events {
    const { database, cursor } = this.ports;
    if (tables.length === 0) return;
    // A setting of the whole server blocks the source, or the tables would be read again for ever.
    const read = new Set(cursor().position.tables);
    if (tables.some(({ oid }) => read.has(oid))) yield database.use(readSettings);
    const cause = `an event of the binary log ${error.message}`;
    yield { type: "gap", index, tables, cause, remedy: error.remedy };
  }
}

/** An update has two images for each row. */
function changesOf(op: RowsEvent["op"], images: readonly Image[]): RowChange[] {
  if (op === "insert") return images.map((after) => ({ type: op, before: undefined, after }));
  if (op === "delete") return images.map((before) => ({ type: op, before, after: undefined }));
  const changes: RowChange[] = [];
  for (let i = 0; i < images.length; i += 2) {
    changes.push({ type: "update", before: images[i], after: images[i + 1] });
  }
  return changes;
}
