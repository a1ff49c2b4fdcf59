/** Gives expressions the values of a valid row. */
import { ABSENT, parseForExpression, parseNumberForExpression } from "../../expressions/mod.ts";
import { cutNested } from "./cut_row.ts";
import { type Row, valueIn } from "./row.ts";
import { unitAt } from "./scan.ts";

const QUOTE = 0x22;
const MINUS = 0x2d;
const NINE = 0x39;
/** A longer number is parsed only once. */
const MAX_SHORT_CHARS = 20;
const STRING_OR_SPACE = /("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g;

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

/** See `ConditionRecord.findText`. `path` is not empty. */
export function readFieldText(
  payload: Row | undefined,
  path: readonly string[],
): string | undefined {
  let row = payload;
  for (const [depth, name] of path.entries()) {
    const index = row?.layout.indexOf(name);
    if (row === undefined || index === undefined) return undefined;
    if (depth === path.length - 1) return withoutSpace(valueIn(row, index));
    row = cutNested(row, index);
  }
  return undefined;
}

export function withoutSpace(json: string): string {
  return /\s/.test(json) ? json.replaceAll(STRING_OR_SPACE, "$1") : json;
}

/** A loop can read a large value many times, and is charged only once for that. */
function parseValue(row: Row, index: number): unknown {
  const text = valueIn(row, index);
  const first = unitAt(text, 0);
  if (first === QUOTE && !text.includes("\\")) return text.slice(1, -1);
  const isShortNumber = first >= MINUS && first <= NINE && text.length <= MAX_SHORT_CHARS;
  if (isShortNumber) return parseNumberForExpression(text);
  return (row.parsed ??= [])[index] ??= parseForExpression(text);
}
