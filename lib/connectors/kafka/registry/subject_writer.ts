/** Encodes values by the schema of one subject, and registers schemas where it may. */
import type { Buffer } from "node:buffer";
import type { Millis } from "../../../base/mod.ts";
import { parseJson } from "../../../model/expressions/mod.ts";
import { type FieldType, InvalidJsonError, RecordError } from "../../../model/record/mod.ts";
import { inSlices, type Work } from "../../../steps/in_slices.ts";
import { avroCodec } from "../../../steps/formats/schemas/avro.ts";
import { extendAvro } from "../../../steps/formats/schemas/avro_extension.ts";
import { ByteWriter } from "../../../steps/formats/schemas/bytes.ts";
import type { Encoder, SchemaText } from "../../../steps/formats/schemas/codec.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { TargetError } from "../../../steps/write_records.ts";
import type { RegistryClient, Schema } from "./client.ts";
import { codecOf, explaining, formatOf, HEADER_BYTES, referencesOf } from "./codecs.ts";
import { KAFKA_LIMITS } from "../limits.ts";

export type Subject = {
  readonly name: string;
  /** For messages, and as the name of a new record. */
  readonly part: "Key" | "Value";
  /** In place of the latest one. */
  readonly schema: string | undefined;
  /** Of `schema`. */
  readonly references: Schema["references"];
  readonly message: string | undefined;
  readonly mayRegister: boolean;
};

export type Value = {
  /** `encoder` is that of the schema; undefined without one. Throws RecordError. */
  readonly toJson: (encoder: Encoder | undefined) => string;
  /** What the source says of it. */
  readonly type: () => FieldType | undefined;
};

type Current = { readonly id: number; readonly schema: Schema; readonly encoder: Encoder };
type Encoded = Buffer | RecordError;

export class SubjectWriter {
  #current: Current | undefined;
  #checkedAt: Millis = -Infinity;

  constructor(
    private readonly client: RegistryClient,
    private readonly subject: Subject,
    private readonly context: StepContext,
  ) {}

  /** Throws StepUnavailableError. */
  async exists(signal: AbortSignal): Promise<boolean> {
    const age = this.context.clock.monotonic() - this.#checkedAt;
    if (age < KAFKA_LIMITS.latestSchemaMs) return this.#current !== undefined;
    try {
      await this.#refresh(signal);
    } catch (error) {
      // What was known serves during an outage.
      const isOutage = error instanceof StepUnavailableError && !(error instanceof PermanentError);
      if (!isOutage || age === Infinity) throw error;
      this.#checkedAt = this.context.clock.monotonic();
    }
    return this.#current !== undefined;
  }

  /** Throws StepUnavailableError if the schema is missing, or the registry would have to be asked. */
  async encode(values: readonly Value[], signal: AbortSignal): Promise<readonly Encoded[]> {
    const { context, subject: { name, schema, mayRegister } } = this;
    const checkedAt = this.#checkedAt;
    await this.exists(signal);
    const attempt = (): Promise<Encoded[]> => inSlices(context, this.#encodeAll(values));
    let encoded = await attempt();
    if (!encoded.some((it) => it instanceof RecordError)) return encoded;
    // A record is not refused by a schema that is outdated.
    const before = this.#current;
    if (checkedAt === this.#checkedAt && !(schema && before)) await this.#refresh(signal);
    if (this.#current !== before) encoded = await attempt();
    if (this.#current === undefined && !mayRegister) {
      const missing = schema === undefined ? `no subject ${name}` : `not that schema in ${name}`;
      const remedy = "register it, or set register: true in registry";
      throw new TargetError(`${this.client.name} has ${missing}; ${remedy}`, "missing");
    }
    if (!mayRegister || schema !== undefined) return encoded;
    const misfits = values.filter((_, i) => encoded[i] instanceof RecordError);
    const errors = await this.#extend(misfits, signal);
    return (await attempt()).map((it, i) => errors.get(values[i] as Value) ?? it);
  }

  *#encodeAll(values: readonly Value[]): Work<Encoded[]> {
    const { id = 0, encoder } = this.#current ?? {};
    if (encoder === undefined) return values.map(() => NO_SCHEMA);
    const header = new DataView(new ArrayBuffer(HEADER_BYTES));
    header.setUint32(1, id);
    const [output, headerBytes] = [
      new ByteWriter(256 * values.length),
      new Uint8Array(header.buffer),
    ];
    const encoded: Encoded[] = [];
    for (const value of values) {
      if (encoded.length % 16 === 0) yield;
      const start = output.length;
      output.append(headerBytes);
      const error = tryToWrite(() => encoder.write(value.toJson(encoder), output));
      encoded.push(error ? this.#explain(error, `schema ${id} of`) : output.view(start));
      if (error) output.length = start;
    }
    return encoded;
  }

  #explain({ message }: RecordError, schema: string): RecordError {
    const { part, name } = this.subject;
    return new RecordError(`the ${part.toLowerCase()} does not fit ${schema} ${name}: ${message}`);
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const { client, subject: { name, schema: text, references, mayRegister } } = this;
    if (text === undefined) {
      const latest = await client.findVersion(name, "latest", signal);
      if (latest === undefined) this.#current = undefined;
      else if (latest.id !== this.#current?.id) {
        const { id, ...schema } = latest;
        this.#current = { id, schema, encoder: await this.#encoderOf(schema, signal) };
      }
    } else if (this.#current === undefined) {
      const schema = { schema: text, schemaType: formatOf(text), ...references && { references } };
      const encoder = await this.#encoderOf(schema, signal).catch((error) => {
        throw this.#adviseOnReferences(error);
      });
      const id = await client.lookUp(name, schema, signal) ??
        (mayRegister ? await client.register(name, schema, signal) : undefined);
      if (id !== undefined) this.#current = { id, schema, encoder };
    }
    this.#checkedAt = this.context.clock.monotonic();
  }

