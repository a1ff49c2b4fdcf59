/**
 * Decides whether a value of a copy means the same as that of its source. The rules know both types, and nothing of
 * how the sink writes, so a value that the sink has changed or rounded is a difference.
 */
import { Buffer } from "node:buffer";
import { type FieldType, isJson, itemsOf, membersOf } from "../../model/record/mod.ts";
import {
  clockText,
  isBareCount,
  isCode,
  isHexText,
  nearestFloat,
  parseDecimal,
  splitDateTime,
  splitTime,
  textOf,
  toUtc,
  withoutNul,
} from "../../model/values/mod.ts";
import type { TargetColumn } from "../../steps/capabilities/mirror_ports.ts";

/** Takes JSON other than null. Values with one meaning have one form. */
export type Form = (json: string) => string;

export type ValueRule = {
  readonly ofSource: Form;
  readonly ofCopy: Form;
  /** Only the copy's database knows the notation, as for an address, so it first parses the source's text. */
  readonly needsParser: boolean;
  /** The copy has JSON null as the text `null`, and the source's reader gives no value for it. */
  readonly hasNullAsText?: boolean;
};

const MIDNIGHT = { seconds: 0, fraction: "" };
const CLOCK = /\d\d?:\d[\d:.]*|(?<=\dT)[\d.]+/;
const DATE = /\d[-/]\d\d?[-/]\d/;
const BELOW_MICROSECOND = /:\d\d\.\d{6}0*[1-9]/;
const TRUTHS: ReadonlyMap<string, string> = new Map([["true", "1"], ["false", "0"]]);
const NUMBERS: readonly FieldType["kind"][] = ["integer", "decimal", "float"];
const NESTED: readonly FieldType["kind"][] = ["json", "list", "object"];

const BYTES_OR_HEX: ValueRule = {
  ...both(text),
  ofSource: (json) => isHexText(json) ? text(json) : bytesOfText(json),
};

export const SAME_TYPE: ValueRule = both(String);

/** `source`: undefined for a column that the source computes. */
export function ruleFor(source: FieldType | undefined, column: TargetColumn): ValueRule {
  const { conversion, type } = column;
  switch (conversion?.compares) {
    case "json":
      return both(jsonInText);
    case "bytes":
      return { ...both(text), ofSource: bytesOfText };
    case "bytes or hex":
      return BYTES_OR_HEX;
    case "without nul":
      return { ...both(formOf(source)), ofSource: (json) => formOf(source)(withoutNul(json)) };
    case "number":
      return both(source?.kind === "float" ? formOf(source) : number);
    case undefined:
      break;
  }
  // A converted value is read back in the terms of the source.
  if (conversion !== undefined) return both(formOf(source));
  if (source === undefined) return both(formOf(type));
  if (source.kind === "string") return ruleForText(column);
  if (NESTED.includes(source.kind)) {
    const isNested = type !== undefined && NESTED.includes(type.kind);
    return isNested ? both(canonicalJson) : { ...both(jsonOrText), hasNullAsText: true };
  }
  if (source.kind === "float" && type?.kind === "float") {
    const form = formOf(column.change === undefined ? source : type);
    return both(column.lacksNegativeZero ? form : signed(form));
  }
  if (NUMBERS.includes(source.kind) && type?.kind === "float" && column.change !== undefined) {
    return both(formOf(type));
  }
  const isText = type?.kind === "string" || column.typeName.endsWith("text");
  if (NUMBERS.includes(source.kind) && isText) return ruleForNumberAsText(source);
  const isTime = type?.kind === "date" || type?.kind === "time" || type?.kind === "timestamp";
  const changesZone = source.kind === "timestamp" && source.hasZone && column.hasOtherZone;
  const needsParser = type === undefined || changesZone ||
    (isTime && NUMBERS.includes(source.kind));
  return { ...both(formOf(source)), needsParser };
}

/** Between floats, -0.0 differs from 0. An exact number has only one zero. */
function signed(form: Form): Form {
  return (json) => Object.is(Number(text(json)), -0) ? "-0" : form(json);
}

/** Compares an integer as text, so that `042` differs from `42`. A fraction has several notations, and `char(n)` pads its values. */
function ruleForNumberAsText(source: FieldType): ValueRule {
  if (source.kind === "integer") return both((json) => text(json).trimEnd());
  const form = formOf(source);
  return both((json) => isCode(json) ? text(json) : form(json));
}

