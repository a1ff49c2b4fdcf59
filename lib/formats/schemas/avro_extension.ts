/**
 * Extends an Avro schema so that a value fits. New fields can be null, and numbers only get wider, so the
 * new schema reads all that the old one has written.
 */
import { type FieldType, itemsOf, membersOf } from "../../model/record/mod.ts";
import { fitOf, isExactFloat, parseDecimal, parseInteger, widen } from "../../model/values/mod.ts";
import { checkDepth, ValueError, within } from "./codec.ts";
import { JSON_STRING, NANO_TIME, VARIABLE_DECIMAL } from "./logical_types.ts";
import { valueOf } from "./values.ts";

/** As it is written. A field is `"null"` until a value shows its type. */
type Schema = unknown;
type Definition = {
  readonly type?: unknown;
  readonly logicalType?: unknown;
  readonly items?: Schema;
  readonly fields?: Entry[];
};
type Entry = { readonly name: string; readonly type: Schema; readonly default?: unknown };

/** One record with odd keys must not spoil a subject for good. */
const MAX_FIELDS = 1_000;
/** As in PostgreSQL. */
const MAX_PRECISION = 1_000;
/** A property of a schema, which Avro ignores. */
const MARK = "conveyor.extendsPrevious";

/** `type`: what the source says of the value. `name`: for a new record. Throws RecordError. */
export function extendAvro(
  text: string | undefined,
  json: string,
  type: FieldType | undefined,
  name: string,
): string {
  // Integers of the old schema keep their digits.
  const old = text && JSON.parse(text, keepDigits);
  const extended = new Extension(text?.includes(VARIABLE_DECIMAL) ?? false)
    .extend(old ?? "null", json, type, [name]);
  const [, only] = text === undefined && Array.isArray(extended) ? extended : [];
  return JSON.stringify(only ?? extended);
}

/** Makes a double of each float that is one in `type`. Undefined if there is none. */
export function widenFloats(text: string, type: FieldType | undefined): string | undefined {
  if (!text.includes("float")) return undefined;
  const old: Schema = JSON.parse(text, keepDigits);
  const wide = JSON.stringify(withDoubles(old, type));
  return wide === JSON.stringify(old) ? undefined : wide;
}

function withDoubles(schema: Schema, type: FieldType | undefined): Schema {
  if (Array.isArray(schema)) {
    return schema.includes("double") ? schema : schema.map((it) => withDoubles(it, type));
  }
  if (schema === "float" && type?.kind === "float" && type.bits === 64) return "double";
  const definition = schema as Definition;
  if (definition.type === "array" && type?.kind === "list") {
    return { ...definition, items: withDoubles(definition.items, type.items) };
  }
  if (definition.type !== "record" || type?.kind !== "object") return schema;
  const fields = definition.fields?.map((field) => {
    const known = type.fields.find(({ name }) => name === field.name);
    return { ...field, type: withDoubles(field.type, known?.type) };
  });
  return { ...definition, fields };
}

/** Says in a schema that it extends the version before it. */
export function markExtension(text: string): string {
  const mark = (schema: Schema): Schema => {
    if (Array.isArray(schema)) return schema.map((it) => it === "null" ? it : mark(it));
    return {
      ...typeof schema === "string" ? { type: schema } : schema as Definition,
      [MARK]: true,
    };
  };
  return JSON.stringify(mark(JSON.parse(text, keepDigits)));
}

export function isMarkedExtension(text: string): boolean {
  return text.includes(`"${MARK}"`);
}

/** As `markExtension` writes it. Any other property can give the number a meaning. */
function isPlainNumber(definition: Definition): boolean {
  return ["int", "long", "float"].some((it) => it === definition.type) &&
    Object.keys(definition).every((key) => key === "type" || key === MARK);
}

/** Only the digits before the point can grow: a reader would apply a new scale to the old bytes. */
function extendDecimal(old: Definition, json: string, type: FieldType | undefined): Schema {
  const { precision, scale = 0 } = JSON.parse(JSON.stringify(old));
  const own: FieldType = { kind: "decimal", precision, scale };
  if (fitOf(own)?.(json) !== "tooLarge") return old;
  // The type of the source saves a version for each further digit.
  const wide = type && widen(own, type);
  const declared = wide?.kind === "decimal" ? (wide.precision ?? 0) - (wide.scale ?? 0) : 0;
  const { digits = "", exponent = 0 } = parseDecimal(json.replaceAll('"', "")) ?? {};
  const needed = Math.max(declared, digits.length + exponent) + scale;
  return needed > MAX_PRECISION ? old : { ...old, precision: needed };
}

function keepDigits(_: string, value: unknown, context?: { readonly source?: string }): unknown {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
  return typeof value === "number" ? rawJSON(context?.source ?? `${value}`) : value;
}

class Extension {
  /** A named type is defined once. */
  constructor(private hasVariableDecimal: boolean) {}

