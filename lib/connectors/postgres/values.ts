/** PostgreSQL converts JSON to the types of columns itself. These values need help, or a refusal. */
import { Buffer } from "node:buffer";
import { type FieldType, InvalidJsonError, itemsOf, membersOf } from "../../model/record/mod.ts";
import { toInteger } from "../../steps/database/sql/numbers.ts";
import { invalidValue, parseString, type Row, type Run } from "../../steps/database/sql/rows.ts";
import type { PostgresColumn } from "./table.ts";

/** Returns the JSON text that PostgreSQL gets for a value. */
type Convert = (json: string, field: string) => string;

const RELATIVE_TIME = /\b(now|today|tomorrow|yesterday)\b/i;
/** Such as a postal code or a phone number. */
const CODE = /^"\s*(\+|0\d)/;

/** The rows as a JSON list. With `isGuessed`, the types of the columns may come from first values. */
export function encodeRows({ columns, rows }: Run<PostgresColumn>, isGuessed: boolean): string {
  const converters = columns.flatMap((column) => {
    const convert = column.isGenerated || column.isLiteral
      ? undefined
      : converterFor(column.baseType, isGuessed);
    if (convert === undefined) return [];
    return [{ field: column.name, convert: column.isArray ? eachItem(convert) : convert }];
  });
  const exact = columns.filter(({ isLiteral }) => isLiteral);
  const binary = columns.filter(({ baseType, isArray }) => baseType === "bytea" && !isArray);
  const encode = ({ object, literals, shape }: Row) => {
    let changes: Map<string, string> | undefined;
    for (const { name } of binary) {
      const [type, value] = [shape?.fields.find((it) => it.name === name)?.type, object.get(name)];
      if (type?.kind !== "bytes" || type.encoding !== "base64" || value?.[0] !== '"') continue;
      const hex = Buffer.from(parseString(value, name), "base64").toString("hex");
      (changes ??= new Map()).set(name, `"\\\\x${hex}"`);
    }
    for (const { name } of exact) {
      (changes ??= new Map()).set(name, JSON.stringify(literals?.get(name)?.literal));
    }
    for (const { field, convert } of converters) {
      const value = object.get(field) ?? "null";
      const converted = convertValid(convert, value, field);
      if (converted !== value) (changes ??= new Map()).set(field, converted);
    }
    if (changes === undefined) return object.toString();
    const fields = columns.map(({ name }) =>
      `${JSON.stringify(name)}:${changes.get(name) ?? object.get(name)}`
    );
    return `{${fields.join(",")}}`;
  };
  return `[${rows.map(encode).join(",")}]`;
}

const AS_LITERAL = new WeakMap<PostgresColumn, PostgresColumn>();

/** Marks the columns for which the row has a literal of their kind of type. */
export function withLiterals(
  columns: readonly PostgresColumn[],
  { literals }: Row,
): readonly PostgresColumn[] {
  return literals === undefined ? columns : columns.map((column) => {
    const { type, native } = literals.get(column.name) ?? {};
    // JSON has the same notation in every database.
    const isOwn = native?.dialect === "postgres" || type?.kind === "json";
    if (type === undefined || !isOwn || !isLike(column, type)) {
      return column;
    }
    if (!AS_LITERAL.has(column)) AS_LITERAL.set(column, { ...column, isLiteral: true });
    return AS_LITERAL.get(column) as PostgresColumn;
  });
}

function isLike({ isArray, isComposite, baseType }: PostgresColumn, type: FieldType): boolean {
  if (isArray !== (type.kind === "list")) return false;
  const { kind } = type.kind === "list" ? type.items : type;
  return kind === "object" ? isComposite : (kind === "json") === /^jsonb?$/.test(baseType);
}

function convertValid(convert: Convert, json: string, field: string): string {
  try {
    return convert(json, field);
  } catch (error) {
    if (!(error instanceof InvalidJsonError || error instanceof SyntaxError)) throw error;
    throw invalidValue(field, json, "is not valid JSON");
  }
}

function converterFor(type: string, isGuessed: boolean): Convert | undefined {
  if (/^int[248]$/.test(type)) return toPlainInteger;
  if (/^(date|time(stamp)?(tz)?)$/.test(type)) return refuseRelativeTime;
  if (type === "numeric" && isGuessed) return refuseCode;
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
  return toInteger(json[0] === '"' ? json.slice(1, -1) : json)?.toString() ?? json;
}

function refuseRelativeTime(json: string, field: string): string {
  if (!RELATIVE_TIME.test(json)) return json;
  throw invalidValue(field, json, "is not a fixed time; send one, or make the column `text`");
}

function refuseCode(json: string, field: string): string {
  if (!CODE.test(json)) return json;
  throw invalidValue(
    field,
    json,
    "would lose its first character as a number; make the column `text`",
  );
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
