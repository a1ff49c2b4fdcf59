/** Turns Avro's binary encoding into JSON, without objects in between. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { parseJson } from "../../model/expressions/mod.ts";
import { quoteString, RecordError } from "../../model/record/mod.ts";
import { bytesText, floatText, uuidText } from "../../model/values/mod.ts";
import { type AvroRecord, type AvroType, twinsIn } from "./avro_schema.ts";
import { ByteReader, type Integer } from "./bytes.ts";
import { checkDepth, checkLength } from "./codec.ts";
import { constantOf, type JsonBytes } from "./json_bytes.ts";
import { decimalOf, valuePrinter } from "./values.ts";

/** Adds the next value to the output. Throws RecordError. */
export type Read = (input: ByteReader, output: JsonBytes) => void;

const COMMA = 0x2c;
const COLON = 0x3a;
const CLOSE_BRACE = 0x7d;

/** `known`: the readers of the records that were compiled so far. */
export function avroReader(type: AvroType, known: Map<AvroType, Read> = new Map()): Read {
  switch (type.kind) {
    case "string":
      return readString;
    case "array":
      return blocksReader("[]", avroReader(type.items, known));
    case "map": {
      const read = avroReader(type.items, known);
      return blocksReader("{}", (input, output) => {
        readString(input, output);
        output.byte(COLON);
        read(input, output);
      });
    }
    case "union": {
      const twins = twinsIn(type.branches);
      const branches = type.branches.map((branch): Read => {
        const read = avroReader(branch, known);
        const twin = twins.find((it) => it === branch);
        return twin ? objectReader([twin.name], [read]) : read;
      });
      return (input, output) => choose(branches, input.zigzag(), "a union")(input, output);
    }
    case "record":
      return known.get(type) ?? recordReader(type, known);
    default: {
      const read = scalarReader(type);
      return (input, output) => output.text(read(input));
    }
  }
}

function scalarReader(
  type: AvroType & {
    kind: Exclude<AvroType["kind"], "string" | "array" | "map" | "union" | "record">;
  },
): (input: ByteReader) => string {
  switch (type.kind) {
    case "null":
      return () => "null";
    case "boolean":
      return (input) => choose(BOOLEANS, input.byte(), "a boolean");
    case "integer": {
      const print = type.time && valuePrinter(type.time);
      return print ? (input) => print(input.zigzag()) : (input) => `${input.zigzag()}`;
    }
    case "float":
      return type.bits === 32
        ? (input) => floatText(input.fixed(4).getFloat32(0, true), 32)
        : (input) => floatText(input.fixed(8).getFloat64(0, true), 64);
    case "json":
      return (input) => inPlace(input.string(input.zigzag()));
    case "bytes": {
      const toText = type.isUuid ? uuidText : bytesText;
      return (input) => toText(input.view(type.size ?? input.zigzag()));
    }
    case "decimal":
      return (input) => decimalOf(input.view(type.size ?? input.zigzag()), type.scale);
    case "variable_decimal":
      return (input) => {
        const scale = Number(input.zigzag());
        return decimalOf(input.view(input.zigzag()), scale);
      };
    case "big_decimal":
      return (outer) => {
        const input = new ByteReader(outer.view(outer.zigzag()));
        return decimalOf(input.view(input.zigzag()), Number(input.zigzag()));
      };
    case "enum": {
      const symbols = type.symbols.map(quoteString);
      return (input) => choose(symbols, input.zigzag(), "an enum");
    }
    default: {
      const rest: never = type;
      return rest;
    }
  }
}

/** The JSON in a string; the string itself if it has none. */
export function inPlace(text: string): string {
  return parseJson(text) === undefined ? quoteString(text) : text.trim();
}

const BOOLEANS = ["false", "true"];

function choose<T>(choices: readonly T[], index: Integer, owner: string): T {
  const choice = choices[Number(index)];
  if (choice === undefined) throw new RecordError(`${owner} has no choice ${index}`);
  return choice;
}

function readString(input: ByteReader, output: JsonBytes): void {
  const count = input.zigzag();
  const start = input.skip(count);
  if (output.tryString(input.dataView, start, input.at)) return;
  input.at = start;
  output.text(quoteString(input.string(count)));
}

function blocksReader(marks: string, read: Read): Read {
  return (input, output) => {
    output.byte(marks.charCodeAt(0));
    const start = output.length;
    for (let count; (count = Number(input.zigzag())) !== 0;) {
      // A negative count is followed by the size of the block.
      if (count < 0) input.zigzag();
      for (let i = Math.abs(count); i > 0; i--) {
        if (output.length > start) output.byte(COMMA);
        read(input, output);
        // A character has at most 3 bytes, so this check is the last one.
        if (output.length - start > 3 * STEP_LIMITS.sourceRecordBytes) checkFrom(start, output);
      }
    }
    checkFrom(start, output);
    output.byte(marks.charCodeAt(1));
  };
}

function checkFrom(start: number, output: JsonBytes): void {
  if (output.length - start > STEP_LIMITS.sourceRecordBytes) checkLength(output.textFrom(start));
}

function objectReader(names: readonly string[], readers: readonly Read[]): Read {
  if (names.length === 0) return (_, output) => output.text("{}");
  const prefixes = names.map((name, i) =>
    constantOf(`${i === 0 ? "{" : ","}${quoteString(name)}:`)
  );
  return (input, output) => {
    const start = output.length;
    for (let i = 0; i < prefixes.length; i++) {
      output.constant(prefixes[i]!);
      (readers[i] as Read)(input, output);
    }
    checkFrom(start, output);
    output.byte(CLOSE_BRACE);
  };
}

function recordReader(type: AvroRecord, known: Map<AvroType, Read>): Read {
  const readers: Read[] = [];
  const readFields = objectReader(type.fields.map(({ name }) => name), readers);
  const read: Read = (input, output) => {
    checkDepth(++input.depth);
    readFields(input, output);
    input.depth--;
  };
  known.set(type, read);
  for (const field of type.fields) readers.push(avroReader(field.type, known));
  return read;
}
