/** What a column of a type would do to a value. */
import { type FieldType, itemsOf } from "../record/mod.ts";
import { parseDecimal, parseInteger, SHORT_INTEGER } from "./decimals.ts";
import { isExactFloat, nearestFloat } from "./floats.ts";
import type { TypeOf } from "./notation.ts";

/** `rounded`: it loses digits, its time of day, or its day. `tooLarge`: it is outside the range. */
export type Fit = "exact" | "rounded" | "tooLarge";

/** After minutes, or before the unit, as in an interval. */
const FRACTION_OF_SECOND = /(?<=:\d\d\.)\d+|(?<=\.)\d+(?= ?s)/i;
const DAY_AND_TIME = /^"\d+[-./]\d+[-./]\d+[T ]/i;
/** In any notation of dates. */
const TIME_OF_DAY = /(?:T|\s)(\d\d?:\d\d(?::\d\d(?:\.\d+)?)?)/i;

/**
 * The function gets JSON. What is no value of this kind of type is `exact`, since it is for the caller to refuse.
 * Undefined if the type changes no value.
 */
export function fitOf(type: FieldType): ((json: string) => Fit) | undefined {
  switch (type.kind) {
    case "integer":
      return (json) => fitInteger(unquoted(json), type);
    case "decimal": {
      const { precision, scale = 0 } = type;
      if (precision === undefined) return undefined;
      return (json) => fitDecimal(unquoted(json), precision, scale);
    }
    case "float":
      return (json) => fitFloat(unquoted(json), type.bits);
    case "date":
      return (json) => /[1-9]/.test(TIME_OF_DAY.exec(json)?.[1] ?? "") ? "rounded" : "exact";
    case "time":
    case "timestamp":
      return (json) => {
        if (type.kind === "time" && DAY_AND_TIME.test(json)) return "rounded";
        const digits = json.includes(".") ? FRACTION_OF_SECOND.exec(json)?.[0] ?? "" : "";
        const isCut = digits.length > type.precision && /[1-9]/.test(digits.slice(type.precision));
        return isCut ? "rounded" : "exact";
      };
    case "list": {
      const fitItem = fitOf(type.items);
      return fitItem && ((json) => fitItems(json, fitItem));
    }
    default:
      return undefined;
  }
}

function unquoted(json: string): string {
  return json[0] === '"' ? json.slice(1, -1) : json;
}

function fitInteger(text: string, { bits, isSigned }: TypeOf<"integer">): Fit {
  if (parseInteger(text, bits, isSigned) !== undefined) return "exact";
  const decimal = parseDecimal(text);
  return decimal === undefined ? "exact" : decimal.exponent < 0 ? "rounded" : "tooLarge";
}

const PLAIN_FRACTION = /^-?\d+\.\d+$/;

function fitDecimal(text: string, precision: number, scale: number): Fit {
  const point = text.indexOf(".");
  const isShort = point < 0
    ? scale >= 0 && text.length <= precision - scale && SHORT_INTEGER.test(text)
    : point <= precision - scale && text.length - point - 1 <= scale && PLAIN_FRACTION.test(text);
  const decimal = isShort ? undefined : parseDecimal(text);
  if (decimal === undefined || decimal.digits === "") return "exact";
  if (decimal.digits.length + decimal.exponent > precision - scale) return "tooLarge";
  return -decimal.exponent > scale ? "rounded" : "exact";
}

function fitFloat(text: string, bits: 32 | 64): Fit {
  if (isExactFloat(text, bits) || parseDecimal(text) === undefined) return "exact";
  return Number.isFinite(nearestFloat(text, bits)) ? "rounded" : "tooLarge";
}

/** An array of PostgreSQL has at most so many dimensions. */
const MAX_DEPTH = 6;

function fitItems(json: string, fitItem: (json: string) => Fit, depth = 0): Fit {
  // A string can be a list in the notation of SQL.
  const isLiteral = depth === 0 && json.startsWith('"{');
  if ((json[0] !== "[" && !isLiteral) || depth === MAX_DEPTH) return fitItem(json);
  const items = isLiteral ? json.split(/[{},"\\]+/) : itemsOf(json)?.map(({ text }) => text);
  for (const text of items ?? []) {
    const fit = fitItems(text, fitItem, depth + 1);
    if (fit !== "exact") return fit;
  }
  return "exact";
}
