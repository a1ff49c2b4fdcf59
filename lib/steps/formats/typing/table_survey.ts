/** The first pass over the files of one table. */
import {
  type Field,
  type FieldType,
  Layout,
  membersOf,
  type Shape,
  stringOf,
  valuePattern,
} from "../../../model/record/mod.ts";
import { STEP_LIMITS } from "../../../base/mod.ts";
import { widen } from "../../../model/values/mod.ts";
import { ContentError, FileError } from "../file_text.ts";
import { ColumnSurvey, STRING, type Verdict } from "./column_survey.ts";
import { ColumnNames } from "./names.ts";
import { PatternChain } from "./pattern_chain.ts";
import { literalPattern } from "./reading.ts";
import type {
  Header,
  KnownCell,
  ObjectTyping,
  PlainColumn,
  RowTyping,
  TableLabel,
  TypingOptions,
} from "./typing.ts";

const MARKUP = /^<(!doctype\s|html[\s>]|\?xml\s)/i;
const NO_LABEL: TableLabel = { name: undefined, shape: undefined };
/** Beyond them, a pattern is slow to compile. */
const MAX_PATTERN_FIELDS = 100;

export class TableSurvey {
  /** Whether the columns are known. Those of JSON are known only from its records. */
  hasHeader = false;
  readonly #columns = new Map<string, ColumnSurvey>();
  /** Of files that have a schema. */
  readonly #stated = new Map<string, FieldType>();
  /** Files of regions with a decimal comma have semicolons. */
  #hasSemicolons = false;
  #hasOtherDelimiters = false;

  constructor(private readonly options: TypingOptions) {}

  /** By column, in the order in which they were found. */
  judge(): Map<string, Verdict> {
    const marks = new Set(this.#columns.values().map((it) => it.decimalMark));
    const doubtsPoint = marks.has(",") || (this.#hasSemicolons && !marks.has("."));
    const hasDialects = this.#hasSemicolons && this.#hasOtherDelimiters;
    return new Map(
      this.#columns.entries().map(([name, column]) => {
        const type = this.#stated.get(name);
        return [
          name,
          type === undefined
            ? { ...column.judge(doubtsPoint, hasDialects), doubtsPoint }
            : { type },
        ];
      }),
    );
  }

  /** Whether only a schema gives the column its type. */
  isStated(name: string): boolean {
    return this.#stated.has(name);
  }

  rows({ names: originals, namedCount, delimiter }: Header): RowTyping {
    // Without detection, the cells of a workbook keep their own kinds.
    this.hasHeader ||= delimiter !== undefined || this.options.detectTypes === true;
    this.#hasSemicolons ||= delimiter === ";";
    this.#hasOtherDelimiters ||= delimiter !== undefined && delimiter !== ";";
    if (delimiter !== undefined && MARKUP.test(originals[0] ?? "")) {
      throw new FileError("is HTML or XML, not CSV; check how it was downloaded");
    }
    const renamed = new ColumnNames(this.options);
    const names = originals.map((name) => renamed.of(name));
    const columns = names.slice(0, namedCount).map((name) => this.#columnOf(name));
    let plain: readonly PlainColumn[] = [];
    return {
      label: NO_LABEL,
      layout: new Layout(names),
      plainColumns: () => {
        const patterns = columns.map((it) => it.pattern);
        const isSame = plain.length > 0 && plain.every((it, i) => it.pattern === patterns[i]);
        if (isSame) return plain;
        return plain = patterns.map((pattern) => {
          return { pattern, toJson: String, empty: "", quotedEmpty: "" };
        });
      },
      toJson: (cells) => {
        for (let i = 0; i < cells.length && i < names.length; i++) {
          const cell = cells[i];
          if (cell) (columns[i] ?? this.#columnOf(names[i] as string)).add(cell);
        }
        return undefined;
      },
    };
  }

  objects(shape: Shape | undefined): ObjectTyping {
    const names = new ColumnNames(this.options);
    if (shape !== undefined) {
      this.hasHeader = true;
      for (const field of shape.fields) this.#state({ ...field, name: names.of(field.name) });
      return { label: NO_LABEL, convert: undefined };
    }
    /** Of the last record that was new: each name as it is written, with its colon. */
    let last: (readonly [prefix: string, column: ColumnSurvey])[] = [];
    let known: PatternChain | undefined;
    return {
      label: NO_LABEL,
      convert: (json) => {
        const members = membersOf(json) ?? [];
        last = members.map(({ key, text, valueAt }) => {
          const column = this.#columnOf(names.of(key));
          column.add(cellOf(text.slice(valueAt)));
          return [text.slice(0, valueAt), column];
        });
        return undefined;
      },
      knownLines: () => {
        if (last.length === 0 || last.length > MAX_PATTERN_FIELDS) return known;
        const fields = last.map(([prefix, { jsonPattern = valuePattern(2) }], i) =>
          `${i === 0 ? "\\{" : ", ?"}${literalPattern(prefix)}(?:${jsonPattern})(?=[,}])`
        );
        last = [];
        return known = new PatternChain([...fields, "\\}"]);
      },
    };
  }

  #state({ name, type }: Field): void {
    this.#columnOf(name);
    this.#stated.set(name, widen(this.#stated.get(name) ?? type, type) ?? STRING);
  }

  #columnOf(name: string): ColumnSurvey {
    let column = this.#columns.get(name);
    if (column !== undefined) return column;
    if (this.#columns.size >= STEP_LIMITS.typedColumns) {
      throw new ContentError(
        `its table has more than ${STEP_LIMITS.typedColumns} columns, which is the limit; read ` +
          "it without detectTypes, types and snakeCase",
      );
    }
    this.#columns.set(name, column = new ColumnSurvey(this.options));
    return column;
  }
}

export function cellOf(json: string): KnownCell | null {
  const text = json.trim();
  if (text === "null") return null;
  if (text[0] === '"') return { kind: "string", text: stringOf(text) };
  if (text[0] === "{" || text[0] === "[") return { kind: "json", text };
  return { kind: text === "true" || text === "false" ? "boolean" : "number", text };
}
