/** Turns the messages of one replication stream into the events of a log. */
import type { Buffer } from "node:buffer";
import type {
  LogCursor,
  LogEvent,
  LogEvents,
  Relation,
} from "../../../databases/changes/change_log.ts";
import { parseRequest } from "../../../databases/mirror/requests.ts";
import type { Names } from "./names.ts";
import { decodeMessage, type Message } from "./pgoutput.ts";
import type { Position } from "./position.ts";
import type { PublishedTables } from "./published_tables.ts";
import type { Table } from "./tables.ts";
import type { RecentTransactions } from "./visibility.ts";
import type { Witness } from "./witness.ts";

export type DecoderPorts = {
  readonly names: Names;
  readonly tables: PublishedTables;
  readonly recent: RecentTransactions;
  readonly witness: Witness;
  readonly cursor: () => LogCursor<Position>;
};

type Event = LogEvent<Table, Position>;

export class Decoder {
  readonly #relations = new Map<number, Relation<Table>>();
  #transaction: (Message & { type: "begin" }) | undefined;
  /** Changes of the transaction so far. */
  #count = 0;
  /** Of the last transaction with changes. */
  #witness: Position["witness"];

  constructor(private readonly ports: DecoderPorts) {
    this.#witness = ports.cursor().position.witness;
  }

  *decode(messages: Iterable<Buffer>): LogEvents<Table, Position> {
    for (const bytes of messages) {
      const event = this.#toEvent(decodeMessage(bytes));
      if (event !== undefined) yield event;
    }
  }

  placeAfter(count: number): Partial<Position> {
    return { within: { lsn: this.#transaction?.lsn ?? 0n, count }, witness: this.#witness };
  }

  #toEvent(message: Message): Event | Promise<void> | undefined {
    switch (message.type) {
      case "keepalive": {
        const place = this.#transaction ? {} : this.#pass(message.lsn);
        return place.lsn === undefined ? undefined : { type: "passed", place };
      }
      case "begin":
        return this.#begin(message);
      case "commit":
        this.#transaction = undefined;
        return { type: "commit", place: this.#pass(message.endLsn) };
      case "relation":
        return this.#describe(message);
      case "truncate": {
        // Their parents come first.
        const tables = this.ports.tables.catalog.tables.toReversed()
          .filter(({ oid }) => message.oids.includes(oid));
        return { type: "truncate", index: this.#next(), tables };
      }
      case "message": {
        const isOwn = message.prefix === this.ports.names.slot;
        const request = isOwn ? parseRequest(message.content.toString()) : undefined;
        return request && { type: "request", index: this.#count + 1, request };
      }
      case "other":
        return undefined;
      default: {
        const index = this.#next();
        const relation = this.#relations.get(message.oid);
        return relation && { type: "rows", index, relation, rows: [message] };
      }
    }
  }

  #begin(message: Message & { type: "begin" }): Event {
    const { lsn, xid, micros } = message;
    const { within, lsn: readLsn } = this.ports.cursor().position;
    this.#transaction = message;
    this.#count = 0;
    return {
      type: "begin",
      transaction: { lsn, id: xid, micros: Number(micros) },
      readCount: lsn < readLsn ? Infinity : within?.lsn === lsn ? within.count : 0,
    };
  }

  /** All transactions before `lsn` were sent. */
  #pass(lsn: bigint): Partial<Position> {
    const { within, lsn: readLsn } = this.ports.cursor().position;
    this.ports.witness.onPassed(lsn);
    if (lsn <= readLsn) return {};
    const isAhead = within !== undefined && within.lsn >= lsn;
    return { lsn, within: isAhead ? within : undefined, witness: this.#witness };
  }

  /** Counts a change. */
  #next(): number {
    if (this.#count === 0 && this.#transaction !== undefined) {
      const { lsn, micros, xid } = this.#transaction;
      this.ports.witness.onTransaction(lsn, micros);
      this.ports.recent.add(xid);
      this.#witness = { lsn, micros };
    }
    return ++this.#count;
  }

  async #describe({ oid, columns, isIdentityFull }: Message & { type: "relation" }): Promise<void> {
    const { tables } = this.ports;
    const table = tables.find(oid);
    if (table === undefined) return;
    const identity = columns.flatMap(({ isIdentity }, i) => isIdentity ? [i] : []);
    const deferredKey = columns.flatMap(({ name }, i) =>
      table.deferredKey.includes(name) ? [i] : []
    );
    const format = await tables.formatOfChanges(table, columns, isIdentityFull);
    this.#relations.set(oid, { table, format, identity, oldColumns: identity, deferredKey });
  }
}
