/** One version of a subject, as a sink writes with it. */
import {
  type FieldType,
  InvalidJsonError,
  RecordError,
  type Shape,
} from "../../../model/record/mod.ts";
import { isQuotientAt, scalarTypeAt, withNearestFloats } from "../../../model/values/mod.ts";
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
function nameOf({ field }: Rounded): string {
  return field === "" ? "the value" : `the field ${field}`;
}

/**
 * Writes the value exactly, but a quotient as the nearest float. `isFinal`: the schema cannot be widened, so a float of
 * 32 bits also takes a double. Throws RecordError.
 */
export function writeValue(
  encoder: Encoder,
  value: Value,
  output: ByteWriter,
  isFinal: boolean,
): void {
  const json = value.toJson(encoder);
  const start = output.length;
  if (encoder.write(json, output) === undefined) return;
  const source = value.type();
  const nearest = withNearestFloats(json, (number, path) => {
    const target = scalarTypeAt(encoder.type, path);
    const given = scalarTypeAt(source, path);
    const isFloat = target?.kind === "float";
    if (isFinal && isFloat && given?.kind === "float") return target.bits;
    if (!isQuotientAt(value.shape, path.join("."), number)) return undefined;
    if (isFloat) return isFinal ? target.bits : 64;
    // The type of a map or a union does not show its floats.
    return target === undefined || target.kind === "json" ? 64 : undefined;
  });
  output.length = start;
  const rounded = encoder.write(nearest, output);
  if (rounded === undefined) return;
  throw new RoundingError(
    `${nameOf(rounded)} is ${rounded.json.slice(0, 60)}, which its float would round; use ` +
      "round() in a set step, or give it a wider type in registry.schema",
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
