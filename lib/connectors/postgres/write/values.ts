/** PostgreSQL converts JSON to the types of columns itself. These values need help, or a refusal. */
import { type FieldType, InvalidJsonError, itemsOf, membersOf } from "../../../model/record/mod.ts";
import { bytesText, parseBytes, parseInteger } from "../../../model/values/mod.ts";
import { hasOddString } from "../../../databases/sql/write/cells.ts";
import type { Cell, RowCells } from "../../../databases/sql/dialect.ts";
import { invalidValue, parseString, type Row, type Run } from "../../../databases/sql/rows.ts";
import { moneyConverterFor } from "./money.ts";
import type { PostgresColumn } from "./table.ts";

/** Returns the JSON text that PostgreSQL gets for a value. */
export type Convert = (json: string, field: string) => string;

const RELATIVE_TIME = /\b(now|today|tomorrow|yesterday)\b/i;

/** What is done for one column of a row. */
type Step = { readonly index: number; readonly name: string; readonly convert: Convert };
type Plan = {
  readonly cells: RowCells<PostgresColumn>;
  /** Of the field for each column. */
  readonly names: readonly string[];
  readonly isRenamed: boolean;
  readonly steps: readonly Step[];
  /** Those that a row without odd strings needs. */
  readonly usualSteps: readonly Step[];
};

/** The rows as a JSON list. */
export function encodeRows(
  { columns, rows }: Run<PostgresColumn>,
  cellsOf: (row: Row) => RowCells<PostgresColumn>,
): string {
  let plan: Plan | undefined;
  const encode = (row: Row) => {
    const cells = cellsOf(row);
    if (plan?.cells !== cells) plan = planFor(columns, cells);
    const { object } = row;
    const isUsual = plan.usualSteps.length < plan.steps.length && !hasOddString(object.toString());
    let changes: string[] | undefined = plan.isRenamed ? [] : undefined;
    for (const { index, name, convert } of isUsual ? plan.usualSteps : plan.steps) {
      const value = object.get(name) ?? "null";
      const converted = convertValid(convert, value, name);
      if (converted !== value) (changes ??= [])[index] = converted;
    }
    if (changes === undefined) return object.toString();
    const fields = plan.names.map((name, i) =>
      `${JSON.stringify(columns[i]?.name)}:${changes[i] ?? object.get(name) ?? "null"}`
    );
    return `{${fields.join(",")}}`;
  };
  return `[${rows.map(encode).join(",")}]`;
}

function planFor(columns: readonly PostgresColumn[], cells: RowCells<PostgresColumn>): Plan {
  // A column for a literal is a copy.
  const byName = new Map(Array.from(cells, ([{ name }, cell]) => [name, cell]));
  const names = columns.map(({ name }) => byName.get(name)?.name ?? name);
  const stepsFor = (isUsual: boolean) =>
    columns.flatMap((column, index) => {
      const cell = byName.get(column.name);
      const check = isUsual && cell?.isForOddStrings ? undefined : cell?.check;
      const convert = cell && converterFor(column, { ...cell, check });
      return cell && convert ? [{ index, name: cell.name, convert }] : [];
    });
  const isRenamed = names.some((name, i) => name !== columns[i]?.name);
  return { cells, names, isRenamed, steps: stepsFor(false), usualSteps: stepsFor(true) };
}

export function converterFor(column: PostgresColumn, cell: Cell): Convert | undefined {
  const { field, check } = cell;
  if (cell.isJsonText) return check;
  if (column.isLiteral) return () => JSON.stringify(field?.literal);
  if (column.isGenerated) return undefined;
  const ofItem = column.moneySample
    ? moneyConverterFor(column.moneySample, field)
    : itemConverterFor(column.baseType, field?.type);
  const convert = ofItem && column.isArray ? eachItem(ofItem) : ofItem;
  return check && convert ? (json, name) => convert(check(json), name) : check ?? convert;
}

const AS_LITERAL = new WeakMap<PostgresColumn, PostgresColumn>();

/** Marks the columns for which the row has a literal of their kind of type, or the text of a JSON value. */
export function withLiterals(
  columns: readonly PostgresColumn[],
  { literals }: Row,
  cells: RowCells<PostgresColumn>,
): readonly PostgresColumn[] {
  return columns.map((column) => {
    const { name = column.name, isJsonText } = cells.get(column) ?? {};
    const { type, native } = literals?.get(name) ?? {};
    // JSON has the same notation in every database.
    const isOwn = native?.dialect === "postgres" || type?.kind === "json";
    if (!isJsonText && (type === undefined || !isOwn || !isLike(column, type))) return column;
    if (!AS_LITERAL.has(column)) AS_LITERAL.set(column, { ...column, isLiteral: true });
    return AS_LITERAL.get(column) as PostgresColumn;
  });
}

function isLike({ isArray, isComposite, baseType }: PostgresColumn, type: FieldType): boolean {
  if (isArray !== (type.kind === "list")) return false;
  const { kind } = type.kind === "list" ? type.items : type;
  return kind === "object" ? isComposite : (kind === "json") === /^jsonb?$/.test(baseType);
}

export function convertValid(convert: Convert, json: string, field: string): string {
  try {
    return convert(json, field);
  } catch (error) {
    if (!(error instanceof InvalidJsonError || error instanceof SyntaxError)) throw error;
    throw invalidValue(field, json, "is not valid JSON");
  }
}

function itemConverterFor(type: string, given: FieldType | undefined): Convert | undefined {
  if (/^int[248]$/.test(type)) return toPlainInteger;
  if (/^(date|time(stamp)?(tz)?)$/.test(type)) return refuseRelativeTime;
  const item = given?.kind === "list" ? given.items : given;
  if (type === "bytea" && item?.kind === "bytes" && item.encoding === "base64") return toHex;
  return type === "hstore" ? toHstore : undefined;
}

/** PostgreSQL refuses arrays of more dimensions. */
const MAX_DIMENSIONS = 6;

function eachItem(convert: Convert, depth = 0): Convert {
  return (json, field) => {
    const items = depth < MAX_DIMENSIONS ? itemsOf(json) : undefined;
    if (items === undefined) return convert(json, field);
    const inner = eachItem(convert, depth + 1);
    return `[${items.map(({ text }) => inner(text, field)).join(",")}]`;
  };
}

function toPlainInteger(json: string): string {
  if (!/[.eE]/.test(json)) return json;
  return parseInteger(json[0] === '"' ? json.slice(1, -1) : json, 64, true)?.toString() ?? json;
}

function refuseRelativeTime(json: string, field: string): string {
  if (!RELATIVE_TIME.test(json)) return json;
  throw invalidValue(field, json, "is not a fixed time; send one, or make the column `text`");
}

function toHex(json: string, field: string): string {
  if (json[0] !== '"') return json;
  const bytes = parseBytes(parseString(json, field));
  if (bytes === undefined) throw invalidValue(field, json, "is not base64");
  return bytesText(bytes, "hex");
}

function toHstore(json: string, field: string): string {
  const quote = (text: string) => `"${text.replaceAll(/["\\]/g, "\\$&")}"`;
  const pairs = membersOf(json)?.map(({ key, text, valueAt }) => {
    const value = text.slice(valueAt);
    if (value === "null") return `${quote(key)}=>NULL`;
    return `${quote(key)}=>${quote(value[0] === '"' ? parseString(value, field) : value)}`;
  });
  return pairs === undefined ? json : JSON.stringify(pairs.join(","));
}
