/** Reads `{"schema": …, "payload": …}`, as the JSON converter of Kafka Connect writes it. */
import {
  type Field,
  type FieldType,
  JsonObject,
  RecordError,
  stringOf,
} from "../../../model/record/mod.ts";
import { inPlace } from "../../../formats/schemas/avro_reader.ts";
import { checkDepth } from "../../../formats/schemas/codec.ts";
import {
  JSON_STRING,
  TIME_TYPES,
  VARIABLE_DECIMAL,
  ZONED_TIMESTAMP,
} from "../../../formats/schemas/logical_types.ts";
import {
  decimalOf,
  itemsIn,
  membersIn,
  toBytes,
  valueOf,
  valueParser,
  valuePrinter,
} from "../../../formats/schemas/values.ts";
import type { Decoded } from "./message_decoder.ts";

type Schema = {
  readonly type?: string;
  readonly name?: string;
  readonly field?: string;
  readonly optional?: boolean;
  readonly fields?: readonly Schema[];
  readonly items?: Schema;
  readonly parameters?: Readonly<Record<string, string>>;
};

/** `convert` gets no null. */
type Conversion = { readonly type: FieldType; readonly convert?: (json: string) => string };

const PLAIN: ReadonlyMap<string | undefined, FieldType> = new Map<string, FieldType>([
  ...([8, 16, 32, 64] as const).map((bits) =>
    [`int${bits}`, { kind: "integer", bits, isSigned: true }] as const
  ),
  ["float", { kind: "float", bits: 32 }],
  ["double", { kind: "float", bits: 64 }],
  ["boolean", { kind: "boolean" }],
  ["string", { kind: "string" }],
  ["bytes", { kind: "bytes", encoding: "base64" }],
  [ZONED_TIMESTAMP, { kind: "timestamp", hasZone: true, precision: 6 }],
  ["io.debezium.data.Uuid", { kind: "uuid" }],
]);

const toLong = valueParser({ kind: "integer", bits: 64, isSigned: true });

/** By the text of the schema, which every message repeats. */
const CONVERSIONS = new Map<string, Conversion>();
const MAX_CONVERSIONS = 100;

/** The payload with readable times and decimals; `json` itself without a schema. Throws RecordError. */
export function connectPayload(json: string): Decoded {
  const object = JsonObject.parse(json);
  const [schema, payload] = [object?.get("schema"), object?.get("payload")];
  if (schema === undefined || payload === undefined || object?.names.length !== 2) {
    return { json, type: undefined };
  }
  if (CONVERSIONS.size >= MAX_CONVERSIONS) CONVERSIONS.clear();
  const conversion = CONVERSIONS.getOrInsertComputed(schema, () => compile(JSON.parse(schema), 0));
  return { json: apply(conversion, payload), type: conversion.type };
}

function apply(conversion: Conversion | undefined, json: string): string {
  return json === "null" ? json : conversion?.convert?.(json) ?? json;
}

function compile(schema: Schema | null | undefined, depth: number): Conversion {
  checkDepth(depth);
  const { type, name, fields, items, parameters } = schema ?? {};
  const time = TIME_TYPES.get(name);
  if (time) {
    const print = valuePrinter(time);
    return { type: time, convert: (json) => print(toLong(json)) };
  }
  if (name === JSON_STRING) {
    return { type: { kind: "json" }, convert: (json) => inPlace(stringOf(json)) };
  }
  if (name === VARIABLE_DECIMAL) return { type: { kind: "decimal" }, convert: variableDecimal };
  if (name === "org.apache.kafka.connect.data.Decimal") {
    const scale = Number(parameters?.scale ?? 0);
    const precision = Number(parameters?.["connect.decimal.precision"]);
    return {
      type: precision > 0 ? { kind: "decimal", precision, scale } : { kind: "decimal" },
      // With `decimal.format=NUMERIC` it is a number already.
      convert: (json) => json[0] === '"' ? decimal(json, scale) : json,
    };
  }
  if (type === "struct" && Array.isArray(fields)) return compileStruct(fields, depth);
  if (type !== "array") return { type: PLAIN.get(name) ?? PLAIN.get(type) ?? { kind: "json" } };
  const item = compile(items, depth + 1);
  return {
    type: { kind: "list", items: item.type },
    convert: (json) => `[${itemsIn(json, "a list").map((it) => apply(item, it))}]`,
  };
}

function compileStruct(schemas: readonly (Schema | null)[], depth: number): Conversion {
  const conversions = new Map<string, Conversion>();
  const fields = schemas.map((schema): Field => {
    const [name, conversion] = [`${schema?.field}`, compile(schema, depth + 1)];
    conversions.set(name, conversion);
    return { name, type: conversion.type, isNullable: schema?.optional !== false };
  });
  const convert = (json: string): string => {
    const members = membersIn(json, "an object").map((member) =>
      member.text.slice(0, member.valueAt) + apply(conversions.get(member.key), valueOf(member))
    );
    return `{${members.join()}}`;
  };
  return { type: { kind: "object", fields }, convert };
}

function variableDecimal(json: string): string {
  const object = JsonObject.parse(json);
  return decimal(object?.get("value") ?? "null", Number(object?.get("scale")));
}

function decimal(json: string, scale: number): string {
  if (!Number.isInteger(scale)) throw new RecordError("a decimal has no scale");
  return decimalOf(toBytes(json), scale);
}
