/** The cells that a column takes without their JSON. All others go the way of the values of records. */
import { type CellRows, LITERAL_CELL, MARKED_CELL, PLAIN_CELL } from "../../model/record/mod.ts";
import {
  POWERS_OF_TEN,
  readDays,
  readShortFloat,
  readTimestamp,
  readUnscaled,
  type ScalarType,
  SHORT_DIGITS,
} from "../../model/values/mod.ts";
import type { Leaf } from "./leaves.ts";
import type { Numbers } from "./numbers.ts";

/** Returns the number that a file stores for the cell; NaN unless the cell is usual and fits the type. */
export type ReadCell = (rows: CellRows, cell: number) => number;

/** Numbers that are whole when multiplied by 10^`scale`, and then lie between the exclusive bounds. */
type Range = {
  readonly scale: number;
  readonly allowsPoint: boolean;
  readonly below: number;
  readonly above: number;
};

const NONE: ReadCell = () => NaN;

export function isStringCell(rows: CellRows, cell: number): boolean {
  const kind = rows.kindAt(cell);
  return kind === PLAIN_CELL || kind === MARKED_CELL;
}

/** `type`: a result of `storedType`. */
export function cellReaderOf(type: ScalarType): ReadCell {
  switch (type.kind) {
    case "integer":
    case "decimal":
      return numberReader(rangeOfType(type));
    case "float":
      if (type.bits !== 64) return NONE;
      return (rows, cell) =>
        rows.kindAt(cell) === LITERAL_CELL
          ? readShortFloat(rows.bytes, rows.startAt(cell), rows.endAt(cell))
          : NaN;
    case "date":
      return (rows, cell) =>
        rows.kindAt(cell) === PLAIN_CELL
          ? readDays(rows.bytes, rows.startAt(cell), rows.endAt(cell))
          : NaN;
    case "timestamp": {
      const { precision, hasZone } = type;
      return (rows, cell) =>
        rows.kindAt(cell) === PLAIN_CELL
          ? readTimestamp(rows.bytes, rows.startAt(cell), rows.endAt(cell), precision, hasZone)
          : NaN;
    }
    default:
      return NONE;
  }
}

/** Returns a test that is true only for a cell which the column takes, and which changes nothing in it. */
export function testOfUsual(column: Leaf): (rows: CellRows, cell: number) => boolean {
  if (column.kind === "typed" && column.type.kind === "string") return isStringCell;
  const read = readerOfKnown(column);
  return (rows, cell) => !Number.isNaN(read(rows, cell));
}

/** Reads only values that fit the type of the column, and have no more digits than those that it has seen. */
function readerOfKnown(column: Leaf): ReadCell {
  if (column.kind === "null") return NONE;
  if (column.kind === "numbers") return numberReader(rangeOfSeen(column));
  const { type, numbers } = column;
  if (numbers === undefined) return cellReaderOf(type);
  const isExact = type.kind === "integer" || type.kind === "decimal";
  return isExact ? numberReader(intersect(rangeOfType(type), rangeOfSeen(numbers))) : NONE;
}

function rangeOfType(type: ScalarType & { readonly kind: "integer" | "decimal" }): Range {
  if (type.kind === "decimal") {
    const limit = 10 ** (type.precision ?? 0);
    return { scale: type.scale ?? 0, allowsPoint: true, below: -limit, above: limit };
  }
  const limit = 2 ** (type.isSigned ? type.bits - 1 : type.bits);
  return { scale: 0, allowsPoint: false, below: type.isSigned ? -limit : -1, above: limit };
}

function rangeOfSeen({ areIntegers, whole, scale }: Numbers): Range {
  const digits = Math.max(0, Math.min(scale, SHORT_DIGITS - whole));
  const limit = whole === 0 ? 0 : powerOf(whole + digits);
  return { scale: digits, allowsPoint: !areIntegers, below: -limit, above: limit };
}

function intersect(first: Range, second: Range): Range {
  const scale = Math.min(first.scale, second.scale);
  const firstUnit = 10 ** (first.scale - scale);
  const secondUnit = 10 ** (second.scale - scale);
  return {
    scale,
    allowsPoint: first.allowsPoint && second.allowsPoint,
    below: Math.max(first.below / firstUnit, second.below / secondUnit),
    above: Math.min(first.above / firstUnit, second.above / secondUnit),
  };
}

function numberReader({ scale, allowsPoint, below, above }: Range): ReadCell {
  return (rows, cell) => {
    if (rows.kindAt(cell) !== LITERAL_CELL) return NaN;
    const value = readUnscaled(
      rows.bytes,
      rows.startAt(cell),
      rows.endAt(cell),
      scale,
      allowsPoint,
    );
    return value > below && value < above ? value : NaN;
  };
}

function powerOf(digits: number): number {
  return POWERS_OF_TEN[Math.min(digits, SHORT_DIGITS)] as number;
}
