import { reasonOf } from "../../../engine/mod.ts";
import { formatCount } from "../output/format.ts";

/** Dead letters with one reason that are printed. */
const PRINTED_LETTERS = 10;
/** Reasons can contain values, so there can be one for each record. */
const COUNTED_REASONS = 10_000;

/** `text`: the error of all of them, or else what their errors share. */
type Group = { count: number; text: string };

/** Counts dead letters by their reason, so that one mistake does not fill the terminal. */
export class RepeatedReasons {
  readonly #groups = new Map<string, Group>();

  /** `printsAll`: the output is the only copy of a dead letter. */
  constructor(private readonly printsAll = false) {}

  /** Returns whether the dead letter is to be printed. */
  add(stage: string, error: string): boolean {
    if (this.printsAll) return true;
    const reason = `${stage}: ${reasonOf(error)}`;
    const text = `${stage}: ${error}`;
    const group = this.#groups.get(reason) ?? { count: 0, text };
    if (this.#groups.size < COUNTED_REASONS) this.#groups.set(reason, group);
    if (group.text !== text) group.text = reason;
    return ++group.count <= PRINTED_LETTERS;
  }

  /** Lines about those that were not printed; "" if there are none. */
  get summary(): string {
    return [...this.#groups.values()].filter(({ count }) => count > PRINTED_LETTERS)
      .map(({ count, text }) =>
        `${formatCount(count - PRINTED_LETTERS, "more dead letter")}: ${text}\n`
      ).join("");
  }
}
