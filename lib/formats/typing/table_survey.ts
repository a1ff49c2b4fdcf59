/** The first pass over the files of one table. */
import {
  type Field,
  type FieldType,
  Layout,
  membersOf,
  type Shape,
  stringOf,
} from "../../model/record/mod.ts";
import { STEP_LIMITS } from "../../base/mod.ts";
import { widen } from "../../model/values/mod.ts";
import { ContentError } from "../file_text.ts";
import { ColumnSurvey, marksOf, STRING, type Verdict } from "./column_survey.ts";
import { FileSurveys, TYPED_FILES } from "./file_surveys.ts";
import { type KeptColumn, type KeptTable, withKeptType } from "./kept_types.ts";
import { ColumnNames } from "./names.ts";
import { ANY_JSON, PatternChain } from "./pattern_chain.ts";
import { literalPattern, NO_MATCH } from "./reading.ts";
import type {
  Cell,
  Header,
  KnownCell,
  ObjectTyping,
  PlainColumn,
  RowTyping,
  TableLabel,
  TypingOptions,
} from "./typing.ts";

const NO_LABEL: TableLabel = { name: undefined, shape: undefined };
/** Beyond them, a pattern is slow to compile. */
const MAX_PATTERN_FIELDS = 100;

/** Gives each value to the surveys of its table and of its file. The first has seen all that the second has. */
class FileColumn {
  constructor(private readonly joint: ColumnSurvey, private readonly own: ColumnSurvey) {}

  get pattern(): string | undefined {
    return this.joint.needsAllValues ? NO_MATCH : this.own.pattern;
  }

  get jsonPattern(): string | undefined {
    return (this.joint.needsAllValues ? this.joint : this.own).jsonPattern;
  }

  add(cell: Cell): void {
    this.joint.add(cell);
    this.own.add(cell);
  }
}

export class TableSurvey {
  /** Whether the columns are known. Those of JSON are known only from its records. */
  hasHeader = false;
  readonly #columns = new Map<string, ColumnSurvey>();
  readonly #foldedNames = new Set<string>();
  /** The names that one header or record has in several letter cases. */
  readonly #twins = new Set<string>();
  /** Of files that have a schema. */
  readonly #stated = new Map<string, FieldType>();
  /** Files of regions with a decimal comma have semicolons. */
  #hasSemicolons = false;
  #hasOtherDelimiters = false;
  #kept: KeptTable | undefined;
  readonly #files: FileSurveys;

  constructor(private readonly options: TypingOptions) {
    this.#files = new FileSurveys(options);
  }

