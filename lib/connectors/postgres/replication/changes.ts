import { ChangeMetadata, type Details, type Op } from "../../../steps/database/changes/metadata.ts";
import type { Outbox } from "../../../steps/database/changes/outbox.ts";
import type { Tuple } from "../../../steps/database/changes/ports.ts";
import type { Rereads } from "../../../steps/database/changes/rereads.ts";
import type { RowFormat } from "../../../steps/database/changes/row_format.ts";
import { parseRequest } from "../../../steps/database/mirror/requests.ts";
import type { Complete } from "./lookups.ts";
import type { Message, RowChange } from "./pgoutput.ts";
import { formatLsn, type Position } from "./position.ts";
import type { PublishedTables } from "./published_tables.ts";
import type { Table } from "./tables.ts";
import type { RecentTransactions } from "./visibility.ts";
import type { Witness } from "./witness.ts";

type Relation = {
  readonly table: Table;
  readonly format: RowFormat;
  /** Positions of the columns whose old values a change has. */
  readonly identity: readonly number[];
  /** Positions of a primary key that rows can share within a transaction. */
  readonly deferredKey: readonly number[];
};

export type ChangePorts = {
  readonly outbox: Outbox<Position>;
  readonly tables: PublishedTables;
  readonly rereads: Rereads<Table>;
  readonly recent: RecentTransactions;
  readonly witness: Witness;
  readonly complete: Complete;
  /** Of the messages that are requests to this source. */
  readonly prefix: string;
  readonly oldValues: boolean;
};

/** Turns the messages of one replication stream into records and positions. */
export class Changes {
  readonly #relations = new Map<number, Relation>();
  readonly #outbox: Outbox<Position>;
  #transaction = { lsn: 0n, micros: 0n, xid: 0, eventTimeMs: NaN, details: { lsn: "" } as Details };
  /** Of the commit, as text. */
  #millisecond = "";
  #isInTransaction = false;
  /** Changes of the transaction so far, and those of them that were read before. */
  #count = 0;
  #skippedCount = 0;

  constructor(private readonly ports: ChangePorts) {
    this.#outbox = ports.outbox;
  }

  /** Returns a promise only if it must ask the database. */
  apply(message: Message): Promise<void> | void {
    switch (message.type) {
      case "keepalive":
        return this.#isInTransaction ? undefined : this.#advance(message.lsn);
      case "begin":
        return this.#begin(message);
      case "commit":
        this.#isInTransaction = false;
        // A new connection can repeat earlier transactions before one that is held back.
        if (this.#skippedCount < Infinity) this.#outbox.endTransaction();
        return this.#advance(message.endLsn);
      case "relation":
        return this.#describe(message);
      case "truncate":
        return this.#truncate(message.oids);
      case "message":
        return this.#carryOut(message);
      case "other":
        return;
      default:
        return this.#change(message);
    }
  }

  #begin({ lsn, xid, micros }: Message & { type: "begin" }): void {
    const eventTimeMs = Number(micros / 1_000n);
    if (eventTimeMs !== this.#transaction.eventTimeMs) {
      this.#millisecond = new Date(eventTimeMs).toISOString().slice(0, -1);
    }
    const commitTime = `${this.#millisecond}${String(Number(micros % 1_000n)).padStart(3, "0")}Z`;
    const details = { lsn: formatLsn(lsn), commitTime };
    this.#transaction = { lsn, micros, xid, eventTimeMs, details };
    const { within, lsn: readLsn } = this.#outbox.position;
    this.#skippedCount = lsn < readLsn ? Infinity : within?.lsn === lsn ? within.count : 0;
    [this.#count, this.#isInTransaction] = [0, true];
    if (this.ports.tables.hasCopies) this.#outbox.beginTransaction();
  }

  #advance(lsn: bigint): void {
    const { position } = this.#outbox;
    this.ports.witness.onPassed(lsn);
    if (lsn <= position.lsn) return;
    const within = position.within && position.within.lsn >= lsn ? position.within : undefined;
    this.#outbox.position = { ...position, lsn, within };
  }

