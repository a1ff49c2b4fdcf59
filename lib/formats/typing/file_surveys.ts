/** The first pass over each CSV file by itself, since the files of one table can differ in their notation. */
import type { FieldType } from "../../model/record/mod.ts";
import { widen } from "../../model/values/mod.ts";
import { ColumnSurvey, marksOf, STRING, type TableMarks, type Verdict } from "./column_survey.ts";
import { joinNotations, type KeptColumn, withKeptType } from "./kept_types.ts";
import { NumberReading } from "./number_reading.ts";
import { CORRECT_MARK } from "./text_clues.ts";
import { TimeReading } from "./time_reading.ts";
import type { TypingOptions } from "./typing.ts";

/** `;` for semicolons, as regions with a decimal comma have them, `,` for other delimiters, and empty for workbooks and JSON. */
export type FileDialect = ";" | "," | "";

/** What some files have in a column. Equal files share it, so that memory does not grow with their number. */
type Variant = {
  readonly survey: ColumnSurvey;
  readonly dialect: FileDialect;
  readonly marks: TableMarks;
};

type OpenFile = {
  readonly name: string;
  readonly dialect: FileDialect;
  readonly columns: Map<string, ColumnSurvey>;
};

/** What the whole table says about a column. */
export type ColumnFacts = {
  /** The verdict of the values of all files together. */
  readonly joint: Verdict;
  readonly kept: KeptColumn | undefined;
  /** The dialect of the files that have shown the notation of `kept`. */
  readonly keptDialect: string | undefined;
  /** Whether the table has had CSV of both dialects, in this run or an earlier one. */
  readonly hasDialects: boolean;
};

/** Workbooks and JSON state their numbers and times, so they count as one file, which has this name. */
export const TYPED_FILES = "";

export class FileSurveys {
  /** By column. */
  readonly #typed = new Map<string, Variant>();
  readonly #variants = new Map<string, Map<string, Variant>>();
  /** By file and column. */
  readonly #files = new Map<string, ReadonlyMap<string, Variant>>([[TYPED_FILES, this.#typed]]);
  #open: OpenFile | undefined;

  constructor(private readonly options: TypingOptions) {}

