import { ABSENT, parseForExpression } from "../../expressions/mod.ts";
import { cutValidRow } from "./cut_row.ts";
import { type Row, valueIn } from "./row.ts";

const QUOTE = 0x22;
/** Only a longer integer can lose digits in a double. */
const MAX_EXACT_CHARS = 15;

/** Gives expressions the values of a valid row. It cuts and parses each value once, since a loop can read it many times. */
export class FieldReader {
  #nested: (FieldReader | undefined)[] | undefined;
  #parsed: unknown[] | undefined;

  constructor(private readonly row: Row) {}

  /** Reads the names of `path` from `depth` on. See `ConditionRecord.findField`. */
  read(path: readonly string[], depth: number): unknown {
    const index = this.row.layout.indexOf(path[depth] as string);
    const isLast = depth === path.length - 1;
    if (index === undefined) return isLast ? ABSENT : undefined;
    if (isLast) return this.#parsed?.[index] ?? this.#parse(index);
    return (this.#nested?.[index] ?? this.#enter(index))?.read(path, depth + 1);
  }

  #parse(index: number): unknown {
    const text = valueIn(this.row, index);
    if (text.charCodeAt(0) === QUOTE && !text.includes("\\")) return text.slice(1, -1);
    const number = text.length <= MAX_EXACT_CHARS ? Number(text) : NaN;
    if (!Number.isNaN(number)) return number;
    return (this.#parsed ??= new Array(index + 1))[index] = parseForExpression(text);
  }

  #enter(index: number): FieldReader | undefined {
    const row = cutValidRow(valueIn(this.row, index));
    return (this.#nested ??= new Array(index + 1))[index] = row && new FieldReader(row);
  }
}
