/** One version of a subject, as a sink writes with it. */
import {
  type FieldType,
  InvalidJsonError,
  RecordError,
  type Shape,
} from "../../../model/record/mod.ts";
import type { ByteWriter } from "../../../formats/schemas/bytes.ts";
import type { Encoder, Rounded } from "../../../formats/schemas/codec.ts";
import { HEADER_BYTES } from "./codecs.ts";

export type Value = {
  /** `encoder` is that of the schema; undefined without one. Throws RecordError. */
  readonly toJson: (encoder: Encoder | undefined) => string;
  /** What the source says of it. */
  readonly type: () => FieldType | undefined;
  /** Values with the same shape have the same type. */
  readonly shape?: Shape | undefined;
};

export type SchemaVersion = {
  readonly id: number;
  readonly header: Uint8Array;
  readonly encoder: Encoder;
};

/** The schema takes the value only as the nearest float. */
export class RoundingError extends RecordError {}

export function schemaVersion(id: number, encoder: Encoder): SchemaVersion {
  const header = new Uint8Array(HEADER_BYTES);
  new DataView(header.buffer).setUint32(1, id);
  return { id, header, encoder };
}

/** As in `the field price`. */
export function nameOf({ field }: Rounded): string {
  return field === "" ? "the value" : `the field ${field}`;
}

/** Throws RecordError. */
export function writeExactly(encoder: Encoder, value: Value, output: ByteWriter): void {
  const rounded = encoder.write(value.toJson(encoder), output);
  if (rounded === undefined) return;
  throw new RoundingError(
    `${nameOf(rounded)} is ${rounded.json.slice(0, 60)}, which its float would round; round it ` +
      "with set, or give it a wider type in registry.schema",
  );
}

export function tryToWrite(write: () => void): RecordError | undefined {
  try {
    return void write();
  } catch (error) {
    if (error instanceof RecordError) return error;
    if (error instanceof InvalidJsonError || error instanceof SyntaxError) {
      return new RecordError("it is not JSON");
    }
    throw error;
  }
}
