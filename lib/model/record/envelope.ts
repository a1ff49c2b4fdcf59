/** `common.Record` around a payload: what services, dead letters, taps and the store get of a record. */
import { type Millis, NO_BYTES, type Timestamp } from "../../base/mod.ts";
import {
  MergedMessage,
  ProtobufReader,
  ProtobufWriter,
  tagOf,
  WIRE_TYPE,
} from "../../base/protobuf/mod.ts";
import { decodeRecordId, type RecordId } from "./record_id.ts";
import type { SourceBatch, SourceDetails } from "./source_batch.ts";
import { readTimestamp, timestampOf, writeTimestamp } from "./timestamp.ts";

const { bytes: BYTES } = WIRE_TYPE;
export const PAYLOAD_FIELD = 4;
const NO_METADATA: ReadonlyMap<string, string> = new Map();

/** All that steps can read of a record beside its payload. */
export type Envelope = {
  readonly id: RecordId;
  readonly recordType: string;
  readonly key: Uint8Array;
  readonly metadata: ReadonlyMap<string, string>;
  readonly eventTime: Timestamp | undefined;
  readonly eventTimeMs: Millis | undefined;
};

/** Where and when a built-in source has read records. */
export type Origin = {
  readonly sourceId: string;
  readonly partition: number;
  /** The event time of records that have none. */
  readonly wallMs: Millis;
};

/** A batch of a built-in source, whose envelopes are made on demand. */
export class ReadBatch {
  constructor(readonly records: SourceBatch, readonly origin: Origin) {}

  envelopeAt(index: number): Envelope {
    return new ReadEnvelope(this, index);
  }

  /** Writes the fields of the record, its id first. Returns the size of the id. */
  write(
    writer: ProtobufWriter,
    index: number,
    payload: Uint8Array | string = this.records.payloadAt(index),
  ): number {
    const { records, origin: { sourceId, partition, wallMs } } = this;
    const details = records.detailsAt(index, sourceId);
    const start = writer.begin(1);
    writer.string(1, sourceId);
    writer.numberOrZero(2, partition);
    writer.numberOrZero(3, records.sequenceAt(index));
    writer.bytes(4, records.parts.idempotencyKeys?.get(index) ?? NO_BYTES);
    const idBytes = writer.end(start);
    writer.string(2, details.recordType ?? "");
    writer.bytes(3, details.key ?? NO_BYTES);
    if (typeof payload === "string") writer.string(PAYLOAD_FIELD, payload);
    else writer.bytes(PAYLOAD_FIELD, payload);
    details.metadata?.forEach((value, name) => writer.entry(5, name, value));
    writeTimestamp(writer, 6, details.eventTimeMs ?? wallMs);
    return idBytes;
  }
}

/** Makes each part on demand: a sink often reads only the id, and a step only the metadata. */
class ReadEnvelope implements Envelope {
  #id: RecordId | undefined;
  #knownDetails: SourceDetails | undefined;

  constructor(private readonly batch: ReadBatch, private readonly index: number) {}

  get id(): RecordId {
    const { records, origin: { sourceId, partition } } = this.batch;
    return this.#id ??= {
      sourceId,
      partition,
      sequence: records.sequenceAt(this.index),
      key: records.parts.idempotencyKeys?.get(this.index) ?? NO_BYTES,
    };
  }

  get recordType(): string {
    return this.#details.recordType ?? "";
  }

  get key(): Uint8Array {
    return this.#details.key ?? NO_BYTES;
  }

  get metadata(): ReadonlyMap<string, string> {
    return this.#details.metadata ?? NO_METADATA;
  }

  get eventTimeMs(): Millis {
    return Math.max(0, this.#details.eventTimeMs ?? this.batch.origin.wallMs);
  }

  get eventTime(): Timestamp {
    return timestampOf(this.eventTimeMs);
  }

  get #details(): SourceDetails {
    const { records, origin } = this.batch;
    return this.#knownDetails ??= records.detailsAt(this.index, origin.sourceId);
  }
}

export function decodeEnvelope(bytes: Uint8Array): Envelope {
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
    else if (tag === tagOf(6, BYTES)) eventTime = readTimestamp(reader);
    else reader.skip(tag);
  }
  const eventTimeMs = eventTime &&
    Number(eventTime.seconds) * 1_000 + Math.floor(eventTime.nanos / 1e6);
  return {
    id: decodeRecordId(id.bytes ?? NO_BYTES),
    recordType,
    key,
    metadata,
    eventTime,
    eventTimeMs,
  };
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

/** The last occurrence of the payload in an encoded record: its tag, its value, its end. */
export function findPayload(
  bytes: Uint8Array,
): { readonly start: number; readonly from: number; readonly end: number } {
  const reader = new ProtobufReader(bytes);
  const found = { start: bytes.length, from: bytes.length, end: bytes.length };
  while (!reader.isAtEnd) {
    const start = reader.offset;
    const tag = reader.tag();
    if (tag !== tagOf(PAYLOAD_FIELD, BYTES)) reader.skip(tag);
    else {
      const outerEnd = reader.enter();
      found.start = start;
      found.from = reader.offset;
      found.end = reader.end;
      reader.leave(outerEnd);
    }
  }
  return found;
}

/** An encoded record with other metadata. */
export function withMetadata(
  bytes: Uint8Array,
  metadata: ReadonlyMap<string, string>,
  key?: Uint8Array,
): Uint8Array {
  const reader = new ProtobufReader(bytes);
  const writer = new ProtobufWriter(bytes.length);
  while (!reader.isAtEnd) {
    const start = reader.offset;
    const tag = reader.tag();
    reader.skip(tag);
    const isReplaced = tag === tagOf(5, BYTES) || (key !== undefined && tag === tagOf(3, BYTES));
    if (!isReplaced) writer.append(bytes, start, reader.offset);
  }
  if (key !== undefined) writer.bytes(3, key);
  metadata.forEach((value, name) => writer.entry(5, name, value));
  return writer.finish();
}

/** Costs less than decoding the envelope. */
export function hasMetadata(bytes: Uint8Array, name: Uint8Array): boolean {
  const reader = new ProtobufReader(bytes);
  while (reader.find(tagOf(5, BYTES))) {
    const outerEnd = reader.enter();
    while (reader.find(tagOf(1, BYTES))) if (reader.skipIfEqual(name)) return true;
    reader.leave(outerEnd);
  }
  return false;
}
