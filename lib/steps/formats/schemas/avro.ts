import { avroReader } from "./avro_reader.ts";
import { fieldTypeOf, parseAvro } from "./avro_schema.ts";
import { avroWriter } from "./avro_writer.ts";
import type { Codec, SchemaText } from "./codec.ts";

/** The last of `schemas` can refer to those before it. Throws SchemaError. */
export function avroCodec(schemas: readonly SchemaText[]): Codec {
  const avro = parseAvro(schemas.map(({ text }) => text));
  const type = fieldTypeOf(avro);
  const decoder = { type, read: avroReader(avro) };
  return { open: () => decoder, encoder: () => ({ type, write: avroWriter(avro) }) };
}
