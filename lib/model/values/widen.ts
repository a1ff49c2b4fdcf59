import type { Field, FieldType } from "../record/mod.ts";
import type { TypeOf } from "./notation.ts";

type NumberType = TypeOf<"integer" | "decimal" | "float">;

const ANY_NUMBER: NumberType = { kind: "decimal" };
/** Every decimal with so many digits survives as a double. */
const DOUBLE_DIGITS = 15;

/**
 * The narrowest type that has every value of both; `a` itself if that does. Undefined if they are of different
 * kinds, such as a number and a string.
 */
export function widen(a: FieldType, b: FieldType): FieldType | undefined {
  const wide = a === b ? a : combine(a, b);
  return wide !== undefined && isSameType(wide, a) ? a : wide;
}

export function isSameType(a: FieldType, b: FieldType): boolean {
  if (a === b) return true;
  if (a.kind === "list") return b.kind === "list" && isSameType(a.items, b.items);
  if (a.kind === "object") {
    return b.kind === "object" && a.fields.length === b.fields.length &&
      a.fields.every(({ name, type }, i) =>
        name === b.fields[i]?.name && isSameType(type, b.fields[i].type)
      );
  }
  const first: Readonly<Record<string, unknown>> = a;
  const second: Readonly<Record<string, unknown>> = b;
  return Object.keys({ ...a, ...b }).every((key) => first[key] === second[key]);
}

function combine(a: FieldType, b: FieldType): FieldType | undefined {
  if (a.kind === "json") return a;
  switch (a.kind) {
    case "integer":
    case "decimal":
    case "float":
      return isNumber(b) ? combineNumbers(a, b) : undefined;
    case "date":
      return b.kind === "date" || b.kind === "timestamp" ? b : undefined;
    case "time":
      return b.kind === "time" ? finer(a, b) : undefined;
    case "timestamp":
      if (b.kind === "date") return a;
      return b.kind === "timestamp" && b.hasZone === a.hasZone ? finer(a, b) : undefined;
    case "string":
    case "uuid":
      return b.kind === a.kind || b.kind === "uuid" ? a : b.kind === "string" ? b : undefined;
    case "bytes":
    case "boolean":
      return b.kind === a.kind ? a : undefined;
    case "list": {
      const items = b.kind === "list" ? widen(a.items, b.items) : undefined;
      return items && { kind: "list", items };
    }
    case "object":
      return b.kind === "object" ? combineFields(a.fields, b.fields) : undefined;
  }
}

function finer<Type extends { readonly precision: number }>(a: Type, b: Type): Type {
  return b.precision > a.precision ? b : a;
}

function isNumber(type: FieldType): type is NumberType {
  return type.kind === "integer" || type.kind === "decimal" || type.kind === "float";
}

function combineNumbers(a: NumberType, b: NumberType): NumberType {
  if (a.kind === "float" || b.kind === "float") {
    if (a.kind === "float" && b.kind === "float") return b.bits > a.bits ? b : a;
    const [float, other] = a.kind === "float" ? [a, b] : [b, a];
    if (other.kind === "integer" && other.bits <= 16) return float;
    const { whole, scale } = digitsOf(other);
    return whole + scale <= DOUBLE_DIGITS ? { kind: "float", bits: 64 } : ANY_NUMBER;
  }
  if (a.kind === "integer" && b.kind === "integer") {
    const isSigned = a.isSigned || b.isSigned;
    const bits = Math.max(...[a, b].map((it) => it.isSigned === isSigned ? it.bits : 2 * it.bits));
    if (bits <= 64) return { kind: "integer", bits: bits as 64, isSigned };
  }
  const scale = Math.max(digitsOf(a).scale, digitsOf(b).scale);
  const precision = Math.max(digitsOf(a).whole, digitsOf(b).whole) + scale;
  return precision === Infinity ? ANY_NUMBER : { kind: "decimal", precision, scale };
}

/** Before the point, and after it. */
function digitsOf(type: NumberType): { readonly whole: number; readonly scale: number } {
  if (type.kind === "integer") {
    return { whole: `${2n ** BigInt(type.isSigned ? type.bits - 1 : type.bits)}`.length, scale: 0 };
  }
  if (type.kind === "float" || type.precision === undefined) return { whole: Infinity, scale: 0 };
  return { whole: type.precision - (type.scale ?? 0), scale: type.scale ?? 0 };
}

function combineFields(a: readonly Field[], b: readonly Field[]): FieldType | undefined {
  const fields = new Map(a.map((field) => [field.name, field]));
  for (const field of b) {
    const type = widen(fields.get(field.name)?.type ?? field.type, field.type);
    if (type === undefined) return undefined;
    fields.set(field.name, { name: field.name, type, isNullable: true });
  }
  return { kind: "object", fields: [...fields.values()] };
}
