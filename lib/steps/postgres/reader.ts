import { STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { type Push, type ResumePoint, type StepContext, StepUnavailableError } from "../step.ts";
import {
  columnOf,
  compareCursor,
  type Cursor,
  decodePosition,
  type Origin,
  positionEncoder,
} from "./cursor.ts";
import { latestTime } from "./cursor_warnings.ts";
import { CursorWatch } from "./cursor_watch.ts";
import type { Query } from "./database.ts";
import { waitForTransactions } from "./open_transactions.ts";
import { readFacts, type ReadOptions, type Relation } from "./relation.ts";

/** Until the size of the rows is known. */
const FIRST_BATCH_ROWS = 50;
const ENCODER = new TextEncoder();

type Row = { readonly json: string; readonly cursor: string };

export type ReaderRun = {
  /** Each statement is a transaction. */
  readonly query: Query;
  readonly push: Push;
  readonly signal: AbortSignal;
  readonly from: ResumePoint | undefined;
};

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
    private readonly relation: Relation,
    private readonly context: StepContext,
    private readonly run: ReaderRun,
  ) {
    const { from } = run;
    const stored = from && decodePosition(from.position, relation.columns, relation.included);
    this.#watch = new CursorWatch(options, relation, context, stored);
    this.#last = stored?.cursor;
    this.#position = from?.position;
    // Numbers of an earlier run may belong to other rows, since rows can move. A clock is beyond them
    // as long as there is less than a row per microsecond.
    const now = BigInt(Math.floor(context.clock.wall())) * 1_000n;
    this.#sequence = from === undefined || now > from.sequence ? now : from.sequence;
  }

  /** Reads the rows that are there now. */
  async readNew(): Promise<void> {
    const { query, signal } = this.run;
    // A `truncate` between these two shows in the facts of the next call.
    const facts = await readFacts(query, this.options, this.relation);
    const newest = await this.#findNewest();
    const place = newest === undefined ? "none" : newest.isReached ? "reached" : "before";
    if (!this.#watch.checkPosition(facts, place)) this.#last = undefined;
    await this.#watch.inspect(query, this.#last);
    if (newest === undefined || !(newest.isNew || this.#last === undefined)) return;
    const end: Cursor = JSON.parse(newest.cursor);
    const tickMs = tickOf(this.relation, end);
    if (tickMs > 0) await sleep(this.context.timers, tickMs, signal);
    await waitForTransactions(query, this.context, signal);
    await this.#readTo(end, { name: facts.name, oid: facts.oid, files: facts.files });
  }

  async #findNewest(): Promise<
    { readonly cursor: string; readonly isNew: boolean; readonly isReached: boolean } | undefined
  > {
    const { from, columns, clock } = this.relation;
    const conditions = [this.#hasCursor()];
    // A query can be much faster with a lower bound.
    if (this.options.table === undefined) conditions.push(this.#compare(">"));
    // A position in the future would hide all rows until then.
    if (clock !== undefined && this.options.follow) {
      conditions.push(`${columnOf(columns[0])} <= ${latestTime(this.relation)}`);
    }
    const [newest] = await this.run.query<{ cursor: string; isNew: boolean; isReached: boolean }>(
      `select ${this.#cursorText()} as cursor, ${this.#compare(">")} as "isNew",
         ${this.#compare(">=")} as "isReached"
       from (select ${columns.map(columnOf).join(", ")} from ${from}
         where ${conditions.join(" and ")}
         order by ${columns.map((column) => `${columnOf(column)} desc`).join(", ")} limit 1) r`,
    );
    return newest;
  }

  async #readTo(end: Cursor, origin: Origin): Promise<void> {
    const { from, columns } = this.relation;
    const encode = positionEncoder(columns, origin);
    for (let isAtEnd = false; !isAtEnd;) {
      const limit = this.#batchRows;
      // One row more shows whether the next batch starts with the same cursor, which it would skip.
      const rows = await this.run.query<Row>(
        `select row_to_json(r.*)::text as json, ${this.#cursorText()} as cursor from ${from}
         where ${this.#hasCursor()} and ${this.#compare(">")} and ${
          compareCursor(columns, "<=", end)
        }
         order by ${columns.map(columnOf).join(", ")} limit ${limit + 1}`,
      );
      this.#checkUnique(rows);
      isAtEnd = rows.length <= limit;
      const batch = rows.slice(0, limit);
      const last = batch.at(-1);
      if (last === undefined) return;
      await this.run.push(batch.map(({ json, cursor }) => ({
        sequence: ++this.#sequence,
        position: this.#advance(encode(JSON.parse(cursor))),
        payload: ENCODER.encode(json),
      })));
      this.#last = JSON.parse(last.cursor);
      const largest = Math.max(...batch.map(({ json }) => json.length));
      const { pushBytes, pushRecords } = STEP_LIMITS;
      this.#batchRows = Math.max(1, Math.min(pushRecords, Math.floor(pushBytes / largest)));
    }
  }

  /** A row whose cursor is too long keeps the position before it, so a restart reads it again. */
  #advance(position: Uint8Array | undefined): Uint8Array {
    this.#position = position ?? this.#position;
    if (this.#position !== undefined) return this.#position;
    throw new StepUnavailableError(
      `the cursor columns of the first row exceed the limit of ${STEP_LIMITS.positionBytes} bytes; ` +
        "use a query with shorter cursor columns",
    );
  }

  #checkUnique(rows: readonly Row[]): void {
    const repeated = rows.find(({ cursor }, i) => cursor === rows[i + 1]?.cursor);
    if (repeated === undefined) return;
    throw new StepUnavailableError(
      `several rows have the same ${this.relation.columns.join(", ")}: ${repeated.cursor}; ` +
        "add a column to cursor that tells them apart",
    );
  }

  #hasCursor(): string {
    return this.relation.columns.map((column) => `${columnOf(column)} is not null`).join(" and ");
  }

  #compare(operator: ">" | ">="): string {
    return this.#last ? compareCursor(this.relation.columns, operator, this.#last) : "true";
  }

  #cursorText(): string {
    const values = this.relation.columns.map((column) => `${columnOf(column)}::text`);
    return `json_build_array(${values.join(", ")})::text`;
  }
}

/**
 * How long other rows can still get the time in `cursor`. Its digits tell, since writers also round
 * times themselves. Ten digits are taken for seconds since 1970.
 */
function tickOf({ clock }: Relation, [first = "", ...rest]: Cursor): number {
  if (clock === undefined) return rest.length > 0 && /^[12]\d{9}$/.test(first) ? 1_000 : 0;
  if (clock === "date") return 0;
  const digits = /\.(\d+)/.exec(first)?.[1]?.length ?? 0;
  return digits > 3 ? 0 : 10 ** (3 - digits);
}
