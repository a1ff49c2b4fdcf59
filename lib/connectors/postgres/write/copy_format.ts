/** Rows as lines of `COPY`, where it gives their columns the same values as the ordinary statement. */
import { Buffer } from "node:buffer";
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
  /** In the values of the layout; -1 without one. */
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
  readonly layout: Layout | undefined;
  readonly columns: readonly ColumnPlan[];
  /** For `CopyBuffer.addObject`. Set if the fields are the columns, in their order. */
  readonly nameBytes: readonly number[] | undefined;
  readonly places: Uint32Array;
};

/** One for all statements: V8 lets 64 MB of unused buffers gather. */
const BUFFER = new CopyBuffer();
const QUOTE = 0x22;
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
    if (plan?.cells !== cells || plan.layout !== layout) plan = planFor(columns, cells, layout);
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

/** Most rows are added whole, and only the values with a check are cut out of them. */
function addLine(buffer: CopyBuffer, object: JsonObject, plan: Plan): boolean {
  const { columns, nameBytes, places } = plan;
  const text = object.knownText ?? "";
  const size = nameBytes && text !== "" ? buffer.addObject(text, nameBytes, places) : 0;
  const hasPlaces = size > 0 && size === text.length;
  let changes: string[] | undefined;
  for (let i = 0; i < columns.length; i++) {
    const column = columns[i] as ColumnPlan;
    const { ofString, ofOther, pattern } = column;
    if (ofString === undefined && pattern === undefined) continue;
    const given = hasPlaces
      ? text.slice(places[2 * i], places[2 * i + 1])
      : valueOf(object, column);
    const convert = given.charCodeAt(0) === QUOTE ? ofString : ofOther;
    const json = convert === undefined ? given : convertValid(convert, given, column.name);
    if (pattern?.test(json) === false && json !== "null") return false;
    if (json !== given) (changes ??= [])[i] = json;
  }
  if (size > 0 && changes === undefined) return true;
  buffer.clearLine();
  for (let i = 0; i < columns.length; i++) {
    const column = columns[i] as ColumnPlan;
    if (!addValue(buffer, changes?.[i] ?? valueOf(object, column), column)) return false;
  }
  return true;
}

function valueOf(object: JsonObject, { name, index }: ColumnPlan): string {
  return (index < 0 ? object.get(name) : object.values[index]) ?? "null";
}

function planFor(
  given: readonly PostgresColumn[],
  cells: RowCells<PostgresColumn>,
  layout: Layout | undefined,
): Plan {
  const columns = given.map((column) => planColumn(column, cells, layout));
  const isInOrder = layout?.names.length === columns.length &&
    columns.every(({ index, takesJson }, i) => index === i && !takesJson);
  const nameBytes = isInOrder ? layout.prefixes.map((it) => Buffer.byteLength(it)) : undefined;
  return { cells, layout, columns, nameBytes, places: new Uint32Array(2 * columns.length) };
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
