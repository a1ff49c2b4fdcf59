/** The types of PostgreSQL for the fields of a source. */
import type { Field, FieldType } from "../../../model/record/mod.ts";
import type { ColumnValues } from "../../../databases/sql/dialect.ts";
import type { Query } from "../connection/database.ts";
import { builtInType } from "../read/fields.ts";
import { notationOf } from "./money.ts";
import { isSkippedIn } from "./skipped_times.ts";
import { fitComposite, specialFitOf } from "./special_fits.ts";
import type { Attribute, PostgresColumn } from "./table.ts";

const MAX_TIME_DIGITS = 6;
const MAX_PRECISION = 1_000;

/** The native type of a field if this database has it. */
export async function typesOf(query: Query, fields: readonly Field[]): Promise<string[]> {
  const natives = fields.map(({ native }) => native?.dialect === "postgres" ? native.name : null);
  const existing = natives.every((name) => name === null) ? [] : await query<{ name: string }>(
    "select name from json_array_elements_text($1) name where to_regtype(name) is not null",
    [JSON.stringify(natives)],
  );
  return fields.map(({ type }, i) =>
    existing.find(({ name }) => name === natives[i])?.name ?? typeOf(type)
  );
}

/** As `format_type` writes it. */
export function typeOf(type: FieldType): string {
  switch (type.kind) {
    case "integer": {
      const bits = type.isSigned ? type.bits : 2 * type.bits;
      return bits <= 16 ? "smallint" : { 32: "integer", 64: "bigint" }[bits] ?? "numeric(20,0)";
    }
    case "decimal": {
      const { precision = Infinity, scale = 0 } = type;
      return precision > MAX_PRECISION ? "numeric" : `numeric(${precision},${scale})`;
    }
    case "float":
      return type.bits === 32 ? "real" : "double precision";
    case "string":
      return "text";
    case "bytes":
      return "bytea";
    case "boolean":
    case "date":
    case "uuid":
      return type.kind;
    case "time":
      return type.precision > MAX_TIME_DIGITS ? "text" : "time without time zone";
    case "timestamp":
      if (type.precision > MAX_TIME_DIGITS) return "text";
      return `timestamp ${type.hasZone ? "with" : "without"} time zone`;
    case "list":
      return ["json", "list", "object", "bytes"].includes(type.items.kind)
        ? "jsonb"
        : `${typeOf(type.items)}[]`;
    case "json":
    case "object":
      return "jsonb";
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

export function valuesOf(column: PostgresColumn): ColumnValues {
  const { baseType, modifier, isArray, hasEmptyString } = column;
  const item = itemTypeOf(column);
  const hasDate = item?.kind === "date" || item?.kind === "timestamp" ||
    /^(date|ts|tstz)(multi)?range$/.test(baseType);
  const hasZone = /^(timestamptz|timetz|tstz(multi)?range)$/.test(baseType);
  const hasLength = /^(varchar|bpchar)$/.test(baseType) && modifier >= 0 && !isArray;
  return {
    type: item && isArray ? { kind: "list", items: item } : item,
    // Such as an enum, whose labels can look like numbers.
    holds: item === undefined && !isArray && !column.isComposite ? "text" : undefined,
    hasOtherZone: !column.isInUtc,
    serverZone: hasZone && column.serverZone !== "" ? column.serverZone : undefined,
    ignoresCase: baseType === "citext",
    isSpecial: /^(money|timetz|interval|char|name)$/.test(baseType),
    maxChars: hasLength ? modifier - 4 : undefined,
    fit: column.attributes && !isArray
      ? fitComposite(column.attributes.map((it) => [it.name, itemTypeOf(it)]))
      : specialFitOf(column),
    isSkipped: baseType === "timestamptz" && column.sessionZone !== "UTC"
      ? (json) => isSkippedIn(column.sessionZone, json)
      : undefined,
    // `char` ignores spaces at the end.
    rounds: item?.kind !== "integer" && baseType !== "bpchar",
    hasEmptyString,
    hasBounds: isArray,
    readsSeconds: baseType === "interval",
    dateOrder: !hasDate ? undefined : column.isDayFirst ? "day first" : "month first",
  };
}

function itemTypeOf(
  { baseId, baseType, modifier, moneySample }: Attribute & { readonly moneySample?: string | null },
): FieldType | undefined {
  switch (baseType) {
    case "varchar":
    case "bpchar":
      return { kind: "string" };
    case "money":
      return { kind: "decimal", precision: 19, scale: notationOf(moneySample ?? "0.00").scale };
    case "timetz":
      return { kind: "time", precision: modifier < 0 ? MAX_TIME_DIGITS : modifier };
    case "interval":
      return { kind: "time", precision: Math.min(modifier & 0xffff, MAX_TIME_DIGITS) };
    case "numeric": {
      // A negative scale rounds to tens or hundreds.
      const scale = (modifier - 4 & 0x7ff ^ 0x400) - 0x400;
      return modifier < 0
        ? { kind: "decimal" }
        : { kind: "decimal", precision: modifier - 4 >> 16, scale };
    }
    default:
      return builtInType(baseId, modifier);
  }
}

export function rounds({ type: name, baseType }: PostgresColumn, field: Field): boolean {
  const type = field.type.kind === "list" ? field.type.items : field.type;
  const [first, second] = /\((\d+)(?:,(-?\d+))?\)/.exec(name)?.slice(1).map(Number) ?? [];
  const scale = baseType === "numeric" && first !== undefined ? second ?? 0 : Infinity;
  switch (type.kind) {
    case "decimal":
      return /^float/.test(baseType) || scale < (type.scale ?? Infinity);
    case "float":
      return (baseType === "float4" && type.bits === 64) || scale < Infinity;
    case "integer":
      return baseType === "float4" ? type.bits > 16 : baseType === "float8" && type.bits > 32;
    case "time":
    case "timestamp":
      return baseType === "date" ||
        (/^time/.test(baseType) && (first ?? MAX_TIME_DIGITS) < type.precision);
    default:
      return false;
  }
}
