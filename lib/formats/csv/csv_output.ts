/** Records as rows of a CSV file. */
import { Buffer } from "node:buffer";
import { findMessage, STEP_LIMITS } from "../../base/mod.ts";
import { literalsOf } from "../../steps/literals.ts";
import { MissingFields } from "../../steps/missing_fields.ts";
import { parseCsvRow } from "./csv.ts";
import type { Work } from "../../steps/in_slices.ts";
import {
  CellRows,
  checkWidth,
  type Entry,
  InvalidJsonError,
  membersOf,
  RecordError,
  type RecordList,
  type Shape,
  SPECIAL_BYTES,
  type StepRecord,
  stringOf,
} from "../../model/record/mod.ts";
import { DONE, PermanentError, rejected, type StepResult } from "../../steps/step.ts";
import { type CsvLayout, writeCsvRows } from "./csv_cell_output.ts";
import { checkOnlyNull, checkText } from "./csv_refusals.ts";
import { isEscaped, isFormula } from "./formulas.ts";

export type CsvOutputOptions = {
  readonly columns?: readonly string[] | undefined;
  readonly delimiter?: string | undefined;
  readonly decimalMark?: "." | "," | undefined;
  readonly escapeFormulas?: boolean | undefined;
  readonly quoteEmpty?: boolean | undefined;
  readonly byteOrderMark?: boolean | undefined;
};

/** What a file that exists demands of the rows that are appended. */
export type FileStyle = {
  readonly delimiter: string;
  readonly lineEnd: "\n" | "\r\n";
  /** The indexes of the columns whose numbers have a decimal comma. */
  readonly commaColumns: readonly number[] | "all";
};

export type CsvRows = {
  /** Those of the file, followed by new ones. */
  readonly columns: readonly string[];
  readonly rows: Buffer;
  readonly results: readonly StepResult[];
  /** Whether a field has gone to a column of the file. */
  readonly isMatched: boolean;
};

/** `values`: as JSON. */
type Fields = { readonly names: readonly string[]; readonly values: readonly string[] };

