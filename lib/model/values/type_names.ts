/** The names of types, in options and messages. */
import type { FieldType } from "../record/mod.ts";

/** By the name of a field, or its path such as `address.zip`. */
export type DeclaredTypes = ReadonlyMap<string, FieldType>;

const NAMED: ReadonlyMap<string, FieldType> = new Map<string, FieldType>([
  ...(["boolean", "string", "date", "uuid", "json"] as const).map((kind) =>
    [kind, { kind }] as const
  ),
  ["int32", { kind: "integer", bits: 32, isSigned: true }],
  ["int64", { kind: "integer", bits: 64, isSigned: true }],
  ["uint64", { kind: "integer", bits: 64, isSigned: false }],
  ["float", { kind: "float", bits: 32 }],
  ["double", { kind: "float", bits: 64 }],
  ["bytes", { kind: "bytes", encoding: "base64" }],
]);

export const MAX_DECIMAL_DIGITS = 76;

export const TYPE_NAMES: string = `${[...NAMED.keys()].join(", ")}, decimal(18,2), time, ` +
  "timestamp, timestamp(9), local_timestamp, or a list such as string[]";

export function parseType(text: string): FieldType | undefined {
  if (text.endsWith("[]")) {
    const items = parseType(text.slice(0, -2));
    return items && { kind: "list", items };
  }
  const [, digits, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(text)?.map(Number) ?? [];
  if (digits !== undefined && scale !== undefined) {
    const isValid = digits > 0 && digits <= MAX_DECIMAL_DIGITS && scale <= digits;
    return isValid ? { kind: "decimal", precision: digits, scale } : undefined;
  }
  const [, name, given = 6] = /^(time|timestamp|local_timestamp)(?:\((\d)\))?$/.exec(text) ?? [];
  if (name === undefined) return NAMED.get(text);
  const precision = Number(given);
  return name === "time"
    ? { kind: "time", precision }
    : { kind: "timestamp", hasZone: name === "timestamp", precision };
}

/** As `parseType` reads it, if it can. */
export function typeName(type: FieldType): string {
  switch (type.kind) {
    case "integer":
      return `${type.isSigned ? "" : "u"}int${type.bits}`;
    case "decimal":
      return type.precision === undefined
        ? "decimal"
        : `decimal(${type.precision},${type.scale ?? 0})`;
    case "float":
      return type.bits === 32 ? "float" : "double";
    case "time":
      return `time(${type.precision})`;
    case "timestamp":
      return `${type.hasZone ? "" : "local_"}timestamp(${type.precision})`;
    case "list":
      return `${typeName(type.items)}[]`;
    default:
      return type.kind;
  }
}

/** Leaves out the usual precision of times. */
export function shortTypeName(type: FieldType): string {
  return typeName(type).replace(/(?<=time|stamp)\(6\)/, "");
}
