/** Finds the type of a column: each value rules out the readings that it does not fit. */
import type { Message } from "../../base/mod.ts";
import type { FieldType } from "../../model/record/mod.ts";
import { isNotFinite } from "../../model/values/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";
import { quote } from "../file_text.ts";
import { FormatReading } from "./format_reading.ts";
import { NumberReading } from "./number_reading.ts";
import { BooleanReading, NO_MATCH, type Reading, withWords } from "./reading.ts";
import { StrayValues } from "./stray_values.ts";
import { ambiguous, CODE, type Notation, SET_MARK, SET_ORDER, TextClues } from "./text_clues.ts";
import { TimeReading } from "./time_reading.ts";
import type { Cell, KnownCell, TypingOptions } from "./typing.ts";

/** A value that is neither an object nor a list. */
const JSON_SCALAR =
  String.raw`"[^"\\\0-\x1f]*(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})[^"\\\0-\x1f]*)*"|` +
  String.raw`-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|null|true|false`;

export const STRING: FieldType = { kind: "string" };

/** After so many values without a reading, a column is text. */
const MAX_UNREAD = 100;

export type Verdict = {
  readonly type: FieldType;
  /** The only one that fits the values, even if a stray one such as NA keeps the column a string. */
  readonly reading?: Reading | undefined;
  /** Why the column is a string, and the option that changes this. */
  readonly doubt?: Message | undefined;
  /** Set if `doubt` says that its values can be read in two ways, as values of this family. */
  readonly ambiguousAs?: Family;
  /** Undefined if the first pass has not read the values. */
  readonly clues?: TextClues | undefined;
  /** True if the first pass has found only nulls. */
  readonly isEmpty?: boolean;
  /** Whether the point of `1.234` can separate thousands in this table. */
  readonly doubtsPoint?: boolean;
  /** See `TableMarks`. */
  readonly markRemedy?: Message | undefined;
  /** Whether the option `decimalMark` is meant for other files. */
  readonly ignoresMark?: boolean;
  /** If the files differ in their notation: the verdicts of those with values, and that of one file. */
  readonly files?: readonly Verdict[];
  readonly ofFile?: ((file: string) => Verdict | undefined) | undefined;
};

/** What the other columns and the files of a table say about its numbers. */
export type TableMarks = {
  readonly doubtsPoint: boolean;
  /** Whether the comma of `3,7` can be something else than a decimal mark. */
  readonly doubtsComma: boolean;
  /** The advice for an ambiguous number, if it is not `SET_MARK`. */
  readonly markRemedy?: Message | undefined;
};

export function marksOf(columns: readonly ColumnSurvey[], hasSemicolons: boolean): TableMarks {
  const marks = new Set(columns.map((it) => it.decimalMark));
  return {
    doubtsPoint: marks.has(",") || (hasSemicolons && !marks.has(".")),
    doubtsComma: marks.has(".") && !hasSemicolons,
  };
}

export class ColumnSurvey {
  readonly #clues: TextClues;
  /** The reading by `dateFormat`, while all values fit it. It comes before all other readings. */
  #format: Reading | undefined;
  /** Undefined before the first value. */
  #readings: readonly Reading[] | undefined;
  readonly #strays = new StrayValues();
  /** `NaN` and the infinities of JSON. They are floats among numbers, and stray values among others. */
  readonly #notFinite = new Set<string>();
  /** Of the values that were added, with a reading and without one. */
  #readCount = 0;
  #unreadCount = 0;
  /** A value that the remaining readings disagree on. */
  #ambiguous: string | undefined;
  #isEmpty = true;
  #hasNested = false;
  #hasStrings = false;

  constructor(private readonly options: TypingOptions) {
    this.#clues = new TextClues(options);
    if (options.dateFormat !== undefined) this.#format = new FormatReading(options.dateFormat);
  }

