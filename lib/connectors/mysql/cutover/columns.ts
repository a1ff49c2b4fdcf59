/** A column of `show create table`, in the terms of the target. */
import { Buffer } from "node:buffer";
import type { Column, Constraint, Gap, Sql } from "../../../steps/capabilities/cutover/schema.ts";
import { quoteName, quoteText } from "../../../databases/cutover/plan/sql.ts";
import { hasCollation, type MysqlType, parseType } from "../columns/types.ts";
import { nowFor, translate } from "./expressions.ts";
import { after, inside, namesIn, splitList, textOf, type Token, wordOf } from "./tokens.ts";

/** What the parts of one table share. */
export type Reading = {
  readonly name: string;
  readonly columns: ReadonlyMap<string, MysqlType>;
  /** Whether the source delivers the zero dates of a column as null. */
  readonly nullsZeroDates: (column: string) => boolean;
  readonly leaveOut: (part: TablePart, reason: string) => undefined;
};

export type TablePart = Omit<Gap, "reason">;

const INTEGER_BITS: Readonly<Record<string, number>> = {
  tinyint: 8,
  smallint: 16,
  mediumint: 24,
  int: 32,
  bigint: 64,
};
const ZERO_DATE = /^0000-|^\d{4}-00-|^\d{4}-\d\d-00/;
/** What can follow a default. */
const ATTRIBUTES =
  /^(on|comment|check|invisible|auto_increment|column_format|storage|srid|with|without)$/;

/** `tokens`: its definition without the name. */
export function typeOf(tokens: readonly Token[]): MysqlType {
  const [base, size] = tokens;
  // In MariaDB, `json` is text with this check.
  if (base?.text === "longtext" && wordOf(checkOf(tokens)?.[0]) === "json_valid") {
    return parseType("json");
  }
  const items = splitList(inside(size)).map(([first, second]) => second ?? first);
  const list = size?.kind === "group"
    ? `(${items.map((it) => it?.kind === "number" ? it.text : "").join()})`
    : "";
  const type = parseType(`${base?.text}${list}${after(tokens, "unsigned") > 0 ? " unsigned" : ""}`);
  return { ...type, labels: items.flatMap((it) => it?.kind === "string" ? it.text : []) };
}

function checkOf(tokens: readonly Token[]): readonly Token[] | undefined {
  const at = after(tokens, "check");
  return at === 0 ? undefined : inside(tokens[at]);
}

export function toColumn(name: string, tokens: readonly Token[], reading: Reading): Column {
  const type = reading.columns.get(name) as MysqlType;
  const start = after(tokens, "default");
  const end = tokens.findIndex((it, i) => i > start && ATTRIBUTES.test(wordOf(it)));
  const value = start === 0 ? [] : tokens.slice(start, end < 0 ? undefined : end);
  const isDate = ["date", "datetime", "timestamp"].includes(type.family);
  const isZero = isDate && value.length === 1 && ZERO_DATE.test(value[0]?.text ?? "");
  const isRequired = after(tokens, "not", "null") > 0;
  const isNotNull = isRequired && !isZero && !(isDate && reading.nullsZeroDates(name));
  if (isZero) {
    reading.leaveOut(
      partOfType("defaults", `zero default ${isRequired ? "and not null" : ""}`.trim(), name),
      "the target has no such date, so the default is null",
    );
  } else if (isRequired && !isNotNull) {
    reading.leaveOut(
      partOfType("constraints", "not null", name),
      "the source delivers zero dates as null",
    );
  }
  const as = after(tokens, "generated", "always", "as");
  const generated = as === 0
    ? undefined
    : translateOrName(inside(tokens[as]), partOf("expressions", "expression", name), reading, type);
  const hasLength = /^(var)?char$/.test(type.base) && (type.size ?? 0) > 0;
  // An enum that is required has its first label as the default.
  const implicit = type.family === "enum" && isRequired && as === 0
    ? [{ kind: "string", text: type.labels[0] ?? "" } as const]
    : [];
  return {
    name,
    type: hasLength
      ? translated(`character varying(${type.size})`)
      : generated && translated(typeInTarget(type)),
    plainType: typeInTarget(type),
    trait: traitOf(type, tokens),
    isInvisible: after(tokens, "invisible") > 0,
    isNotNull,
    generated,
    default: isZero ? undefined : defaultOf(name, start === 0 ? implicit : value, type, reading),
    hasImplicitDefault: start === 0,
    onUpdate: after(tokens, "on", "update") > 0 ? nowFor(type) : undefined,
  };
}

function traitOf(
  { type, family, isUnsignedFlag }: MysqlType,
  [base]: readonly Token[],
): Column["trait"] {
  if (type === "tinyint(1)" || isUnsignedFlag) return "flag";
  if (family === "json" && base?.text === "longtext") return "json text";
  return family === "datetime" ? "local time" : undefined;
}

function partOf(topic: Gap["topic"], what: string, column: string): TablePart {
  return { topic, what: `${what} of column ${column}`, columns: [column] };
}

function partOfType(topic: Gap["topic"], what: string, column: string): TablePart {
  return { ...partOf(topic, what, column), isOfType: true };
}

