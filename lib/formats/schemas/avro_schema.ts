/** Reads Avro schemas: https://avro.apache.org/docs/1.12.0/specification. */
import { parseJson } from "../../model/expressions/mod.ts";
import type { Field, FieldType } from "../../model/record/mod.ts";
import { SchemaError } from "./codec.ts";
import { JSON_STRING, TIME_TYPES, VARIABLE_DECIMAL, ZONED_TIMESTAMP } from "./logical_types.ts";
import type { TimeType } from "../../model/values/mod.ts";

/** `size` is that of a `fixed`. */
export type AvroType =
  | { readonly kind: "null" | "boolean" | "variable_decimal" | "big_decimal" | "json" }
  | AvroInteger
  | { readonly kind: "float"; readonly bits: 32 | 64 }
  | { readonly kind: "string"; readonly holds?: FieldType | undefined }
  | { readonly kind: "bytes"; readonly size?: number | undefined; readonly isUuid?: boolean }
  | AvroDecimal
  | { readonly kind: "enum"; readonly symbols: readonly string[] }
  | { readonly kind: "array" | "map"; readonly items: AvroType }
  | { readonly kind: "union"; readonly branches: readonly AvroType[] }
  | AvroRecord;

export type AvroInteger = {
  readonly kind: "integer";
  readonly bits: 32 | 64;
  readonly time: TimeType | undefined;
  /** A time of Avro is within a day. One of Debezium can be a duration. */
  readonly isTimeOfDay: boolean;
};

export type AvroDecimal = {
  readonly kind: "decimal";
  readonly size: number | undefined;
  readonly precision: number;
  readonly scale: number;
};

/** It can contain itself. */
export type AvroRecord = {
  readonly kind: "record";
  readonly name: string;
  readonly fields: AvroField[];
};
export type AvroField = {
  readonly name: string;
  readonly type: AvroType;
  readonly default: unknown;
};

type Json = Readonly<Record<string, unknown>>;

/** The last text is the schema; it can use the named types of those before. Throws SchemaError. */
export function parseAvro(texts: readonly string[]): AvroType {
  const parser = new Parser();
  return texts.map((text) => {
    const json = parseJson(text);
    if (json === undefined) throw new SchemaError("it is not JSON");
    return parser.parse(json, "");
  }).at(-1) as AvroType;
}

/** Names and defaults are not checked: registries have schemas that strict parsers refuse. */
class Parser {
  readonly #named = new Map<string, AvroType>();

  parse(json: unknown, namespace: string): AvroType {
    if (typeof json === "string") return this.#parseObject({ type: json }, namespace);
    if (Array.isArray(json)) {
      return { kind: "union", branches: json.map((it) => this.parse(it, namespace)) };
    }
    if (typeof json !== "object" || json === null) throw new SchemaError(`${json} is not a type`);
    const { type } = json as Json;
    return typeof type === "string"
      ? this.#parseObject(json as Json, namespace)
      : this.parse(type, namespace);
  }

  #parseObject(json: Json, namespace: string): AvroType {
    const { type, logicalType, "connect.name": connectName } = json;
    switch (type) {
      case "null":
      case "boolean":
        return { kind: type };
      case "int":
      case "long": {
        const time = TIME_TYPES.get(logicalType) ?? TIME_TYPES.get(connectName);
        const isTimeOfDay = TIME_TYPES.get(logicalType)?.kind === "time";
        return { kind: "integer", bits: type === "int" ? 32 : 64, time, isTimeOfDay };
      }
      case "float":
      case "double":
        return { kind: "float", bits: type === "float" ? 32 : 64 };
      case "string":
        if (connectName === JSON_STRING) return { kind: "json" };
        return { kind: "string", holds: STRINGS.get(logicalType) ?? STRINGS.get(connectName) };
      case "bytes":
        return logicalType === "big-decimal" ? { kind: "big_decimal" } : bytesOf(json, undefined);
      case "array":
        return { kind: type, items: this.parse(json.items, namespace) };
      case "map":
        return { kind: type, items: this.parse(json.values, namespace) };
      case "fixed":
        if (!Number.isInteger(json.size)) throw new SchemaError(`${json.name} has no size`);
        return this.#define(json, namespace, bytesOf(json, json.size as number));
      case "enum":
        return this.#define(json, namespace, {
          kind: "enum",
          symbols: listIn(json, "symbols").map(String),
        });
      case "record":
      case "error":
        return this.#parseRecord(json, namespace);
      default: {
        const known = this.#named.get(`${namespace}.${type}`) ?? this.#named.get(`${type}`);
        if (known === undefined) throw new SchemaError(`the type ${type} is not defined`);
        return known;
      }
    }
  }

  #parseRecord(json: Json, namespace: string): AvroType {
    const name = fullName(json, namespace);
    if (name === VARIABLE_DECIMAL) {
      return this.#define(json, namespace, { kind: "variable_decimal" });
    }
    const record: AvroRecord = { kind: "record", name, fields: [] };
    this.#define(json, namespace, record);
    const inner = name.slice(0, Math.max(0, name.lastIndexOf(".")));
    for (const field of listIn(json, "fields") as (Json | null)[]) {
      if (typeof field?.name !== "string") throw new SchemaError(`a field of ${name} has no name`);
      const type = this.parse(field.type, inner);
      record.fields.push({ name: field.name, type, default: field.default });
    }
    return record;
  }

  #define(json: Json, namespace: string, type: AvroType): AvroType {
    this.#named.set(fullName(json, namespace), type);
    return type;
  }
}

