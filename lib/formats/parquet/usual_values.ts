/** Makes cells of the usual numbers and times of a file, without a string for each. */
import type { SchemaElement } from "hyparquet";
import {
  ByteOutput,
  type CellRows,
  type FieldType,
  LITERAL_CELL,
  PLAIN_CELL,
} from "../../model/record/mod.ts";
import { dateOf, POWERS_OF_TEN, SHORT_FLOAT_SCALE } from "../../model/values/mod.ts";
import { MAX_INT32 } from "./scalars.ts";

/** Adds the cell of the JSON that `LeafType.toJson` has for the value. Returns false, and adds nothing, for an unusual one. */
export type WriteUsual = (value: unknown, rows: CellRows) => boolean;

type WriteNumber = (value: number, rows: CellRows) => void;

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const CAPITAL_T = 0x54;
const CAPITAL_Z = 0x5a;
const DAY_SECONDS = 86_400;

export function usualWriterOf(element: SchemaElement, type: FieldType): WriteUsual | undefined {
  if (element.type === "DOUBLE") return writeDouble;
  const write = element.type === "INT96" ? undefined : numberWriterOf(type);
  // The largest date means infinity.
  const limit = type.kind === "date" ? MAX_INT32 - 1 : Number.MAX_SAFE_INTEGER;
  return write && ((value, rows) => {
    const number = value instanceof Uint8Array ? readBigEndian(value) : Number(value ?? NaN);
    if (!(Math.abs(number) <= limit)) return false;
    write(number, rows);
    return true;
  });
}

function numberWriterOf(type: FieldType): WriteNumber | undefined {
  if (type.kind === "integer") return type.isSigned ? decimalWriter(0) : undefined;
  if (type.kind === "decimal") return decimalWriter(type.scale ?? 0);
  if (type.kind === "date") return dateWriter();
  return type.kind === "timestamp" ? timestampWriter(type.precision, type.hasZone) : undefined;
}

function decimalWriter(scale: number): WriteNumber | undefined {
  const unit = POWERS_OF_TEN[scale];
  if (unit === undefined) return undefined;
  return (value, rows) => {
    const fraction = addWhole(rows, value, unit);
    if (scale > 0) {
      rows.addByte(POINT);
      addDigits(rows, fraction, scale);
    }
    rows.endCell(LITERAL_CELL, rows.size);
  };
}

/** A decimal of up to 15 digits is the shortest text of the double that is nearest to it. */
function writeDouble(value: unknown, rows: CellRows): boolean {
  const unit = POWERS_OF_TEN[SHORT_FLOAT_SCALE] as number;
  const unscaled = Math.round(value as number * unit);
  if (!(Math.abs(unscaled) < 1e15 && unscaled / unit === value) || Object.is(value, -0)) {
    return false;
  }
  addFraction(rows, addWhole(rows, unscaled, unit), SHORT_FLOAT_SCALE);
  rows.endCell(LITERAL_CELL, rows.size);
  return true;
}

function dateWriter(): WriteNumber {
  const dates = new RecentDate();
  return (days, rows) => {
    dates.add(days, rows);
    rows.endCell(PLAIN_CELL, rows.size);
  };
}

function timestampWriter(precision: number, hasZone: boolean): WriteNumber {
  const unit = POWERS_OF_TEN[precision] as number;
  const dates = new RecentDate();
  return (count, rows) => {
    const rest = count % unit;
    const seconds = (count - rest) / unit - (rest < 0 ? 1 : 0);
    const days = Math.floor(seconds / DAY_SECONDS);
    const clock = seconds - days * DAY_SECONDS | 0;
    dates.add(days, rows);
    addPair(rows, CAPITAL_T, clock / 3_600 | 0);
    addPair(rows, COLON, (clock / 60 | 0) % 60);
    addPair(rows, COLON, clock % 60);
    addFraction(rows, rest < 0 ? rest + unit : rest, precision);
    if (hasZone) rows.addByte(CAPITAL_Z);
    rows.endCell(PLAIN_CELL, rows.size);
  };
}

/** Keeps the text of the last date, since neighbours mostly have the same day. */
class RecentDate {
  #days = NaN;
  readonly #text = new ByteOutput();

  add(days: number, output: ByteOutput): void {
    if (days !== this.#days) this.#text.clear().addText(dateOf(this.#days = days));
    output.addRange(this.#text, 0, this.#text.size);
  }
}

/** Adds the sign and the whole part of `unscaled` / `unit`. Returns the remainder. */
function addWhole(output: ByteOutput, unscaled: number, unit: number): number {
  if (unscaled < 0) output.addByte(MINUS);
  const size = Math.abs(unscaled);
  const whole = Math.floor(size / unit);
  addDigits(output, whole, 1);
  return size - whole * unit;
}

/** Adds the point and a fraction of `scale` digits, without the zeros at its end. Adds nothing for 0. */
function addFraction(output: ByteOutput, fraction: number, scale: number): void {
  if (fraction === 0) return;
  output.addByte(POINT);
  addDigits(output, fraction, scale);
  while (output.bytes[output.size - 1] === ZERO) output.size--;
}

/** Adds `mark` and two digits. */
function addPair(output: ByteOutput, mark: number, value: number): void {
  output.reserve(3);
  const { bytes, size } = output;
  bytes[size] = mark;
  bytes[size + 1] = ZERO + (value / 10 | 0);
  bytes[size + 2] = ZERO + value % 10;
  output.size = size + 3;
}

/** Adds a safe integer that is not negative, with leading zeros up to `minCount` digits. */
function addDigits(output: ByteOutput, value: number, minCount: number): void {
  let count = minCount;
  while (count < POWERS_OF_TEN.length && value >= (POWERS_OF_TEN[count] as number)) count++;
  output.reserve(count);
  const { bytes, size } = output;
  let at = size + count;
  let large = value;
  while (large > MAX_INT32) {
    // The remainder of a float is far slower.
    const next = Math.floor(large / 10);
    bytes[--at] = ZERO + (large - 10 * next);
    large = next;
  }
  for (let small = large | 0; at > size; small = small / 10 | 0) bytes[--at] = ZERO + small % 10;
  output.size = size + count;
}

/** Reads two's complement. A value that is no safe integer stays one. */
function readBigEndian(bytes: Uint8Array): number {
  let value = (bytes[0] ?? NaN) >= 0x80 ? -1 : bytes.length === 0 ? NaN : 0;
  for (let i = 0; i < bytes.length; i++) value = 256 * value + (bytes[i] as number);
  return value;
}
