/** What the types of PostgreSQL cut off that no `FieldType` describes. */
import { Buffer } from "node:buffer";
import { type FieldType, JsonObject } from "../../../model/record/mod.ts";
import { type Fit, fitOf, splitTime, textOf } from "../../../model/values/mod.ts";
import { POSTGRES_LIMITS } from "../limits.ts";
import { notationOf } from "./money.ts";
import type { PostgresColumn } from "./table.ts";

type FitOf = (json: string) => Fit;

const TIME_DIGITS = 6;
const DAY_SECONDS = 86_400;
const NANOSECONDS = /:\d\d\.\d{6}0*[1-9]/;
/** An offset other than that of UTC. A range of times without a zone drops it. */
const OFFSET = /:\d\d(?:\.\d+)? ?[+-][0:]*[1-9]/;
const ATTRIBUTE = /(?:^\s*\(|,)((?:"(?:[^"\\]|\\.)*"|[^,)"])*)/g;
/** The bit of each field in the modifier of an interval, with the text of what a coarser interval drops. */
const INTERVAL_FIELDS: readonly (readonly [bit: number, amount: RegExp])[] = [
  [12, /:\d\d:0*[1-9]|:\d\d\.0*[1-9]|[1-9][\d.]* ?(s|ms|us|mi[cl])/i],
  [11, /\d:0?[1-9]|[1-9][\d.]* ?(min|m\b)|T.*[1-9][\d.]*M|\.\d*[1-9]/i],
  [10, /[1-9]\d*:|[1-9][\d.]* ?h/i],
  [3, /[1-9][\d.]* ?[dw]/i],
  [1, /[1-9][\d.]* ?mon|^"P[^T]*[1-9][\d.]*M|\d-0?[1-9]/i],
];

export function specialFitOf(column: PostgresColumn): FitOf | undefined {
  const { baseType, modifier, isArray, moneySample } = column;
  if (moneySample !== null) return fitMoney(moneySample);
  if (/^tstz(multi)?range$/.test(baseType)) return roundedIf(NANOSECONDS);
  if (/^ts(multi)?range$/.test(baseType)) return roundedIf(NANOSECONDS, OFFSET);
  if (/^date(multi)?range$/.test(baseType)) return roundedIf(/[T ]\d*(?:[1-9]\d*:|:[0:.]*[1-9])/);
  if (isArray) return undefined;
  switch (baseType) {
    case "char":
      return fitBytes(1);
    case "name":
      return fitBytes(POSTGRES_LIMITS.nameBytes);
    case "interval":
      return modifier < 0 ? undefined : fitInterval(modifier);
    case "time":
      return fitTime(modifier < 0 ? TIME_DIGITS : modifier);
    default:
      return undefined;
  }
}

/** Whether a time is negative or above a day, as a `time` of MySQL can be. */
export function isDuration(json: string): boolean {
  const time = /^"(-|\d{3}|[2-9])/.test(json) ? splitTime(json.slice(1, -1)) : undefined;
  if (time === undefined) return false;
  return time.isNegative || time.seconds + Number(time.fraction !== "") > DAY_SECONDS;
}

/** Takes the name and type of each attribute. A value is an object, or text such as `(1.5,"a b")`. */
export function fitComposite(
  attributes: readonly (readonly [name: string, type: FieldType | undefined])[],
): FitOf {
  const fits = attributes.map(([, type]) => type && fitOf(type));
  return (json) => {
    const object = JsonObject.parse(json);
    const values = object === undefined
      ? Array.from(
        (textOf(json) ?? "").matchAll(ATTRIBUTE),
        ([, text = ""]) => `"${text.replaceAll('"', "")}"`,
      )
      : attributes.map(([name]) => object.get(name) ?? "null");
    return values.some((it, i) => fits[i]?.(it) === "rounded") ? "rounded" : "exact";
  };
}

function roundedIf(...patterns: readonly RegExp[]): FitOf {
  return (json) => patterns.some((it) => it.test(json)) ? "rounded" : "exact";
}

function fitBytes(max: number): FitOf {
  return (json) => {
    // PostgreSQL writes a byte above 127 of a `"char"` in octal.
    const text = (textOf(json) ?? "").replace(/^\\[0-3][0-7]{2}$/, "x");
    return Buffer.byteLength(text) > max ? "rounded" : "exact";
  };
}

function fitTime(precision: number): FitOf {
  const fit = fitOf({ kind: "time", precision }) as FitOf;
  return (json) => isDuration(json) ? "tooLarge" : fit(json);
}

function fitMoney(sample: string): FitOf {
  const { mark, scale } = notationOf(sample);
  const fitNumber = fitOf({ kind: "decimal", precision: 19, scale }) as FitOf;
  const fitText = roundedIf(new RegExp(`${RegExp.escape(mark)}\\d{${scale}}0*[1-9]`));
  return (json) => json[0] === '"' && !/^"-?[\d.]+"$/.test(json) ? fitText(json) : fitNumber(json);
}

function fitInterval(modifier: number): FitOf {
  const precision = Math.min(modifier & 0xffff, TIME_DIGITS);
  const fit = fitOf({ kind: "time", precision }) as FitOf;
  const finest = INTERVAL_FIELDS.findIndex(([bit]) => modifier >> 16 & 1 << bit);
  const dropped = finest < 0 ? INTERVAL_FIELDS : INTERVAL_FIELDS.slice(0, finest);
  return (json) => dropped.some(([, amount]) => amount.test(json)) ? "rounded" : fit(json);
}
