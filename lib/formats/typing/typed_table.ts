/** The second pass: gives the records of one table their names and types. */
import type { Message } from "../../base/mod.ts";
import { closestMatch, didYouMean } from "../../base/config/mod.ts";
import {
  type Field,
  type FieldType,
  Layout,
  mapFields,
  membersOf,
  quoteString,
  RecordError,
  type Shape,
} from "../../model/record/mod.ts";
import { parseType, shortTypeName } from "../../model/values/mod.ts";
import { toSnakeCase } from "../../steps/names.ts";
import type { ColumnFindings, ColumnPlan, Family } from "../../steps/step.ts";
import { ContentError, FileError } from "../file_text.ts";
import { isNullWord, STRING, type Verdict } from "./column_survey.ts";
import { TYPED_FILES } from "./file_surveys.ts";
import { FormatReading } from "./format_reading.ts";
import { ColumnNames } from "./names.ts";
import { NumberReading } from "./number_reading.ts";
import { TimeReading } from "./time_reading.ts";
import { ParsedColumn } from "./parsed_column.ts";
import { cellOf, type TableSurvey } from "./table_survey.ts";
import { type ColumnConverter, jsonOf, TypedColumn } from "./typed_column.ts";
import type { Header, ObjectTyping, RowTyping, TypingOptions } from "./typing.ts";

/** A column of the input, and what records get for it. */
type Column = {
  /** The name in the records. */
  readonly field: string;
  /** Undefined if the values have no type in common. */
  readonly type: FieldType | undefined;
  readonly converter: ColumnConverter;
  /** Whether the converter applies also to values that are JSON already. */
  readonly changesJson: boolean;
  /** Returns undefined unless the files differ in their notation. */
  readonly ofFile?: (file: string) => Column | undefined;
};

export class TypedTable {
  /** Undefined if the columns are not known. */
  readonly shape: Shape | undefined;
  /** By column: why it is a string. */
  readonly doubts = new Map<string, Message>();
  /** What the plan of a job needs to know about each column. */
  readonly findings = new Map<string, ColumnFindings>();
  readonly #declared: ReadonlyMap<string, FieldType>;
  readonly #columns = new Map<string, Column>();
  readonly #isSurveyed: boolean;

