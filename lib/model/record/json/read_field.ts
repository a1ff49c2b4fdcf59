/** Gives expressions the values of a valid row. */
import { ABSENT, parseForExpression } from "../../expressions/mod.ts";
import { cutNested } from "./cut_row.ts";
import { type Row, valueIn } from "./row.ts";
import { unitAt } from "./scan.ts";

const QUOTE = 0x22;
/** Only a longer integer can lose digits in a double. */
const MAX_EXACT_CHARS = 15;

/** See `ConditionRecord.findField`. */
export function readField(payload: Row, path: readonly string[]): unknown {
  let row: Row | undefined = payload;
  for (let depth = 0; row !== undefined; depth++) {
    const index = row.layout.indexOf(path[depth] as string);
    if (depth === path.length - 1) return index === undefined ? ABSENT : parseValue(row, index);
    row = index === undefined ? undefined : cutNested(row, index);
  }
  return undefined;
}

/** A loop can read a large value many times, and is charged only once for that. */
function parseValue(row: Row, index: number): unknown {
  const text = valueIn(row, index);
  if (unitAt(text, 0) === QUOTE && !text.includes("\\")) return text.slice(1, -1);
  const number = text.length <= MAX_EXACT_CHARS ? Number(text) : NaN;
  if (!Number.isNaN(number)) return number;
  return (row.parsed ??= [])[index] ??= parseForExpression(text);
}
