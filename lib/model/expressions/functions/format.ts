/** `format` of CEL's strings extension, with the widths of printf. */
import { Optional } from "@marcbachmann/cel-js";
import { METER } from "../cel_meter.ts";
import { wholeOf } from "../cel_numbers.ts";
import { CelType, type List } from "../cel_values.ts";
import { jsonText } from "../json_text.ts";
import { Decimal } from "../numbers/decimal.ts";
import { ROUNDINGS, roundTo, toExponentText, toPlainText } from "../numbers/decimal_arithmetic.ts";
import { Double } from "../numbers/double.ts";
import { isFiniteNumber, numberOf } from "../numbers/numeric.ts";
import { UNITS_PER_STEP } from "../record.ts";
import { Duration, Time } from "../time/values.ts";
import { fromUtf8 } from "./conversions.ts";

const CLAUSE = /%(?:([-0]?)(\d+))?(?:\.(\d+))?(.?)/gs;
const MAX_PRECISION = 100;
const RADIXES: Readonly<Record<string, number>> = { d: 10, x: 16, X: 16, o: 8, b: 2 };

export function format(pattern: string, values: List): string {
  let count = 0;
  const write = (clause: string, flag = "", width = "0", digits = "6", letter = ""): string => {
    METER.charge(5 + Number(width) / UNITS_PER_STEP);
    if (letter === "%") return "%";
    if (count >= values.length) throw new RangeError(`format() has no value for ${clause}`);
    const text = formatValue(values[count++], letter, Math.min(Number(digits), MAX_PRECISION));
    if (text === undefined) {
      throw new RangeError(`format() cannot write value ${count} as ${clause}`);
    }
    if (width === "0") return text;
    const padding = (flag === "0" ? "0" : " ").repeat(
      Math.max(0, Number(width) - [...text].length),
    );
    if (flag === "-") return text + padding;
    const sign = flag === "0" && letter !== "s" && text.startsWith("-") ? "-" : "";
    return sign + padding + text.slice(sign.length);
  };
  const text = pattern.replaceAll(CLAUSE, write);
  if (count === values.length) return text;
  throw new RangeError(`format() has ${values.length} values for ${count} clauses`);
}

function formatValue(value: unknown, letter: string, digits: number): string | undefined {
  if (value instanceof Optional) return formatValue(value.orValue(null), letter, digits);
  if (letter === "s") return textOf(value);
  if (letter === "X") return formatValue(value, "x", digits)?.toUpperCase();
  if (letter === "b" && typeof value === "boolean") return value ? "1" : "0";
  if (letter === "x" && typeof value === "string") return new TextEncoder().encode(value).toHex();
  if (letter === "x" && value instanceof Uint8Array) return value.toHex();
  const number = numberOf(value);
  if (number === undefined) return undefined;
  if (!isFiniteNumber(number)) return /[def]/.test(letter) ? String(number) : undefined;
  if (letter === "e") {
    const text = number instanceof Double
      ? number.value.toExponential(digits)
      : toExponentText(Decimal.of(number), digits);
    return text.replace(/(?<=e.)\d$/, "0$&");
  }
  if (letter !== "f") {
    return RADIXES[letter] === undefined ? undefined : wholeOf(number)?.toString(RADIXES[letter]);
  }
  const exact = number instanceof Double ? wholeOf(number) : number;
  if (exact === undefined) return toFixed(Number(number), digits);
  return toPlainText(roundTo(Decimal.of(exact), digits, ROUNDINGS.round));
}

/** A double that is an exact half is rounded to the even digit, as in C. */
function toFixed(value: number, digits: number): string {
  const halves = Math.abs(value) * 2 ** (digits + 1);
  const rounded = value.toFixed(digits);
  if (halves % 2 !== 1 || digits === MAX_PRECISION || /[02468]$/.test(rounded)) return rounded;
  return value.toFixed(digits + 1).replace(/\.?5$/, "");
}

/** Lists and maps are JSON, which can be read again; those of CEL have no quotes. */
function textOf(value: unknown): string {
  if (value instanceof Decimal) return toPlainText(value);
  const hasText = value instanceof Double || value instanceof Time || value instanceof Duration;
  if (typeof value !== "object" || hasText) return String(value);
  if (value instanceof Uint8Array) return fromUtf8(value);
  return value instanceof CelType ? value.name : jsonText(value);
}
