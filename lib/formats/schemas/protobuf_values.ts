/** The scalars of Protobuf, and the messages that are a single JSON value. */
import { Buffer } from "node:buffer";
import { WIRE_TYPE } from "../../base/protobuf/mod.ts";
import { type FieldType, quoteString } from "../../model/record/mod.ts";
import { bytesText, decimalText, floatText, type TimeType } from "../../model/values/mod.ts";
import type { ByteReader, ByteWriter, Integer } from "./bytes.ts";
import type { DecimalParams } from "./protobuf_options.ts";
import {
  decimalOf,
  fail,
  timeOfDayParser,
  toBoolean,
  toBytes,
  toString,
  toVariableDecimal,
  unquoted,
  valueParser,
  valuePrinter,
} from "./values.ts";

export type Scalar = {
  readonly type: FieldType;
  readonly wireType: number;
  /** The JSON of a field that is not set. */
  readonly zero: string;
  readonly read: (input: ByteReader) => string;
  readonly write: (json: string, output: ByteWriter) => void;
};

function integer(
  bits: 32 | 64,
  isSigned: boolean,
  encoding: "varint" | "zigzag" | "fixed",
): Scalar {
  const narrow = (value: Integer): Integer =>
    typeof value === "number" && Math.abs(value) < 2 ** 31
      ? value
      : (isSigned ? BigInt.asIntN : BigInt.asUintN)(bits, BigInt(value));
  const readFixed = (input: ByteReader): Integer =>
    bits === 32 ? input.fixed(4).getUint32(0, true) : input.fixed(8).getBigUint64(0, true);
  const type = { kind: "integer", bits, isSigned } as const;
  const toInteger = valueParser(type);
  return {
    type,
    wireType: WIRE_TYPE[encoding === "fixed" ? `fixed${bits}` as const : "varint"],
    zero: "0",
    read: (input) => `${narrow(encoding === "fixed" ? readFixed(input) : input[encoding]())}`,
    write(json, output) {
      // Protobuf's own JSON has 64-bit integers as strings.
      const value = toInteger(bits === 64 ? unquoted(json) : json);
      if (encoding === "fixed") output.fixed(value, bits);
      else output[encoding](value);
    },
  };
}

function float(bits: 32 | 64): Scalar {
  const type = { kind: "float", bits } as const;
  const toFloat = valueParser(type);
  return {
    type,
    wireType: WIRE_TYPE[`fixed${bits}`],
    zero: "0",
    read: (input) =>
      floatText(
        bits === 32 ? input.fixed(4).getFloat32(0, true) : input.fixed(8).getFloat64(0, true),
        bits,
      ),
    write: (json, output) => output.float(toFloat(json), bits),
  };
}

export const SCALARS: ReadonlyMap<string, Scalar> = new Map<string, Scalar>([
  ...([32, 64] as const).flatMap((bits): [string, Scalar][] => [
    [`int${bits}`, integer(bits, true, "varint")],
    [`uint${bits}`, integer(bits, false, "varint")],
    [`sint${bits}`, integer(bits, true, "zigzag")],
    [`fixed${bits}`, integer(bits, false, "fixed")],
    [`sfixed${bits}`, integer(bits, true, "fixed")],
  ]),
  ["float", float(32)],
  ["double", float(64)],
  ["bool", {
    ...{ type: { kind: "boolean" }, wireType: WIRE_TYPE.varint, zero: "false" },
    read: (input) => `${Number(input.varint()) !== 0}`,
    write: (json, output) => output.byte(Number(toBoolean(json))),
  }],
  ["string", {
    ...{ type: { kind: "string" }, wireType: WIRE_TYPE.bytes, zero: '""' },
    read: (input) => quoteString(input.string(input.varint())),
    write(json, output) {
      const text = toString(json);
      const byteCount = Buffer.byteLength(text);
      output.varint(byteCount);
      output.text(text, byteCount);
    },
  }],
  ["bytes", {
    ...{ type: { kind: "bytes", encoding: "base64" }, wireType: WIRE_TYPE.bytes, zero: '""' },
    read: (input) => bytesText(input.view(input.varint())),
    write(json, output) {
      const bytes = toBytes(json);
      output.varint(bytes.length);
      output.append(bytes);
    },
  }],
]);

/** A value that the schema does not name stays a number. */
export function enumScalar(numbers: ReadonlyMap<string, number>): Scalar {
  const int32 = integer(32, true, "varint");
  const names = new Map([...numbers].reverse().map(([name, it]) => [`${it}`, quoteString(name)]));
  const expected = `one of ${[...numbers.keys()].slice(0, 10).join(", ")}`;
  return {
    ...{ type: { kind: "string" }, wireType: WIRE_TYPE.varint, zero: names.get("0") ?? "0" },
    read(input) {
      const number = int32.read(input);
      return names.get(number) ?? number;
    },
    write(json, output) {
      if (/^-?\d/.test(json)) return int32.write(json, output);
      output.varint(numbers.get(toString(json, expected)) ?? fail(json, expected));
    },
  };
}