  /** Counts a change. Returns whether it was not read before. */
  #isNew(): boolean {
    if (this.#count === 0) {
      const { lsn, micros, xid } = this.#transaction;
      this.ports.witness.onTransaction(lsn, micros);
      this.ports.recent.add(xid);
      this.#outbox.position = { ...this.#outbox.position, witness: { lsn, micros } };
    }
    return ++this.#count > this.#skippedCount;
  }

  /** Moves the position behind the current change. */
  #pass(): void {
    const within = { lsn: this.#transaction.lsn, count: this.#count };
    this.#outbox.position = { ...this.#outbox.position, within };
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
    this.#relations.set(oid, { table, format, identity, deferredKey });
  }

  async #truncate(oids: readonly number[]): Promise<void> {
    if (!this.#isNew()) return;
    const { tables, rereads } = this.ports;
    const { details, eventTimeMs, xid } = this.#transaction;
    // Their parents come first.
    const truncated = tables.catalog.tables.toReversed()
      .filter((table) => oids.includes(table.oid) && !rereads.covers(table, xid));
    const formats = await Promise.all(truncated.map((table) => tables.formatOf(table)));
    for (const [i, table] of truncated.entries()) {
      const metadata = new ChangeMetadata("truncate", table, details);
      this.#outbox.add({
        payload: "{}",
        key: "",
        metadata,
        eventTimeMs,
        shape: formats[i]?.shape,
        isWithinEvent: true,
      });
    }
    this.#pass();
  }

  async #carryOut({ prefix, content }: Message & { type: "message" }): Promise<void> {
    const isNew = prefix === this.ports.prefix && this.#skippedCount < Infinity;
    const request = isNew ? parseRequest(content.toString()) : undefined;
    if (request !== undefined) await this.ports.rereads.carryOut(request);
  }

  #change({ type, oid, before, after }: RowChange): Promise<void> | void {
    const relation = this.#relations.get(oid);
    if (!this.#isNew() || relation === undefined) return;
    const { table, format, identity, deferredKey } = relation;
    const { tables, rereads, complete, oldValues } = this.ports;
    const { xid } = this.#transaction;
    if (rereads.covers(table, xid)) return;
    const isOutdated = format.shape.table?.isOutdated === true;
    // Two rows can have one key for a moment, and a sink would merge them.
    const mayCollide = tables.isComplete && after &&
      deferredKey.some((i) => after[i] !== before?.[i]) &&
      type === "update";
    // A key that was added since can be null in an old row.
    const lacksKey = tables.isComplete && format.key.some((i) => (after ?? before)?.[i] === null);
    if (isOutdated || mayCollide || lacksKey) rereads.schedule(table);
    if (lacksKey) return;
    if (after === undefined) {
      this.#pass();
      return this.#add("delete", relation, before ?? [], identity);
    }
    const row = before === undefined
      ? after
      : after.map((value, i) => value === undefined ? before[i] ?? undefined : value);
    const isMoved = before !== undefined &&
      (format.key.length === 0 || format.key.some((i) => row[i] !== before[i]));
    if (isMoved && !format.key.some((i) => before[i] === null)) {
      this.#add("delete", relation, before, identity);
    }
    const op = isMoved ? "insert" : type;
    if (op === "update" || isOutdated || !row.includes(undefined)) {
      const hasOld = oldValues && op === "update" && before !== undefined;
      this.#pass();
      return this.#add(
        op,
        relation,
        row,
        undefined,
        hasOld ? format.payloadOf(before, identity) : undefined,
      );
    }
    // The sink has the values that were left out only under the old key.
    return complete(table, format, row).then((whole) => {
      this.#pass();
      this.#add(op, relation, whole);
    });
  }

  #add(
    op: Op,
    { table, format }: Relation,
    row: Tuple,
    positions?: readonly number[],
    old?: string,
  ): void {
    const { eventTimeMs, lsn } = this.#transaction;
    let { details } = this.#transaction;
    if (old !== undefined) details = { ...details, old };
    if (op === "update" && row.includes(undefined)) {
      details = { ...details, unchanged: format.absentIn(row) };
    }
    const { within } = this.#outbox.position;
    this.#outbox.add({
      isWithinEvent: within?.lsn !== lsn || within.count < this.#count,
      payload: format.payloadOf(row, positions),
      key: format.keyOf(row),
      metadata: new ChangeMetadata(op, table, details),
      shape: format.shapeOf(row),
      eventTimeMs,
    });
  }
}
