/** Cells as the lines that `encodeLines` makes of their records. */
import type { Buffer } from "node:buffer";
import {
  ByteOutput,
  type CellRows,
  copyRange,
  ESCAPE_LETTERS,
  LITERAL_CELL,
  MARKED_CELL,
  PLAIN_CELL,
} from "../../../model/record/mod.ts";
import { readDays, readTimestamp, readUnscaled } from "../../../model/values/mod.ts";
import type { TableCells } from "../../../databases/sql/write/bulk.ts";
import type { RowCells } from "../../../databases/sql/dialect.ts";
import { type ColumnPlan, copyTextOf, planColumn } from "./copy_format.ts";
import type { PostgresColumn } from "./table.ts";
import { convertValid } from "./values.ts";

/** The times that pass every check of a column unchanged. */
type Usual = "date" | "timestamp" | "timestamptz" | "none";

type CellPlan = ColumnPlan & {
  readonly place: number;
  readonly copiesWords: boolean;
  readonly copiesStrings: boolean;
  readonly usual: Usual;
  /** Integers below it pass every check of the column unchanged. */
  readonly integerLimit: number;
};

const TAB = 0x09;
const NEWLINE = 0x0a;
const BACKSLASH = 0x5c;
const USUAL: ReadonlyMap<string, Usual> = new Map([
  ["date", "date"],
  ["timestamp without time zone", "timestamp"],
  ["timestamp with time zone", "timestamptz"],
]);
const INTEGER_LIMITS: ReadonlyMap<string, number> = new Map([
  ["smallint", 2 ** 15],
  ["integer", 2 ** 31],
  ["bigint", 2 ** 63],
]);
const OUTPUT = new ByteOutput();

export class CopyCells {
  readonly #rows: CellRows;
  readonly #plans: readonly CellPlan[];

  constructor({ rows, places }: TableCells<PostgresColumn>, cells: RowCells<PostgresColumn>) {
    this.#rows = rows;
    this.#plans = Array.from(places, ([column, place]) => {
      const plan = planColumn(column, cells, undefined);
      const isDirect = !plan.takesJson && plan.pattern === undefined;
      return {
        ...plan,
        place,
        copiesWords: isDirect && plan.ofOther === undefined,
        copiesStrings: isDirect && plan.ofString === undefined,
        usual: USUAL.get(column.type) ?? "none",
        integerLimit: INTEGER_LIMITS.get(column.type) ?? 0,
      };
    });
  }

  /** The next call overwrites the result. Undefined if a value needs the ordinary statement. */
  encode(fromRow: number, toRow: number): Buffer | undefined {
    const rows = this.#rows;
    const plans = this.#plans;
    const output = OUTPUT.clear();
    for (let first = fromRow * plans.length; first < toRow * plans.length; first += plans.length) {
      for (let i = 0; i < plans.length; i++) {
        const plan = plans[i] as CellPlan;
        const cell = first + plan.place;
        if (!copyCell(rows, cell, plan, output) && !convertCell(rows, cell, plan, output)) {
          return undefined;
        }
        output.bytes[output.size++] = i + 1 < plans.length ? TAB : NEWLINE;
      }
    }
    return output.written;
  }
}

/** Returns false, and adds nothing, if the value must be converted or checked. */
function copyCell(rows: CellRows, cell: number, plan: CellPlan, output: ByteOutput): boolean {
  const kind = rows.kindAt(cell);
  const start = rows.startAt(cell);
  const end = rows.endAt(cell);
  output.reserve(2 * (end - start) + 1);
  if (kind === MARKED_CELL) {
    return plan.copiesStrings && copyEscaped(rows.bytes, start, end, output);
  }
  const isCopied = kind === LITERAL_CELL
    ? plan.copiesWords ||
      Math.abs(readUnscaled(rows.bytes, start, end, 0, false)) < plan.integerLimit
    : kind === PLAIN_CELL &&
      (plan.copiesStrings || isUsualTime(rows.bytes, start, end, plan.usual));
  if (isCopied) output.size = copyRange(rows.view, start, end, output.view, output.size);
  return isCopied;
}

function isUsualTime(bytes: Uint8Array, start: number, end: number, usual: Usual): boolean {
  if (usual === "none") return false;
  return !Number.isNaN(
    usual === "date"
      ? readDays(bytes, start, end)
      : readTimestamp(bytes, start, end, 6, usual === "timestamptz"),
  );
}

/** Returns false for a text with another control character, which not every database takes. */
function copyEscaped(from: Uint8Array, start: number, end: number, output: ByteOutput): boolean {
  const { bytes } = output;
  let at = output.size;
  for (let i = start; i < end; i++) {
    const byte = from[i] as number;
    const letter = ESCAPE_LETTERS[byte] as number;
    if (letter === 0 && byte < 0x20) return false;
    if (letter !== 0) bytes[at++] = BACKSLASH;
    bytes[at++] = letter || byte;
  }
  output.size = at;
  return true;
}

function convertCell(rows: CellRows, cell: number, plan: CellPlan, output: ByteOutput): boolean {
  const given = rows.jsonAt(cell);
  const convert = given[0] === '"' ? plan.ofString : plan.ofOther;
  const json = convert === undefined ? given : convertValid(convert, given, plan.name);
  if (plan.pattern?.test(json) === false && json !== "null") return false;
  const text = copyTextOf(json, plan);
  if (text !== undefined) output.addText(text);
  return text !== undefined;
}