/** The columns that an expression or a list uses, as the table writes their names. */
export function columnsIn(tokens: readonly Token[], { columns }: Reading): string[] {
  const used = new Set(namesIn(tokens).map((it) => it.toLowerCase()));
  return [...columns.keys()].filter((it) => used.has(it.toLowerCase()));
}

function defaultOf(
  name: string,
  value: readonly Token[],
  type: MysqlType,
  reading: Reading,
): Sql | undefined {
  const [first, second] = value;
  if (first === undefined || (wordOf(first) === "null" && value.length === 1)) return undefined;
  const part = partOf("defaults", "default", name);
  const isHex = first.kind === "number" && /^0x/i.test(first.text);
  const hex = isHex ? first.text.slice(2) : wordOf(first) === "x" ? second?.text : undefined;
  if (wordOf(first) === "b") return translated(BigInt(`0b0${second?.text}`).toString());
  const literal = first.kind === "string" && value.length === 1 ? first.text : undefined;
  if (type.family === "bytes" && (hex ?? literal) !== undefined) {
    if (hex === undefined && /[?\ufffd]/.test(literal ?? "")) {
      return reading.leaveOut(part, "the catalog does not show its bytes");
    }
    return translated(`decode('${hex ?? Buffer.from(literal ?? "").toString("hex")}', 'hex')`);
  }
  // MySQL shows a string with an emoji in hex.
  if (hex !== undefined && hasCollation(type)) {
    return translated(quoteText(Buffer.from(hex, "hex").toString()));
  }
  if (literal !== undefined && type.family === "timestamp") {
    return translated(quoteText(`${literal}+00`));
  }
  const expression = value.length === 1 && first.kind === "group" ? first.tokens : value;
  return translateOrName(expression, part, reading, type);
}

export function translateOrName(
  tokens: readonly Token[],
  part: TablePart,
  { columns, leaveOut }: Reading,
  result?: MysqlType,
): Sql | undefined {
  return translate(tokens, { columns, ...result && { result } }) ??
    leaveOut(part, `${textOf(tokens)} is not translated`);
}

/** What the type of the column in the target does not enforce. */
export function checksOf(name: string, tokens: readonly Token[], reading: Reading): Constraint[] {
  const type = reading.columns.get(name) as MysqlType;
  const own = type.family === "json" ? undefined : checkOf(tokens);
  const condition = conditionOf(name, type, reading);
  const check = {
    kind: "check",
    name: `${reading.name}_${name}_check`,
    isValidated: true,
  } as const;
  const body = own && translateOrName(own, partOf("constraints", "check", name), reading);
  return [
    ...condition === undefined
      ? []
      : [{ ...check, body: translated(condition, [name]), isOfType: true }],
    ...body === undefined ? [] : [{ ...check, body }],
  ];
}

function conditionOf(name: string, type: MysqlType, { leaveOut }: Reading): string | undefined {
  const { family, base, size, isUnsigned, labels } = type;
  const column = quoteName(name);
  if (family === "enum" || family === "set") {
    if (labels.some((it) => /[?\0\ufffd]/.test(it))) {
      return leaveOut(
        partOfType("constraints", "labels", name),
        "one has a ?, which can stand for another character",
      );
    }
    const list = labels.map(quoteText).join(", ");
    return family === "enum"
      ? `${column} IN (${list})`
      : `string_to_array(${column}, ',') <@ ARRAY[${list}]`;
  }
  if (/^(var)?binary$/.test(base)) return `octet_length(${column}) <= ${size}`;
  const bits = family === "bit" ? size ?? 1 : INTEGER_BITS[base];
  if (bits === undefined) return isUnsigned ? `${column} >= 0` : undefined;
  if (isUnsigned || family === "bit") return `${column} BETWEEN 0 AND ${2n ** BigInt(bits) - 1n}`;
  const half = 2 ** (bits - 1);
  return bits === 8 || bits === 24 ? `${column} BETWEEN ${-half} AND ${half - 1}` : undefined;
}

/** The type that the sink gives a column without a conversion. */
function typeInTarget({ family, base, size, scale = 0, isUnsigned }: MysqlType): string {
  switch (family) {
    case "integer":
    case "bit":
    case "year": {
      const bits = (INTEGER_BITS[base] ?? size ?? 15) + (isUnsigned || family === "bit" ? 1 : 0);
      return bits <= 16
        ? "smallint"
        : bits <= 32
        ? "integer"
        : bits <= 64
        ? "bigint"
        : "numeric(20,0)";
    }
    case "decimal":
      return `numeric(${size},${scale})`;
    case "float":
      return "real";
    case "double":
      return "double precision";
    case "date":
    case "time":
      return family;
    case "datetime":
      return "timestamp";
    case "timestamp":
      return "timestamptz";
    case "bytes":
      return "bytea";
    case "json":
      return "jsonb";
    case "string":
    case "enum":
    case "set":
    case "fixed":
      return "text";
    default: {
      const rest: never = family;
      return rest;
    }
  }
}

export function translated(text: string, columns: readonly string[] = []): Sql {
  return { text, columns, needs: [], isTranslated: true };
}
