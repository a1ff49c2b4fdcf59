/** Gives expressions the fields that a shape types as floats as doubles. Other numbers are decimals. */
import { Decimal, Double } from "../expressions/mod.ts";
import { cachedByShape, type Field, type FieldType, type Shape } from "./shape.ts";

/** The floats of a value: itself, or those of its fields. A list has those of its items. */
type Floats = true | ReadonlyMap<string, Floats>;

const NOT_FINITE: readonly unknown[] = ["NaN", "Infinity", "-Infinity"];

const floatsOfShape = cachedByShape(({ fields }) => floatsOfFields(fields));

function floatsOfFields(fields: readonly Field[]): Floats | undefined {
  const floats = new Map<string, Floats>();
  for (const { name, type } of fields) {
    const inner = floatsOfType(type);
    if (inner !== undefined) floats.set(name, inner);
  }
  return floats.size === 0 ? undefined : floats;
}

function floatsOfType(type: FieldType): Floats | undefined {
  if (type.kind === "list") return floatsOfType(type.items);
  if (type.kind === "object") return floatsOfFields(type.fields);
  return type.kind === "float" || undefined;
}

function floatsAt(shape: Shape, path: readonly string[]): Floats | undefined {
  let floats = floatsOfShape(shape);
  for (const name of path) {
    if (floats === undefined || floats === true) return undefined;
    floats = floats.get(name);
  }
  return floats;
}

/** Whether the value at `path` is a float, or has one. */
export function hasFloatsAt(shape: Shape, path: readonly string[]): boolean {
  return floatsAt(shape, path) !== undefined;
}

/** Returns the parsed value at `path` with doubles for its floats. `value` stays as it is. */
export function withDoubles(
  value: unknown,
  shape: Shape | undefined,
  path: readonly string[],
): unknown {
  const floats = shape && floatsAt(shape, path);
  return floats === undefined ? value : convert(value, floats);
}

function convert(value: unknown, floats: Floats | undefined): unknown {
  if (floats === undefined) return value;
  if (Array.isArray(value)) return value.map((item) => convert(item, floats));
  if (floats === true) return toDouble(value);
  const convertField = ([name, item]: [string, unknown]): [string, unknown] => [
    name,
    convert(item, floats.get(name)),
  ];
  if (value instanceof Map) return new Map(value.entries().map(convertField));
  const isObject = typeof value === "object" && value !== null && !(value instanceof Decimal);
  return isObject ? Object.fromEntries(Object.entries(value).map(convertField)) : value;
}

function toDouble(value: unknown): unknown {
  if (typeof value === "number") return new Double(value);
  if (value instanceof Decimal) return new Double(Number(value.written), value.written);
  return NOT_FINITE.includes(value) ? new Double(Number(value), `"${value}"`) : value;
}