  #adviseOnReferences(error: Error): Error {
    if (!/is not defined|no such Type|can't resolve reference/.test(error.message)) return error;
    const option = this.subject.part === "Key" ? "keyReferences" : "references";
    return new PermanentError(
      `${error.message}; if another subject has it, add it to registry.${option}`,
    );
  }

  async #encoderOf(schema: Schema, signal: AbortSignal): Promise<Encoder> {
    const what = `the schema of ${this.subject.name}`;
    const codec = await codecOf(this.client, schema, what, signal);
    return explaining(what, () => codec.encoder(this.subject.message));
  }

  /** Registers one Avro schema for all values that can fit. Returns the errors of the others. */
  async #extend(values: readonly Value[], signal: AbortSignal): Promise<Map<Value, RecordError>> {
    const { client, context, subject: { name } } = this;
    const old = this.#current?.schema;
    const errors = new Map<Value, RecordError>();
    if (old && (old.schemaType ?? formatOf(old.schema)) !== "AVRO") return errors;
    const references = old ? await referencesOf(client, old, signal) : [];
    const extended = await inSlices(context, this.#fit(values, references, errors));
    if (extended === undefined) return errors;
    const schema = { schema: extended.text, ...old?.references && { references: old.references } };
    const id = await client.register(name, schema, signal);
    this.#current = { id, schema, encoder: extended.encoder };
    return errors;
  }

  /** A value that does not fit the schema that it asks for leaves no trace in it. */
  *#fit(
    values: readonly Value[],
    references: readonly SchemaText[],
    errors: Map<Value, RecordError>,
  ): Work<{ readonly text: string; readonly encoder: Encoder } | undefined> {
    let found: { readonly text: string; readonly encoder: Encoder } | undefined;
    for (const value of values) {
      yield;
      const { encoder } = found ?? this.#current ?? {};
      const write = (by: Encoder): void => by.write(value.toJson(by), new ByteWriter());
      if (encoder !== undefined && tryToWrite(() => write(encoder)) === undefined) continue;
      const error = tryToWrite(() => {
        const [old, json] = [
          found?.text ?? this.#current?.schema.schema,
          value.toJson(encoder),
        ];
        if (parseJson(json) === undefined) throw new RecordError("it is not JSON");
        if (json === "null" && old === undefined) throw new RecordError("null has no type");
        const text = extendAvro(old, json, value.type(), this.subject.part);
        const next = avroCodec([...references, { name: "", text }]).encoder();
        write(next);
        found = { text, encoder: next };
      });
      if (error) errors.set(value, this.#explain(error, "a schema for"));
    }
    return found;
  }
}

const NO_SCHEMA = new RecordError("there is no schema");

function tryToWrite(write: () => void): RecordError | undefined {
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
