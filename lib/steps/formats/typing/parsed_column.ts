/** Reads a column of text as the kind of value that its target holds, so that the database need not guess. */
import { isJson, quoteString, RecordError } from "../../../model/record/mod.ts";
import type { Conversion, Family } from "../../step.ts";
import { quote } from "../file_text.ts";
import { isNullWord, type Verdict } from "./column_survey.ts";
import { toBoolean } from "./reading.ts";
import { looksLikeNull } from "./stray_values.ts";
import { type ColumnConverter, jsonOf } from "./typed_column.ts";
import type { Cell, PlainColumn, TypingOptions } from "./typing.ts";
import { ValueParser } from "./value_parser.ts";

/** Text that a database reads by its own settings, or by its clock. */
const GUESSED: Readonly<Record<Family, (text: string) => boolean>> = {
  boolean: () => false,
  number: (text) => /^[-+]?[\d.,\s'’]*[.,][\d.,\s'’]*(e[-+]?\d+)?$/i.test(text) && /\d/.test(text),
  time: (text) =>
    /\d/.test(text)
      ? !/^\d{4}[-/.]\d|^\d{8}[T ]\d|^\d{14}$|[a-z]{3}.*\b\d{4}\b/i.test(text)
      : /^(now|today|tomorrow|yesterday)$/i.test(text),
};

export class ParsedColumn implements ColumnConverter {
  /** No value is plain, since each can fail. */
  readonly plain: PlainColumn = {
    pattern: "[]",
    toJson: String,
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
    if (as === "json") {
      const isNested = kind === "text" && /^[[{]/.test(text) && isJson(text);
      return isNested ? text.replaceAll(/[\r\n]/g, " ") : unchanged;
    }
    if (text === "") return "null";
    const json = this.#parse(text, as, kind === "number");
    if (json !== undefined) return json;
    if (!isGuessed || looksLikeNull(text) || !GUESSED[as](text)) return unchanged;
    const remedy = this.#parser.remedyFor(text, as) ?? { text: "correct the value" };
    const problem = `column ${this.name}: ${quote(given)} is not a ${as} in a known notation`;
    throw new RecordError({ ...remedy, text: `${problem}; ${remedy.text}` });
  }

  #parse(text: string, as: Family, isNumber: boolean): string | undefined {
    switch (as) {
      case "boolean":
        return toBoolean(text);
      case "time":
        return this.#parser.toTime(text);
      case "number":
        // The sink decides about a code such as 007, but 007.5 and +1.5 are numbers.
        return this.#parser.toNumber(text.replace(/^(?:\+|(-))?0*(?=\d+[.,])/, "$1"), isNumber);
    }
  }
}
