import { formatCount } from "../format.ts";

/** Dead letters with one reason that are printed. */
const PRINTED_LETTERS = 10;
/** Reasons can contain values, so there can be one for each record. */
const COUNTED_REASONS = 10_000;

/** Counts dead letters by their reason, so that one mistake does not fill the terminal. */
export class RepeatedReasons {
  readonly #counts = new Map<string, number>();

  /** `printsAll`: the output is the only copy of a dead letter. */
  constructor(private readonly printsAll = false) {}

  /** Returns whether the dead letter is to be printed. */
  add(reason: string): boolean {
    if (this.printsAll) return true;
    const count = (this.#counts.get(reason) ?? 0) + 1;
    if (count > 1 || this.#counts.size < COUNTED_REASONS) this.#counts.set(reason, count);
    return count <= PRINTED_LETTERS;
  }

  /** Lines about those that were not printed; "" if there are none. */
  get summary(): string {
    const lines = [...this.#counts].filter(([, count]) => count > PRINTED_LETTERS)
      .map(([reason, count]) =>
        `${formatCount(count - PRINTED_LETTERS, "more dead letter")}: ${reason}\n`
      );
    return lines.join("");
  }
}
