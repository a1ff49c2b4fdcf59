/** Derives the Avro schema that `register: true` registers for values that do not fit the latest one. */
import { parseJson } from "../../../model/expressions/mod.ts";
import { RecordError } from "../../../model/record/mod.ts";
import { avroCodec } from "../../../formats/schemas/avro.ts";
import { extendAvro } from "../../../formats/schemas/avro_extension.ts";
import { ByteWriter } from "../../../formats/schemas/bytes.ts";
import type { Encoder, SchemaText } from "../../../formats/schemas/codec.ts";
import type { Work } from "../../../steps/in_slices.ts";
import { tryToWrite, type Value, writeValue } from "./schema_version.ts";

type Usable = { readonly text: string; readonly encoder: Encoder };

export type Derived = {
  /** Undefined if no value has changed the schema. */
  readonly text: string | undefined;
  /** Of the values that fit no schema. They leave no trace in it. */
  readonly errors: ReadonlyMap<Value, RecordError>;
};

/** `name`: for a new record. */
export function* deriveSchema(
  old: Usable | undefined,
  references: readonly SchemaText[],
  values: readonly Value[],
  name: string,
): Work<Derived> {
  const errors = new Map<Value, RecordError>();
  let found = old;
  for (const value of values) {
    yield;
    const write = (by: Encoder): void => writeValue(by, value, new ByteWriter(), false);
    const encoder = found?.encoder;
    if (encoder !== undefined && tryToWrite(() => write(encoder)) === undefined) continue;
    const error = tryToWrite(() => {
      const json = value.toJson(encoder);
      if (parseJson(json) === undefined) throw new RecordError("it is not JSON");
      if (json === "null" && found === undefined) throw new RecordError("null has no type");
      const text = extendAvro(found?.text, json, value.type(), name);
      const next = avroCodec([...references, { name: "", text }]).encoder();
      write(next);
      found = { text, encoder: next };
    });
    if (error) errors.set(value, error);
  }
  return { text: found === old ? undefined : found?.text, errors };
}
