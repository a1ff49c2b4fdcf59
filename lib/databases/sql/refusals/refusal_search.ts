/**
 * Finds the rows that a database refuses. A trial writes them behind savepoints and is rolled back, so a refused
 * row costs a statement or two instead of as many transactions. The other rows are then written together.
 */
import type { Millis } from "../../../base/mod.ts";
import { FaultSearch } from "../../../model/record/mod.ts";
import { PermanentError, type SinkContext, StepUnavailableError } from "../../../steps/step.ts";
import { WriteError } from "../../../steps/write_records.ts";
import type { Row } from "../rows.ts";

/** Returns the error for a row that was refused alone. What was committed since then can change it. */
export type Explain = () => Error;

/** Writes rows behind a savepoint. Returns undefined if the database takes them, and throws if no row is the cause. */
export type TryRows = (rows: readonly Row[]) => Promise<Explain | undefined>;

export type SearchPorts = {
  /** In a transaction of their own. */
  readonly write: (rows: readonly Row[]) => Promise<void>;
  /** Runs `search` in a transaction that is rolled back. Throws if a trial could differ from a write. */
  readonly runTrial: (
    rows: readonly Row[],
    search: (tryRows: TryRows) => Promise<void>,
  ) => Promise<void>;
};

/** Halving fewer rows costs no more. */
const MIN_ROWS = 4;
/** After this time the status shows the search. */
const NOTICE_MS: Millis = 1_000;

/** For one call of a sink. */
export class RefusalSearch implements Disposable {
  readonly #errors = new Map<Row, Error>();
  readonly #noticeKey = Symbol();
  #cancelNotice: (() => void) | undefined;
  /** A trial has not helped, so the caller halves the writes. */
  #isOff = false;

  constructor(private readonly ports: SearchPorts, private readonly context: SinkContext) {}

  /** As `Writer.write`. The rows that a trial has found fail again without a statement. */
  async write(rows: readonly Row[]): Promise<void> {
    const known = this.#errors.get(rows[0] as Row);
    if (known !== undefined) throw known;
    try {
      await this.ports.write(rows);
    } catch (error) {
      if (!(error instanceof WriteError) || error.cause === "load") throw error;
      this.#scheduleNotice(error.message);
      // A change is refused with its transaction, or blocks its mirror.
      if (this.#isOff || rows.length < MIN_ROWS || rows.some((it) => it.isChange)) throw error;
      await this.#writeAround(rows, error);
    }
  }

  [Symbol.dispose](): void {
    if (this.#cancelNotice === undefined) return;
    this.#cancelNotice();
    this.context.status.report({ kind: "warning", key: this.#noticeKey, text: undefined });
  }

  async #writeAround(rows: readonly Row[], error: WriteError): Promise<void> {
    this.#isOff = true;
    const refused = new Map<Row, Explain>();
    await this.ports.runTrial(rows, (tryRows) => this.#search(rows, tryRows, refused)).catch(
      (thrown: unknown) => {
        const isOutage = thrown instanceof StepUnavailableError &&
          !(thrown instanceof PermanentError);
        throw isOutage ? thrown : error;
      },
    );
    const others = rows.filter((row) => !refused.has(row));
    if (others.length > 0) await this.ports.write(others);
    this.#isOff = false;
    if (refused.size === 0) return;
    const lastWritten = others.at(-1)?.index ?? -1;
    for (const [row, explain] of refused) {
      const own = explain();
      const isPassed = own instanceof WriteError && row.index < lastWritten;
      this.#errors.set(row, isPassed ? new WriteError(own.data, "record") : own);
    }
    throw new WriteError(error.message, error.cause, new Set(others.map(({ index }) => index)));
  }

  async #search(rows: readonly Row[], tryRows: TryRows, refused: Map<Row, Explain>): Promise<void> {
    const search = new FaultSearch([...rows.keys()]);
    for (let positions; (positions = search.next()).length > 0;) {
      if (this.context.isStopping?.()) throw new StepUnavailableError("the node is stopping");
      const some = positions.map((i) => rows[i] as Row);
      const explain = await tryRows(some);
      if (explain !== undefined && some.length > 1) search.onFailed(some.length);
      else search.onAnswered(some.length);
      if (explain !== undefined && some.length === 1) refused.set(some[0] as Row, explain);
    }
    // If the table was repaired during the search, the later rows say nothing about the earlier ones.
    const [doubtful] = refused.entries().find(([, explain]) => explain().cause !== "record") ?? [];
    if (doubtful !== undefined && await tryRows([doubtful]) === undefined) refused.clear();
  }

  #scheduleNotice(message: string): void {
    const { timers, status } = this.context;
    const notice = `searching a batch for the rows that the database refuses: ${message}`;
    this.#cancelNotice ??= timers.after(
      NOTICE_MS,
      () =>
        status.report({
          kind: "warning",
          code: "work_in_progress",
          key: this.#noticeKey,
          text: notice,
        }),
    );
  }
}