const STRINGS: ReadonlyMap<unknown, FieldType> = new Map<unknown, FieldType>([
  ["uuid", { kind: "uuid" }],
  ["io.debezium.data.Uuid", { kind: "uuid" }],
  [ZONED_TIMESTAMP, { kind: "timestamp", hasZone: true, precision: 6 }],
]);

function bytesOf({ logicalType, precision, scale = 0 }: Json, size: number | undefined): AvroType {
  if (logicalType === "decimal" && Number(precision) > 0 && Number.isInteger(Number(scale))) {
    return { kind: "decimal", size, precision: Number(precision), scale: Number(scale) };
  }
  return { kind: "bytes", size, isUuid: logicalType === "uuid" && size === 16 };
}

function fullName({ name, namespace: own }: Json, outer: string): string {
  const namespace = own === undefined ? outer : own ?? "";
  return `${name}`.includes(".") || namespace === "" ? `${name}` : `${namespace}.${name}`;
}

function listIn(json: Json, name: string): unknown[] {
  const list = json[name];
  if (Array.isArray(list)) return list;
  throw new SchemaError(`${json.name} has no list of ${name}`);
}

export function isNullable(type: AvroType): boolean {
  return type.kind === "null" || (type.kind === "union" && type.branches.some(isNullable));
}

/** The records of a union whose fields have the same names. Their JSON is `{"NAME": record}`. */
export function twinsIn(branches: readonly AvroType[]): AvroRecord[] {
  const records = branches.filter((it) => it.kind === "record");
  const groups = Map.groupBy(records, ({ fields }) => fields.map((it) => it.name).sort().join());
  return [...groups.values()].filter((group) => group.length > 1).flat();
}

/** `outer`: the records that contain the type. */
export function fieldTypeOf(type: AvroType, outer: readonly AvroType[] = []): FieldType {
  switch (type.kind) {
    case "null":
    case "map":
    case "json":
      return { kind: "json" };
    case "boolean":
      return { kind: "boolean" };
    case "integer":
      return type.time ?? { kind: "integer", bits: type.bits, isSigned: true };
    case "float":
      return type;
    case "string":
      return type.holds ?? { kind: "string" };
    case "enum":
      return { kind: "string" };
    case "bytes":
      return type.isUuid ? { kind: "uuid" } : { kind: "bytes", encoding: "base64" };
    case "decimal":
      return { kind: "decimal", precision: type.precision, scale: type.scale };
    case "variable_decimal":
    case "big_decimal":
      return { kind: "decimal" };
    case "array":
      return { kind: "list", items: fieldTypeOf(type.items, outer) };
    case "union": {
      const [only, other] = type.branches.filter(({ kind }) => kind !== "null");
      return only === undefined || other !== undefined
        ? { kind: "json" }
        : fieldTypeOf(only, outer);
    }
    case "record": {
      if (outer.includes(type) || outer.length >= TYPED_DEPTH) return { kind: "json" };
      const fields = type.fields.map(({ name, type: own }): Field => {
        return { name, type: fieldTypeOf(own, [...outer, type]), isNullable: isNullable(own) };
      });
      return { kind: "object", fields };
    }
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

/** Deeper objects are plain JSON: records that use each other would expand exponentially. */
export const TYPED_DEPTH = 5;
