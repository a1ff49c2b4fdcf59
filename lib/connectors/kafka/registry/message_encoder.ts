/** Encodes the keys and values that a sink writes. */
import { type Buffer, isUtf8 } from "node:buffer";
import { parseJson } from "../../../model/expressions/mod.ts";
import {
  type FieldType,
  membersOf,
  quoteString,
  RecordError,
  type Shape,
  type StepRecord,
} from "../../../model/record/mod.ts";
import { type Encoder, ValueError } from "../../../formats/schemas/codec.ts";
import { refuseArrayBounds } from "../../../steps/literals.ts";
import type { StepContext } from "../../../steps/step.ts";
import { adviseOnKeys, RegistryClient } from "./client.ts";
import type { WritingOptions } from "./options.ts";
import type { Value } from "./schema_version.ts";
import { SubjectWriter } from "./subject_writer.ts";
import { KAFKA_LIMITS } from "../limits.ts";

export type Unencoded = {
  readonly record: StepRecord;
  /** The result of the option `key`. */
  readonly keyJson: string | undefined;
  key: Buffer | null;
  value: Uint8Array | string | null;
};

/** Kinds whose JSON is a string. A record has such a key without its quotes. */
const TEXTS: readonly FieldType["kind"][] = [
  "string",
  "bytes",
  "date",
  "time",
  "timestamp",
  "uuid",
];

export class MessageEncoder {
  readonly #client: RegistryClient;
  readonly #writers = new Map<string, SubjectWriter>();

  constructor(private readonly options: WritingOptions, private readonly context: StepContext) {
    this.#client = new RegistryClient(options, context);
  }

  /** Replaces keys and values. Returns why others stay as they are. Throws StepUnavailableError. */
  async encode<M extends Unencoded>(
    topic: string,
    messages: readonly M[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<M, string>> {
    const errors = new Map<M, string>();
    const replace = async (part: "key" | "value", writer: SubjectWriter): Promise<void> => {
      const some = messages.filter((it) => it[part] !== null && !errors.has(it));
      if (some.length === 0) return;
      const encoded = await writer.encode(some.map(part === "key" ? keyOf : valueOf), signal);
      some.forEach((message, i) => {
        const result = encoded[i] as Buffer | RecordError;
        if (result instanceof RecordError) errors.set(message, result.message);
        else message[part] = result;
      });
    };
    const { subject = `${topic}-value`, keySubject, keySchema, keys } = this.options;
    await replace("value", this.#writerOf(subject, "Value"));
    if (keys === false || messages.every(({ key }) => key === null)) return errors;
    const writer = this.#writerOf(keySubject ?? `${topic}-key`, "Key");
    if (keys || keySubject || keySchema || await writer.exists(signal).catch(adviseOnKeys)) {
      await replace("key", writer);
    }
    return errors;
  }

  #writerOf(name: string, part: "Key" | "Value"): SubjectWriter {
    const { schema, keySchema, references, keyReferences, message, register: mayRegister } =
      this.options;
    const known = this.#writers.get(`${part} ${name}`);
    if (known !== undefined) return known;
    if (this.#writers.size >= KAFKA_LIMITS.cachedSchemas) this.#writers.clear();
    const own = part === "Key"
      ? { schema: keySchema, references: keyReferences, message: undefined }
      : { schema, references, message };
    const writer = new SubjectWriter(
      this.#client,
      { name, part, mayRegister, ...own },
      this.context,
    );
    this.#writers.set(`${part} ${name}`, writer);
    return writer;
  }
}

function valueOf({ record }: Unencoded): Value {
  const toJson = (encoder: Encoder | undefined): string => {
    refuseArrayBounds(record.shape, "a schema");
    const json = checked(record.text.trim());
    if (encoder && !encoder.keepsAbsent) checkComplete(record, json, encoder.type);
    return json;
  };
  return { toJson, type: () => typeOf(record.shape), shape: record.shape };
}

/** An update lacks the large values that did not change. Their default would erase them in a copy. */
function checkComplete(record: StepRecord, json: string, type: FieldType): void {
  const { shape } = record;
  if (!shape || type.kind !== "object" || record.change.op !== "update") return;
  const present = new Set(membersOf(json)?.map(({ key }) => key));
  const absent = shape.fields.find(({ name, isDerived }) =>
    !isDerived && !present.has(name) && type.fields.some((it) => it.name === name)
  );
  if (absent === undefined) return;
  throw new ValueError(
    "is absent from the update, and would be erased; give the table replica identity full",
    [absent.name],
  );
}

function keyOf({ record, key, keyJson }: Unencoded): Value {
  const toJson = (encoder: Encoder | undefined): string => {
    if (keyJson !== undefined) return keyJson;
    if (key === null || !isUtf8(key)) throw new RecordError("it is not text");
    const text = key.toString();
    const isText = encoder ? TEXTS.includes(encoder.type.kind) : text[0] !== "{";
    return isText || parseJson(text) === undefined ? quoteString(text) : text.trim();
  };
  const type = (): FieldType | undefined => {
    const names = keyJson === undefined
      ? membersOf(toJson(undefined))?.map((it) => it.key)
      : undefined;
    return names && typeOf(record.shape, names);
  };
  return { toJson, type };
}

/** Objects and lists are checked as they are written. */
function checked(json: string): string {
  if (json[0] === "{" || json[0] === "[" || parseJson(json) !== undefined) return json;
  throw new RecordError("it is not JSON");
}

function typeOf(shape: Shape | undefined, names?: readonly string[]): FieldType | undefined {
  // A parsed number gets the type of its value.
  const fields = shape?.fields.filter(({ name, type }) =>
    (names?.includes(name) ?? true) && !(type.kind === "decimal" && type.start === "integer")
  );
  return fields && { kind: "object", fields };
}
