/** Reads the text of one column as a boolean, number or time, in the notation that the options or the first pass give. */
import type { Message } from "../../base/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";
import type { Verdict } from "./column_survey.ts";
import { FormatReading } from "./format_reading.ts";
import { NumberReading } from "./number_reading.ts";
import type { Reading } from "./reading.ts";
import { SET_MARK, SET_ORDER, YEAR_LAST } from "./text_clues.ts";
import { TimeReading } from "./time_reading.ts";
import type { TypingOptions } from "./typing.ts";

const POINT_NUMBERS = new NumberReading(".", true);
const ISO_TIMES = new TimeReading("ymd");
const COMPACT_DATE = /^((?:1[89]|2[01])\d\d)(\d\d)(\d\d)$/;
/** Days since 1899-12-30, from 1927 to 2173. */
const SERIAL = /^[1-9]\d{4}([.,]\d+)?$/;
const SERIAL_OF_1970 = 25_569;
const DAY_MS = 86_400_000;
/** As in POSIX, a year of two digits is from 1969 to 2068. */
const FIRST_YEAR_OF_1900S = 69;

export const SET_FORMAT: Message = {
  text: "set dateFormat to its pattern, such as %d/%m/%Y",
  options: [["dateFormat", "PATTERN"]],
};

export class ValueParser {
  /** Undefined if nothing says which mark the column has. */
  readonly #numbers: Reading | undefined;
  readonly #format: Reading | undefined;
  readonly #yearLast: TimeReading | undefined;

  constructor(private readonly verdict: Verdict, private readonly options: TypingOptions) {
    const { reading, clues } = verdict;
    const hasMark = reading instanceof NumberReading &&
      (reading.hasFraction || reading.hasSeparators);
    const stated = verdict.ignoresMark ? undefined : options.decimalMark;
    const mark = stated ?? (hasMark ? reading.mark : clues?.decimalMark);
    this.#numbers = mark && new NumberReading(mark, true);
    const found = reading instanceof TimeReading && reading.order !== "ymd";
    const order = options.dateOrder ?? (found ? reading.order : clues?.dateOrder);
    this.#yearLast = order && new TimeReading(order);
    this.#format = options.dateFormat === undefined
      ? undefined
      : new FormatReading(options.dateFormat);
  }

  /** `isKnown`: the file has stated that it is a number. */
  toNumber(text: string, isKnown: boolean): string | undefined {
    if (isKnown) return POINT_NUMBERS.toJson(text);
    if (this.#numbers !== undefined) return this.#numbers.toJson(text);
    return this.#isAmbiguous(text) ? undefined : POINT_NUMBERS.toJson(text);
  }

  /** Whether the number has the value that it has with a decimal point, as databases read it. */
  isReadWithPoint(text: string): boolean {
    const json = POINT_NUMBERS.toJson(text);
    if (json === undefined) return false;
    if (this.#numbers !== undefined) return this.#numbers.toJson(text) === json;
    return this.verdict.doubtsPoint !== true || !this.#isAmbiguous(text);
  }

  toTime(text: string): string | undefined {
    return this.#format?.toJson(text) ?? ISO_TIMES.toJson(text) ??
      this.#yearLast?.toJson(text.replace(YEAR_LAST, withCentury)) ??
      ISO_TIMES.toJson(text.replace(COMPACT_DATE, "$1-$2-$3"));
  }

  /** Returns the option that would make the value readable, if there is one. */
  remedyFor(text: string, family: Family): Message | undefined {
    if (family === "number") {
      const isOpen = this.#numbers === undefined && (this.#isAmbiguous(text) || /\d,\d/.test(text));
      return isOpen ? this.verdict.markRemedy ?? SET_MARK : undefined;
    }
    if (family !== "time" || !/\d/.test(text)) return undefined;
    if (YEAR_LAST.test(text)) return this.options.dateOrder ? undefined : SET_ORDER;
    return this.options.dateFormat || /^\d{4}-/.test(text) ? undefined : SET_FORMAT;
  }

  #isAmbiguous(text: string): boolean {
    return text.includes(".")
      ? this.verdict.doubtsPoint === true && /^-?[1-9]\d{0,2}\.\d{3}$/.test(text)
      : /^[-+]?[\d,]+,\d+$/.test(text);
  }
}

/** Returns the JSON of a spreadsheet's number of days. Only a user can say that a number is one. */
export function fromSerial(text: string): string | undefined {
  if (!SERIAL.test(text)) return undefined;
  const days = Number(text.replace(",", ".")) - SERIAL_OF_1970;
  const iso = new Date(Math.round(days * DAY_MS)).toISOString();
  return `"${iso.replace(/(\.000)?Z$/, "")}"`;
}

function withCentury(date: string, ...[, , , year]: string[]): string {
  if (year?.length !== 2) return date;
  return `${date.slice(0, -2)}${Number(year) >= FIRST_YEAR_OF_1900S ? 19 : 20}${year}`;
}
