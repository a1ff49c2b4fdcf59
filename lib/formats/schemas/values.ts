/** The values of a schema from JSON text, and back. Parsing throws ValueError. */
import { type Entry, itemsOf, membersOf } from "../../model/record/mod.ts";
import {
  bytesOfInteger,
  decimalText,
  type Integer,
  integerOfBytes,
  MAX_DIGITS,
  type Notation,
  parserOf,
  type Printer,
  printerOf,
  type ScalarType,
  type TimeType,
  type Value,
  writtenScaleOf,
} from "../../model/values/mod.ts";
import { mismatch, ValueError } from "./codec.ts";

const NOTATION: Notation = {
  assumesUtc: true,
  hasDurations: true,
  hasCounts: true,
  padsFractions: true,
};

export function valueParser<Type extends ScalarType>(
  type: Type,
): (json: string) => Value<Type> {
  const parse = parserOf(type, NOTATION);
  return (json) => parse(json) ?? fail(json, describe(type));
}

export function valuePrinter<Type extends ScalarType>(type: Type): Printer<Type> {
  return printerOf(type, NOTATION);
}

const parseString = parserOf({ kind: "string" }, NOTATION);

export function toString(json: string, expected = "a string"): string {
  const text = parseString(json);
  if (text !== undefined) return text;
  if (json[0] !== '"') fail(json, expected);
  throw new ValueError("has half of a surrogate pair, which UTF-8 cannot hold");
}

export const toBoolean: (json: string) => boolean = valueParser({ kind: "boolean" });
export const toBytes: (json: string) => Uint8Array = valueParser({
  kind: "bytes",
  encoding: "base64",
});

/** For a time within a day. Other programs fail at a message with any other. */
export function timeOfDayParser(type: TimeType): (json: string) => Integer {
  const parse = valueParser(type);
  const day = 86_400 * 10 ** (type.kind === "time" ? type.precision : 0);
  return (json) => {
    const count = parse(json);
    return count >= 0 && count < day ? count : fail(json, "a time of day, before 24:00");
  };
}

/** By default with the scale in which it is written. */
export function toVariableDecimal(
  json: string,
  size: { readonly precision?: number | undefined; readonly scale?: number | undefined } = {},
): { readonly bytes: Uint8Array; readonly scale: number } {
  const { precision, scale = writtenScaleOf(unquoted(json)) } = size;
  const unscaled = valueParser({ kind: "decimal", scale, ...precision && { precision } })(json);
  return { bytes: bytesOfInteger(unscaled) as Uint8Array, scale };
}

export function decimalOf(bytes: Uint8Array, scale: number): string {
  if (bytes.length > MAX_DIGITS) throw new ValueError(`is a decimal of ${bytes.length} bytes`);
  return decimalText(integerOfBytes(bytes), scale);
}

export function membersIn(json: string, expected: string): Entry[] {
  return membersOf(json) ?? fail(json, expected);
}

export function itemsIn(json: string, expected: string): string[] {
  return (itemsOf(json) ?? fail(json, expected)).map(({ text }) => text);
}

export function valueOf({ text, valueAt }: Entry): string {
  return text.slice(valueAt);
}

export function unquoted(json: string): string {
  return json[0] === '"' ? json.slice(1, -1) : json;
}

export function fail(json: string, expected: string): never {
  throw mismatch(json, expected);
}

function describe(type: ScalarType): string {
  switch (type.kind) {
    case "integer":
      return `${type.isSigned ? "an" : "an unsigned"} integer of ${type.bits} bits`;
    case "decimal": {
      const digits = type.precision === undefined ? "" : `${type.precision} digits, `;
      return `a decimal with ${digits}${type.scale ?? 0} after the point`;
    }
    case "float":
      return `a float of ${type.bits} bits`;
    case "bytes":
      return "bytes in base64";
    case "uuid":
      return "a UUID";
    case "date":
      return "a date, such as 2026-03-01";
    case "time":
      return `a time with ${type.precision} digits after the point`;
    case "timestamp":
      return `a timestamp ${type.hasZone ? "" : "without a zone, "}with ${type.precision} digits ` +
        "after the point";
    default:
      return `a ${type.kind}`;
  }
}
