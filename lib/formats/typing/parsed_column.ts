/** Reads a column of text as the kind of value that its target holds, so that the database need not guess. */
import { isJson, quoteString, RecordError } from "../../model/record/mod.ts";
import type { Conversion, Family } from "../../steps/step.ts";
import { quote } from "../file_text.ts";
import { isNullWord, type Verdict } from "./column_survey.ts";
import { toBoolean } from "./reading.ts";
import { looksLikeNull } from "./stray_values.ts";
import { YEAR_LAST } from "./text_clues.ts";
import { type ColumnConverter, jsonOf } from "./typed_column.ts";
import type { Cell, PlainColumn, TypingOptions } from "./typing.ts";
import { ValueParser } from "./value_parser.ts";

/** A number among signs such as `$`, `%` or brackets. */
const FORMATTED_NUMBER = /^[^\da-z.,]*(?<digits>[\d.,\s'’]*\d[\d.,'’]*)(e[-+]?\d+)?[^\da-z]*$/i;
/** A longer text is not matched, which would take quadratic time. */
const MAX_NUMBER_CHARS = 200;
/** Dates that every database reads in one way, if it reads them. */
const CLEAR_DATE =
  /^\d{4}[-/.]\d|^\d{8}[T ]\d|^\d{14}$|jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec/i;
const RELATIVE_DATE = /^(now|today|tomorrow|yesterday)$/i;

export class ParsedColumn implements ColumnConverter {
  /** No value is plain, since each can fail. */
  readonly plain: PlainColumn = {
    pattern: "[]",
    toJson: String,
    notation: "other",
    empty: "null",
    quotedEmpty: "null",
  };
  readonly #parser: ValueParser;

  constructor(
    private readonly name: string,
    verdict: Verdict,
    private readonly conversion: Extract<Conversion, { kind: "parse" }>,
    private readonly options: TypingOptions,
  ) {
    this.#parser = new ValueParser(verdict, options);
  }

  /** Throws RecordError. */
  toJson(cell: Cell): string {
    if (cell === null || isNullWord(cell, this.options.nulls)) return "null";
    const { as, isGuessed } = this.conversion;
    const { kind, text: given } = typeof cell === "string" ? { kind: "text", text: cell } : cell;
    const text = given.trim();
    const unchanged = typeof cell === "string" ? quoteString(given) : jsonOf(cell);
    if (as === "json" || as === "list") {
      const isMeant = kind === "text" && (as === "json" || text.startsWith("["));
      return isMeant && isJson(text) ? text.replaceAll(/[\r\n]/g, " ") : unchanged;
    }
    if (text === "" && kind === "string") {
      throw new RecordError({
        text: `column ${this.name}: ${quote(given)} is not a ${as}; correct the value, or if it ` +
          'means null, set nulls: [""]',
        options: [["nulls", ""]],
      });
    }
    if (text === "") return "null";
    const json = this.#parse(text, as, kind === "number");
    if (json !== undefined) return json;
    if (!isGuessed || looksLikeNull(text) || !this.#wouldBeGuessed(text, as)) return unchanged;
    const remedy = this.#parser.remedyFor(text, as) ?? { text: "correct the value" };
    const problem = `column ${this.name}: ${quote(given)} is not a ${as} in a known notation`;
    throw new RecordError({ ...remedy, text: `${problem}; ${remedy.text}` });
  }

  /** Whether a database would read the text by its own settings, or by its clock. */
  #wouldBeGuessed(text: string, as: Family): boolean {
    if (as === "time") return /\d/.test(text) ? !CLEAR_DATE.test(text) : RELATIVE_DATE.test(text);
    const mayBeNumber = as === "number" && text.length <= MAX_NUMBER_CHARS;
    const digits = mayBeNumber ? FORMATTED_NUMBER.exec(text)?.groups?.digits : undefined;
    if (digits === undefined || !/[.,]/.test(digits)) return false;
    return !this.#parser.isReadWithPoint(digits.trim().replace(/\.$/, ""));
  }

  /** Leaves the rest to the database, such as the name of a zone. */
  #withIsoDate(text: string): string | undefined {
    const [date] = YEAR_LAST.exec(text) ?? [];
    const iso = date && this.#parser.toTime(date);
    return iso && quoteString(iso.slice(1, -1) + text.slice(date?.length));
  }

  #parse(text: string, as: Family, isNumber: boolean): string | undefined {
    switch (as) {
      case "boolean":
        return toBoolean(text);
      case "time":
        return this.#parser.toTime(text) ?? this.#withIsoDate(text);
      case "number":
        // The sink decides about a code such as 007, but 007.5 and +1.5 are numbers.
        return this.#parser.toNumber(
          text.replace(/^(?:\+|(-))?0*(?=\d+[.,])/, "$1").replace(/(?<=^-?\d+)\.$/, ""),
          isNumber,
        );
    }
  }
}
