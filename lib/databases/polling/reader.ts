import { adviceOf } from "../../steps/advice.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import { sleep } from "../../base/wait.ts";
import {
  endsWithInput,
  type PartitionRead,
  PermanentError,
  type StepContext,
} from "../../steps/step.ts";
import { type Cursor, decodePosition, positionEncoder } from "./cursor.ts";
import { CursorWatch } from "./cursor_watch.ts";
import type { Facts, Polled, PolledRow, ReadOptions, Relation } from "./polled.ts";
import { baseNumber } from "../../steps/numbering.ts";

/** Until the size of the rows is known. */
const FIRST_BATCH_ROWS = 50;
const ENCODER = new TextEncoder();

/** Reads the rows of a table or query in the order of their cursor. */
export class Reader {
  readonly #watch: CursorWatch;
  #sequence: bigint;
  /** Of the last row that was read. */
  #last: Cursor | undefined;
  #position: Uint8Array | undefined;
  #batchRows = FIRST_BATCH_ROWS;

  constructor(
    private readonly options: ReadOptions,
    private readonly polled: Polled,
    private readonly context: StepContext,
    private readonly run: PartitionRead,
  ) {
    const [{ from }, { relation }] = [run, polled];
    const stored = from &&
      decodePosition(
        from.position,
        relation.columns,
        relation.included,
        adviceOf(context.mode),
      );
    this.#watch = new CursorWatch(options, polled, context, stored);
    this.#last = stored?.cursor;
    this.#position = from?.position;
    this.#sequence = baseNumber("records", context.clock.wall(), from, run.progress);
  }

  /** Ends only if the source does not follow. */
  async poll(): Promise<void> {
    const { options: { follow, interval }, context } = this;
    for (;;) {
      await this.#readNew();
      if (context.mode.job !== undefined) this.#watch.throwIfSkipped();
      if (!follow || endsWithInput(context.mode)) return;
      await sleep(context.timers, interval, this.run.signal);
    }
  }

  /** Reads the rows that are there now. */
  async #readNew(): Promise<void> {
    const { polled, run: { signal } } = this;
    // A `truncate` between these two shows in the facts of the next call.
    const facts = await polled.readFacts();
    const newest = await polled.findNewest(this.#last);
    const place = newest === undefined ? "none" : newest.isReached ? "reached" : "before";
    if (!this.#watch.checkPosition(facts, place)) this.#last = undefined;
    await this.#watch.inspect(this.#last);
    if (newest === undefined || !(newest.isNew || this.#last === undefined)) return;
    const end: Cursor = JSON.parse(newest.cursor);
    const tickMs = tickOf(polled.relation, end);
    if (tickMs > 0) await sleep(this.context.timers, tickMs, signal);
    await polled.waitForTransactions();
    await this.#readTo(end, facts);
  }

  async #readTo(end: Cursor, facts: Facts): Promise<void> {
    const { name, oid, files } = facts;
    const encode = positionEncoder(this.polled.relation.columns, { name, oid, files });
    const metadata = metadataOf(facts);
    const foundAt = this.context.clock.wall();
    for (let isAtEnd = false; !isAtEnd;) {
      const limit = this.#batchRows;
      // One row more shows whether the next batch starts with the same cursor, which it would skip.
      const rows = await this.polled.readRows(this.#last, end, limit + 1);
      this.#checkUnique(rows);
      isAtEnd = rows.length <= limit;
      const batch = rows.slice(0, limit);
      const last = batch.at(-1);
      if (last === undefined) return;
      const shape = await this.polled.readShape();
      this.run.progress?.setWaitingSince?.(timeOf(this.polled.relation, batch[0]) ?? foundAt);
      await this.run.push(batch.map(({ json, cursor, literals, shape: own = shape }) => ({
        shape: literals === undefined ? own : withLiterals(own, literals),
        sequence: ++this.#sequence,
        position: this.#advance(encode(JSON.parse(cursor))),
        payload: ENCODER.encode(json),
        ...metadata && { metadata },
      })));
      this.#last = JSON.parse(last.cursor);
      const largest = Math.max(...batch.map(({ json }) => json.length));
      const { pushBytes, pushRecords } = STEP_LIMITS;
      this.#batchRows = Math.max(1, Math.min(pushRecords, Math.floor(pushBytes / largest)));
    }
  }

  /** A row whose cursor is too long keeps the position before it, so a restart reads it again. */
  #advance(position: Uint8Array | undefined): Uint8Array {
    if (position !== undefined) return this.#position = position;
    if (this.#position !== undefined) {
      this.context.status.report({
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

  #checkUnique(rows: readonly PolledRow[]): void {
    const repeated = rows.find(({ cursor }, i) => cursor === rows[i + 1]?.cursor);
    if (repeated === undefined) return;
    throw new PermanentError(
      `several rows have the same ${
        this.polled.relation.columns.join(", ")
      }: ${repeated.cursor}; ` +
        "add a column to cursor that tells them apart",
    );
  }
}

/** Undefined unless the cursor is a time with a zone. */
function timeOf({ clock }: Relation, row: PolledRow | undefined): number | undefined {
  if (clock !== "instant" || row === undefined) return undefined;
  const [first = ""]: Cursor = JSON.parse(row.cursor);
  return /:\d\d(\.\d+)?(Z|[+-][\d:]+)$/.test(first) && Date.parse(first) || undefined;
}

function metadataOf({ table }: Facts): ReadonlyMap<string, string> | undefined {
  return table && new Map([["schema", table[0]], ["table", table[1]]]);
}

/**
 * How long other rows can still get the time in `cursor`. Its digits tell, since writers also round
 * times themselves. Ten digits are taken for seconds since 1970.
 */
export function tickOf({ clock }: Relation, [first = "", ...rest]: Cursor): number {
  if (clock === undefined) return rest.length > 0 && /^[12]\d{9}$/.test(first) ? 1_000 : 0;
  if (clock === "date") return 0;
  const digits = /\.(\d+)/.exec(first)?.[1]?.length ?? 0;
  return digits > 3 ? 0 : 10 ** (3 - digits);
}

function withLiterals(shape: Shape, literals: Readonly<Record<string, string>>): Shape {
  const fields = shape.fields.map((field) =>
    Object.hasOwn(literals, field.name) ? { ...field, literal: literals[field.name] } : field
  );
  return { ...shape, fields };
}