  /** Returns the survey of each column of the file, which is valid until the next file. */
  open(name: string, dialect: FileDialect): (column: string) => ColumnSurvey {
    this.#close();
    if (dialect === "") {
      return (column) =>
        this.#typed.getOrInsertComputed(column, () => {
          return { survey: new ColumnSurvey(this.options), dialect, marks: marksOf([], false) };
        }).survey;
    }
    const { columns } = this.#open = { name, dialect, columns: new Map<string, ColumnSurvey>() };
    const options = this.#ignoresMark(dialect)
      ? { ...this.options, decimalMark: undefined }
      : this.options;
    return (column) => columns.getOrInsertComputed(column, () => new ColumnSurvey(options));
  }

  forget(file: string): void {
    this.#files.delete(file);
  }

  /** Undefined if the files have no notation, or the same one. */
  judge(column: string, facts: ColumnFacts): Verdict | undefined {
    this.#close();
    const variants = this.#listVariants(column);
    if (facts.joint.type.kind === "json" || !this.#differ(variants, facts)) return undefined;
    const verdicts = new Map<Variant, Verdict>();
    for (const [dialect, same] of Map.groupBy(variants, (it) => it.dialect)) {
      const shown = same.map(({ survey }) => survey.notation);
      const kept = dialect === facts.keptDialect ? facts.kept?.notation : undefined;
      const notation = joinNotations([...shown, kept]);
      const isMixed = notation === "mixed";
      const ignoresMark = this.#ignoresMark(dialect);
      const stated = ignoresMark && !facts.hasDialects ? this.options.decimalMark : undefined;
      // `decimalMark` would also apply to the files with the other mark.
      const markRemedy = isMixed || ignoresMark ? CORRECT_MARK : undefined;
      for (const variant of same) {
        const { survey, marks } = variant;
        if (stated !== undefined) survey.follow(stated);
        if (notation !== undefined && !isMixed) survey.follow(notation);
        // `1.250` alone does not show that `decimalMark: ","` is wrong for its file.
        const doubtsPoint = marks.doubtsPoint || (ignoresMark && !marks.doubtsComma);
        const verdict = { ...survey.judge({ ...marks, doubtsPoint, markRemedy }), ignoresMark };
        verdicts.set(variant, withKeptType(verdict, facts.kept));
      }
    }
    // A later file must not share the decision that other files have made for an earlier one.
    const listed = this.#variants.get(column)?.values() ?? [];
    this.#variants.set(column, new Map(Array.from(listed, (it) => [keyOf(it), it])));
    const ofFile = (file: string): Verdict | undefined => {
      const variant = this.#files.get(file)?.get(column);
      const verdict = variant && verdicts.get(variant);
      return verdict ?? variant?.survey.judge(variant.marks);
    };
    return combine([...verdicts.values()], facts.joint, ofFile);
  }

  /** The notation that the CSV files have shown. */
  notationOf(column: string): KeptColumn["notation"] {
    const variants = this.#variants.get(column)?.values() ?? [];
    return joinNotations(Array.from(variants, ({ survey }) => survey.notation));
  }

  #listVariants(column: string): Variant[] {
    const typed = this.#typed.get(column);
    return [...this.#variants.get(column)?.values() ?? [], ...typed ? [typed] : []];
  }

  #differ(variants: readonly Variant[], { hasDialects, kept }: ColumnFacts): boolean {
    const dialects = new Set(variants.map(({ dialect }) => dialect));
    if (hasDialects || (dialects.has(";") && dialects.has(""))) return true;
    const { decimalMark } = this.options;
    if (kept?.notation === "mixed" && decimalMark === undefined) return true;
    const notations = variants.flatMap(({ survey, marks }) => {
      const { reading } = survey.judge(marks);
      if (reading instanceof TimeReading) return reading.order;
      if (reading?.family === "time") return "dateFormat";
      return (decimalMark === undefined && survey.notation) || [];
    });
    return new Set(notations).size > 1;
  }

  /** Among files of both dialects, `decimalMark` holds only for the dialect that usually has it. */
  #ignoresMark(dialect: FileDialect): boolean {
    return dialect !== "" && this.options.decimalMark === (dialect === ";" ? "." : ",");
  }

  #close(): void {
    if (this.#open === undefined) return;
    const { name, dialect, columns } = this.#open;
    this.#open = undefined;
    const marks = marksOf([...columns.values()], dialect === ";");
    const shared = columns.entries().map(([column, survey]) => {
      const variant = { survey, dialect, marks };
      const variants = this.#variants.getOrInsertComputed(column, () => new Map());
      return [column, variants.getOrInsert(keyOf(variant), variant)] as const;
    });
    this.#files.set(name, new Map(shared));
  }
}

function keyOf({ survey, dialect, marks }: Variant): string {
  return JSON.stringify([dialect, marks, survey.summary]);
}

/** Returns the verdict of the column, whose type holds the values of all files. */
function combine(all: readonly Verdict[], joint: Verdict, ofFile: Verdict["ofFile"]): Verdict {
  const files = all.filter(({ isEmpty }) => !isEmpty);
  const [first] = files;
  if (first === undefined) return all[0] ?? joint;
  const type = findCommonType(files);
  const hasFamily = files.every(({ reading }) => reading?.family === first.reading?.family);
  const doubt = files.find((it) => it.doubt)?.doubt ??
    (type.kind === "string" && !hasFamily ? joint.doubt : undefined);
  const reading = hasFamily ? first.reading : joint.reading;
  return { type, reading, doubt, clues: joint.clues, files, ofFile };
}

function findCommonType(files: readonly Verdict[]): FieldType {
  const types = files.map(({ type }) => type);
  if (types.some(({ kind }) => kind === "string")) return STRING;
  const holdsAll = (type: FieldType): boolean =>
    files.every(({ reading }) => reading instanceof NumberReading && reading.fitsIn(type));
  return types.find(holdsAll) ?? types.reduce((a, b) => widen(a, b) ?? STRING);
}
