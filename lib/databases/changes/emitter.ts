/** Turns the events of one stream into records and positions. */
import { STEP_LIMITS } from "../../base/mod.ts";
import type {
  LogEvent,
  LogEvents,
  LogStream,
  Operation,
  Relation,
  RowChange,
  Transaction,
} from "./change_log.ts";
import type { LogLag } from "./log_lag.ts";
import { ChangeMetadata, type Details } from "./metadata.ts";
import type { LoggedTable, LogPosition, Tuple } from "./ports.ts";
import { ALTERED } from "./rereads.ts";
import type { Review, ReviewPorts } from "./review.ts";
import type { ChangeOp } from "../../model/record/mod.ts";

export type EmitterPorts<T extends LoggedTable, P extends LogPosition> = ReviewPorts<T, P> & {
  readonly review: Review<T, P>;
  readonly lag: LogLag;
  /** The option. */
  readonly oldValues: boolean;
};

/** A record of an operation, apart from what all those of its transaction share. */
type Output<T> = {
  readonly op: ChangeOp;
  readonly relation: Relation<T>;
  readonly row: Tuple;
  /** Those of `row` that the payload has; all by default. */
  readonly columns?: readonly number[] | undefined;
  readonly old?: string | undefined;
  /** Set for the last record of the operation with this index. */
  readonly ends?: number | undefined;
};

export class ChangeEmitter<T extends LoggedTable, P extends LogPosition> {
  #transaction: Transaction = { lsn: 0n, id: 0, micros: 0 };
  #details: Details = { lsn: "" };
  #readCount = 0;
  /** Of the commit, as a number and as text. */
  #eventTimeMs = NaN;
  #millisecond = "";

  constructor(
    private readonly ports: EmitterPorts<T, P>,
    private readonly stream: LogStream<T, P>,
  ) {}

  /** The caller must hold the stream lock. */
  async emit(events: LogEvents<T, P>): Promise<void> {
    const { batcher } = this.ports;
    for (const event of events) {
      const waiting = event instanceof Promise ? event : this.#take(event);
      if (waiting !== undefined) await waiting;
      // One message of the log can hold a whole transaction.
      if (batcher.size >= 2 * STEP_LIMITS.pushRecords) await batcher.flush();
    }
    await batcher.flush();
  }

  /** Returns a promise only if it must wait. */
  #take(event: LogEvent<T, P>): Promise<void> | void {
    switch (event.type) {
      case "begin":
        return this.#begin(event.transaction, event.readCount);
      case "commit":
        // A new stream can repeat earlier transactions before one that is held back.
        if (this.#readCount < Infinity) this.ports.batcher.endTransaction();
        this.#readCount = 0;
        return this.#move(event.place);
      case "passed":
        return this.#move(event.place);
      default:
        return event.index > this.#readCount ? this.#carryOut(event) : undefined;
    }
  }

