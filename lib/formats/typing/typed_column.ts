/** Converts the values of a column to the JSON of its type. */
import type { Message } from "../../base/mod.ts";
import {
  type FieldType,
  isJson,
  itemsOf,
  quoteString,
  RecordError,
} from "../../model/record/mod.ts";
import {
  isExactFloat,
  isNotFinite,
  isNotFiniteJson,
  parseDecimal,
  parserOf,
  plainDecimal,
  roundTo,
  typeName,
  widen,
  writtenScaleOf,
} from "../../model/values/mod.ts";
import { familyOf } from "../../steps/plan/families.ts";
import { quote } from "../file_text.ts";
import { isNullWord, type Verdict } from "./column_survey.ts";
import { NullWords } from "./null_words.ts";
import { NumberReading } from "./number_reading.ts";
import { NO_MATCH, type Reading, toBoolean, withWords } from "./reading.ts";
import type { Cell, KnownCell, PlainColumn, TypingOptions } from "./typing.ts";
import { fromSerial, ValueParser } from "./value_parser.ts";

const MAX_DIGITS = 400;

export interface ColumnConverter {
  readonly plain: PlainColumn;
  /** Throws RecordError. */
  toJson(cell: Cell): string;
}

export class TypedColumn implements ColumnConverter {
  readonly type: FieldType;
  readonly plain: PlainColumn;
  readonly #fits: (json: string) => boolean;
  readonly #parser: ValueParser;

  /** `declared`: by the option `types`. */
  constructor(
    readonly name: string,
    verdict: Verdict,
    readonly declared: FieldType | undefined,
    private readonly options: TypingOptions,
  ) {
    this.type = declared ?? verdict.type;
    this.#fits = checkerOf(this.type);
    this.#parser = new ValueParser(verdict, options);
    this.plain = this.#toPlain(verdict.reading);
  }

  toJson(cell: Cell): string {
    const { type, options } = this;
    if (cell === null) return this.plain.empty;
    const given = typeof cell === "string" ? cell : cell.text;
    // In a column of strings, the spaces within quotes belong to the value.
    const isExact = type.kind === "string" && typeof cell !== "string" && cell.kind === "string";
    if (isExact ? options.nulls?.includes(given) : isNullWord(cell, options.nulls)) return "null";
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
        return toBoolean(text);
      case "integer":
      case "decimal":
      case "float": {
        if (type.kind !== "integer" && isNotFinite(text)) return `"${text}"`;
        // Only a user can say that a code such as 007 is a number.
        const digits = this.declared ? text.replace(/^(?:\+|(-))?0*(?=\d)/, "$1") : text;
        const json = this.#parser.toNumber(digits, kind === "number");
        if (json === undefined) return json;
        if (type.kind === "float") {
          if (isExactFloat(json, type.bits)) return json;
          // Only a user can allow rounding, and not that of a whole number, which can be an id.
          return this.declared && this.#fits(json) ? roundTo(type, json) : undefined;
        }
        if (type.kind === "integer") return plainDecimal(json, 0, MAX_DIGITS);
        const { scale } = type;
        const isPlain = scale === undefined || (writtenScaleOf(json) <= scale && !/e/i.test(json));
        return isPlain ? json : plainDecimal(json, scale, MAX_DIGITS);
      }
      case "date":
      case "time":
      case "timestamp": {
        const json = this.#parser.toTime(text) ?? (this.declared && fromSerial(text));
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

  #remedyFor(text: string): Message {
    if (this.declared === undefined) {
      return { text: "the file has changed since its types were detected" };
    }
    const family = this.type.kind === "time" ? undefined : familyOf(this.type);
    return (family && this.#parser.remedyFor(text, family)) ??
      {
        text: "correct the value, list it in nulls, or change types",
        options: [["nulls"], ["types"]],
      };
  }

  #toPlain(found: Reading | undefined): PlainColumn {
    const { type, options: { nulls = [], detectTypes } } = this;
    const nullWords = nulls.length === 0 ? undefined : new NullWords(nulls);
    if (type.kind === "string") {
      const quotedEmpty = nulls.includes("") ? "null" : '""';
      return {
        pattern: undefined,
        toJson: nullWords === undefined
          ? (text) => `"${text}"`
          : (text) => nullWords.mayBeWord(text) && isNullWord(text, nulls) ? "null" : `"${text}"`,
        notation: "string",
        nullWords,
        empty: detectTypes ? "null" : quotedEmpty,
        quotedEmpty,
      };
    }
    const foundType = found?.type;
    const isPlain = found instanceof NumberReading && this.declared
      ? found.fitsIn(type)
      : foundType?.kind === type.kind && widen(type, foundType) === type;
    const { pattern = NO_MATCH, plainToJson = String, notation = "other" } = isPlain && found
      ? found
      : {};
    return {
      pattern: withWords(pattern, nulls),
      toJson: nullWords === undefined
        ? plainToJson
        : (text) => nullWords.mayBeWord(text) && nulls.includes(text) ? "null" : plainToJson(text),
      notation,
      nullWords,
      empty: "null",
      quotedEmpty: "null",
    };
  }
}

export function jsonOf({ kind, text }: KnownCell): string {
  return kind === "number" || kind === "boolean" || kind === "json" ? text : quoteString(text);
}

function checkerOf(type: FieldType): (json: string) => boolean {
  if (type.kind === "object") return (json) => json.startsWith("{");
  if (type.kind === "list") {
    const fits = checkerOf(type.items);
    return (json) => itemsOf(json)?.every(({ text }) => text === "null" || fits(text)) ?? false;
  }
  if (type.kind === "decimal" && type.precision === undefined) {
    return (json) => parseDecimal(json) !== undefined || isNotFiniteJson(json);
  }
  const parse = parserOf(type, {});
  return (json) => parse(json) !== undefined;
}