  /** The kinds of delimiters that the files have. Files with another kind can be from another region. */
  get dialect(): string {
    return (this.#hasSemicolons ? ";" : "") + (this.#hasOtherDelimiters ? "," : "");
  }

  /** Whether it has had both kinds, in this run or an earlier one. */
  get hasDialects(): boolean {
    const all = this.dialect + (this.#kept?.dialect ?? "");
    return this.#kept?.hasDialects ?? (all.includes(";") && all.includes(","));
  }

  forget(file: string): void {
    this.#files.forget(file);
  }

  /** Call it after the last file, with what earlier runs have found. */
  follow(kept: KeptTable): void {
    const { dialect, columns } = this.#kept = kept;
    for (const { name, notation } of dialect === this.dialect ? columns : []) {
      if (notation !== undefined && notation !== "mixed") this.#columns.get(name)?.follow(notation);
    }
  }

  notationOf(name: string): KeptColumn["notation"] {
    return this.dialect === "" ? this.#columns.get(name)?.notation : this.#files.notationOf(name);
  }

  /** By column, in the order in which they were found. */
  judge(): Map<string, Verdict> {
    const marks = marksOf([...this.#columns.values()], this.#hasSemicolons);
    const keptColumns = new Map(this.#kept?.columns.map((it) => [it.name, it]));
    return new Map(
      this.#columns.entries().map(([name, column]) => {
        const type = this.#stated.get(name);
        if (type !== undefined) return [name, { type }];
        const kept = keptColumns.get(name);
        const joint = withKeptType(column.judge(marks), kept);
        const facts = {
          joint,
          kept,
          keptDialect: this.#kept?.dialect,
          hasDialects: this.hasDialects,
        };
        return [name, this.#files.judge(name, facts) ?? joint];
      }),
    );
  }

  /** Whether only a schema gives the column its type. */
  isStated(name: string): boolean {
    return this.#stated.has(name);
  }

  hasTwin(name: string): boolean {
    return this.#twins.has(name);
  }

  rows({ names: originals, namedCount, delimiter }: Header, file: string): RowTyping {
    // Without detection, the cells of a workbook keep their own kinds.
    this.hasHeader ||= delimiter !== undefined || this.options.detectTypes === true;
    this.#hasSemicolons ||= delimiter === ";";
    this.#hasOtherDelimiters ||= delimiter !== undefined && delimiter !== ";";
    const names = new ColumnNames(this.options).of(originals);
    this.#noteTwins(names);
    const dialect = delimiter === undefined ? "" : delimiter === ";" ? ";" : ",";
    const ownOf = this.#files.open(file, dialect);
    const columnOf = (name: string): FileColumn =>
      new FileColumn(this.#columnOf(name), ownOf(name));
    const columns = names.slice(0, namedCount).map(columnOf);
    let plain: readonly PlainColumn[] = [];
    return {
      label: NO_LABEL,
      layout: new Layout(names),
      plainColumns: () => {
        const patterns = columns.map((it) => it.pattern);
        const isSame = plain.length > 0 && plain.every((it, i) => it.pattern === patterns[i]);
        if (isSame) return plain;
        return plain = patterns.map((pattern) => {
          return { pattern, toJson: String, notation: "other", empty: "", quotedEmpty: "" };
        });
      },
      toJson: (cells) => {
        for (let i = 0; i < cells.length && i < names.length; i++) {
          const cell = cells[i];
          if (cell) (columns[i] ?? columnOf(names[i] as string)).add(cell);
        }
        return undefined;
      },
    };
  }

  objects(shape: Shape | undefined): ObjectTyping {
    const names = new ColumnNames(this.options);
    if (shape !== undefined) {
      this.hasHeader = true;
      const renamed = names.of(shape.fields.map(({ name }) => name));
      this.#noteTwins(renamed);
      shape.fields.forEach((field, i) => this.#state({ ...field, name: renamed[i] as string }));
      return { label: NO_LABEL, convert: undefined };
    }
    /** Of the last record that was new: each name as it is written, with its colon. */
    let last: (readonly [prefix: string, column: FileColumn])[] = [];
    const ownOf = this.#files.open(TYPED_FILES, "");
    let known: PatternChain | undefined;
    return {
      label: NO_LABEL,
      convert: (json) => {
        const members = membersOf(json) ?? [];
        const renamed = names.of(members.map(({ key }) => key));
        last = members.map(({ text, valueAt }, i) => {
          const name = renamed[i] as string;
          const column = new FileColumn(this.#columnOf(name), ownOf(name));
          column.add(cellOf(text.slice(valueAt)));
          return [text.slice(0, valueAt), column];
        });
        if (this.#foldedNames.size < this.#columns.size) this.#noteTwins(renamed);
        return undefined;
      },
      knownLines: () => {
        if (last.length === 0 || last.length > MAX_PATTERN_FIELDS) return known;
        const fields = last.flatMap(([prefix, { jsonPattern }], i) => {
          const name = (i === 0 ? "\\{" : ", ?") + literalPattern(prefix);
          return jsonPattern === undefined
            ? [name, ANY_JSON] as const
            : `${name}(?:${jsonPattern})(?=[,}])`;
        });
        last = [];
        return known = new PatternChain([...fields, "\\}"]);
      },
    };
  }

  #noteTwins(names: readonly string[]): void {
    for (const same of Map.groupBy(new Set(names), (name) => name.toLowerCase()).values()) {
      for (const name of same.length > 1 ? same : []) this.#twins.add(name);
    }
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
        `its table has more than ${STEP_LIMITS.typedColumns} columns, which is the limit; split ` +
          "the input, or set detectTypes to false",
      );
    }
    this.#foldedNames.add(name.toLowerCase());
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
