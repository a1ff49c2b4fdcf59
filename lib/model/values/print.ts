import { quoteString } from "../record/mod.ts";
import { bytesText, uuidText } from "./bytes.ts";
import { decimalText } from "./decimals.ts";
import { floatText } from "./floats.ts";
import type { Integer, Notation, ScalarType, Value } from "./notation.ts";
import { timePrinter } from "./times.ts";

/** Returns JSON, from which the parser of the type and notation gets the same value. */
export type Printer<Type extends ScalarType = ScalarType> = (value: Value<Type>) => string;

export function printerOf<Type extends ScalarType>(type: Type, notation: Notation): Printer<Type> {
  return createPrinter(type, notation) as Printer<Type>;
}

function createPrinter(type: ScalarType, notation: Notation): (value: never) => string {
  switch (type.kind) {
    case "integer":
    case "boolean":
    case "json":
      return String;
    case "decimal":
      return (unscaled: Integer) => decimalText(unscaled, type.scale ?? 0);
    case "float":
      return (value: number) => floatText(value, type.bits);
    case "string":
      return quoteString;
    case "bytes":
      return (bytes: Uint8Array) => bytesText(bytes, type.encoding);
    case "uuid":
      return uuidText;
    case "date":
    case "time":
    case "timestamp":
      return timePrinter(type, notation);
  }
}
