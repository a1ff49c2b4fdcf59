/** Decodes the keys and values of one topic by the schemas whose ids they start with. */
import { Buffer } from "node:buffer";
import type { Millis } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import { type FieldType, RecordError } from "../../../model/record/mod.ts";
import { ByteReader } from "../../../formats/schemas/bytes.ts";
import type { Codec, Decoder } from "../../../formats/schemas/codec.ts";
import { JsonBytes } from "../../../formats/schemas/json_bytes.ts";
import { DecisionError, PermanentError, type StepContext } from "../../../steps/step.ts";
import { adviseOnKeys, RegistryClient } from "./client.ts";
import { codecOf, HEADER_BYTES } from "./codecs.ts";
import type { ReadingOptions } from "./options.ts";
import { KAFKA_LIMITS } from "../limits.ts";

export type Decoded = { readonly json: string; readonly type: FieldType | undefined };
export type DecodedBytes = { readonly bytes: Uint8Array; readonly type: FieldType | undefined };
export type Message = { readonly key: Uint8Array | null; readonly value: Uint8Array | null };

const RETRY_MS = 1_000;
/** Of a buffer that decoded values share. */
const OUTPUT_BYTES = 64 * 1_024;

export class MessageDecoder {
  readonly #client: RegistryClient;
  /** Null for an id that the registry does not have. */
  readonly #codecs = new Map<number, Codec | null>();
  /** Of the key or value that is being decoded. */
  #skippedField: string | undefined;
  readonly #onSkip = (field: string): void => void (this.#skippedField = field);
  #hasKeySchema: boolean | undefined;
  #output = new JsonBytes();
  readonly #plainKeyIds = new Set<number>();
  /** Until when an unknown id is asked for again, after a registry has last known one. */
  #waitsUntil: Millis | undefined;

  constructor(
    private readonly options: ReadingOptions,
    private readonly topic: string,
    private readonly context: StepContext,
  ) {
    this.#client = new RegistryClient(options, context);
    this.#hasKeySchema = options.keys;
  }

  /** Gets the schemas of `messages`, which can then be decoded. Throws StepUnavailableError. */
  async prepare(messages: readonly Message[], signal: AbortSignal): Promise<void> {
    const isFull = this.#codecs.size > KAFKA_LIMITS.cachedSchemas;
    for (const [id, codec] of this.#codecs) if (isFull || codec === null) this.#codecs.delete(id);
    if (this.#hasKeySchema === undefined) await this.#findKeySchema(messages, signal);
    for (const { key, value } of messages) {
      if (this.#isNew(value)) await this.#load(idOf(value), "value", signal);
      if (this.#hasKeySchema && this.#isNew(key)) await this.#load(idOf(key), "key", signal);
    }
  }

  /** Undefined if the key stays as it is. Throws RecordError. */
  decodeKey(key: Uint8Array): Decoded | undefined {
    return this.#hasKeySchema && idOf(key) >= 0 ? this.#decode(key, "key", readText) : undefined;
  }

  /** Throws RecordError. */
  decodeValue(value: Uint8Array): Decoded {
    return this.#decode(value, "value", readText);
  }

  /** As `decodeValue`, in UTF-8. */
  decodeValueBytes(value: Uint8Array): DecodedBytes {
    return this.#decode(value, "value", this.#readBytes);
  }

  readonly #readBytes = ({ type, read, readInto }: Decoder, input: ByteReader): DecodedBytes => {
    if (readInto === undefined) return { bytes: Buffer.from(read(input)), type };
    if (this.#output.length > 0.9 * OUTPUT_BYTES) this.#output = new JsonBytes(OUTPUT_BYTES);
    const output = this.#output;
    const start = output.length;
    readInto(input, output);
    return { bytes: output.viewFrom(start), type };
  };

  #decode<T>(bytes: Uint8Array, part: string, read: (decoder: Decoder, input: ByteReader) => T): T {
    const id = idOf(bytes);
    if (id < 0) {
      throw new RecordError("the value lacks the registry's header, a zero and the id of a schema");
    }
    const codec = this.#codecs.get(id);
    if (!codec) throw new RecordError(`the ${part} names schema ${id}, which the registry lacks`);
    this.#skippedField = undefined;
    try {
      const input = new ByteReader(bytes, HEADER_BYTES);
      const decoded = read(codec.open(input), input);
      if (!input.isAtEnd) throw new RecordError(`it has ${input.end - input.at} more bytes`);
      const field = this.#skippedField;
      if (field === undefined || this.options.skipUnknownFields) return decoded;
      throw new DecisionError(
        `a ${part} of ${this.topic} has ${field}, which schema ${id} lacks, so its value would be ` +
          "lost; have the producer register the schema that it uses, and set " +
          "registry.skipUnknownFields: true to read on without such fields",
      );
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      throw new RecordError(`the ${part} does not fit schema ${id}: ${error.message}`);
    }
  }

  /** A number as a key starts with a zero too. A new id can be that of a subject that was just registered. */
  async #findKeySchema(messages: readonly Message[], signal: AbortSignal): Promise<void> {
    const known = this.#plainKeyIds;
    const ids = messages.map(({ key }) => idOf(key)).filter((id) => id >= 0 && !known.has(id));
    if (ids.length === 0) return;
    if (await this.#hasSubject("key", signal).catch(adviseOnKeys)) this.#hasKeySchema = true;
    if (known.size > KAFKA_LIMITS.cachedSchemas) known.clear();
    for (const id of ids) known.add(id);
  }

  #isNew(bytes: Uint8Array | null): boolean {
    const id = idOf(bytes);
    return id >= 0 && !this.#codecs.has(id);
  }

  async #load(id: number, part: string, signal: AbortSignal): Promise<void> {
    const [client, { clock, timers, status }] = [this.#client, this.context];
    const [subject, key] = [`${this.topic}-${part}`, Symbol()];
    const problem = `${client.name} has no schema ${id}, which a message of ${this.topic} names`;
    try {
      for (;;) {
        const schema = await client.findId(id, subject, signal);
        if (schema !== undefined) {
          this.#waitsUntil = undefined;
          const codec = await codecOf(client, schema, `schema ${id}`, signal, this.#onSkip);
          return void this.#codecs.set(id, codec);
        }
        // A replica of the registry can be behind.
        this.#waitsUntil ??= clock.monotonic() + KAFKA_LIMITS.unknownSchemaMs;
        if (clock.monotonic() >= this.#waitsUntil) break;
        status.report({ kind: "wait", key, text: problem });
        await sleep(timers, RETRY_MS, signal);
      }
    } finally {
      status.report({ kind: "wait", key, text: undefined });
    }
    const isRightRegistry = this.#codecs.values().some((codec) => codec !== null) ||
      await this.#hasSubject("value", signal);
    if (isRightRegistry) return void this.#codecs.set(id, null);
    throw new PermanentError(`${problem}, and no subject ${this.topic}-value; check registry.url`);
  }

  async #hasSubject(part: string, signal: AbortSignal): Promise<boolean> {
    return await this.#client.findVersion(`${this.topic}-${part}`, "latest", signal) !== undefined;
  }
}

function readText({ type, read }: Decoder, input: ByteReader): Decoded {
  return { json: read(input), type };
}

/** -1 without the header. */
function idOf(bytes: Uint8Array | null): number {
  if (bytes === null || bytes.length < HEADER_BYTES || bytes[0] !== 0) return -1;
  let id = 0;
  for (let i = 1; i < HEADER_BYTES; i++) id = id * 256 + (bytes[i] as number);
  return id;
}
