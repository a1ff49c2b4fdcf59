/** Turns JSON text into Avro's binary encoding. A value is written exactly, or refused. */
import { Buffer } from "node:buffer";
import { jsonText } from "../../model/expressions/mod.ts";
import { Row } from "../../model/record/mod.ts";
import { bytesOfInteger } from "../../model/values/mod.ts";
import {
  type AvroDecimal,
  type AvroField,
  type AvroRecord,
  type AvroType,
  isNullable,
} from "./avro_schema.ts";
import { type State, unionWriter, type Write } from "./avro_union.ts";
import { ByteWriter } from "./bytes.ts";
import { checkDepth, type Encoder, roundingOf, ValueError, within } from "./codec.ts";
import {
  fail,
  itemsIn,
  membersIn,
  timeOfDayParser,
  toBoolean,
  toBytes,
  toString,
  toVariableDecimal,
  valueOf,
  valueParser,
} from "./values.ts";

const toUuid = valueParser({ kind: "uuid" });

/** A double keeps every number of this length. */
const SHORT_CHARS = 15;

type Known = Map<AvroType, Write>;

/** The function throws RecordError. */
export function avroWriter(type: AvroType): Encoder["write"] {
  const write = compile(type, new Map());
  return (json, output) => {
    const state: State = { depth: 0, misses: 0, rounded: undefined };
    write(json, output, state);
    return state.rounded;
  };
}

function compile(type: AvroType, known: Known): Write {
  switch (type.kind) {
    case "null":
      return (json) => json === "null" || fail(json, "null");
    case "boolean":
      return (json, output) => output.byte(Number(toBoolean(json)));
    case "integer": {
      const { bits, time } = type;
      if (time === undefined) {
        const toInteger = valueParser({ kind: "integer", bits, isSigned: true });
        return (json, output) => output.zigzag(toInteger(json));
      }
      const toCount = type.isTimeOfDay ? timeOfDayParser(time) : valueParser(time);
      const end = 2 ** (bits - 1);
      return (json, output) => {
        const count = toCount(json);
        if (count < -end || count >= end) {
          fail(json, `a ${time.kind} whose ${bits} bits do not reach it`);
        }
        output.zigzag(count);
      };
    }
    case "float": {
      const toFloat = valueParser(type);
      return (json, output, state) => {
        const value = toFloat(json);
        output.float(value, type.bits);
        // Most doubles are short, or printed as JavaScript prints them.
        if (type.bits === 64 && (json.length <= SHORT_CHARS || `${value}` === json)) return;
        state.rounded ??= roundingOf(json, type.bits);
      };
    }
    case "string":
      return (json, output) => {
        if (type.holds?.kind === "uuid") toUuid(json);
        if (!output.tryString(json)) writeString(toString(json), output);
      };
    case "json":
      return writeString;
    case "bytes":
      return (json, output) => {
        const bytes = type.isUuid ? toUuid(json) : toBytes(json);
        if (bytes.length !== (type.size ?? bytes.length)) fail(json, `${type.size} bytes`);
        writeBytes(bytes, type.size, output);
      };
    case "decimal":
      return decimalWriter(type);
    case "variable_decimal":
      return (json, output) => {
        const { bytes, scale } = toVariableDecimal(json);
        output.zigzag(scale);
        writeBytes(bytes, undefined, output);
      };
    case "big_decimal":
      return (json, output) => {
        const { bytes, scale } = toVariableDecimal(json);
        const inner = new ByteWriter(32);
        writeBytes(bytes, undefined, inner);
        inner.zigzag(scale);
        writeBytes(inner.view(), undefined, output);
      };
    case "enum": {
      const indexes = new Map(type.symbols.map((symbol, i) => [symbol, i]));
      const expected = `one of ${type.symbols.slice(0, 10).join(", ")}`;
      return (json, output) =>
        output.zigzag(indexes.get(toString(json, expected)) ?? fail(json, expected));
    }
    case "array":
    case "map":
      return collectionWriter(type.kind, compile(type.items, known));
    case "union":
      return unionWriter(type.branches, (branch) => compile(branch, known));
    case "record":
      return known.get(type) ?? recordWriter(type, known);
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

function writeString(text: string, output: ByteWriter): void {
  const byteCount = Buffer.byteLength(text);
  output.zigzag(byteCount);
  output.text(text, byteCount);
}

function writeBytes(bytes: Uint8Array, size: number | undefined, output: ByteWriter): void {
  if (size === undefined) output.zigzag(bytes.length);
  output.append(bytes);
}

function decimalWriter(type: AvroDecimal): Write {
  const toUnscaled = valueParser(type);
  return (json, output) => {
    const bytes = bytesOfInteger(toUnscaled(json), type.size);
    writeBytes(bytes ?? fail(json, `a decimal of ${type.size} bytes`), type.size, output);
  };
}

function collectionWriter(kind: "array" | "map", write: Write): Write {
  return (json, output, state) => {
    const members = kind === "map" ? membersIn(json, "a map") : undefined;
    const items = members?.map(valueOf) ?? itemsIn(json, "a list");
    if (items.length > 0) output.zigzag(items.length);
    items.forEach((item, i) => {
      const key = members?.[i]?.key;
      if (key !== undefined) writeString(key, output);
      try {
        write(item, output, state);
      } catch (error) {
        throw within(key ?? i, error);
      }
    });
    output.byte(0);
  };
}

function recordWriter(type: AvroRecord, known: Known): Write {
  const { fields } = type;
  const indexes = new Map(fields.map(({ name }, i) => [name, i]));
  /** The last names that were those of the fields, in their order. */
  let ownNames: readonly string[] | undefined;
  const arrange = ({ layout: { names }, values }: Row): readonly (string | undefined)[] => {
    if (names === ownNames) return values;
    const arranged = new Array<string | undefined>(fields.length);
    let isInOrder = true;
    names.forEach((name, i) => {
      const index = fields[i]?.name === name ? i : indexes.get(name);
      isInOrder &&= index === i;
      if (index !== undefined) arranged[index] = values[i];
      else if (values[i] !== "null") throw new ValueError("is not in the schema", [name]);
    });
    if (isInOrder) ownNames = names;
    return arranged;
  };
  const writers: Write[] = [];
  const write: Write = (json, output, state) => {
    checkDepth(++state.depth);
    const values = arrange(Row.parse(json) ?? fail(json, "an object"));
    for (let i = 0; i < fields.length; i++) {
      const [field, value] = [fields[i] as AvroField, values[i]];
      try {
        if (value === undefined) writeDefault(field, writers[i] as Write, output, state);
        else (writers[i] as Write)(value, output, state);
        if (state.rounded?.field === "") state.rounded.field = field.name;
      } catch (error) {
        throw within(field.name, error);
      }
    }
    state.depth--;
  };
  known.set(type, write);
  for (const field of fields) writers.push(compile(field.type, known));
  return write;
}

function writeDefault(field: AvroField, write: Write, output: ByteWriter, state: State): void {
  const { type, default: value = isNullable(type) ? null : undefined } = field;
  if (value === undefined) throw new ValueError("is missing, and the schema has no default for it");
  const first = type.kind === "union" ? type.branches[0] : type;
  // The default of bytes has one character per byte.
  if (typeof value !== "string" || (first?.kind !== "bytes" && first?.kind !== "decimal")) {
    // A default is no value of the record, so its rounding does not count.
    const { rounded } = state;
    write(jsonText(value), output, state);
    state.rounded = rounded;
    return;
  }
  if (first !== type) output.zigzag(0);
  writeBytes(Buffer.from(value, "latin1"), first.size, output);
}
