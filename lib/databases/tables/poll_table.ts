/** Repeats the read of one table or query. Each page has its own snapshot, so that no lock waits for a sink. */
import { Buffer } from "node:buffer";
import { equalItems, type Millis, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { TableLoad } from "../../steps/loads.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import { endsWithInput, PermanentError } from "../../steps/step.ts";
import { TimeLimitError } from "../../steps/time_limit.ts";
import { refuseExposed } from "../changes/exposed_tables.ts";
import { CatalogChanged, type Run, type Tuple } from "../changes/ports.ts";
import { findChangedColumns } from "./change_rules.ts";
import { type Cursor, decodePosition, type Origin, positionEncoder } from "./cursor.ts";
import { CursorQueries } from "./cursor_queries.ts";
import {
  type Order,
  type PreparedTable,
  type Snapshot,
  type SnapshotTable,
  subjectOf,
  type TableDatabase,
  type TableRules,
} from "./snapshot.ts";
import { toEntry, toSeen } from "./stored_entry.ts";
import {
  describeTable,
  findChange,
  inspectRows,
  refuseRepeated,
  type TableFacts,
} from "./table_change.ts";
import { metadataOf } from "./table_rows.ts";
import { chooseMethod, tickOf } from "./table_rules.ts";

/** What stays the same while the connection, the definition of the table and the keys of the sinks do. */
type Opened = Pick<TableFacts, "table" | "method" | "queries" | "rules"> & {
  readonly snapshot: Snapshot;
  readonly prepared: PreparedTable;
};

type Entry = TableLoad & { readonly origin: Origin };

type Plan = {
  readonly known: TableFacts;
  readonly last: Cursor | undefined;
  readonly hasDoubt: boolean;
  /** The entry after the last row. */
  readonly end: Entry;
};

/** The rows of a page until their size is known. */
const FIRST_PAGE_ROWS = 50;
/** An idle table is checked after so many polls or so much time, but not before a multiple of the last check's duration. */
const CHECK = { polls: 10, maxMs: 10_000, durations: 50 } as const;
/** No connection is kept through a longer pause. */
const IDLE_MS = 60_000;
const REOPEN_MS = 100;
const MAX_TIMEOUT_MS = 3_600_000;
const ENCODER = new TextEncoder();

export class TablePoll {
  #entry: TableLoad | undefined;
  #position: Uint8Array | undefined;
  /** See `Seen.lacksValues`. */
  #lacksValues: true | undefined;
  #sequence: bigint;
  #pageRows = FIRST_PAGE_ROWS;
  #checkAtMs = -Infinity;

  constructor(
    private readonly database: TableDatabase,
    private readonly rules: TableRules,
    private readonly intervalMs: Millis,
    private readonly run: Run,
  ) {
    this.#position = run.from?.position;
    this.#sequence = baseNumber("records", run.context.clock.wall(), run.from, run.progress);
  }

  /** Ends only if the source does not follow. A server that is too slow gets more time in the next run. */
  async poll(): Promise<void> {
    const { context, signal } = this.run;
    const limit = context.keep("time limit", () => ({ ms: this.rules.timeoutMs }));
    for (;;) {
      const pauseMs = await this.#pollConnected(limit.ms).catch((error: unknown) => {
        if (error instanceof CatalogChanged) return REOPEN_MS;
        if (error instanceof TimeLimitError) limit.ms = Math.min(2 * limit.ms, MAX_TIMEOUT_MS);
        throw error;
      });
      if (pauseMs === undefined) return;
      await sleep(context.timers, pauseMs, signal);
    }
  }

  /** Returns the pause before the next connection; undefined at the end. */
  async #pollConnected(timeoutMs: Millis): Promise<Millis | undefined> {
    const { intervalMs, run: { context: { clock, timers, mode }, signal } } = this;
    await using cleanUp = new AsyncDisposableStack();
    const opened = await this.#open(timeoutMs, cleanUp);
    const { snapshot, queries } = opened;
    await this.#read(opened, undefined);
    for (let wasReached = true;;) {
      this.#checkOpened(opened);
      const newest = await queries.findNewest(this.#entry?.position, "certainly");
      const safe = newest?.isNew ? newest.cursor : undefined;
      if (safe !== undefined) {
        const tickMs = tickOf(queries.order, safe, clock.wall());
        if (tickMs > 0) await sleep(timers, tickMs, signal);
        await snapshot.waitForTransactions(Infinity, safe.length > 1);
      }
      const hasShrunk = wasReached && newest?.isReached === false;
      wasReached = newest?.isReached !== false;
      const isDue = safe !== undefined || hasShrunk || clock.monotonic() >= this.#checkAtMs;
      if (isDue && !await this.#read(opened, safe)) continue;
      if (!this.rules.follows || endsWithInput(mode)) return undefined;
      if (intervalMs > IDLE_MS) return intervalMs;
      await sleep(timers, intervalMs, signal);
    }
  }

  async #open(timeoutMs: Millis, cleanUp: AsyncDisposableStack): Promise<Opened> {
    const { context, from } = this.run;
    const key = context.sinkKey?.() ?? [];
    const updates = key.length > 0;
    const rules = {
      ...this.rules,
      key,
      updates,
      timeoutMs,
      overlapMs: updates ? this.rules.overlapMs : 0,
    };
    const text = rules.overlapMs < this.rules.overlapMs
      ? "`overlap` has no effect, since it would write rows twice; give each sink a key, or remove it"
      : undefined;
    context.status.report({ kind: "warning", code: "option_doubtful", key: "overlap", text });
    const snapshot = await this.database.open(rules, cleanUp);
    const table = snapshot.tables[0] as SnapshotTable;
    await refuseExposed(context, [{ ...table, key }], []);
    const method = chooseMethod(table, rules, undefined) as Opened["method"];
    const names = method.cursor.map(({ name }) => name);
    if (this.#entry === undefined && from !== undefined) {
      const stored = decodePosition(from.position, names, table.included ?? [], rules.advice);
      this.#entry = toEntry(stored, names, table.columns);
      this.#lacksValues = stored.seen?.lacksValues;
    }
    if (this.#lacksValues && updates) {
      this.#entry &&= { ...this.#entry, position: undefined };
      const reason = "its columns have changed, and its sinks now have a key";
      const input = subjectOf(table);
      reportReadAgain(context.status, input, { input, reason, isHarmless: true });
    }
    const order = await table.orderBy(method.cursor);
    const queries = new CursorQueries(snapshot, table, method.cursor, order, rules);
    const prepared = await table.prepare([]);
    await snapshot.end();
    return { snapshot, table, method, queries, rules, prepared };
  }

  /** An edit of a sink does not restart the source. A server that is down fails the next connection. */
  #checkOpened({ snapshot, rules }: Opened): void {
    const hasOtherKey = `${this.run.context.sinkKey?.() ?? []}` !== `${rules.key}`;
    if (hasOtherKey || snapshot.isClosed?.()) throw new CatalogChanged();
  }

  /** After an error, the connection is closed with its snapshot. */
  async #inSnapshot<T>(opened: Opened, read: () => Promise<T>): Promise<T> {
    const { snapshot, table } = opened;
    this.#checkOpened(opened);
    await snapshot.begin();
    await table.enter?.();
    const result = await read();
    await snapshot.end();
    return result;
  }

  /** Reads what has changed, up to `safe`. Returns false if the end of the table must be found again. */
  async #read(opened: Opened, safe: Cursor | undefined): Promise<boolean> {
    const goal = safe ?? this.#entry?.position;
    const plan = await this.#inSnapshot(opened, () => this.#plan(opened, safe));
    const { last, hasDoubt, end, end: { position } } = plan;
    if (position !== undefined && (position !== last || hasDoubt)) {
      await this.#push(opened, plan, position);
    }
    this.#entry = end;
    const bytes = position && this.#encoderOf(end)(position);
    if (
      bytes && this.#position && position?.length === end.cursor.length &&
      Buffer.compare(bytes, this.#position) !== 0
    ) {
      this.run.progress?.mark(this.#position = bytes);
    }
    return position === goal;
  }

  /** The rows at the end are noted before they are read, so that the next poll notices a change in between. */
  async #plan(opened: Opened, safe: Cursor | undefined): Promise<Plan> {
    const { snapshot, table, method: { cursor }, queries, rules } = opened;
    const { clock, status } = this.run.context;
    const earlier = this.#entry;
    await table.lock?.();
    const startMs = clock.monotonic();
    const [facts] = await snapshot.readFacts([[table, cursor[0]!.name]]);
    const known = {
      ...opened,
      facts: facts!,
      earlier,
      status,
      target: undefined,
      targetColumns: undefined,
    };
    const { last, hasDoubt = false, notes = [] } = await findChange(known) ??
      { last: earlier?.position };
    for (const text of notes) status.report({ kind: "note", text });
    if (last === undefined) this.#lacksValues = undefined;
    else if (findChangedColumns(known).length > 0) this.#lacksValues = true;
    this.#reportLack(table);
    const entry: Entry = { kind: "table", id: "", name: "", rows: 0, ...describeTable(known) };
    // The first rows of an empty table must still show that it was truncated.
    const isRewritten = last !== undefined && earlier?.origin?.files[0] !== entry.origin.files[0];
    if (isRewritten && earlier?.origin && !await queries.exists("true")) {
      return { known, last, hasDoubt: false, end: { ...earlier, origin: earlier.origin } };
    }
    // After a `truncate`, `safe` can be a cursor of the old rows.
    const isSame = last === earlier?.position &&
      `${earlier?.origin?.files}` === `${entry.origin.files}`;
    const position = isSame ? safe ?? last : last;
    const canTie = cursor.length > 1 || table.key.length === 0 || rules.overlapMs > 0;
    const ties = position?.length && canTie
      ? { position, count: await queries.countTies(position) }
      : undefined;
    const recent = ties && (rules.updates || cursor.length > 1)
      ? await queries.readDoubtful(ties.position)
      : undefined;
    if (startMs >= this.#checkAtMs) {
      const error = await inspectRows(known, last);
      if (error !== undefined) throw new PermanentError(error);
      const pauseMs = Math.min(CHECK.polls * this.intervalMs, CHECK.maxMs);
      this.#checkAtMs = startMs +
        Math.max(pauseMs, CHECK.durations * (clock.monotonic() - startMs));
    }
    return { known, last, hasDoubt, end: { ...entry, position, ties, recent } };
  }

  async #push(opened: Opened, plan: Plan, end: Cursor): Promise<void> {
    const { table, method: { cursor: order }, queries, prepared, prepared: { format } } = opened;
    const { context: { clock }, progress, push } = this.run;
    const places = order.map((it) => table.columns.indexOf(it));
    const entry = { ...plan.end, ties: undefined, recent: undefined };
    const encode = this.#encoderOf(entry);
    const details = table.name && { metadata: metadataOf(table) };
    const foundAt = clock.wall();
    for (let where = queries.between(plan.last, plan.hasDoubt, end);;) {
      const rows: Tuple[] = [];
      // One row more shows whether the next page starts with the same cursor, which it would skip.
      const limit = this.#pageRows + 1;
      await this.#inSnapshot(opened, async () => {
        await table.lock?.();
        for await (const part of prepared.read({ where, order, limit })) rows.push(...part.rows);
      });
      if (rows.length === 0) return;
      const cursors = rows.map((row) => places.map((i) => row[i] as string));
      refuseRepeated(plan.known, cursors.find((it, i) => equalItems(it, cursors[i + 1] ?? [])));
      const records = rows.slice(0, this.#pageRows).map((row, i) => ({
        shape: format.shapeOf(row),
        sequence: ++this.#sequence,
        position: this.#advance(
          i === rows.length - 1 ? this.#encoderOf(plan.end)(end) : encode(cursors[i]!),
        ),
        payload: ENCODER.encode(format.payloadOf(row)),
        ...details,
      }));
      progress?.setWaitingSince?.(timeOf(queries.order, cursors[0]!) ?? foundAt);
      await push(records);
      const position = cursors[records.length - 1];
      this.#entry = { ...entry, position };
      const largest = Math.max(...records.map(({ payload }) => payload.length));
      const { pushBytes, pushRecords } = STEP_LIMITS;
      this.#pageRows = Math.max(1, Math.min(pushRecords, Math.floor(pushBytes / largest)));
      if (rows.length < limit) return;
      where = queries.between(position, false, end);
    }
  }

  /** The change itself raises an alert. This advice outlasts it, and a restart. */
  #reportLack(table: SnapshotTable): void {
    const text = this.#lacksValues &&
      `the columns of ${
          subjectOf(table)
        } have changed, and the rows from before lack their values; ` +
        "give each sink a key, and they are read again";
    this.run.context.status.report({
      kind: "warning",
      code: "earlier_state",
      key: "columns",
      text,
    });
  }

  #encoderOf(entry: Entry): (cursor: Cursor) => Uint8Array | undefined {
    const seen = { ...toSeen(entry), lacksValues: this.#lacksValues };
    return positionEncoder(entry.cursor, entry.origin, seen);
  }

  /** A row whose cursor is too long keeps the position before it, so a restart reads it again. */
  #advance(position: Uint8Array | undefined): Uint8Array {
    if (position !== undefined) return this.#position = position;
    if (this.#position !== undefined) {
      this.run.context.status.report({
        kind: "warning",
        code: "repeats_possible",
        key: "long cursor",
        text:
          `the cursor columns of a row exceed the limit of ${STEP_LIMITS.positionBytes} bytes, so a ` +
          "restart can read it again; use a query with shorter cursor columns",
      });
      return this.#position;
    }
    throw new PermanentError(
      `the cursor columns of the first row exceed the limit of ${STEP_LIMITS.positionBytes} bytes; ` +
        "use a query with shorter cursor columns",
    );
  }
}

/** Undefined unless the cursor is a time with a zone. */
function timeOf({ clock }: Order, [first = ""]: Cursor): number | undefined {
  if (clock !== "instant") return undefined;
  return /:\d\d(\.\d+)?(Z|[+-][\d:]+)$/.test(first) && Date.parse(first) || undefined;
}