/** A spreadsheet may split at another delimiter than the file's, and find a formula behind it. */
const NEEDS_QUOTES = /["\r\n,;\t]|^ | $/;

export class CsvOutput {
  readonly delimiter: string;
  #isChecking = true;
  /** The last columns of a new file whose names were checked. */
  #checkedNames: readonly string[] | undefined;

  /** `missing`: those of `columns` that no record has had. */
  constructor(
    readonly options: CsvOutputOptions,
    readonly missing: MissingFields = new MissingFields(),
    private readonly style: FileStyle | undefined = undefined,
  ) {
    this.delimiter = style?.delimiter ?? options.delimiter ??
      (options.decimalMark === "," ? ";" : ",");
  }

  /** The same output, for a file that exists. */
  forFile(style: FileStyle): CsvOutput {
    return new CsvOutput(this.options, this.missing, style);
  }

  /** The same output, for records that it has accepted. They no longer have their types. */
  forAccepted(): CsvOutput {
    const output = new CsvOutput(this.options);
    output.#isChecking = false;
    return output;
  }

  /** `header` is that of the file. */
  *toRows(records: RecordList, header: readonly string[] = []): Work<CsvRows> {
    const isFixed = this.options.columns !== undefined;
    const columns = [...this.options.columns ?? header];
    const refusal = this.#findRefusedName(this.options.columns ?? header);
    if (refusal !== undefined) {
      const results = records.indexes.map(() => refusal);
      return { columns, rows: Buffer.alloc(0), results, isMatched: true };
    }
    const whole = this.#writeAsCells(records, columns);
    if (whole !== undefined) {
      return { columns, rows: whole, results: records.indexes.map(() => DONE), isMatched: true };
    }
    const indexes = new Map(columns.map((name, i) => [name, i]));
    const parsed: (Fields | StepResult)[] = [];
    let known: readonly string[] | undefined;
    let names: readonly string[] = [];
    let isMatched = isFixed;
    for (const record of records) {
      yield;
      parsed.push(attempt(() => {
        if (!isFixed) checkWidth(record);
        const { names: given, values } = record.object;
        if (given !== known) {
          const spelled = this.style && !isFixed ? spellAs(header, given, indexes) : given;
          if (!isFixed) addFields(spelled, columns, indexes, this.options);
          isMatched ||= spelled.some((name) => (indexes.get(name) as number) < header.length);
          names = spelled;
          known = given;
        }
        return { names, values };
      }));
    }
    let rows = "";
    const results: StepResult[] = [];
    for (const [i, fields] of parsed.entries()) {
      yield;
      const row = "kind" in fields
        ? fields
        : attempt(() => this.#toRow(records.at(i), fields, columns, indexes));
      if (typeof row === "string") rows += row;
      results.push(typeof row === "string" ? DONE : row);
    }
    return { columns, rows: Buffer.from(rows), results, isMatched };
  }

  /** Undefined if the rows need a new column, or must be written as records. */
  layoutOf(
    { form: { names, shape } }: CellRows,
    columns: readonly string[],
  ): CsvLayout | undefined {
    const { delimiter } = this;
    const places = new Map(names.map((name, i) => [name, i]));
    const missing = columns.filter((name) => !places.has(name));
    // Such a column can be a path into a value.
    const isDirect = this.options.columns === undefined && !missing.some((it) => it.includes("."));
    const isWhole = new Set(columns).size === columns.length &&
      columns.length - missing.length === names.length;
    const byte = delimiter.length === 1 ? delimiter.charCodeAt(0) : -1;
    if (!isDirect || !isWhole || SPECIAL_BYTES[byte] !== 1) return undefined;
    if (literalsOf(shape) !== undefined) return undefined;
    return {
      places: Int32Array.from(columns, (name) => places.get(name) ?? -1),
      delimiter: byte,
      lineEnd: this.style?.lineEnd ?? "\n",
      hasDecimalComma: Uint8Array.from(columns, (_, i) => Number(this.#hasDecimalComma(i))),
      isNullPlain: columns.length > 1,
      format: (json, column) => this.#format(json, column, columns, shape),
    };
  }

  #writeAsCells(records: RecordList, columns: readonly string[]): Buffer | undefined {
    if (columns.length === 0 || records.length === 0) return undefined;
    using rows = CellRows.borrow();
    const isWhole = records.readCells(0, records.length, rows) === records.length;
    const layout = isWhole ? this.layoutOf(rows, columns) : undefined;
    const written = layout && attempt(() => writeCsvRows(rows, layout).copy());
    // After a refusal the rows are written one by one, so that only the refused ones fail.
    return written instanceof Buffer ? written : undefined;
  }

  /** The names in a file that exists are not written again. */
  #findRefusedName(columns: readonly string[]): StepResult | undefined {
    if (this.style !== undefined || columns === this.#checkedNames) return undefined;
    const refusal = attempt(() => checkNames(columns, this.options));
    if (refusal === undefined) this.#checkedNames = columns;
    return refusal;
  }

  /** The start of a new file. Throws PermanentError for a refused name, which only a table without rows can have here. */
  headerOf(columns: readonly string[]): string {
    try {
      checkNames(columns, this.options);
    } catch (error) {
      throw error instanceof RecordError ? new PermanentError(error.data) : error;
    }
    const mark = this.options.byteOrderMark ? "\ufeff" : "";
    return mark + this.#join(columns.map((name) => this.#textOf(name)));
  }

  /** The columns that a header names. */
  columnsOf(header: string): string[] {
    const { escapeFormulas = true } = this.options;
    return parseCsvRow(header, this.delimiter).map((name) =>
      escapeFormulas && isEscaped(name) ? name.slice(1) : name
    );
  }

  /** What follows a header that gets these columns. */
  addedNames(columns: readonly string[]): string {
    return columns.map((name) => this.delimiter + this.#textOf(name)).join("");
  }

  #toRow(
    record: StepRecord,
    fields: Fields,
    columns: readonly string[],
    indexes: ReadonlyMap<string, number>,
  ): string {
    if (columns.length === 0) throw new RecordError("the payload has no field to make a column of");
    const { shape } = record;
    const literals = literalsOf(shape);
    const values: (string | undefined)[] = [];
    const objects: Entry[] = [];
    fields.names.forEach((key, i) => {
      const index = indexes.get(key);
      const text = literals?.get(record.object.names[i] as string) ?? fields.values[i] as string;
      if (index !== undefined) values[index] = text;
      if (text[0] === "{") objects.push({ key, text, valueAt: 0 });
    });
    return this.#join(columns.map((name, i) => {
      const found = values[i] ?? nestedValue(objects, name);
      if (this.options.columns !== undefined) {
        this.missing.noteKept(name, found !== undefined, record, columns);
      }
      return this.#format(found, i, columns, shape);
    }));
  }

  /** `json`: undefined if the record lacks the field. Throws RecordError. */
  #format(
    json: string | undefined,
    column: number,
    columns: readonly string[],
    shape: Shape | undefined,
  ): string {
    const name = columns[column] as string;
    const { quoteEmpty = true, escapeFormulas } = this.options;
    if (json === undefined || json === "null") {
      if (columns.length === 1 && quoteEmpty && this.#isChecking) {
        checkOnlyNull(name, shape?.fields.find((it) => it.name === name)?.type);
      }
      return "";
    }
    if (json === '""' && quoteEmpty) return json;
    if (json[0] === '"') {
      const text = stringOf(json);
      if (this.#isChecking) checkText(text, name, escapeFormulas);
      return this.#textOf(text);
    }
    if (!this.#hasDecimalComma(column) || !/^[-\d]/.test(json)) return this.#quote(json);
    const number = json.replace(".", ",");
    return this.delimiter === "," ? this.#quote(number) : number;
  }

  #hasDecimalComma(column: number): boolean {
    const columns = this.style?.commaColumns;
    return this.options.decimalMark === "," || columns === "all" ||
      columns?.includes(column) === true;
  }

  /** An empty line would be no row, and PostgreSQL takes the line `\.` for the end of the data. */
  #join(values: readonly string[]): string {
    const line = values.join(this.delimiter);
    return `${line === "" || line === "\\." ? `"${line}"` : line}${this.style?.lineEnd ?? "\n"}`;
  }

  #textOf(text: string): string {
    return this.#quote(this.options.escapeFormulas && isFormula(text) ? `'${text}` : text);
  }

  #quote(text: string): string {
    const needsQuotes = NEEDS_QUOTES.test(text) || text.includes(this.delimiter);
    return needsQuotes ? `"${text.replaceAll('"', '""')}"` : text;
  }
}

