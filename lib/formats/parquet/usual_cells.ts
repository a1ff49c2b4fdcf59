/** The cells that a column takes without their JSON. All others go the way of the values of records. */
import { type CellRows, LITERAL_CELL, MARKED_CELL, PLAIN_CELL } from "../../model/record/mod.ts";
import {
  POWERS_OF_TEN,
  readDays,
  readTimestamp,
  readUnscaled,
  type ScalarType,
  SHORT_DIGITS,
} from "../../model/values/mod.ts";
import type { Leaf } from "./leaves.ts";
import type { Numbers } from "./numbers.ts";

/** Returns the number that a file stores for the cell; NaN unless the cell is usual and fits the type. */
export type ReadCell = (rows: CellRows, cell: number) => number;

/** A float with at most so many digits after the point is usual. */
const FLOAT_SCALE = 6;
const NONE: ReadCell = () => NaN;

export function isStringCell(rows: CellRows, cell: number): boolean {
  const kind = rows.kindAt(cell);
  return kind === PLAIN_CELL || kind === MARKED_CELL;
}

/** `type`: a result of `storedType`. */
export function cellReaderOf(type: ScalarType): ReadCell {
  switch (type.kind) {
    case "integer": {
      const limit = 2 ** (type.isSigned ? type.bits - 1 : type.bits);
      return numberReader(0, false, type.isSigned ? -limit : -1, limit);
    }
    case "decimal": {
      const limit = powerOf(type.precision ?? 0);
      return numberReader(type.scale ?? 0, true, -limit, limit);
    }
    case "float": {
      const read = numberReader(FLOAT_SCALE, true, -Infinity, Infinity);
      // The quotient of two exact doubles is the nearest one.
      return type.bits === 64 ? (rows, cell) => read(rows, cell) / powerOf(FLOAT_SCALE) : NONE;
    }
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
  const readSeen = column.kind === "numbers"
    ? readerOfSeen(column)
    : column.kind === "typed" && column.numbers !== undefined
    ? readerOfSeen(column.numbers)
    : undefined;
  const read = column.kind === "typed" ? cellReaderOf(column.type) : readSeen ?? NONE;
  const readAlso = column.kind === "typed" ? readSeen : undefined;
  return (rows, cell) =>
    !Number.isNaN(read(rows, cell)) &&
    (readAlso === undefined || !Number.isNaN(readAlso(rows, cell)));
}

/** Reads only numbers that have no more digits than those that were seen. */
function readerOfSeen({ areIntegers, whole, scale }: Numbers): ReadCell {
  if (whole === 0) return NONE;
  const digits = Math.max(0, Math.min(scale, SHORT_DIGITS - whole));
  const limit = powerOf(whole + digits);
  return numberReader(digits, !areIntegers, -limit, limit);
}

/** The bounds are exclusive. */
function numberReader(scale: number, allowsPoint: boolean, below: number, above: number): ReadCell {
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
