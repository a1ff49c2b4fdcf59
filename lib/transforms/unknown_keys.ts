import type { Millis } from "../base/mod.ts";
import type { Backlog } from "../steps/step.ts";

const ADVICE = "the key of a SQL sink absorbs them";

/** Notices that a pipeline has delivered records whose keys this `dedupe` does not have. */
export class UnknownKeys {
  #othersCount: number | undefined;
  #last: { readonly cause: string; readonly untilMs: Millis } | undefined;

  constructor(private readonly backlog: Backlog, private readonly withinMs: Millis) {}

  /** Call it before records pass. Times are on the wall clock. */
  check(nowMs: Millis): void {
    const { own, others } = this.backlog.deliveredCounts();
    if (this.#othersCount === undefined) {
      if (own + others > 0) {
        this.note("the keys from before a restart, an edit or a move are not known", nowMs);
      }
    } else if (others > this.#othersCount) {
      this.note("other nodes deliver records too, and do not share their keys", nowMs);
    }
    this.#othersCount = others;
  }

  note(cause: string, nowMs: Millis): void {
    this.#last = { cause, untilMs: nowMs + this.withinMs };
  }

  warningAt(nowMs: Millis): string | undefined {
    if (this.#last === undefined || nowMs >= this.#last.untilMs) return undefined;
    const until = new Date(this.#last.untilMs).toISOString().replace(/\.\d+/, "");
    return `${this.#last.cause}, so duplicates can pass until ${until}; ${ADVICE}`;
  }
}
