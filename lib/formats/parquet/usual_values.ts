/** Writes the usual numbers and timestamps of a file as JSON, without a string for each. */
import type { SchemaElement } from "hyparquet";
import type { FieldType } from "../../model/record/mod.ts";
import { dateOf, POWERS_OF_TEN } from "../../model/values/mod.ts";
import { type Constant, constantOf, type JsonBytes } from "../schemas/json_bytes.ts";

/** Adds the JSON that `LeafType.toJson` has for the value. Returns false, and adds nothing, for an unusual one. */
export type WriteUsual = (value: unknown, output: JsonBytes) => boolean;

type WriteNumber = (value: number, output: JsonBytes) => void;

const QUOTE = 0x22;
const MINUS = 0x2d;
const POINT = 0x2e;
const COLON = 0x3a;
const CAPITAL_Z = 0x5a;
const DAY_SECONDS = 86_400;

export function usualWriterOf(element: SchemaElement, type: FieldType): WriteUsual | undefined {
  const write = element.type === "INT96" ? undefined : numberWriterOf(type);
  return write && ((value, output) => {
    const number = value instanceof Uint8Array ? readBigEndian(value) : Number(value ?? NaN);
    if (!Number.isSafeInteger(number)) return false;
    write(number, output);
    return true;
  });
}

function numberWriterOf(type: FieldType): WriteNumber | undefined {
  if (type.kind === "integer") return type.isSigned ? decimalWriter(0) : undefined;
  if (type.kind === "decimal") return decimalWriter(type.scale ?? 0);
  return type.kind === "timestamp" ? timestampWriter(type.precision, type.hasZone) : undefined;
}

function decimalWriter(scale: number): WriteNumber | undefined {
  const unit = POWERS_OF_TEN[scale];
  if (unit === undefined) return undefined;
  return (value, output) => {
    if (value < 0) output.byte(MINUS);
    const size = Math.abs(value);
    const fraction = scale === 0 ? 0 : size % unit;
    output.digits((size - fraction) / unit, 1);
    if (scale === 0) return;
    output.byte(POINT);
    output.digits(fraction, scale);
  };
}

function timestampWriter(precision: number, hasZone: boolean): WriteNumber {
  const unit = POWERS_OF_TEN[precision] as number;
  // Neighbours mostly have the same day.
  let lastDays = NaN;
  let date: Constant = constantOf("");
  return (count, output) => {
    const rest = count % unit;
    let fraction = rest < 0 ? rest + unit : rest;
    const seconds = (count - rest) / unit - (rest < 0 ? 1 : 0);
    const days = Math.floor(seconds / DAY_SECONDS);
    const clock = seconds - days * DAY_SECONDS | 0;
    if (days !== lastDays) date = constantOf(`"${dateOf(lastDays = days)}T`);
    output.constant(date);
    output.digits(clock / 3_600 | 0, 2);
    output.byte(COLON);
    output.digits((clock / 60 | 0) % 60, 2);
    output.byte(COLON);
    output.digits(clock % 60, 2);
    if (fraction !== 0) {
      let digits = precision;
      for (; fraction % 10 === 0; digits--) fraction /= 10;
      output.byte(POINT);
      output.digits(fraction, digits);
    }
    if (hasZone) output.byte(CAPITAL_Z);
    output.byte(QUOTE);
  };
}

/** Reads two's complement. A value that is no safe integer stays one. */
function readBigEndian(bytes: Uint8Array): number {
  let value = (bytes[0] ?? NaN) >= 0x80 ? -1 : bytes.length === 0 ? NaN : 0;
  for (let i = 0; i < bytes.length; i++) value = 256 * value + (bytes[i] as number);
  return value;
}