  /** Equal for surveys that read their values in the same way, and give them the same type. */
  get summary(): unknown[] {
    const readings = [this.#format, ...this.#readings ?? []]
      .map((it) => it && [it.pattern, it.type, notationOf(it)]);
    const flags = [this.#isEmpty, this.#ambiguous !== undefined, this.#strays.all.length > 0];
    return [readings, flags, this.#clues.summary];
  }

  /** The decimal mark, if the values allow only one. */
  get decimalMark(): string | undefined {
    const [only, other] = this.#readings ?? [];
    return only instanceof NumberReading && other === undefined ? only.mark : undefined;
  }

  /** The notation that the values have shown, if they have. */
  get notation(): Notation | undefined {
    const [only, other] = this.#readings ?? [];
    const ofReading = other === undefined && only !== undefined ? notationOf(only) : undefined;
    return ofReading ?? this.#clues.dateOrder ?? this.#clues.decimalMark;
  }

  /** Call it after the last value. If values can be read in two ways, the notation of earlier files decides. */
  follow(notation: Notation): void {
    this.#clues.follow(notation);
    if (this.#ambiguous === undefined) return;
    const chosen = this.#readings?.find((it) => notationOf(it) === notation);
    if (chosen !== undefined) this.#readings = [chosen];
  }

  add(cell: Cell): void {
    if (cell === null) return;
    this.#isEmpty = false;
    const isOpen = typeof cell === "string";
    if (!isOpen && cell.kind === "json") this.#hasNested = true;
    if (this.#readings?.length === 0 && !this.needsAllValues) return;
    const given = isOpen ? cell : cell.text;
    if (isNullWord(cell, this.options.nulls)) return;
    const text = isOpen || cell.kind === "text" ? given.trim() : given;
    if (text === "" && (isOpen || cell.kind === "text")) return;
    if (!isOpen && cell.kind === "string" && isNotFinite(given)) {
      return void this.#notFinite.add(given);
    }
    if (this.#strays.addWord(text)) return;
    if (!this.#format?.add(text)) this.#format = undefined;
    if (text !== "" && (isOpen || cell.kind === "text" || cell.kind === "string")) {
      this.#clues.add(text);
    }
    if (this.#readings?.length === 0) return;
    const before = this.#readings ?? this.#firstReadings(cell);
    const possible = before.filter((it) => (isOpen || allows(cell, it)) && it.toJson(text));
    if (possible.length === 0) {
      const isStray = this.#strays.addOther(text, !isOpen && cell.kind === "text");
      const isText = this.#readings === undefined && ++this.#unreadCount > MAX_UNREAD;
      if (!isStray || isText || CODE.test(text)) this.#readings = [];
      return;
    }
    this.#readCount++;
    this.#hasStrings ||= !isOpen && cell.kind === "string";
    const readings = possible.filter((it) => it.add(text));
    this.#readings = readings;
    const [first, second] = readings;
    if (second === undefined || this.#ambiguous !== undefined) return;
    if (first?.toJson(text) !== second.toJson(text)) this.#ambiguous = text;
  }

  /** Matches CSV values that `add` would learn nothing from, apart from empty ones; undefined for any text. */
  get pattern(): string | undefined {
    if (this.needsAllValues) return NO_MATCH;
    if (this.#readings?.length === 0) return undefined;
    const [first = NO_MATCH, second = first] = this.#readings?.map((it) => it.pattern) ?? [];
    const both = this.#ambiguous === undefined
      ? NO_MATCH
      : String.raw`(?=(?:${first})(?![\w ./+-]|\x2c|\x3a))(?:${second})`;
    return withWords(first === second ? first : both, [
      ...this.#strays.all,
      ...this.options.nulls ?? [],
    ]);
  }

  /** For the same purpose, in JSON: the values of a field. Undefined for any value. */
  get jsonPattern(): string | undefined {
    if (this.#hasNested) return undefined;
    if (this.needsAllValues) return NO_MATCH;
    if (this.#readings?.length === 0) return JSON_SCALAR;
    const [{ family, pattern } = { family: undefined, pattern: NO_MATCH }] = this.#readings ?? [];
    const values = family === "boolean"
      ? "true|false"
      : family === "time"
      ? `"${pattern}"`
      : pattern;
    const words = [...this.#strays.all, ...this.#notFinite];
    return withWords(`${values}|null`, words.map((it) => JSON.stringify(it)));
  }

  judge(marks: TableMarks): Verdict {
    const { doubtsPoint, markRemedy } = marks;
    const found = this.#findType(marks);
    return { ...found, clues: this.#clues, doubtsPoint, markRemedy, isEmpty: this.#isEmpty };
  }

  /** Whether a value that the readings know already can still change the verdict. */
  get needsAllValues(): boolean {
    if (this.#format?.type !== undefined) return true;
    return !this.#readings?.length && this.#clues.isWatching;
  }

  #findType({ doubtsPoint, doubtsComma, markRemedy = SET_MARK }: TableMarks): Verdict {
    if (this.#hasNested) return { type: { kind: "json" } };
    const floats = this.#findFloats();
    if (floats !== undefined) return floats;
    const formatted = this.#format?.type;
    if (this.#format !== undefined && formatted !== undefined) {
      const doubt = this.#strays.explainWords("time");
      return { type: doubt === undefined ? formatted : STRING, reading: this.#format, doubt };
    }
    const [reading, other] = this.#readings ?? [];
    const type = reading?.type;
    if (reading === undefined || type === undefined) {
      return { type: STRING, doubt: this.#strays.explainText() ?? this.#clues.doubtOfShortYears };
    }
    if (this.#hasStrings && reading instanceof TimeReading && !reading.isIso) {
      return { type: STRING };
    }
    const value = other && this.#ambiguous;
    const isNumber = reading instanceof NumberReading;
    if (value !== undefined && (!isNumber || reading.hasSeparators || doubtsPoint)) {
      const doubt = isNumber
        ? ambiguous(quote(value), markRemedy)
        : ambiguous(`day and month of ${quote(value)}`, SET_ORDER);
      return { type: STRING, doubt, ambiguousAs: reading.family };
    }
    if (isNumber && reading.mark === "," && other === undefined && doubtsComma) {
      const text =
        "its commas can be decimal marks, but another column has decimal points; if it " +
        "has numbers, set types";
      return { type: STRING, reading, doubt: { text, options: [["types"]] } };
    }
    if (this.#strays.all.length === 0) return { type, reading };
    const doubt = this.#strays.explainAmong(reading.family, this.#readCount);
    return { type: STRING, reading, doubt };
  }

  /** The verdict of a column with only numbers, of which some are not finite. In any other, those become stray values. */
  #findFloats(): Verdict | undefined {
    if (this.#notFinite.size === 0) return undefined;
    const [reading] = this.#readings ?? [new NumberReading(".", true)];
    const hasOnlyNumbers = reading instanceof NumberReading && this.#strays.all.length === 0;
    if (hasOnlyNumbers) return { type: reading.typeWithNotFinite, reading };
    for (const word of this.#notFinite) {
      if (this.#strays.addWord(word)) continue;
      this.#strays.addOther(word, false);
      this.#format = undefined;
    }
    return undefined;
  }

  #firstReadings(cell: string | KnownCell): Reading[] {
    if (typeof cell !== "string") {
      const widensDates = cell.kind === "time";
      return [
        new BooleanReading(),
        new NumberReading(".", true),
        new TimeReading("ymd", widensDates),
      ];
    }
    const { decimalMark, dateOrder } = this.options;
    const marks = decimalMark === undefined ? [".", ","] as const : [decimalMark];
    const orders = dateOrder === undefined ? ["dmy", "mdy"] as const : [dateOrder];
    return [
      new BooleanReading(),
      ...marks.map((mark) => new NumberReading(mark)),
      new TimeReading("ymd"),
      ...orders.map((order) => new TimeReading(order)),
    ];
  }
}

/** Whether `nulls` lists the value. */
export function isNullWord(cell: string | KnownCell, nulls: TypingOptions["nulls"]): boolean {
  if (nulls === undefined) return false;
  const text = typeof cell === "string" ? cell : cell.text;
  return nulls.includes(text) || nulls.includes(text.trim());
}

function notationOf(reading: Reading): Notation | undefined {
  if (reading instanceof TimeReading) return reading.order === "ymd" ? undefined : reading.order;
  if (!(reading instanceof NumberReading)) return undefined;
  return reading.hasFraction || reading.hasSeparators ? reading.mark : undefined;
}

function allows({ kind }: KnownCell, { family }: Reading): boolean {
  return kind === family || (kind === "string" && family === "time");
}
