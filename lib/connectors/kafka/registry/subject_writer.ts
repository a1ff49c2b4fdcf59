/** Encodes values by the schema of one subject, and registers schemas where it may. */
import type { Buffer } from "node:buffer";
import type { Millis } from "../../../base/mod.ts";
import { RecordError, type Shape } from "../../../model/record/mod.ts";
import { inSlices, type Work } from "../../../steps/in_slices.ts";
import {
  isMarkedExtension,
  markExtension,
  widenFloats,
} from "../../../formats/schemas/avro_extension.ts";
import { ByteWriter } from "../../../formats/schemas/bytes.ts";
import type { Encoder } from "../../../formats/schemas/codec.ts";
import { PermanentError, type StepContext, StepUnavailableError } from "../../../steps/step.ts";
import { TargetError } from "../../../steps/write_records.ts";
import { ConflictError, type RegistryClient, type Schema, type Version } from "./client.ts";
import { codecOf, explaining, formatOf, referencesOf } from "./codecs.ts";
import { deriveSchema } from "./derive_schema.ts";
import {
  RoundingError,
  type SchemaVersion,
  schemaVersion,
  tryToWrite,
  type Value,
  writeValue,
} from "./schema_version.ts";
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

type Current = SchemaVersion & {
  readonly schema: Schema;
  /**
   * The versions of a key that this one extends, oldest first. A key gets the first that it fits: its bytes
   * include the id, and decide on its partition and on compaction.
   */
  readonly earlier: readonly SchemaVersion[];
  /** Whether the sink extends it. It then widens a float for a double. */
  readonly isDerived: boolean;
  readonly checkedShapes: WeakSet<Shape>;
};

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
    const { name, schema, mayRegister } = this.subject;
    const checkedAt = this.#checkedAt;
    await this.exists(signal);
    let encoded = await this.#attempt(values, signal);
    if (!encoded.some((it) => it instanceof RecordError)) return encoded;
    // A record is not refused by a schema that is outdated.
    const before = this.#current;
    if (checkedAt === this.#checkedAt && !(schema && before)) await this.#refresh(signal);
    if (this.#current !== before) encoded = await this.#attempt(values, signal);
    if (this.#current === undefined && !mayRegister) {
      const missing = schema === undefined ? `no subject ${name}` : `not that schema in ${name}`;
      const remedy = "register it, or set register: true in registry";
      throw new TargetError(`${this.client.name} has ${missing}; ${remedy}`, "missing");
    }
    if (this.#current?.isDerived === false) return encoded;
    const misfits = values.filter((_, i) => encoded[i] instanceof RecordError);
    const errors = await this.#extend(misfits, signal).catch((error) => {
      // If the subject allows no wider float, only the records that need one are refused.
      const others = values.filter((_, i) =>
        encoded[i] instanceof RecordError && !(encoded[i] instanceof RoundingError)
      );
      if (!(error instanceof ConflictError) || others.length === misfits.length) throw error;
      return this.#extend(others, signal);
    });
    return (await this.#attempt(values, signal)).map((it, i) => {
      const error = errors.get(values[i] as Value);
      return error ? this.#explain(error, "a schema for") : it;
    });
  }

  async #attempt(values: readonly Value[], signal: AbortSignal): Promise<Encoded[]> {
    for (const value of this.#current?.isDerived ? values : []) {
      const { shape } = value;
      if (shape && !this.#current?.checkedShapes.has(shape)) await this.#follow(value, signal);
    }
    return await inSlices(this.context, this.#encodeAll(values));
  }

  *#encodeAll(values: readonly Value[]): Work<Encoded[]> {
    const current = this.#current;
    if (current === undefined) {
      const error = new RecordError("there is no schema");
      return values.map(() => error);
    }
    const versions = [...current.earlier, current];
    const output = new ByteWriter(256 * values.length);
    const encoded: Encoded[] = [];
    const write = (version: SchemaVersion, value: Value): void => {
      const { header, encoder } = version;
      output.append(header);
      writeValue(encoder, value, output, !current.isDerived && version === current);
    };
    for (const value of values) {
      if (encoded.length % 16 === 0) yield;
      const start = output.length;
      let error: RecordError | undefined;
      for (const version of versions) {
        error = tryToWrite(() => write(version, value));
        if (error === undefined) break;
        output.length = start;
      }
      encoded.push(
        error ? this.#explain(error, `schema ${current.id} of`) : output.view(start),
      );
    }
    return encoded;
  }

  #explain(error: RecordError, schema: string): RecordError {
    const { part, name } = this.subject;
    const Kind = error instanceof RoundingError ? RoundingError : RecordError;
    return new Kind(`the ${part.toLowerCase()} does not fit ${schema} ${name}: ${error.message}`);
  }

  async #refresh(signal: AbortSignal): Promise<void> {
    const { client, subject: { name, schema: text, references, mayRegister } } = this;
    if (text === undefined) {
      const latest = await client.findVersion(name, "latest", signal);
      if (latest === undefined) this.#current = undefined;
      else if (latest.id !== this.#current?.id) {
        const encoder = await this.#encoderOf(latest, signal);
        this.#use(latest.id, latest, encoder, await this.#findEarlier(latest, signal));
      }
    } else if (this.#current === undefined) {
      const schema = { schema: text, schemaType: formatOf(text), ...references && { references } };
      const encoder = await this.#encoderOf(schema, signal).catch((error) => {
        throw this.#adviseOnReferences(error);
      });
      const id = await client.lookUp(name, schema, signal) ??
        (mayRegister ? await client.register(name, schema, signal) : undefined);
      if (id !== undefined) this.#use(id, schema, encoder, []);
    }
    this.#checkedAt = this.context.clock.monotonic();
  }

  #use(id: number, schema: Schema, encoder: Encoder, earlier: readonly SchemaVersion[]): void {
    const isDerived = this.subject.mayRegister && this.subject.schema === undefined &&
      (schema.schemaType ?? formatOf(schema.schema)) === "AVRO";
    const checkedShapes = new WeakSet<Shape>();
    this.#current = { ...schemaVersion(id, encoder), schema, earlier, isDerived, checkedShapes };
  }

  /** Stops at a version without the mark: all keys were written with that one. */
  async #findEarlier(latest: Version, signal: AbortSignal): Promise<SchemaVersion[]> {
    const earlier: SchemaVersion[] = [];
    let isMarked = this.subject.part === "Key" && isMarkedExtension(latest.schema);
    for (let number = (latest.version ?? 1) - 1; isMarked && number > 0; number--) {
      const found = await this.client.findVersion(this.subject.name, number, signal);
      if (found === undefined) continue;
      earlier.unshift(schemaVersion(found.id, await this.#encoderOf(found, signal)));
      isMarked = isMarkedExtension(found.schema);
    }
    return earlier;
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
  async #extend(
    values: readonly Value[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<Value, RecordError>> {
    const old = this.#current;
    const references = old ? await referencesOf(this.client, old.schema, signal) : [];
    const usable = old && { text: old.schema.schema, encoder: old.encoder };
    const work = deriveSchema(usable, references, values, this.subject.part);
    const { text, errors } = await inSlices(this.context, work);
    if (text !== undefined) await this.#register(text, old, signal);
    return errors;
  }

  /** 0.1 fits a float, but a reader then gets another number than the source's double. */
  async #follow({ shape, type }: Value, signal: AbortSignal): Promise<void> {
    const old = this.#current;
    const text = old && widenFloats(old.schema.schema, type());
    try {
      if (text !== undefined) await this.#register(text, old, signal);
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error;
    }
    if (shape !== undefined) this.#current?.checkedShapes.add(shape);
  }

  /** `text` extends `old`. */
  async #register(text: string, old: Current | undefined, signal: AbortSignal): Promise<void> {
    const extendsKey = old !== undefined && this.subject.part === "Key";
    const references = old?.schema.references;
    const schema = {
      schema: extendsKey ? markExtension(text) : text,
      ...references && { references },
    };
    const encoder = await this.#encoderOf({ ...schema, schemaType: "AVRO" }, signal);
    const id = await this.client.register(this.subject.name, schema, signal);
    this.#use(
      id,
      { ...schema, schemaType: "AVRO" },
      encoder,
      extendsKey ? [...old.earlier, old] : [],
    );
  }
}
