/** What a format needs to give its records names and types. The first pass has the same interface, and makes no records. */
import type { CellNotation, Layout, Shape } from "../../model/record/mod.ts";
import type { Family } from "../../steps/plan/facts.ts";
import type { LinePattern } from "./pattern_chain.ts";
import type { NullWords } from "./null_words.ts";
import type { DecimalMark } from "./number_reading.ts";
import type { ToJson } from "./reading.ts";
import type { DateOrder } from "./time_reading.ts";

export type TypingOptions = {
  readonly detectTypes?: boolean | undefined;
  /** Names of types, by column. */
  readonly types?: Readonly<Record<string, string>> | undefined;
  readonly nulls?: readonly string[] | undefined;
  readonly snakeCase?: boolean | undefined;
  readonly dateOrder?: DateOrder | undefined;
  /** A pattern of strftime. */
  readonly dateFormat?: string | undefined;
  readonly decimalMark?: DecimalMark | undefined;
  readonly tables?: boolean | undefined;
  /** A string is the separator between the names. */
  readonly flatten?: boolean | string | undefined;
  readonly fileColumn?: string | undefined;
};

export const TYPING_OPTIONS = [
  "detectTypes",
  "types",
  "nulls",
  "snakeCase",
  "dateOrder",
  "dateFormat",
  "decimalMark",
  "tables",
  "flatten",
  "fileColumn",
] as const satisfies readonly (keyof TypingOptions)[];

export function hasTyping(options: TypingOptions): boolean {
  return TYPING_OPTIONS.some((name) => Boolean(options[name]));
}

/** A value whose kind the file states. A `string` of JSON can also be a time in ISO 8601. */
export type KnownCell = {
  readonly kind: Family | "text" | "string" | "json";
  readonly text: string;
};

/** A string is a value of CSV, whose kind is open. Null is an empty cell. */
export type Cell = string | null | KnownCell;

/** What the records of a table have in common. */
export type TableLabel = {
  /** The metadata `table`. */
  readonly name: string | undefined;
  readonly shape: Shape | undefined;
};

export type Header = {
  readonly names: readonly string[];
  /** Columns after these are fields only where they have a value. */
  readonly namedCount: number;
  readonly delimiter?: string;
  /** Set if the table has the name of its sheet, not that of the file. */
  readonly sheet?: string | undefined;
  /** The name of the file for such a table, else that of the sheet; only if an earlier load can have used it. */
  readonly otherTableName?: string | undefined;
  /** The name of the only sheet of a workbook. It has named the table if the workbook once had others. */
  readonly loneSheetName?: string | undefined;
  /** Whether this is the only sheet with data that is read of its workbook. */
  readonly isOnlySheet?: boolean;
};

/** For values that need no check and no escape. */
export type PlainColumn = {
  /** As that of a `Reading`; undefined for any text. */
  readonly pattern: string | undefined;
  /** Gets no empty text. */
  readonly toJson: ToJson;
  /** What `toJson` does with usual texts other than `nullWords`. */
  readonly notation: CellNotation;
  readonly nullWords?: NullWords | undefined;
  /** The JSON of an empty cell, without and with quotes. */
  readonly empty: string;
  readonly quotedEmpty: string;
};

export interface RowTyping {
  readonly label: TableLabel;
  readonly layout: Layout;
  /** A value that each record has at `index`, beside the columns of the file, and the layout with it. */
  readonly added?: { readonly layout: Layout; readonly index: number; readonly json: string };
  /** The same array while the patterns are the same. */
  plainColumns(): readonly PlainColumn[];
  /** Undefined in the first pass. Throws RecordError. */
  toJson(cells: readonly Cell[]): string | undefined;
}

export interface ObjectTyping {
  readonly label: TableLabel;
  /** Undefined if records stay as they are. It returns undefined in the first pass, and throws RecordError. */
  readonly convert: ((json: string) => string | undefined) | undefined;
  /** Of the first pass: matches lines from which it would learn nothing. */
  knownLines?(): LinePattern | undefined;
}

/** For one file. Its methods throw FileError. */
export interface Typing {
  rows(header: Header): RowTyping;
  /** `shape`: that of the file, if it has one. */
  objects(shape: Shape | undefined): ObjectTyping;
  /** Tells the user what was skipped. */
  note(text: string): void;
  /** Adds a note, unless another file has had the same one. */
  readonly noteOnce?: (text: string) => void;
  /** Is called for a sheet that has a name of its own, but not even a header. */
  readonly onBlankSheet?: (sheet: string) => void;
}