/** Whether the copy's parser has rounded, cut or guessed a value, as it has for the sink. Both values are JSON. */
export function isChangedByParser(
  { type, typeName }: Pick<TargetColumn, "type" | "typeName">,
  given: string,
  parsed: string,
): boolean {
  const written = text(given);
  if (typeName === "money") return significantDigits(written) !== significantDigits(text(parsed));
  if (typeName === "name" || typeName === '"char"') return written !== text(parsed);
  if (type?.kind === "date") return /[1-9]/.test(CLOCK.exec(written)?.[0] ?? "");
  const isTime = type?.kind === "time" || /^time\b/.test(typeName);
  const isInterval = typeName.startsWith("interval");
  if ((isTime && DATE.test(written)) || (isInterval && isBareCount(given))) return true;
  return (isTime || isInterval || type?.kind === "timestamp") && BELOW_MICROSECOND.test(written);
}

function significantDigits(amount: string): string {
  const digits = parseDecimal(amount)?.digits ?? amount.replaceAll(/\D/g, "");
  return digits.replaceAll(/^0+|0+$/g, "");
}

function ruleForText({ type, typeName }: TargetColumn): ValueRule {
  switch (type?.kind) {
    case "string":
      // `char(n)` pads its values.
      return both(
        /^char(acter)?\(/.test(typeName) ? (json) => text(json).replace(/ +$/, "") : text,
      );
    case "integer":
    case "decimal":
    case "float":
      return both((json) => isCode(json) ? text(json) : number(json));
    case "json":
      return { ...both(canonicalJson), ofSource: jsonInText };
    case "bytes":
      return BYTES_OR_HEX;
    case "uuid":
      return both(uuid);
    default:
      return { ...both(formOf(type)), needsParser: true };
  }
}

function both(form: Form): ValueRule {
  return { ofSource: form, ofCopy: form, needsParser: false };
}

function formOf(type: FieldType | undefined): Form {
  switch (type?.kind) {
    case "integer":
    case "decimal":
    case "boolean":
      return number;
    case "float":
      return (json) => {
        const value = nearestFloat(text(json), type.bits);
        return Number.isNaN(value) ? text(json) : `${value}`;
      };
    case "date":
    case "timestamp":
      return (json) => moment(json, type.kind === "timestamp" && type.hasZone);
    case "time":
      return clock;
    case "uuid":
      return uuid;
    case "json":
    case "list":
    case "object":
      return canonicalJson;
    case "string":
    case "bytes":
    case undefined:
      return text;
  }
}

function text(json: string): string {
  return textOf(json) ?? json;
}

function number(json: string): string {
  const written = text(json);
  const decimal = parseDecimal(TRUTHS.get(written) ?? written);
  if (decimal === undefined) return written;
  return decimal.digits === "" ? "0" : `${decimal.sign}${decimal.digits}e${decimal.exponent}`;
}

/** A time without a zone is compared by its clock, whatever zone the copy shows it in. */
function moment(json: string, hasZone: boolean): string {
  const written = splitDateTime(text(json));
  const parts = written && hasZone ? toUtc(written) : written;
  if (parts === undefined) return text(json);
  return `${parts.date} ${clockText(parts.clock ?? MIDNIGHT)} ${parts.isBeforeChrist}`;
}

function clock(json: string): string {
  const time = splitTime(text(json));
  return time === undefined ? text(json) : `${time.isNegative} ${clockText(time)}`;
}

function uuid(json: string): string {
  return text(json).toLowerCase().replaceAll(/[-{}]/g, "");
}

function bytesOfText(json: string): string {
  return `\\x${Buffer.from(text(json)).toString("hex")}`;
}

/** The JSON value that a string has as its text; otherwise the value itself. */
function jsonInText(json: string): string {
  const inner = text(json);
  return canonicalJson(json[0] === '"' && isJson(inner) ? inner : json);
}

/** A column of text has a string without its quotes, and in SQLite a boolean as a number. */
function jsonOrText(json: string): string {
  const form = jsonInText(json);
  return TRUTHS.has(form) ? number(form) : form;
}

/** Returns one text for JSON with another order of fields, or another notation of a string or number. */
export function canonicalJson(json: string): string {
  const value = json.trim();
  if (value[0] === '"') return isJson(value) ? JSON.stringify(JSON.parse(value)) : value;
  if (value[0] === "[") return `[${itemsOf(value)?.map((it) => canonicalJson(it.text))}]`;
  if (value[0] !== "{") return TRUTHS.has(value) ? value : number(value);
  const fields = new Map(
    membersOf(value)?.map((it) => [it.key, canonicalJson(it.text.slice(it.valueAt))]),
  );
  return `{${Array.from(fields, ([name, form]) => `${JSON.stringify(name)}:${form}`).sort()}}`;
}
