/** What the text of a column says about its notation, even if other values keep the column a string. */
import type { Message } from "../../base/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";
import { quote } from "../file_text.ts";
import { type DecimalMark, NumberReading } from "./number_reading.ts";
import { toBoolean } from "./reading.ts";
import { looksLikeNull } from "./stray_values.ts";
import type { DateOrder } from "./time_reading.ts";
import type { TypingOptions } from "./typing.ts";

export const SET_MARK: Message = {
  text: 'set decimalMark to "." or ","',
  options: [["decimalMark", "."], ["decimalMark", ","]],
};
export const CORRECT_MARK: Message = {
  text: "the files differ in their decimal mark, so write such a number without a separator of " +
    "thousands, or with a fourth decimal",
};
export const SET_ORDER: Message = {
  text: "set dateOrder to dmy or mdy",
  options: [["dateOrder", "dmy"], ["dateOrder", "mdy"]],
};

/** The decimal mark of numbers, or the order of day and month in dates. */
export type Notation = DecimalMark | DateOrder;

/** A number that needs its leading zero or plus. */
export const CODE: RegExp = /^(\+|0)\d+$/;
export const YEAR_LAST: RegExp = /^(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)(?=$|,? )/;

const POINT = new NumberReading(".", true);
const COMMA = new NumberReading(",", true);
/** Codes and versions that have only the characters of a number, such as `0E0`, `3.10.1` or `10.0.0.1`. */
const LIKE_CODE = /^\d+e\d+$|^(?!\d{1,3}(\.\d{3})+$)\d+(\.\d+){2,}$/i;
const LIKE_NUMBER = /^[-+−]?([\d.,][\d.,\s'’]*(e[-+]?\d+)?|nan|inf(inity)?)$/i;
const LIKE_TIME = /\d[-/.: ][\da-z]|[a-z] \d|^\d{8}$|^-?infinity$/i;
/** The first pass looks at so many values of a column for one that decides. */
const MAX_WATCHED = 100_000;

/** Decides between two notations. */
class Choice<T> {
  readonly #shown = new Set<T>();
  /** The first value that differs between them. */
  example: string | undefined;
  #isNeeded = false;

  /** Undefined if no value decides, or if values contradict each other. */
  get decision(): T | undefined {
    return this.#shown.size === 1 ? this.#shown.values().next().value : undefined;
  }

  get isOpen(): boolean {
    return this.#isNeeded && this.#shown.size === 0;
  }

  get isAmbiguous(): boolean {
    return this.example !== undefined && this.decision === undefined;
  }

  decide(notation: T): void {
    this.#shown.add(notation);
  }

  /** `text` fits both notations. */
  leaveOpen(text: string, differs: boolean): void {
    this.#isNeeded = true;
    if (differs) this.example ??= text;
  }
}

export class TextClues {
  readonly misfits: Set<Family> = new Set();
  readonly #mark = new Choice<DecimalMark>();
  readonly #order = new Choice<DateOrder>();
  #count = 0;
  #shortYear: string | undefined;

  constructor(private readonly options: TypingOptions) {}

  /** See `ColumnSurvey.summary`. */
  get summary(): unknown[] {
    return [this.#mark, this.#order].map((it) => [it.decision, it.isOpen, it.isAmbiguous]);
  }

  /** Whether a later value can still decide. The first pass must then not skip values. */
  get isWatching(): boolean {
    if (this.#count >= MAX_WATCHED) return false;
    const { dateOrder, decimalMark } = this.options;
    return (!decimalMark && this.#mark.isOpen) || (!dateOrder && this.#order.isOpen);
  }

  get decimalMark(): DecimalMark | undefined {
    return this.#mark.decision;
  }

  get dateOrder(): DateOrder | undefined {
    return this.#order.decision;
  }

  get doubtOfDates(): Message | undefined {
    const { example = "", isAmbiguous } = this.#order;
    if (!isAmbiguous || this.options.dateOrder) return undefined;
    return ambiguous(`day and month of ${quote(example)}`, SET_ORDER);
  }

  /** Such values can also be versions or codes, so only a stated type converts them. */
  get doubtOfShortYears(): Message | undefined {
    if (this.#shortYear === undefined || this.misfits.has("time")) return undefined;
    const text = `it has values such as ${
      quote(this.#shortYear)
    }; if they are dates, set types or dateFormat`;
    return { text, options: [["types", "COLUMN=date"], ["dateFormat", "PATTERN"]] };
  }

  /** `doubtsPoint`: whether the point of `1.234` can separate thousands in this table. */
  doubtOfNumbers(doubtsPoint: boolean, remedy: Message = SET_MARK): Message | undefined {
    const { example = "", isAmbiguous } = this.#mark;
    if (!isAmbiguous || this.options.decimalMark) return undefined;
    return doubtsPoint || example.includes(",") ? ambiguous(quote(example), remedy) : undefined;
  }

  /** Lets the notation of earlier files decide, unless a value has. */
  follow(notation: Notation): void {
    if (notation === "dmy" || notation === "mdy") {
      if (this.#order.isOpen) this.#order.decide(notation);
    } else if (this.#mark.isOpen) this.#mark.decide(notation);
  }

  /** `text` is trimmed, and not empty. */
  add(text: string): void {
    this.#count++;
    if (looksLikeNull(text)) return;
    const isNumber = LIKE_NUMBER.test(text);
    if (!isNumber || CODE.test(text) || LIKE_CODE.test(text)) this.misfits.add("number");
    if (!LIKE_TIME.test(text)) this.misfits.add("time");
    if (toBoolean(text) === undefined) this.misfits.add("boolean");
    if (isNumber) this.#addNumber(text);
    this.#addDate(text);
  }

  #addNumber(text: string): void {
    const withPoint = POINT.toJson(text);
    const withComma = COMMA.toJson(text);
    if (withPoint === withComma) return;
    if (withComma === undefined) this.#mark.decide(".");
    else if (withPoint === undefined) this.#mark.decide(",");
    else this.#mark.leaveOpen(text, true);
  }

  #addDate(text: string): void {
    const match = YEAR_LAST.exec(text);
    if (match === null) return;
    const first = Number(match[1]);
    const second = Number(match[3]);
    const year = match[4] as string;
    if (year.length === 2 && Math.min(first, second) <= 12) this.#shortYear ??= text;
    if (first <= 12 && second <= 12) return this.#order.leaveOpen(text, first !== second);
    if (first <= 12) return this.#order.decide("mdy");
    // 26/03/14 can start with its year.
    const canBeYearFirst = year.length === 2 && match[0].length === 8 && Number(year) <= 31;
    if (second > 12) return;
    if (canBeYearFirst) this.#order.leaveOpen(text, true);
    else this.#order.decide("dmy");
  }
}

export function ambiguous(what: string, remedy: Message): Message {
  return { ...remedy, text: `${what} can be read in two ways; ${remedy.text}` };
}
