/** Protobuf as Confluent's serializers frame it: the index of a message in its file comes first. */
import { type Field, type FieldType, RecordError } from "../../model/record/mod.ts";
import { TYPED_DEPTH } from "./avro_schema.ts";
import type { ByteReader } from "./bytes.ts";
import {
  checkDepth,
  type Codec,
  type Decoder,
  type OnSkip,
  SchemaError,
  type SchemaText,
} from "./codec.ts";
import { MessageReader, scalarOf } from "./protobuf_reader.ts";
import { parseProtobuf, type ProtoType } from "./protobuf_schema.ts";
import { WELL_KNOWN } from "./protobuf_values.ts";
import { MessageWriter } from "./protobuf_writer.ts";

/** The last of `schemas` can import those before it. Throws SchemaError. */
export function protobufCodec(schemas: readonly SchemaText[], onSkip: OnSkip = () => {}): Codec {
  const messages = parseProtobuf(schemas);
  const decoders = new Map<string, Decoder>();
  const decoderAt = (place: string): Decoder => {
    const { message } = messages.find(({ index }) => index.join() === place) ?? {};
    if (message === undefined) throw new RecordError(`the schema has no message ${place}`);
    const reader = new MessageReader(message, onSkip);
    const decoder: Decoder = { type: typeOf(message, []), read: (input) => reader.read(input) };
    decoders.set(place, decoder);
    return decoder;
  };
  return {
    open(input) {
      const place = readIndex(input);
      return decoders.get(place) ?? decoderAt(place);
    },
    encoder(name) {
      const found = messages.find(({ message }) => message.name === name) ??
        messages.find(({ message }) => name === undefined || message.name.endsWith(`.${name}`));
      if (found === undefined) {
        const names = messages.map(({ message }) => message.name).join(", ");
        throw new SchemaError(`it has no message ${name ?? "at all"}${names && `, only ${names}`}`);
      }
      const { index, message } = found;
      const writer = new MessageWriter(message);
      const prefix = index.join() === "0" ? [0] : [index.length, ...index];
      return {
        type: typeOf(message, []),
        write(json, output) {
          for (const number of prefix) output.zigzag(number);
          return writer.write(json, output);
        },
      };
    },
  };
}

/** An empty list is short for the first message. */
function readIndex(input: ByteReader): string {
  const count = Number(input.zigzag());
  checkDepth(count);
  return count === 0 ? "0" : Array.from({ length: count }, () => input.zigzag()).join();
}

function typeOf(type: ProtoType, outer: readonly ProtoType[]): FieldType {
  if (type.kind !== "message") return scalarOf(type).type;
  const { precision, scale = 0 } = type.decimal ?? {};
  if (precision !== undefined) return { kind: "decimal", precision, scale };
  const wellKnown = WELL_KNOWN.get(type.name);
  if (wellKnown !== undefined) return wellKnown.type ?? typeOf(type.fields[0]?.type ?? type, outer);
  if (outer.includes(type) || outer.length >= TYPED_DEPTH) return { kind: "json" };
  const fields = type.fields.map(({ name, form, type: own }): Field => {
    if (form === "map") return { name, type: { kind: "json" }, isNullable: false };
    const items = typeOf(own, [...outer, type]);
    const isList = form === "repeated" || form === "packed";
    return {
      name,
      type: isList ? { kind: "list", items } : items,
      isNullable: form === "optional",
    };
  });
  return { kind: "object", fields };
}