/** Converts between one JSON value and the JSON of each field of its message. */
export type WellKnown = {
  /** That of the first field by default. */
  readonly type?: FieldType;
  readonly join: (values: readonly string[]) => string;
  readonly split: (json: string, params?: DecimalParams) => readonly (string | undefined)[];
};

const NANOS = 1_000_000_000n;
const INSTANT: TimeType = { kind: "timestamp", hasZone: true, precision: 9 };
const TIME_OF_DAY: TimeType = { kind: "time", precision: 9 };
const printInstant = valuePrinter(INSTANT);
const printTime = valuePrinter(TIME_OF_DAY);
const toInstant = valueParser(INSTANT);
const toTimeOfDay = timeOfDayParser(TIME_OF_DAY);
const toDays = valueParser({ kind: "date" });
const toNanos = valueParser({ kind: "decimal", scale: 9 });
const WRAPPER: WellKnown = { join: ([value = ""]) => value, split: (json) => [json] };

export const WELL_KNOWN: ReadonlyMap<string, WellKnown> = new Map<string, WellKnown>([
  ..."Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes".split(" ")
    .map((name) => [`google.protobuf.${name}Value`, WRAPPER] as const),
  ["google.protobuf.Struct", { ...WRAPPER, type: { kind: "json" } }],
  ["google.protobuf.ListValue", { ...WRAPPER, type: { kind: "json" } }],
  ["google.protobuf.Value", {
    type: { kind: "json" },
    join: (values) => values.slice(1).find((value) => value !== "null") ?? "null",
    split(json) {
      const index = ({ n: 0, '"': 2, t: 3, f: 3, "{": 4, "[": 5 })[json.charAt(0)] ?? 1;
      return [...new Array(index), index === 0 ? "0" : json];
    },
  }],
  ["google.protobuf.Timestamp", {
    type: INSTANT,
    join: ([seconds = "", nanos = ""]) => printInstant(BigInt(seconds) * NANOS + BigInt(nanos)),
    split(json) {
      // A number could have any unit.
      const count = BigInt(toInstant(json[0] === '"' ? json : fail(json, "a timestamp as text")));
      const nanos = (count % NANOS + NANOS) % NANOS;
      return [`${(count - nanos) / NANOS}`, `${nanos}`];
    },
  }],
  ["google.protobuf.Duration", {
    type: { kind: "string" },
    join: ([seconds = "", nanos = ""]) =>
      `"${decimalText(BigInt(seconds) * NANOS + BigInt(nanos), 9).replace(/\.?0+$/, "")}s"`,
    split(json) {
      const [, seconds = fail(json, 'a duration, such as "1.5s"')] = /^"(.+)s"$/.exec(json) ?? [];
      const count = toNanos(seconds);
      return [`${count / NANOS}`, `${count % NANOS}`];
    },
  }],
  ["google.type.Date", {
    type: { kind: "date" },
    join: (values) => `"${values.map((it, i) => it.padStart(i === 0 ? 4 : 2, "0")).join("-")}"`,
    split(json) {
      const parts = /^"(\d{4})-(\d\d)-(\d\d)"$/.exec(json)?.slice(1) ??
        fail(json, "a date, such as 2026-03-01");
      // A part that is zero is not known.
      const known = parts.map((part, i) => Number(part) > 0 ? part : i === 0 ? "2000" : "01");
      toDays(`"${known.join("-")}"`);
      return parts.map((part) => `${Number(part)}`);
    },
  }],
  ["google.type.TimeOfDay", {
    type: TIME_OF_DAY,
    join: ([hours = "", minutes = "", seconds = "", nanos = ""]) =>
      printTime(
        (BigInt(hours) * 3_600n + BigInt(minutes) * 60n + BigInt(seconds)) * NANOS + BigInt(nanos),
      ),
    split(json) {
      if (json[0] !== '"') fail(json, "a time as text");
      // This type allows the end of the day.
      const count = json === '"24:00:00"' ? 86_400n * NANOS : BigInt(toTimeOfDay(json));
      const seconds = count / NANOS;
      return [seconds / 3_600n, seconds / 60n % 60n, seconds % 60n, count % NANOS].map(String);
    },
  }],
  ["confluent.type.Decimal", {
    type: { kind: "decimal" },
    join: ([value = "", , scale]) => decimalOf(toBytes(value), Number(scale)),
    split(json, params) {
      // Kafka Connect refuses a value with another scale than that of its field.
      const { bytes, scale } = toVariableDecimal(json, params);
      return [bytesText(bytes), undefined, `${scale}`];
    },
  }],
]);
