import { STEP_LIMITS } from "../../base/mod.ts";
import { type FieldType, RecordError } from "../../model/record/mod.ts";
import { isExactFloat } from "../../model/values/mod.ts";
import type { ByteReader, ByteWriter } from "./bytes.ts";
import type { JsonBytes } from "./json_bytes.ts";

/** Converts between JSON text and the values of one schema. Both directions throw RecordError. */
export type Codec = {
  /** Reads what comes before the value, such as the index of a Protobuf message. */
  open(input: ByteReader): Decoder;
  /** `message`: the name of a Protobuf message; the first by default. Throws SchemaError. */
  encoder(message?: string): Encoder;
};

export type Decoder = {
  readonly type: FieldType;
  readonly read: (input: ByteReader) => string;
  /** As `read`, without a string. */
  readonly readInto?: (input: ByteReader, output: JsonBytes) => void;
};

export type Encoder = {
  readonly type: FieldType;
  /** Whether a field that the value lacks stays absent. Otherwise it gets a default. */
  readonly keepsAbsent?: true;
  readonly write: (json: string, output: ByteWriter) => Rounded | undefined;
};

/** The first number that was written as the nearest float. `field` is empty if that is the whole value. */
export type Rounded = { field: string; readonly json: string };

/** Called for a field that a value has and its schema lacks, such as `field 9 of shop.Order`. */
export type OnSkip = (field: string) => void;

/** A schema with the name by which others refer to it. */
export type SchemaText = { readonly name: string; readonly text: string };

/** The schema is invalid, or uses something that is not supported. */
export class SchemaError extends Error {}

/** A value does not fit its schema. */
export class ValueError extends RecordError {
  /** `problem` follows the name of the field, as in `is missing`. */
  constructor(readonly problem: string, readonly path: readonly string[] = []) {
    super(`${path.length === 0 ? "the value" : `the field ${path.join(".")}`} ${problem}`);
  }
}

/** The error, as one of the field `name`. */
export function within(name: string | number, error: unknown): unknown {
  if (!(error instanceof ValueError)) return error;
  return new ValueError(error.problem, [String(name), ...error.path]);
}

export function mismatch(json: string, expected: string): ValueError {
  const shown = json.length > 60 ? `${json.slice(0, 57)}...` : json;
  return new ValueError(`is ${shown}, but the schema has ${expected}`);
}

/** `json` is a number, or the string of NaN or an infinity. */
export function roundingOf(json: string, bits: 32 | 64): Rounded | undefined {
  return json[0] === '"' || isExactFloat(json, bits) ? undefined : { field: "", json };
}

export function checkDepth(depth: number): void {
  const { schemaDepth } = STEP_LIMITS;
  if (depth > schemaDepth) throw new RecordError(`it is nested more than ${schemaDepth} deep`);
}

/** Values without bytes can make any amount of text. */
export function checkLength(json: string): void {
  const { sourceRecordBytes } = STEP_LIMITS;
  if (json.length <= sourceRecordBytes) return;
  throw new RecordError(`as JSON it exceeds the limit of ${sourceRecordBytes} bytes`);
}
