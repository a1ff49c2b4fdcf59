/** The second pass: gives the records of one table their names and types. */
import type { Message } from "../../../base/mod.ts";
import { closestMatch, didYouMean } from "../../../base/config/mod.ts";
import {
  type Field,
  type FieldType,
  Layout,
  mapFields,
  membersOf,
  quoteString,
  RecordError,
  type Shape,
} from "../../../model/record/mod.ts";
import { parseType, typeName } from "../../../model/values/mod.ts";
import { ContentError, FileError } from "../file_text.ts";
import { isNullWord, STRING, type Verdict } from "./column_survey.ts";
import { ColumnNames, toSnakeCase } from "./names.ts";
import { cellOf, type TableSurvey } from "./table_survey.ts";
import { jsonOf, TypedColumn } from "./typed_column.ts";
import type { Header, ObjectTyping, RowTyping, TypingOptions } from "./typing.ts";

export class TypedTable {
  /** Undefined if the columns are not known. */
  readonly shape: Shape | undefined;
  /** By column: why it is a string. */
  readonly doubts = new Map<string, Message>();
  /** Those of `doubts` whose values can be read in two ways. */
  readonly ambiguities = new Map<string, Message>();
  readonly #declared: ReadonlyMap<string, FieldType>;
  readonly #columns = new Map<string, TypedColumn>();
  readonly #isSurveyed: boolean;

  /** Without a `survey`, each file has the columns of its header. */
  constructor(
    readonly name: string | undefined,
    survey: TableSurvey | undefined,
    private readonly options: TypingOptions,
  ) {
    this.#declared = declaredTypesOf(options);
    this.#isSurveyed = survey !== undefined;
    for (const [name, found] of survey?.judge() ?? []) {
      const isUsed = options.detectTypes || survey?.isStated(name);
      const column = this.#toColumn(name, isUsed ? found : { ...found, type: STRING });
      this.#columns.set(name, column);
      if (!isUsed || found.doubt === undefined || column.declared) continue;
      this.doubts.set(name, found.doubt);
      if (found.isAmbiguous) this.ambiguities.set(name, found.doubt);
    }
    const isKnown = survey?.hasHeader || (options.detectTypes && this.#columns.size > 0);
    this.shape = isKnown ? shapeOf([...this.#columns.values()]) : undefined;
  }

  get columnNames(): string[] {
    return [...this.#columns.keys()];
  }

  /** Such as `id int64, city string`. */
  describe(): string {
    return [...this.#columns.values()].map(({ name, type }) =>
      `${/^[\p{L}\p{N}_]+$/u.test(name) ? name : JSON.stringify(name)} ` +
      typeName(type).replace(/(?<=time|stamp)\(6\)/, "")
    ).join(", ");
  }

  rows({ names: originals, namedCount, delimiter }: Header): RowTyping {
    const renamed = new ColumnNames(this.options);
    const names = originals.map((name) => renamed.of(name));
    if (!this.#isSurveyed) checkDeclared(this.options, names);
    const columns = names.map((name) =>
      this.#columns.get(name) ?? this.#toColumn(name, { type: STRING })
    );
    const layout = new Layout(names);
    const plain = columns.map((it) => it.plain);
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
          const column = columns[i] as TypedColumn;
          if (i >= namedCount && !cell) continue;
          const isKept = keepsKinds && !column.declared && typeof cell !== "string";
          const value = !isKept
            ? column.toJson(cell)
            : cell === null || isNullWord(cell, this.options.nulls)
            ? "null"
            : jsonOf(cell);
          json += (json === "{" ? layout.prefixes[i] : layout.separators[i]) + value;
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
      : mapFields(stated, (field) => {
        const name = names.of(field.name);
        const isNullable = field.isNullable || nulls !== undefined;
        const type = this.#declared.get(name);
        return type ? { name, type, isNullable: true } : { ...field, name, isNullable };
      });
    const label = { name: this.name, shape };
    if (!snakeCase && nulls === undefined && types === undefined) {
      return { label, convert: undefined };
    }
    const declared = new Map(
      this.#declared.keys().map((name) => {
        return [name, this.#columns.get(name) ?? this.#toColumn(name, { type: STRING })];
      }),
    );
    const convertMember = (key: string, json: string): string => {
      const name = renamedOrRefused(names, key);
      const column = declared.get(name);
      const cell = column !== undefined || nulls !== undefined ? cellOf(json) : null;
      const value = cell === null
        ? json
        : column?.toJson(cell) ?? (isNullWord(cell, nulls) ? "null" : json);
      return `${quoteString(name)}:${value}`;
    };
    const convert = (json: string): string => {
      const members = membersOf(json)?.map((it) =>
        convertMember(it.key, it.text.slice(it.valueAt))
      );
      return members === undefined ? json : `{${members.join()}}`;
    };
    return { label, convert };
  }

  get #declaredShape(): Shape | undefined {
    const all = [...this.#declared].map(([name, type]) => ({ name, type }));
    const own = all.filter(({ name }) => !this.#isSurveyed || this.#columns.has(name));
    return own.length === 0 ? undefined : shapeOf(own);
  }

  #toColumn(name: string, verdict: Verdict): TypedColumn {
    return new TypedColumn(name, verdict, this.#declared.get(name), this.options);
  }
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

function shapeOf(columns: readonly Pick<Field, "name" | "type">[]): Shape {
  return { fields: columns.map(({ name, type }) => ({ name, type, isNullable: true })), key: [] };
}

/** A field that the first pass has not seen costs only its record. */
function renamedOrRefused(names: ColumnNames, key: string): string {
  try {
    return names.of(key);
  } catch (error) {
    throw error instanceof FileError ? new RecordError(error.data) : error;
  }
}
