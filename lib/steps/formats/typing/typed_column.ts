/** Converts the values of a column to the JSON of its type. */
import type { Message } from "../../../base/mod.ts";
import {
  type FieldType,
  isJson,
  itemsOf,
  quoteString,
  RecordError,
} from "../../../model/record/mod.ts";
import {
  parseDecimal,
  parserOf,
  plainDecimal,
  typeName,
  widen,
  writtenScaleOf,
} from "../../../model/values/mod.ts";
import { quote } from "../file_text.ts";
import { isNullWord, SET_MARK, SET_ORDER, type Verdict } from "./column_survey.ts";
import { NumberReading } from "./number_reading.ts";
import { BooleanReading, NO_MATCH, type Reading, withWords } from "./reading.ts";
import { TimeReading } from "./time_reading.ts";
import type { Cell, KnownCell, PlainColumn, TypingOptions } from "./typing.ts";

const MAX_DIGITS = 400;
const BOOLEANS = new BooleanReading();
const POINT_NUMBERS = new NumberReading(".", true);
const ISO_TIMES = new TimeReading("ymd");

export class TypedColumn {
  readonly type: FieldType;
  readonly plain: PlainColumn;
  readonly #fits: (json: string) => boolean;
  /** For text. */
  readonly #reading: Reading | undefined;

  /** `declared`: by the option `types`. */
  constructor(
    readonly name: string,
    private readonly verdict: Verdict,
    readonly declared: FieldType | undefined,
    private readonly options: TypingOptions,
  ) {
    this.type = declared ?? verdict.type;
    this.#fits = checkerOf(this.type);
    this.#reading = readingOf(this.type, verdict.reading, options);
    this.plain = this.#toPlain(verdict.reading);
  }

  /** Throws RecordError. */
  toJson(cell: Cell): string {
    const { type, options } = this;
    if (cell === null) return this.plain.empty;
    if (isNullWord(cell, options.nulls)) return "null";
    const given = typeof cell === "string" ? cell : cell.text;
    if (type.kind === "string") return quoteString(given);
    if (type.kind === "json" && typeof cell !== "string") return jsonOf(cell);
    const text = given.trim();
    if (text === "") return "null";
    const json = this.#convert(text, typeof cell === "string" ? undefined : cell.kind);
    if (json !== undefined && this.#fits(json)) return json;
    const problem = `column ${this.name}: ${quote(given)} does not fit the type ${typeName(type)}`;
    const remedy = this.#remedyFor(text);
    throw new RecordError({ ...remedy, text: `${problem}; ${remedy.text}` });
  }

  #convert(text: string, kind: KnownCell["kind"] | undefined): string | undefined {
    const { type } = this;
    switch (type.kind) {
      case "boolean":
        return text === "1" ? "true" : text === "0" ? "false" : BOOLEANS.toJson(text);
      case "integer":
      case "decimal":
      case "float": {
        if (type.kind === "float" && /^(NaN|-?Infinity)$/.test(text)) return `"${text}"`;
        const json = this.#toNumber(text, kind === "number");
        if (json === undefined || type.kind === "float") return json;
        if (type.kind === "integer") return plainDecimal(json, 0, MAX_DIGITS);
        const { scale } = type;
        const isPlain = scale === undefined || (writtenScaleOf(json) <= scale && !/e/i.test(json));
        return isPlain ? json : plainDecimal(json, scale, MAX_DIGITS);
      }
      case "date":
      case "time":
      case "timestamp": {
        const json = this.#reading?.toJson(text) ?? ISO_TIMES.toJson(text);
        if (json === undefined) return undefined;
        if (type.kind === "date") return json.replace(/T00:00:00"$/, '"');
        const isDate = type.kind === "timestamp" && !json.includes("T");
        return isDate ? `${json.slice(0, -1)}T00:00:00"` : json;
      }
      case "json":
      case "list":
      case "object":
        return isJson(text) ? text.replaceAll(/[\r\n]/g, " ") : undefined;
      case "string":
      case "uuid":
      case "bytes":
        return quoteString(text);
      default: {
        const rest: never = type;
        return rest;
      }
    }
  }

  #toNumber(text: string, isKnown: boolean): string | undefined {
    const reading = isKnown ? POINT_NUMBERS : this.#reading;
    const isOpen = !isKnown && reading === POINT_NUMBERS;
    if (isOpen && this.#isAmbiguous(text)) return undefined;
    // Only a user can say that a code such as 007 is a number.
    return reading?.toJson(this.declared ? text.replace(/^(?:\+|(-))?0*(?=\d)/, "$1") : text);
  }

  #isAmbiguous(text: string): boolean {
    return text.includes(".")
      ? this.verdict.doubtsPoint === true && /^-?[1-9]\d{0,2}\.\d{3}$/.test(text)
      : /^[-+]?[\d,]+,\d+$/.test(text);
  }