  extend(schema: Schema, json: string, type: FieldType | undefined, path: string[]): Schema {
    checkDepth(path.length);
    if (schema === "null") {
      const created = this.#create(json, type, path);
      return created === undefined ? schema : ["null", this.extend(created, json, type, path)];
    }
    if (Array.isArray(schema)) {
      if (schema.filter((branch) => branch !== "null").length !== 1) return schema;
      return schema.map((it) => it === "null" ? it : this.extend(it, json, type, path));
    }
    if ((schema === "int" || schema === "long") && /^-?\d/.test(json)) {
      if (parseInteger(json, 64, true) === undefined) return "double";
      return Number(json) === (Number(json) | 0) ? schema : "long";
    }
    if (schema === "float") {
      return /^-?\d/.test(json) && !isExactFloat(json, 32) ? "double" : schema;
    }
    const definition = schema as Definition;
    if (isPlainNumber(definition)) {
      return { ...definition, type: this.extend(definition.type, json, type, path) };
    }
    if (definition.type === "bytes" && definition.logicalType === "decimal") {
      return extendDecimal(definition, json, type);
    }
    if (definition.type === "record") return this.#extendRecord(definition, json, type, path);
    if (definition.type !== "array") return schema;
    const itemType = type?.kind === "list" ? type.items : undefined;
    const items = ["null", ...(itemsOf(json) ?? []).map(valueOf)]
      .reduce((items, item) => this.extend(items, item, itemType, path), definition.items);
    return { ...definition, items };
  }

  #extendRecord(
    old: Definition,
    json: string,
    type: FieldType | undefined,
    path: string[],
  ): Schema {
    const typed = type?.kind === "object" ? type.fields : [];
    const values = new Map([
      ...typed.map(({ name }) => [name, "null"] as const),
      ...(membersOf(json) ?? []).map((member) => [member.key, valueOf(member)] as const),
    ]);
    const fields = new Map(old.fields?.map((field) => [field.name, field]));
    for (const [name, value] of values) {
      const field = fields.get(name) ?? { name, type: "null", default: null };
      if (!fields.has(name) && !/^[A-Za-z_]\w*$/.test(name)) {
        throw new ValueError("has a name that Avro does not allow; rename it", [name]);
      }
      if (!fields.has(name) && fields.size >= MAX_FIELDS) {
        throw new ValueError(`would be a field beyond the limit of ${MAX_FIELDS}`, [name]);
      }
      const known = typed.find((it) => it.name === name)?.type;
      try {
        fields.set(name, {
          ...field,
          type: this.extend(field.type, value, known, [...path, name]),
        });
      } catch (error) {
        throw within(name, error);
      }
    }
    return { ...old, fields: [...fields.values()] };
  }

  /** Without the fields of a record and the items of a list. Undefined if nothing is known. */
  #create(json: string, type: FieldType | undefined, path: string[]): Schema {
    const kind = type?.kind ?? KINDS[json.charAt(0)];
    if (kind === "list") return { type: "array", items: "null" };
    if (kind === "object") {
      const namespace = path.slice(0, -1).join(".");
      return { type: "record", name: path.at(-1), ...namespace && { namespace }, fields: [] };
    }
    if (kind === "string" || kind === "boolean") return kind;
    if (type === undefined) return json === "null" ? undefined : "long";
    return this.#scalarOf(type);
  }

  #scalarOf(type: FieldType): Schema {
    const decimal = (precision: number, scale: number): Schema => {
      return { type: "bytes", logicalType: "decimal", precision, scale };
    };
    switch (type.kind) {
      case "integer": {
        const bits = type.bits + (type.isSigned ? 0 : 1);
        return bits <= 32 ? "int" : bits <= 64 ? "long" : decimal(20, 0);
      }
      case "decimal": {
        const { precision = 0, scale = 0 } = type;
        const isAllowed = precision > 0 && scale >= 0 && scale <= precision;
        return isAllowed ? decimal(precision, scale) : this.#variableDecimal();
      }
      case "float":
        return type.bits === 32 ? "float" : "double";
      case "bytes":
        return "bytes";
      case "uuid":
        return { type: "string", logicalType: "uuid" };
      case "date":
        return { type: "int", logicalType: "date" };
      case "time":
        return type.precision <= 6
          ? { type: "long", logicalType: "time-micros" }
          : { type: "long", "connect.name": NANO_TIME };
      case "timestamp": {
        const unit = type.precision <= 3 ? "millis" : type.precision <= 6 ? "micros" : "nanos";
        return { type: "long", logicalType: `${type.hasZone ? "" : "local-"}timestamp-${unit}` };
      }
      default:
        return { type: "string", "connect.name": JSON_STRING };
    }
  }

  #variableDecimal(): Schema {
    if (this.hasVariableDecimal) return VARIABLE_DECIMAL;
    this.hasVariableDecimal = true;
    const fields = [{ name: "scale", type: "int" }, { name: "value", type: "bytes" }];
    return { type: "record", name: VARIABLE_DECIMAL, fields, "connect.name": VARIABLE_DECIMAL };
  }
}

/** By the first character of a JSON value. */
const KINDS: Readonly<Record<string, FieldType["kind"]>> = {
  ...{ "{": "object", "[": "list", '"': "string" },
  ...{ t: "boolean", f: "boolean" },
} as const;
