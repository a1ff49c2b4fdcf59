/** The types of PostgreSQL for the fields of a source. */
import type { Field, FieldType } from "../../model/record/mod.ts";
import type { Query } from "./database.ts";
import type { PostgresColumn } from "./table.ts";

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
function typeOf(type: FieldType): string {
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
