import { adviceOf } from "../../steps/advice.ts";
import { PermanentError, type Reporter, type StepContext } from "../../steps/step.ts";
import { reportReadAgain } from "../../steps/read_again.ts";
import {
  compareOrigins,
  type Cursor,
  type Origin,
  type Position,
  readAgainRemedy,
} from "./cursor.ts";
import {
  nameOf,
  warnByCatalog,
  warnByRows,
  type Warnings,
  warnOfReuse,
  withCodes,
} from "./cursor_warnings.ts";
import type { Facts, Polled, ReadOptions } from "./polled.ts";

/** The pause after an inspection of the rows, as a multiple of its duration. */
const INSPECTION_PAUSE = 50;

/** Checks that the cursor of a source can still find all new rows, and reports why not. */
export class CursorWatch {
  readonly #isResumed: boolean;
  readonly #readAgain: string;
  #origin: Origin | undefined;
  #inspectAtMs = -Infinity;
  #nullCount = 0;

  constructor(
    private readonly options: ReadOptions,
    private readonly polled: Pick<Polled, "relation" | "inspect">,
    private readonly context: Pick<StepContext, "mode" | "clock"> & { readonly status: Reporter },
    from: Position | undefined,
  ) {
    this.#origin = from?.origin;
    this.#readAgain = readAgainRemedy(adviceOf(context.mode));
    this.#isResumed = from !== undefined;
    if (from === undefined) this.#warn({ origin: undefined });
  }

  /**
   * Returns whether the position is still valid; if not, all rows are new. `newest` says where the last row
   * is. Throws PermanentError for a position in another table.
   */
  checkPosition(facts: Facts, newest: "none" | "before" | "reached"): boolean {
    const { options, polled: { relation } } = this;
    const change = compareOrigins(this.#origin, facts);
    const before = this.#origin?.name;
    if (change === "other") {
      throw new PermanentError(
        `the position belongs to table ${before}, not ${facts.name}; change \`table\` back, or ${this.#readAgain}`,
      );
    }
    this.#origin = facts;
    this.#warn(warnByCatalog(options, relation, facts, options.follow || this.#isResumed));
    if (facts.reusesValues && !this.#isResumed) {
      this.#warn({ reuse: warnOfReuse(options, relation) });
    }
    const name = nameOf(options);
    if (change === "restarted" && newest !== "reached") {
      reportReadAgain(this.context.status, "table", { input: name, reason: "it was truncated" });
      return false;
    }
    const remedy = `rows before the position are not read; if they are new, ${this.#readAgain}`;
    if (change === "restarted") {
      this.#warn({ origin: `${name} was truncated or rewritten, and its sequence set; ${remedy}` });
    } else if (change === "replaced") {
      this.#warn({ origin: `${name} or its database has changed since it was read; ${remedy}` });
    }
    // The last row of a query, or by time, often goes away.
    const isBehind = newest === "before" && options.table !== undefined && !relation.clock;
    this.#warn({ behind: isBehind ? `${name} ends before the position; ${remedy}` : undefined });
    return true;
  }

  /** Reports rows that are not read. A slow inspection is repeated less often. */
  async inspect(last: Cursor | undefined): Promise<void> {
    const { options, polled, polled: { relation }, context: { clock, status } } = this;
    const startMs = clock.monotonic();
    if (startMs < this.#inspectAtMs) return;
    const found = await polled.inspect(last);
    this.#inspectAtMs = startMs + INSPECTION_PAUSE * (clock.monotonic() - startMs);
    this.#warn(warnByRows(options, relation, found, this.#readAgain));
    this.#nullCount = found.nullCount;
    status.report({
      kind: "skipped",
      code: "cursor_misses_rows",
      key: "null cursor",
      count: found.nullCount,
      text: `${this.#nullRows}; give them a value`,
    });
  }

  /** For the end of a job, which has not read all rows. */
  throwIfSkipped(): void {
    if (this.#nullCount === 0) return;
    throw new PermanentError(
      `${this.#nullCount} ${this.#nullRows}; give them a value, leave them out with a query, ` +
        "or run without --data-dir",
    );
  }

  get #nullRows(): string {
    const columns = this.polled.relation.columns.join(", ");
    return `rows of ${nameOf(this.options)} with null in a cursor column (${columns}) are not read`;
  }

  #warn(warnings: Warnings): void {
    for (const warning of withCodes(warnings)) {
      this.context.status.report({ kind: "warning", ...warning });
    }
  }
}