/** Gives a field the name of the column that differs only in case or spaces, unless another field has that. */
function spellAs(
  header: readonly string[],
  names: readonly string[],
  indexes: ReadonlyMap<string, number>,
): readonly string[] {
  if (names.every((name) => indexes.has(name))) return names;
  const fold = (name: string): string => name.trim().toLowerCase();
  const taken = new Set(names);
  const free = new Map(header.filter((it) => !taken.has(it)).map((it) => [fold(it), it]));
  return names.map((name) => {
    const column = indexes.has(name) ? undefined : free.get(fold(name));
    if (column !== undefined) free.delete(fold(name));
    return column ?? name;
  });
}

function addFields(
  names: readonly string[],
  columns: string[],
  indexes: Map<string, number>,
  options: CsvOutputOptions,
): void {
  if (names.every((name) => indexes.has(name))) return;
  const added = new Set(names.filter((name) => !indexes.has(name)));
  const count = columns.length + added.size;
  if (count > STEP_LIMITS.csvColumns) {
    throw new RecordError({
      text:
        `the file would have ${count} columns; the limit is ${STEP_LIMITS.csvColumns}; set columns, or remove fields`,
      options: [["columns"]],
    });
  }
  checkNames(added, options);
  for (const key of added) indexes.set(key, columns.push(key) - 1);
}

function checkNames(names: Iterable<string>, { escapeFormulas }: CsvOutputOptions): undefined {
  for (const name of names) checkText(name, undefined, escapeFormulas);
}

function attempt<T>(task: () => T): T | StepResult {
  try {
    return task();
  } catch (error) {
    if (error instanceof RecordError || error instanceof InvalidJsonError) {
      return rejected(error.message, findMessage(error)?.options);
    }
    throw error;
  }
}

/** The value at a path such as `customer.name`. */
function nestedValue(fields: readonly Entry[], path: string): string | undefined {
  if (fields.length === 0 || !path.includes(".")) return undefined;
  const parent = fields.findLast(({ key }) => path[key.length] === "." && path.startsWith(key));
  if (parent === undefined) return undefined;
  const [below = [], rest] = [
    membersOf(parent.text.slice(parent.valueAt)),
    path.slice(parent.key.length + 1),
  ];
  const field = below.findLast(({ key }) => key === rest);
  return field?.text.slice(field.valueAt) ?? nestedValue(below, rest);
}
