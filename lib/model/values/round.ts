/** The nearest value of a type, for a column whose user has allowed that. Halves go away from zero, as in SQL. */
import { type FieldType, itemsOf } from "../record/mod.ts";
import { decimalText, MAX_DIGITS, parseDecimal } from "./decimals.ts";
import { floatText, nearestFloat } from "./floats.ts";
import { fitOf } from "./fit.ts";
import { type Clock, clockText, splitDateTime, splitTime, toUtc } from "./times.ts";

/** Takes and returns JSON. A value stays if it is exact, too large, or in a notation that only a database reads. */
export function roundTo(type: FieldType, json: string): string {
  if (fitOf(type)?.(json) !== "rounded") return json;
  const text = json[0] === '"' ? json.slice(1, -1) : json;
  switch (type.kind) {
    case "integer":
      return roundNumber(text, 0) ?? json;
    case "decimal":
      return roundNumber(text, type.scale ?? 0) ?? json;
    case "float":
      return floatText(nearestFloat(text, type.bits), type.bits);
    case "date": {
      const parts = splitDateTime(text);
      return parts === undefined || parts.isBeforeChrist ? json : `"${parts.date}"`;
    }
    case "time":
      return roundTime(text, type.precision) ?? json;
    case "timestamp":
      return roundTimestamp(text, type.precision) ?? json;
    case "list": {
      const items = itemsOf(json)?.map(({ text }) =>
        roundTo(text[0] === "[" ? type : type.items, text)
      );
      return items === undefined ? json : `[${items}]`;
    }
    default:
      return json;
  }
}

function roundNumber(text: string, scale: number): string | undefined {
  const decimal = parseDecimal(text);
  if (decimal === undefined || decimal.digits.length > MAX_DIGITS) return undefined;
  const { sign, digits, exponent } = decimal;
  const keptCount = digits.length + exponent + scale;
  const kept = BigInt(digits.slice(0, Math.max(0, keptCount)));
  const unscaled = (digits[keptCount] ?? "0") >= "5" ? kept + 1n : kept;
  return decimalText(sign === "-" ? -unscaled : unscaled, scale);
}

function roundTime(text: string, precision: number): string | undefined {
  const time = splitTime(text);
  if (time !== undefined) {
    return `"${time.isNegative ? "-" : ""}${clockText(roundClock(time, precision))}"`;
  }
  const { clock, offsetSeconds } = splitDateTime(text) ?? {};
  return clock && !offsetSeconds ? `"${clockText(roundClock(clock, precision))}"` : undefined;
}

function roundTimestamp(text: string, precision: number): string | undefined {
  const given = splitDateTime(text);
  if (given?.clock === undefined || given.isBeforeChrist) return undefined;
  const rounded = toUtc({ ...given, clock: roundClock(given.clock, precision) });
  const zone = given.offsetSeconds === undefined ? "" : "Z";
  return rounded?.clock && `"${rounded.date}T${clockText(rounded.clock)}${zone}"`;
}

function roundClock({ seconds, fraction }: Clock, precision: number): Clock {
  const [whole, rest = ""] = (roundNumber(`${seconds}.${fraction}`, precision) ?? "").split(".");
  return { seconds: Number(whole), fraction: rest.replace(/0+$/, "") };
}
