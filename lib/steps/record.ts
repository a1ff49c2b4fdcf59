import { ConveyorError, NO_BYTES, type Timestamp } from "../base/mod.ts";
import { type ConditionRecord, EvaluationContext, explainPayload } from "../pipeline/mod.ts";
import {
  decodeString,
  MergedMessage,
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../protobuf/mod.ts";
import { JsonObject } from "./json/json_object.ts";

const { bytes: BYTES, varint: VARINT } = WIRE_TYPE;
const PAYLOAD = 4;
const SLASH = 0x2f;

/** The record is at fault. */
export class RecordError extends Error {
  override readonly name = "RecordError";
}

/** A record as steps see it: an encoded `common.Record`, decoded on demand. */
export class StepRecord implements ConditionRecord {
  #payload: PayloadField | undefined;
  #others: OtherFields | undefined;
  #context: EvaluationContext | undefined;

  constructor(readonly bytes: Uint8Array) {}

  get payload(): Uint8Array {
    return (this.#payload ??= findPayload(this.bytes)).value;
  }

  get sourceId(): string {
    return this.#decoded.sourceId;
  }

  get partition(): number {
    return this.#decoded.partition;
  }

  get sequenceNumber(): bigint {
    return this.#decoded.sequenceNumber;
  }

  get recordType(): string {
    return this.#decoded.recordType;
  }

  get key(): Uint8Array {
    return this.#decoded.key;
  }

  get metadata(): ReadonlyMap<string, string> {
    return this.#decoded.metadata;
  }

  get eventTime(): Timestamp | undefined {
    return this.#decoded.eventTime;
  }

  get #decoded(): OtherFields {
    return this.#others ??= decodeOthers(this.bytes);
  }

  /** Tells records with the same sequence number apart; empty for none. */
  get idempotencyKey(): Uint8Array {
    return this.#decoded.idempotencyKey;
  }

  /** For expressions, which share the parsed payload. */
  get context(): EvaluationContext {
    return this.#context ??= new EvaluationContext(this);
  }

  /** Of the expressions that were evaluated. */
  get warning(): string | undefined {
    return this.#context?.warning;
  }

  /** Throws RecordError if the payload is not UTF-8. */
  get text(): string {
    try {
      return decodeString(this.payload);
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      throw new RecordError(explainPayload(this.payload) ?? "the payload is not UTF-8");
    }
  }

  /** Throws RecordError if the payload is not a JSON object. */
  get object(): JsonObject {
    const object = JsonObject.parse(this.text);
    if (object !== undefined) return object;
    throw new RecordError(explainPayload(this.payload) ?? "the payload is not a JSON object");
  }

  /** The encoded record with another payload, and if it is one of several, with its number. */
  withPayload(text: string, part?: number): Uint8Array {
    const { start, end } = this.#payload ??= findPayload(this.bytes);
    const writer = new ProtobufWriter(this.bytes.length - (end - start) + text.length + 8);
    writer.append(this.bytes, 0, start);
    // In protobuf the last occurrence of a field counts, so there may be an earlier one.
    if (text === "") writer.delimited(PAYLOAD, 0);
    writer.string(PAYLOAD, text);
    writer.append(this.bytes, end, this.bytes.length);
    if (part !== undefined) this.#writePart(writer, part);
    return writer.finish();
  }

  /** Writes the whole `id` again: protobufjs replaces the first one, where others merge the two. */
  #writePart(writer: ProtobufWriter, part: number): void {
    const prefix = this.idempotencyKey.length > 0 ? [...this.idempotencyKey, SLASH] : [];
    const key = Uint8Array.from([...prefix, ...new TextEncoder().encode(String(part))]);
    writer.message(1, () => {
      writer.string(1, this.sourceId);
      writer.number(2, this.partition);
      writer.numberOrZero(3, this.sequenceNumber);
      writer.bytes(4, key);
    });
  }
}

/** The last occurrence of the field, from `start` to `end` with its tag. */
type PayloadField = { readonly value: Uint8Array; readonly start: number; readonly end: number };

type OtherFields = Omit<ConditionRecord, "payload"> & RecordId;

type RecordId = Pick<ConditionRecord, "sourceId" | "partition" | "sequenceNumber"> & {
  readonly idempotencyKey: Uint8Array;
};

function findPayload(bytes: Uint8Array): PayloadField {
  const reader = new ProtobufReader(bytes);
  let field: PayloadField = { value: NO_BYTES, start: bytes.length, end: bytes.length };
  while (!reader.isAtEnd) {
    const start = reader.offset;
    const tag = reader.tag();
    if (tag === tagOf(PAYLOAD, BYTES)) {
      field = { value: reader.delimited(), start, end: reader.offset };
    } else reader.skip(tag);
  }
  return field;
}

function decodeOthers(bytes: Uint8Array): OtherFields {
  const reader = new ProtobufReader(bytes);
  const id = new MergedMessage();
  const metadata = new Map<string, string>();
  let recordType = "";
  let key = NO_BYTES;
  let eventTime: Timestamp | undefined;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, BYTES)) id.add(reader.delimited());
    else if (tag === tagOf(2, BYTES)) recordType = reader.string();
    else if (tag === tagOf(3, BYTES)) key = reader.delimited();
    else if (tag === tagOf(5, BYTES)) decodeEntry(reader.delimited(), metadata);
    else if (tag === tagOf(6, BYTES)) eventTime = decodeTimestamp(reader.delimited());
    else reader.skip(tag);
  }
  return { ...decodeId(id.bytes ?? NO_BYTES), recordType, key, metadata, eventTime };
}

function decodeId(bytes: Uint8Array): RecordId {
  const reader = new ProtobufReader(bytes);
  let sourceId = "";
  let partition = 0;
  let sequenceNumber = 0n;
  let idempotencyKey = NO_BYTES;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, BYTES)) sourceId = reader.string();
    else if (tag === tagOf(2, VARINT)) partition = reader.varint32();
    else if (tag === tagOf(3, VARINT)) sequenceNumber = reader.varint64();
    else if (tag === tagOf(4, BYTES)) idempotencyKey = reader.delimited();
    else reader.skip(tag);
  }
  return { sourceId, partition, sequenceNumber, idempotencyKey };
}

function decodeEntry(bytes: Uint8Array, entries: Map<string, string>): void {
  const reader = new ProtobufReader(bytes);
  let [name, value] = ["", ""];
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, BYTES)) name = reader.string();
    else if (tag === tagOf(2, BYTES)) value = reader.string();
    else reader.skip(tag);
  }
  entries.set(name, value);
}

function decodeTimestamp(bytes: Uint8Array): Timestamp {
  const reader = new ProtobufReader(bytes);
  let seconds = 0n;
  let nanos = 0;
  while (!reader.isAtEnd) {
    const tag = reader.tag();
    if (tag === tagOf(1, VARINT)) seconds = BigInt.asIntN(64, reader.varint64());
    else if (tag === tagOf(2, VARINT)) nanos = reader.varint32() | 0;
    else reader.skip(tag);
  }
  return { seconds, nanos };
}
