import { Buffer } from "node:buffer";
import { join } from "@std/path";
import { parquetWriteBuffer } from "hyparquet-writer";
import { pick } from "../pick.ts";
import type { Column } from "../table.ts";
import type { Kind } from "../values.ts";
import { kindsOf, type Source } from "./source.ts";

type SchemaElement = NonNullable<Parameters<typeof parquetWriteBuffer>[0]["schema"]>[number];
type Element = Omit<SchemaElement, "name">;
type ParquetType = {
  readonly element: Element;
  readonly parse: (text: string) => unknown;
  readonly isList?: boolean;
};

const STRING: Element = { type: "BYTE_ARRAY", converted_type: "UTF8" };
const DAY_MICROS = 86_400_000_000n;

const nanosOf = (instant: string): bigint => Temporal.Instant.from(instant).epochNanoseconds;
const microsOf = (instant: string): bigint => nanosOf(instant) / 1_000n;

function decimal(physical: Element, precision: number, scale: number): ParquetType {
  return {
    element: { ...physical, converted_type: "DECIMAL", precision, scale },
    parse(text) {
      const [whole = "", fraction = ""] = text.split(".");
      return BigInt(whole + fraction.padEnd(scale, "0"));
    },
  };
}

function time(type: "TIME" | "TIMESTAMP", unit: "MICROS" | "NANOS", isUtc: boolean): Element {
  return { type: "INT64", logical_type: { type, unit, isAdjustedToUTC: isUtc } };
}

const TYPES: Partial<Record<Kind, ParquetType>> = {
  text: { element: STRING, parse: String },
  code: { element: STRING, parse: String },
  int16: { element: { type: "INT32", converted_type: "INT_16" }, parse: Number },
  int32: { element: { type: "INT32" }, parse: Number },
  int64: { element: { type: "INT64" }, parse: BigInt },
  uint64: { element: { type: "INT64", converted_type: "UINT_64" }, parse: BigInt },
  amount: decimal({ type: "INT32" }, 9, 2),
  decimal38: decimal({ type: "FIXED_LEN_BYTE_ARRAY", type_length: 16 }, 38, 10),
  numeric: decimal({ type: "BYTE_ARRAY" }, 38, 18),
  float: { element: { type: "FLOAT" }, parse: Number },
  double: { element: { type: "DOUBLE" }, parse: Number },
  boolean: { element: { type: "BOOLEAN" }, parse: (text) => text === "true" },
  date: {
    element: { type: "INT32", converted_type: "DATE" },
    parse: (text) => Number(microsOf(`${text}T00:00Z`) / DAY_MICROS),
  },
  time: {
    element: time("TIME", "MICROS", false),
    parse: (text) => microsOf(`1970-01-01T${text}Z`),
  },
  local: { element: time("TIMESTAMP", "MICROS", false), parse: (text) => microsOf(`${text}Z`) },
  instant: { element: time("TIMESTAMP", "NANOS", true), parse: nanosOf },
  uuid: {
    element: { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } },
    parse: String,
  },
  bytes: { element: { type: "BYTE_ARRAY" }, parse: (text) => Buffer.from(text, "hex") },
  // Without a converted type, the writer takes the bytes as they are.
  json: {
    element: { type: "BYTE_ARRAY", logical_type: { type: "JSON" } },
    parse: (text) => Buffer.from(text),
  },
  integers: { element: { type: "INT32" }, parse: JSON.parse, isList: true },
  texts: { element: STRING, parse: JSON.parse, isList: true },
};
const SPECIAL_FLOATS = ["NaN", "Infinity", "-Infinity", "-0"];

export const PARQUET: Source = {
  kinds: kindsOf(TYPES),
  extremes: {
    text: ["\0", "a\0b"],
    float: [...SPECIAL_FLOATS, "1e-45"],
    double: [...SPECIAL_FLOATS, "5e-324", "1.7976931348623157e308"],
    date: ["0001-01-01", "0000-01-01", "-000043-03-15", "+010000-01-01"],
    local: ["0001-01-01 00:00:00", "-000043-03-15 12:00:00", "+010000-01-01 00:00:00"],
    instant: [
      "1677-09-21 00:12:43.145224193Z",
      "2262-04-11 23:47:16.854775807Z",
      "2026-03-01 12:00:00.1234567Z",
      "2026-03-01 12:00:00.12345678Z",
    ],
    json: ["{", '"\\u0000"'],
  },
  async create({ columns, rows }, { folder }, rng) {
    const columnData = columns.map(({ name, kind }, i) => {
      const { parse } = TYPES[kind] as ParquetType;
      return { name, data: rows.map((row) => typeof row[i] === "string" ? parse(row[i]) : null) };
    });
    const schema = [{ name: "root", num_children: columns.length }, ...columns.flatMap(elementsOf)];
    const rowGroupSize = pick(rng, [1_500, 100_000]);
    const location = join(folder, "source.parquet");
    const bytes = parquetWriteBuffer({ columnData, schema, rowGroupSize });
    await Deno.writeFile(location, new Uint8Array(bytes));
    return { location, flags: [] };
  },
};

function elementsOf({ name, kind }: Column): SchemaElement[] {
  const { element, isList } = TYPES[kind] as ParquetType;
  if (!isList) return [{ ...element, name, repetition_type: "OPTIONAL" }];
  return [
    { name, repetition_type: "OPTIONAL", converted_type: "LIST", num_children: 1 },
    { name: "list", repetition_type: "REPEATED", num_children: 1 },
    { ...element, name: "element", repetition_type: "OPTIONAL" },
  ];
}
