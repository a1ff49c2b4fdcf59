/** SQLite compares times as text, which gives their order only if all have one notation. */
import type { Order } from "../../databases/tables/snapshot.ts";

const ISO = /^\d{4}-\d\d-\d\d(?:([ T])[\d:.]+(.*))?$/;
const YEAR_LAST = /^\d\d?[-/.]\d\d?[-/.]\d{4}\b/;

export class CursorNotation {
  /** The first value of each notation. */
  readonly #examples = new Map<string, string>();
  #hasDates = false;
  #hasTimes = false;

  get clock(): Order["clock"] {
    return this.#hasTimes ? "local" : this.#hasDates ? "date" : undefined;
  }

  add(value: unknown): void {
    if (typeof value === "bigint" || typeof value === "number") return this.#note("number", value);
    if (typeof value !== "string") return;
    const match = ISO.exec(value);
    if (match === null) {
      const kind = YEAR_LAST.test(value) ? "year last" : /^\d+$/.test(value) && value.length;
      return this.#note(`text ${kind || ""}`, value);
    }
    const [, separator, zone] = match;
    // A date sorts before the times of its day.
    if (separator === undefined) this.#hasDates = true;
    else {
      this.#hasTimes = true;
      // `Z` sorts after the point and the digits of a longer fraction.
      this.#note(`time${separator}${zone}${zone === "Z" ? value.length : ""}`, value);
    }
  }

  /** Says why the order of the values is not that of their meaning; undefined if it is. */
  whyUnsorted(column: string): string | undefined {
    const [first, second] = this.#examples.values();
    if (second === undefined && !this.#examples.has("text year last")) return undefined;
    const shown = second === undefined ? first : `${first} and ${second}`;
    return `${column} has values such as ${shown}, which SQLite does not sort by their meaning, so ` +
      "new rows can be missed; make a number the cursor, such as its julianday() in a query";
  }

  #note(notation: string, value: string | number | bigint): void {
    if (this.#examples.has(notation)) return;
    this.#examples.set(
      notation,
      typeof value === "string" ? `"${value.slice(0, 40)}"` : `${value}`,
    );
  }
}