  #remedyFor(text: string): Message {
    const { declared, options, type: { kind } } = this;
    if (declared === undefined) {
      return { text: "the file has changed since its types were detected" };
    }
    const isDate = (kind === "date" || kind === "timestamp") && /^\d\d?[-/.]\d/.test(text);
    if (isDate && options.dateOrder === undefined) return SET_ORDER;
    const isOpen = this.#reading === POINT_NUMBERS &&
      (this.#isAmbiguous(text) || /\d,\d/.test(text));
    if (isOpen) return SET_MARK;
    return { text: "correct the value, list it in nulls, or change types" };
  }

  #toPlain(found: Reading | undefined): PlainColumn {
    const { type, options: { nulls = [], detectTypes } } = this;
    const words = new Set(nulls);
    if (type.kind === "string") {
      const quotedEmpty = words.has("") ? "null" : '""';
      return {
        pattern: undefined,
        toJson: words.size === 0
          ? (text) => `"${text}"`
          : (text) => words.has(text) || words.has(text.trim()) ? "null" : `"${text}"`,
        empty: detectTypes ? "null" : quotedEmpty,
        quotedEmpty,
      };
    }
    const foundType = found?.type;
    const isPlain = found instanceof NumberReading && this.declared
      ? found.fitsIn(type)
      : foundType?.kind === type.kind && widen(type, foundType) === type;
    const { pattern = NO_MATCH, plainToJson = String } = isPlain && found ? found : {};
    return {
      pattern: withWords(pattern, nulls),
      toJson: words.size === 0
        ? plainToJson
        : (text) => words.has(text) ? "null" : plainToJson(text),
      empty: "null",
      quotedEmpty: "null",
    };
  }
}

export function jsonOf({ kind, text }: KnownCell): string {
  return kind === "number" || kind === "boolean" || kind === "json" ? text : quoteString(text);
}

function readingOf(
  { kind }: FieldType,
  found: Reading | undefined,
  { decimalMark, dateOrder }: TypingOptions,
): Reading | undefined {
  if (kind === "integer" || kind === "decimal" || kind === "float") {
    if (decimalMark !== undefined) return new NumberReading(decimalMark, true);
    const hasMark = found instanceof NumberReading && (found.hasFraction || found.hasSeparators);
    return hasMark ? found : POINT_NUMBERS;
  }
  return found?.family === "time" ? found : dateOrder && new TimeReading(dateOrder);
}

function checkerOf(type: FieldType): (json: string) => boolean {
  if (type.kind === "object") return (json) => json.startsWith("{");
  if (type.kind === "list") {
    const fits = checkerOf(type.items);
    return (json) => itemsOf(json)?.every(({ text }) => text === "null" || fits(text)) ?? false;
  }
  if (type.kind === "decimal" && type.precision === undefined) {
    return (json) => parseDecimal(json) !== undefined;
  }
  const parse = parserOf(type, {});
  return (json) => parse(json) !== undefined;
}
