/** Turns Avro's binary encoding into JSON text, without objects in between. */
import { parseJson } from "../../../model/expressions/mod.ts";
import { quoteString, RecordError } from "../../../model/record/mod.ts";
import { bytesText, floatText, uuidText } from "../../../model/values/mod.ts";
import { type AvroRecord, type AvroType, twinsIn } from "./avro_schema.ts";
import { ByteReader, type Integer } from "./bytes.ts";
import { checkDepth, checkLength } from "./codec.ts";
import { decimalOf, valuePrinter } from "./values.ts";

/** Throws RecordError. */
export type Read = (input: ByteReader) => string;

/** `known`: the readers of the records that were compiled so far. */
export function avroReader(type: AvroType, known: Map<AvroType, Read> = new Map()): Read {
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
    case "string":
      return readString;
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
    case "array": {
      const read = avroReader(type.items, known);
      return (input) => `[${readBlocks(input, read)}]`;
    }
    case "map": {
      const read = avroReader(type.items, known);
      const readEntry: Read = (input) => `${readString(input)}:${read(input)}`;
      return (input) => `{${readBlocks(input, readEntry)}}`;
    }
    case "union": {
      const twins = twinsIn(type.branches);
      const branches = type.branches.map((branch): Read => {
        const [read, twin] = [avroReader(branch, known), twins.find((it) => it === branch)];
        return twin ? (input) => `{${quoteString(twin.name)}:${read(input)}}` : read;
      });
      return (input) => choose(branches, input.zigzag(), "a union")(input);
    }
    case "record":
      return known.get(type) ?? recordReader(type, known);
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

function readString(input: ByteReader): string {
  return quoteString(input.string(input.zigzag()));
}

function readBlocks(input: ByteReader, read: Read): string {
  let text = "";
  for (let count; (count = Number(input.zigzag())) !== 0;) {
    // A negative count is followed by the size of the block.
    if (count < 0) input.zigzag();
    for (let i = Math.abs(count); i > 0; i--) {
      checkLength(text += text === "" ? read(input) : `,${read(input)}`);
    }
  }
  return text;
}

function recordReader(type: AvroRecord, known: Map<AvroType, Read>): Read {
  const prefixes = type.fields.map(({ name }, i) => `${i === 0 ? "" : ","}${quoteString(name)}:`);
  const readers: Read[] = [];
  const read: Read = (input) => {
    checkDepth(++input.depth);
    let text = "{";
    for (let i = 0; i < readers.length; i++) text += prefixes[i] + (readers[i] as Read)(input);
    input.depth--;
    checkLength(text);
    return `${text}}`;
  };
  known.set(type, read);
  for (const field of type.fields) readers.push(avroReader(field.type, known));
  return read;
}