  #begin(transaction: Transaction, readCount: number): void {
    const { log, batcher, lag } = this.ports;
    const { lsn, micros } = transaction;
    const eventTimeMs = Math.floor(micros / 1_000);
    if (eventTimeMs !== this.#eventTimeMs) {
      this.#eventTimeMs = eventTimeMs;
      this.#millisecond = new Date(eventTimeMs).toISOString().slice(0, -1);
      lag.addCommit(lsn, eventTimeMs);
    }
    const commitTime = `${this.#millisecond}${String(micros % 1_000).padStart(3, "0")}Z`;
    this.#details = { lsn: log.format.formatLsn(lsn), commitTime };
    this.#transaction = transaction;
    this.#readCount = readCount;
    if (log.tables.hasCopies) batcher.beginTransaction();
  }

  #move(place: Partial<P>): void {
    const { batcher } = this.ports;
    batcher.position = { ...batcher.position, ...place };
  }

  #carryOut(operation: Operation<T, P>): Promise<void> | void {
    const { rereads, review } = this.ports;
    switch (operation.type) {
      case "rows":
        return this.#change(operation.relation, operation.rows, operation.index);
      case "truncate":
        return this.#truncate(operation.tables, operation.index);
      case "schema":
        return this.#migrate(operation);
      case "request":
        return rereads.carryOut(operation.request);
      case "gap":
        return review.closeGap(operation);
    }
  }

  async #migrate({ names, place, doubts }: Operation<T, P> & { type: "schema" }): Promise<void> {
    const { batcher, review } = this.ports;
    const { position } = batcher;
    this.#move(place);
    await review.refresh(names, doubts).catch((error: unknown) => {
      // The statement is read again, and must find the same fields.
      const fields = Object.keys(place).map((name) => [name, position[name as keyof P]]);
      this.#move(Object.fromEntries(fields));
      throw error;
    });
    await review.announce();
  }

  async #truncate(named: readonly T[], index: number): Promise<void> {
    const { log, batcher, rereads } = this.ports;
    const tables = named.filter((table) => !rereads.covers(table, this.#transaction.id));
    const formats = await Promise.all(tables.map((table) => log.tables.formatOf(table)));
    for (const [i, table] of tables.entries()) {
      const isLast = i === tables.length - 1;
      if (isLast) this.#move(this.stream.placeAfter(index));
      batcher.add({
        payload: "{}",
        key: "",
        metadata: new ChangeMetadata("truncate", table, this.#details),
        shape: formats[i]?.shape,
        eventTimeMs: this.#eventTimeMs,
        isWithinEvent: !isLast,
      });
    }
  }

  #change(relation: Relation<T>, rows: readonly RowChange[], index: number): Promise<void> | void {
    const { rereads } = this.ports;
    if (rereads.covers(relation.table, this.#transaction.id)) return;
    if (relation.format.shape.table?.isOutdated) rereads.schedule(relation.table, ALTERED);
    for (let i = 0; i < rows.length; i++) {
      const ends = i === rows.length - 1 ? index : undefined;
      const lookup = this.#changeRow(relation, rows[i] as RowChange, ends);
      if (lookup === undefined) continue;
      return lookup.then(() => this.#change(relation, rows.slice(i + 1), index));
    }
  }

  #changeRow(
    relation: Relation<T>,
    change: RowChange,
    ends: number | undefined,
  ): Promise<void> | void {
    const { format, identity, oldColumns } = relation;
    const { before, after } = change;
    if (this.ports.log.tables.isComplete && !this.#checkKey(relation, change)) return;
    if (after === undefined) {
      return this.#add({ op: "delete", relation, row: before ?? [], columns: oldColumns, ends });
    }
    const row = before !== undefined && after.includes(undefined)
      ? after.map((value, i) => value === undefined ? before[i] ?? undefined : value)
      : after;
    const isMoved = before !== undefined &&
      (format.key.length === 0 || format.key.some((i) => row[i] !== before[i]));
    if (change.type === "update" && !isMoved) {
      const old = this.ports.oldValues && before ? format.payloadOf(before, oldColumns) : undefined;
      return this.#add({ op: "update", relation, row, old, ends });
    }
    if (isMoved && !format.key.some((i) => before[i] === null)) {
      this.#add({ op: "delete", relation, row: before, columns: identity });
    }
    // The sink has the values that were left out only under the old key.
    const lookup = row.includes(undefined) && !format.shape.table?.isOutdated
      ? this.stream.complete?.(relation, row)
      : undefined;
    if (lookup === undefined) return this.#add({ op: "insert", relation, row, ends });
    return lookup.then((whole) => this.#add({ op: "insert", relation, row: whole, ends }));
  }

  /** Schedules a table whose key does not tell its rows apart. Returns whether the change has a key. */
  #checkKey({ table, format, deferredKey }: Relation<T>, change: RowChange): boolean {
    const { type, before, after } = change;
    // Two rows can have one key for a moment, and a sink would merge them.
    const mayCollide = type === "update" && deferredKey?.some((i) => after?.[i] !== before?.[i]);
    // A key that was added since can be null in an old row.
    const lacksKey = format.key.some((i) => (after ?? before)?.[i] === null);
    if (mayCollide || lacksKey) {
      this.ports.rereads.schedule(table, "its key does not tell all its rows apart");
    }
    return !lacksKey;
  }

  #add({ op, relation: { table, format }, row, columns, old, ends }: Output<T>): void {
    let details = this.#details;
    if (old !== undefined) details = { ...details, old };
    if (op === "update" && row.includes(undefined)) {
      details = { ...details, unchanged: format.absentIn(row) };
    }
    if (ends !== undefined) this.#move(this.stream.placeAfter(ends));
    this.ports.batcher.add({
      payload: format.payloadOf(row, columns),
      key: format.keyOf(row),
      metadata: new ChangeMetadata(op, table, details),
      shape: format.shapeOf(row, columns),
      eventTimeMs: this.#eventTimeMs,
      isWithinEvent: ends === undefined,
    });
  }
}
