/** Rows as lines of `COPY`, where it gives their columns the same values as the ordinary statement. */
import type { Buffer } from "node:buffer";
import {
  type Field,
  isJson,
  type JsonObject,
  type Layout,
  stringOf,
} from "../../../model/record/mod.ts";
import type { RowCells } from "../../../databases/sql/dialect.ts";
import { quoteName, quoteTable } from "../../../databases/sql/column_types.ts";
import type { Row, Run } from "../../../databases/sql/rows.ts";
import { CopyBuffer, escapeText } from "./copy_buffer.ts";
import type { PostgresColumn } from "./table.ts";
import { type Convert, converterFor, convertValid } from "./values.ts";

export type ColumnPlan = {
  readonly name: string;
  /** In the values of the layout; -1 if it lacks the field. */
  readonly index: number;
  readonly ofString: Convert | undefined;
  readonly ofOther: Convert | undefined;
  /** What the JSON of a value must match. */
  readonly pattern: RegExp | undefined;
  /** A string keeps its quotes. */
  readonly takesJson: boolean;
  readonly column: PostgresColumn;
};

type Plan = {
  readonly cells: RowCells<PostgresColumn>;
  readonly layout: Layout;
  readonly columns: readonly ColumnPlan[];
};

/** One for all statements: V8 lets 64 MB of unused buffers gather. */
const BUFFER = new CopyBuffer();
const QUOTE = 0x22;
const SMALL_N = 0x6e;
const SURROGATE_PAIR = /(?<!\\)\\ud[89ab]..\\ud[c-f]../gi;
const NO_CHARACTER = /\\u(?:0000|d[89a-f])/i;
/** The types without a time zone would ignore any other offset. */
const IN_UTC: ReadonlyMap<string, RegExp> = new Map([
  ["timestamp", /^"\d{4}-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d{1,6})?)?(?:Z|\+00:00)?)?"$/],
  ["time", /^"\d\d:\d\d(?::\d\d(?:\.\d{1,6})?)?"$/],
]);

export function copyStatement(table: string, columns: readonly PostgresColumn[]): string {
  return `copy ${quoteTable(table)} (${columns.map(({ name }) => quoteName(name))}) from stdin`;
}

/** Whether `encodeLines` can write the column. The server makes arrays and composite values of JSON. */
export function canEncode(column: PostgresColumn): boolean {
  return isPlain(column) && !column.isArray && !column.isComposite && !column.isLiteral;
}

/** Whether the column reads the text that PostgreSQL has written for the field as the same value. */
export function readsAsWritten(column: PostgresColumn, { native, type }: Field): boolean {
  if (native?.dialect !== "postgres" || !isPlain(column)) return false;
  if (column.moneySample && column.moneySample !== (native.sample ?? column.moneySample)) {
    return false;
  }
  return column.type === native.name || (column.type === "text" && type.kind === "string");
}

function isPlain({ isGenerated, baseType, isInUtc }: PostgresColumn): boolean {
  return !isGenerated && (isInUtc || !IN_UTC.has(baseType));
}

/**
 * The next call overwrites the result. Undefined if a value needs the ordinary statement, which refuses or
 * converts it.
 */
export function encodeLines(
  { columns, rows }: Run<PostgresColumn>,
  cellsOf: (row: Row) => RowCells<PostgresColumn>,
): Buffer | undefined {
  let plan: Plan | undefined;
  BUFFER.clear();
  for (const row of rows) {
    const cells = cellsOf(row);
    const { object } = row;
    const { layout } = object;
    if (plan?.cells !== cells || plan.layout !== layout) {
      plan = { cells, layout, columns: columns.map((it) => planColumn(it, cells, layout)) };
    }
    if (!isValid(object, columns.length) || !addLine(BUFFER, object, plan)) return undefined;
    BUFFER.endLine();
  }
  return BUFFER.bytes;
}

/** The ordinary statement parses the whole payload, with the fields that have no column. */
function isValid(object: JsonObject, columnCount: number): boolean {
  if (!object.isChecked && !isJson(object.toString())) return false;
  return object.names.length === columnCount || !object.toString().includes("\\u");
}

/** Most values are copied as bytes. Only those with a check, an escape or a conversion become strings. */
function addLine(buffer: CopyBuffer, { row }: JsonObject, { columns }: Plan): boolean {
  for (let i = 0; i < columns.length; i++) {
    const column = columns[i] as ColumnPlan;
    const { index, ofString, ofOther, pattern } = column;
    const opener = index < 0 ? SMALL_N : row.openerAt(index);
    const convert = opener === QUOTE ? ofString : ofOther;
    const isRange = opener !== SMALL_N && typeof row.fields[index] === "number";
    if (isRange && convert === undefined && pattern === undefined) {
      const margin = opener === QUOTE && !column.takesJson ? 1 : 0;
      if (buffer.addRange(row.bytesAt(index), margin)) continue;
    }
    const given = opener === SMALL_N ? "null" : row.textAt(index);
    const json = convert === undefined ? given : convertValid(convert, given, column.name);
    if (pattern?.test(json) === false && json !== "null") return false;
    if (!addValue(buffer, json, column)) return false;
  }
  return true;
}

export function planColumn(
  column: PostgresColumn,
  cells: RowCells<PostgresColumn>,
  layout: Layout | undefined,
): ColumnPlan {
  const cell = cells.get(column);
  const name = cell?.name ?? column.name;
  const check = cell?.isForOddStrings ? undefined : cell?.check;
  return {
    name,
    index: layout?.indexOf(name) ?? -1,
    ofString: cell && converterFor(column, cell),
    ofOther: cell && converterFor(column, { ...cell, check }),
    pattern: IN_UTC.get(column.baseType),
    takesJson: /^jsonb?$/.test(column.baseType) && !cell?.isJsonText,
    column,
  };
}

function addValue(buffer: CopyBuffer, json: string, plan: ColumnPlan): boolean {
  const quotes = json.charCodeAt(0) === QUOTE && !plan.takesJson ? 1 : 0;
  if (json !== "null" && buffer.addPlain(json, quotes, json.length - quotes)) return true;
  const text = copyTextOf(json, plan);
  if (text !== undefined) buffer.add(text);
  return text !== undefined;
}

/**
 * The value as `json_to_recordset` gives it to the input function of the type, with the escapes of `COPY`.
 * Undefined if it needs the ordinary statement.
 */
export function copyTextOf(json: string, { takesJson, column }: ColumnPlan): string | undefined {
  if (json === "null" && !(takesJson && column.isNotNull)) return "\\N";
  if (json.includes("\\u") && (!column.isInUtf8 || hasNoCharacter(json))) return undefined;
  const isString = json.charCodeAt(0) === QUOTE;
  const text = isString ? stringOf(json) : json;
  // The server normalizes the escapes of a JSON string, so COPY does the same.
  return escapeText(isString && takesJson ? JSON.stringify(text) : text);
}

/** False unless an escape can be NUL or half of a surrogate pair. */
function hasNoCharacter(json: string): boolean {
  return NO_CHARACTER.test(json.replaceAll(SURROGATE_PAIR, ""));
}
