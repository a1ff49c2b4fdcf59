/** Makes records of the batches that a broker returns. */
import type { KafkaRecord, RecordsBatch } from "@platformatic/kafka";
import { NO_BYTES, RECORD_LIMITS } from "../../base/mod.ts";
import { RecordError } from "../../model/record/mod.ts";
import type { Work } from "../../steps/in_slices.ts";
import type { SourceRecord } from "../../steps/step.ts";
import type { Content, MessageContents } from "./message_contents.ts";
import { declaresCompression, unpackPayload } from "../../formats/message_encoding.ts";
import { type MessageParts, toMetadata } from "./message_parts.ts";

/** Attribute of a batch whose messages all have the time at which the broker appended it. */
const HAS_APPEND_TIME = 0b1000;
/** Attribute of a batch that marks the end of a transaction. */
const IS_CONTROL = 0b10_0000;
const MAX_MESSAGE_BYTES = RECORD_LIMITS.recordBytes - RECORD_LIMITS.headBytes;
/** What the dead letter of a larger message keeps of its value. */
const KEPT_BYTES = 4_096;

export type Origin = {
  readonly topic: string;
  readonly partition: number;
  readonly position: Uint8Array;
  readonly recordType: string | undefined;
  /** Undefined if messages stay as they are. */
  readonly contents: MessageContents | undefined;
};

/** Without the markers of transactions and the messages before `start`, at which a batch can begin. */
export function batchesFrom(batches: readonly RecordsBatch[], start: bigint): RecordsBatch[] {
  return batches.filter(({ attributes }) => (attributes & IS_CONTROL) === 0).map((batch) => {
    const skipped = Number(start - batch.firstOffset);
    if (skipped <= 0) return batch;
    return { ...batch, records: batch.records.filter(({ offsetDelta }) => offsetDelta >= skipped) };
  });
}

export function* recordsOf(batches: readonly RecordsBatch[], origin: Origin): Work<SourceRecord[]> {
  const records: SourceRecord[] = [];
  for (const { attributes, firstOffset, firstTimestamp, maxTimestamp, records: all } of batches) {
    const hasAppendTime = (attributes & HAS_APPEND_TIME) !== 0;
    const [first, firstMs] = [
      firstOffset + 1n,
      Number(hasAppendTime ? maxTimestamp : firstTimestamp),
    ];
    for (let i = 0; i < all.length; i++) {
      if (origin.contents !== undefined && i % 64 === 0) yield;
      const message = all[i] as KafkaRecord;
      const timeMs = hasAppendTime ? firstMs : firstMs + Number(message.timestampDelta);
      const record = toRecord(message, first + BigInt(message.offsetDelta), timeMs, origin);
      if (record !== undefined) records.push(record);
    }
  }
  return records;
}

function toRecord(
  message: KafkaRecord,
  sequence: bigint,
  timeMs: number,
  origin: Origin,
): SourceRecord | undefined {
  const { position, recordType, contents } = origin;
  const eventTimeMs = timeMs >= 0 ? timeMs : undefined;
  if (message.length > MAX_MESSAGE_BYTES) {
    const error = `${placeOf(sequence, origin)}, is ${message.length} bytes; the limit is ` +
      `${MAX_MESSAGE_BYTES}: send it in parts`;
    const payload = (message.value ?? NO_BYTES).subarray(0, KEPT_BYTES);
    return { sequence, position, payload, eventTimeMs, recordType, error };
  }
  let content: Content | undefined = message;
  let { headers } = message;
  let error: string | undefined;
  try {
    const declared = headers.length === 0 ? undefined : headers.find(isDeclaration);
    const value = declared && message.value && unpackPayload(message.value, `${declared[1]}`);
    const unpacked = value ? { key: message.key, value } : message;
    content = contents === undefined ? unpacked : contents.decode(unpacked);
    if (value) headers = headers.filter((it) => !isDeclaration(it));
  } catch (thrown) {
    if (!(thrown instanceof RecordError)) throw thrown;
    error = `${placeOf(sequence, origin)}, cannot be read: ${thrown.message}`;
  }
  if (content === undefined) return undefined;
  const { key, value, shape } = content;
  const isPlain = headers.length === 0 && value?.length !== 0 && key?.length !== 0;
  const own = isPlain ? undefined : toMetadata({ key, value, headers });
  const metadata = own && content.metadata
    ? new Map([...own, ...content.metadata])
    : own ?? content.metadata;
  // Objects of one form: spreading optional fields would cost more than all else.
  const payload = value ?? NO_BYTES;
  return {
    sequence,
    position,
    payload,
    eventTimeMs,
    recordType,
    key: key ?? undefined,
    metadata,
    shape,
    error,
  };
}

/** Kafka's own compression is that of a batch. A producer can also compress a value, and say so in a header. */
function isDeclaration([name, value]: MessageParts["headers"][number]): boolean {
  return declaresCompression(`${name}`, `${value}`);
}

function placeOf(sequence: bigint, { topic, partition }: Origin): string {
  return `the message at offset ${sequence - 1n} of ${topic}, partition ${partition}`;
}

/** The offset behind the last batch, also if all its messages were left out. */
export function endOf(batches: readonly RecordsBatch[]): bigint | undefined {
  const last = batches.at(-1);
  return last && last.firstOffset + BigInt(last.lastOffsetDelta) + 1n;
}
