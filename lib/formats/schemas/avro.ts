import { avroReader } from "./avro_reader.ts";
import { fieldTypeOf, parseAvro } from "./avro_schema.ts";
import { avroWriter } from "./avro_writer.ts";
import type { Codec, Decoder, SchemaText } from "./codec.ts";
import { JsonBytes } from "./json_bytes.ts";

const SCRATCH_BYTES = 64 * 1_024;

/** The last of `schemas` can refer to those before it. Throws SchemaError. */
export function avroCodec(schemas: readonly SchemaText[]): Codec {
  const avro = parseAvro(schemas.map(({ text }) => text));
  const type = fieldTypeOf(avro);
  const readInto = avroReader(avro);
  let scratch = new JsonBytes();
  const read: Decoder["read"] = (input) => {
    // A large value must not keep its memory.
    if (scratch.length > SCRATCH_BYTES) scratch = new JsonBytes();
    scratch.length = 0;
    readInto(input, scratch);
    return scratch.textFrom(0);
  };
  const decoder = { type, read, readInto };
  return { open: () => decoder, encoder: () => ({ type, write: avroWriter(avro) }) };
}