  /** Without a `survey`, each file has the columns of its header. `plans`: those of a job for these columns. */
  constructor(
    readonly name: string | undefined,
    survey: TableSurvey | undefined,
    private readonly options: TypingOptions,
    plans: readonly ColumnPlan[] = [],
  ) {
    this.#declared = declaredTypesOf(options);
    this.#isSurveyed = survey !== undefined;
    const planned = new Map(plans.map((it) => [it.source, it]));
    for (const [name, found] of survey?.judge() ?? []) {
      const isDeclared = this.#declared.has(name);
      const isStated = survey?.isStated(name);
      const isUsed = options.detectTypes || isStated;
      const plan = planned.get(name);
      const type = isUsed ? found.type : STRING;
      const ofFile = (file: string): Column | undefined => {
        const own = found.ofFile?.(file);
        return own && this.#toColumn(name, { ...own, type }, plan);
      };
      const column = ofFile(TYPED_FILES) ?? this.#toColumn(name, { ...found, type }, plan);
      this.#columns.set(name, { ...column, ofFile });
      const typedBy = isDeclared ? "option" : isStated ? "schema" : "values";
      const hasTwin = survey?.hasTwin(name) === true;
      const isDecided = isDeclared || isDecidedBy(options, found);
      this.findings.set(name, { ...findingsOf(found), typedBy, hasTwin, isDecided });
      const isText = plan !== undefined && plan.target.kind !== "new" &&
        (plan.conversion.kind !== "parse" || found.reading === undefined);
      if (isUsed && found.doubt && !isDeclared && !isText) this.doubts.set(name, found.doubt);
    }
    const isKnown = survey?.hasHeader || (options.detectTypes && this.#columns.size > 0);
    this.shape = isKnown ? shapeOf([...this.#columns.values()]) : undefined;
  }

  /** The names of the columns in the input. */
  get columnNames(): string[] {
    return [...this.#columns.keys()];
  }

  /** Undefined if the column has only nulls, or its values get the type of their target. */
  typeOf(name: string): FieldType | undefined {
    const isKnown = this.#declared.has(name) || this.findings.get(name)?.hasValues;
    return isKnown ? this.#columns.get(name)?.type : undefined;
  }

  /** Whether the values of the column get the type of their target. */
  isParsed(name: string): boolean {
    return this.#columns.get(name)?.type === undefined;
  }

  /** Such as `id int64, city string`. */
  describe(): string {
    const types = new Map(this.#columns.values().map(({ field, type }) => [field, type]));
    return Array.from(types, ([name, type]) => {
      const shown = /^[\p{L}\p{N}_]+$/u.test(name) ? name : JSON.stringify(name);
      return `${shown} ${type === undefined ? "as in the target" : shortTypeName(type)}`;
    }).join(", ");
  }

  rows({ names: originals, namedCount, delimiter }: Header, file?: string): RowTyping {
    const names = new ColumnNames(this.options).of(originals);
    if (!this.#isSurveyed) checkDeclared(this.options, names);
    const isCsv = delimiter !== undefined && file !== undefined;
    const columns = names.map((name) => this.#columnOf(name))
      .map((column) => (isCsv && column.ofFile?.(file)) || column);
    const layout = new Layout(columns.map(({ field }) => field));
    const plain = columns.map(({ converter }) => converter.plain);
    // Without detection, the cells of a workbook keep their own kinds.
    const keepsKinds = delimiter === undefined && !this.options.detectTypes;
    const shape = keepsKinds
      ? this.#declaredShape
      : this.shape ?? shapeOf(columns.slice(0, namedCount));
    return {
      label: { name: this.name, shape },
      layout,
      plainColumns: () => plain,
      toJson: (cells) => {
        let json = "{";
        for (let i = 0; i < columns.length; i++) {
          const cell = cells[i] ?? null;
          const { converter, changesJson } = columns[i] as Column;
          if (i >= namedCount && !cell) continue;
          const isKept = keepsKinds && !changesJson && typeof cell !== "string";
          const value = !isKept
            ? converter.toJson(cell)
            : cell === null || isNullWord(cell, this.options.nulls)
            ? "null"
            : jsonOf(cell);
          json += (json === "{" ? layout.prefixes[i] : layout.separatorAt(i)) + value;
        }
        return `${json}}`;
      },
    };
  }

  objects(stated: Shape | undefined): ObjectTyping {
    const { snakeCase, nulls, types } = this.options;
    const names = new ColumnNames(this.options);
    const shape = stated === undefined
      ? this.shape ?? this.#declaredShape
      : this.#restate(stated, names);
    const label = { name: this.name, shape };
    const isPlanned = this.#columns.entries().some(([name, it]) =>
      it.changesJson || it.field !== name
    );
    if (!snakeCase && nulls === undefined && types === undefined && !isPlanned) {
      return { label, convert: undefined };
    }
    const unsurveyed = new Map(this.#declared.keys().map((name) => [name, this.#columnOf(name)]));
    const convertMember = (name: string, json: string): string => {
      const column = this.#columns.get(name) ?? unsurveyed.get(name);
      const converter = column?.changesJson ? column.converter : undefined;
      const cell = converter !== undefined || nulls !== undefined ? cellOf(json) : null;
      const value = cell === null
        ? json
        : converter?.toJson(cell) ?? (isNullWord(cell, nulls) ? "null" : json);
      return `${quoteString(column?.field ?? name)}:${value}`;
    };
    const convert = (json: string): string => {
      const members = membersOf(json);
      if (members === undefined) return json;
      const renamed = renamedOrRefused(names, members.map(({ key }) => key));
      const converted = members.map(({ text, valueAt }, i) =>
        convertMember(renamed[i] as string, text.slice(valueAt))
      );
      return `{${converted.join()}}`;
    };
    return { label, convert };
  }

  /** Returns the shape of a file with a schema, as its records have it. */
  #restate(stated: Shape, names: ColumnNames): Shape {
    const originals = stated.fields.map(({ name }) => name);
    const renamed = new Map(names.of(originals).map((name, i) => [originals[i], name]));
    return mapFields(stated, (field) => {
      const source = renamed.get(field.name) ?? field.name;
      const { field: name, type: planned } = this.#columnOf(source);
      if (planned === undefined) return undefined;
      const type = this.#declared.get(source);
      const isNullable = field.isNullable || this.options.nulls !== undefined;
      return type ? { name, type, isNullable: true } : { ...field, name, isNullable };
    });
  }

  get #declaredShape(): Shape | undefined {
    const own = [...this.#declared.keys()].filter((it) =>
      !this.#isSurveyed || this.#columns.has(it)
    );
    return own.length === 0 ? undefined : shapeOf(own.map((name) => this.#columnOf(name)));
  }

  #columnOf(name: string): Column {
    return this.#columns.get(name) ?? this.#toColumn(name, { type: STRING }, undefined);
  }

  #toColumn(name: string, verdict: Verdict, plan: ColumnPlan | undefined): Column {
    const { field = name, type = verdict.type, conversion } = plan ?? {};
    if (conversion?.kind === "parse") {
      const converter = new ParsedColumn(name, verdict, conversion, this.options);
      return { field, type: undefined, converter, changesJson: true };
    }
    const declared = this.#declared.has(name) ? plan?.type ?? this.#declared.get(name) : undefined;
    const converter = new TypedColumn(name, { ...verdict, type }, declared, this.options);
    const isFormatted = verdict.reading instanceof FormatReading && type.kind !== "string";
    const changesJson = declared !== undefined || isFormatted;
    return { field, type: converter.type, converter, changesJson };
  }
}

function findingsOf(
  verdict: Verdict,
): Pick<ColumnFindings, "hasValues" | "usualFamily" | "misfits" | "ambiguities"> {
  const { clues, reading, isEmpty, files = [verdict] } = verdict;
  const doubts = files.flatMap(({ clues, doubt, ambiguousAs, doubtsPoint = false, markRemedy }) =>
    [
      ["number", clues?.doubtOfNumbers(doubtsPoint, markRemedy)],
      ["time", clues?.doubtOfDates],
      [ambiguousAs, doubt],
    ] as const
  );
  const ambiguities = new Map<Family, Message>();
  for (const [family, message] of doubts) if (family && message) ambiguities.set(family, message);
  const misfits = clues?.misfits ?? new Set();
  return { hasValues: !isEmpty, usualFamily: reading?.family, misfits, ambiguities };
}

function isDecidedBy({ decimalMark, dateOrder }: TypingOptions, { reading }: Verdict): boolean {
  if (reading instanceof NumberReading) {
    return decimalMark !== undefined && (reading.hasFraction || reading.hasSeparators);
  }
  if (reading instanceof TimeReading) return dateOrder !== undefined && reading.order !== "ymd";
  return reading instanceof FormatReading;
}

/** Throws FileError if `types` names another column than these. */
export function checkDeclared(options: TypingOptions, names: readonly string[]): void {
  const unknown = declaredTypesOf(options).keys().find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const hint = didYouMean(closestMatch(unknown, names)) ||
    `; the columns are ${names.slice(0, 20).join(", ")}`;
  throw new ContentError(`types names the column ${unknown}, which does not exist${hint}`);
}

/** With `snakeCase`, a column can be named as in the file, or as in its records. */
function declaredTypesOf({ types = {}, snakeCase }: TypingOptions): Map<string, FieldType> {
  return new Map(
    Object.entries(types).map(([name, type]) => {
      return [snakeCase ? toSnakeCase(name) : name, parseType(type) ?? STRING];
    }),
  );
}

/** Several columns can share a field. One without a type is left out, as a calculated field is. */
function shapeOf(columns: readonly Column[]): Shape {
  const fields = new Map<string, Field>();
  for (const { field: name, type } of columns) {
    if (type !== undefined) fields.set(name, { name, type, isNullable: true });
  }
  return { fields: [...fields.values()], key: [] };
}

/** A record that the first pass has not seen costs only itself. */
function renamedOrRefused(names: ColumnNames, keys: readonly string[]): readonly string[] {
  try {
    return names.of(keys);
  } catch (error) {
    throw error instanceof FileError ? new RecordError(error.data) : error;
  }
}
