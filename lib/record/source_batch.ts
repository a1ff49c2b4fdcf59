/** The records of one read of a built-in source, as they wait for delivery: a few arrays for all of them. */
import { Buffer, isAscii } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../base/mod.ts";
import { decodeString } from "../protobuf/mod.ts";
import { JsonObject } from "./json/json_object.ts";
import type { Shape } from "./shape.ts";
import type { Fit } from "./json/layout.ts";
import type { Row } from "./json/row.ts";
import { sourceErrorMetadata } from "./source_error.ts";

/** A record as a source reads it. */
export type SourceRecord = SourceDetails & {
  /**
   * Rises within the partition, and is never used for another record. 0 if the source cannot resume:
   * such a record moves no offset.
   */
  readonly sequence: bigint;
  /** With `sequence`, where reading resumes after this record. At most `STEP_LIMITS.positionBytes`. */
  readonly position: Uint8Array;
  readonly payload: Uint8Array;
  /** Reaches the steps if the source `canReadAgain`. */
  readonly shape?: Shape | undefined;
};

export type SourceDetails = {
  readonly recordType?: string | undefined;
  readonly key?: Uint8Array | undefined;
  /** Records with the same key are duplicates. */
  readonly idempotencyKey?: Uint8Array | undefined;
  readonly metadata?: ReadonlyMap<string, string> | undefined;
  readonly eventTimeMs?: number | undefined;
  /**
   * Why the source could not make a record of its input: the place, the cause and the remedy. The record
   * becomes a dead letter, and `payload` is the input or its beginning.
   */
  readonly error?: string | undefined;
};

/** Payloads as ranges of one buffer. */
export type Payloads = {
  readonly bytes: Uint8Array;
  readonly isAscii: boolean;
  /** Start and end of each. */
  readonly ranges: Uint32Array;
  /** Each range is valid UTF-8 without a line break. */
  readonly areLines?: boolean;
  /** Set if the ranges are rows, such as those of CSV, which the payloads are made of. */
  readonly toRow?: ((text: string) => Row) | undefined;
  /** Set if all ranges are JSON that fits it. */
  readonly fit?: Fit | undefined;
  /** By index: those that are not what their range has. */
  readonly others?: ReadonlyMap<number, Uint8Array> | undefined;
};

export type SourceBatchParts = {
  readonly payloads: Payloads;
  /** Added to `numbers`. */
  readonly base: bigint;
  readonly numbers: Float64Array;
  /** Indexes of the records with an `error`. */
  readonly failed: ReadonlySet<number>;
  /** Bytes that the details of all records take beside the payloads. */
  readonly detailBytes: number;
  readonly detailsAt: (index: number) => SourceDetails;
  readonly positionAt: (index: number) => Uint8Array;
  readonly shapeAt?: ((index: number) => Shape | undefined) | undefined;
};

/** A string per record costs a call of the runtime, and one per batch is so large that V8 keeps it for long. */
const WINDOW_BYTES = 16 * 1_024;
const [NEWLINE, RETURN] = [0x0a, 0x0d];
const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
/** Five times as fast as decoding UTF-8. The declarations of Node lack it. */
const { latin1Slice } = Buffer.prototype as unknown as {
  latin1Slice(this: Uint8Array, from: number, to: number): string;
};

/** A source that has many small records makes one itself; others push a list. */
export class SourceBatch implements Iterable<SourceRecord> {
  readonly length: number;
  /** The part of the bytes that was last read as text. */
  #window = "";
  /** For ASCII, where it starts in the bytes. Otherwise where the line at `#nextByte` starts in it. */
  #windowAt = 0;
  #nextByte = -1;

  constructor(readonly parts: SourceBatchParts) {
    this.length = parts.numbers.length;
  }

  /** The memory that it keeps. */
  get bytes(): number {
    const { payloads: { bytes, others }, detailBytes } = this.parts;
    const otherBytes = others?.values().reduce((sum, { length }) => sum + length, 0) ?? 0;
    return bytes.length + otherBytes + detailBytes;
  }

  /** As of an array. */
  at(given: number): SourceRecord | undefined {
    const index = given < 0 ? this.length + given : given;
    if (!(index >= 0 && index < this.length)) return undefined;
    const { detailsAt, positionAt, shapeAt } = this.parts;
    return {
      ...detailsAt(index),
      ...shapeAt && { shape: shapeAt(index) },
      sequence: this.sequenceAt(index),
      payload: this.payloadAt(index),
      get position() {
        return positionAt(index);
      },
    };
  }

  *[Symbol.iterator](): Generator<SourceRecord> {
    for (let index = 0; index < this.length; index++) yield this.at(index) as SourceRecord;
  }

  sequenceAt(index: number): bigint {
    return this.parts.base + BigInt(this.parts.numbers[index] as number);
  }

  /** Of the payload, or of the row that it is made of. */
  sizeAt(index: number): number {
    const { ranges, others } = this.parts.payloads;
    return others?.get(index)?.length ??
      (ranges[2 * index + 1] as number) - (ranges[2 * index] as number);
  }

  /** Whether `textAt` costs less than `payloadAt`, and does not fail. */
  hasTextAt(index: number): boolean {
    const { isAscii, toRow, others } = this.parts.payloads;
    return (isAscii || toRow !== undefined) && !others?.has(index);
  }

  /** Undefined unless the source has read the record as fields. */
  objectAt(index: number): JsonObject | undefined {
    const { toRow, fit, others } = this.parts.payloads;
    if (others?.has(index)) return undefined;
    if (fit === undefined) return toRow && JsonObject.ofRow(toRow(this.#rangeAt(index)));
    return JsonObject.ofFit(fit, this.#rangeAt(index));
  }

  /** Throws ConveyorError if the payload is not UTF-8. */
  textAt(index: number): string {
    const { toRow, others } = this.parts.payloads;
    const other = others?.get(index);
    if (other !== undefined) return decodeString(other);
    return toRow ? `${this.objectAt(index)}` : this.#rangeAt(index);
  }

  payloadAt(index: number): Uint8Array {
    const { bytes, ranges, toRow, others } = this.parts.payloads;
    return others?.get(index) ??
      (toRow
        ? Buffer.from(this.textAt(index))
        : bytes.subarray(ranges[2 * index], ranges[2 * index + 1]));
  }

  /** Undefined unless the source has read them as lines that end with LF. */
  linesOf(from: number, to: number): Uint8Array[] | undefined {
    const { bytes, ranges, toRow, others, areLines } = this.parts.payloads;
    if (!areLines || toRow !== undefined) return undefined;
    const parts: Uint8Array[] = [];
    let start = ranges[2 * from];
    for (let i = from; i < to; i++) {
      const end = ranges[2 * i + 1] as number;
      if (bytes[end] !== NEWLINE || others?.has(i)) return undefined;
      if (i + 1 < to && ranges[2 * i + 2] === end + 1) continue;
      parts.push(bytes.subarray(start, end + 1));
      start = ranges[2 * i + 2];
    }
    return parts;
  }

  /** With the error as metadata. */
  detailsAt(index: number, sourceId: string): SourceDetails {
    const details = this.parts.detailsAt(index);
    const { error, metadata = [] } = details;
    if (error === undefined) return details;
    const entries = sourceErrorMetadata(sourceId, this.payloadAt(index), error);
    return { ...details, metadata: new Map([...metadata, ...entries]) };
  }

  #rangeAt(index: number): string {
    const { bytes, isAscii, ranges } = this.parts.payloads;
    const from = ranges[2 * index] as number;
    const to = ranges[2 * index + 1] as number;
    if (!isAscii) return this.#lineAt(index) ?? decodeString(bytes, from, to);
    if (from < this.#windowAt || to > this.#windowAt + this.#window.length) {
      const end = Math.min(bytes.length, Math.max(to, from + WINDOW_BYTES));
      this.#window = latin1Slice.call(bytes, this.#windowAt = from, end);
    }
    return this.#window.slice(from - this.#windowAt, to - this.#windowAt);
  }

  /** Where characters and bytes differ, a window serves the lines that are read in order. */
  #lineAt(index: number): string | undefined {
    const { bytes, ranges, areLines } = this.parts.payloads;
    const from = ranges[2 * index] as number;
    const to = ranges[2 * index + 1] as number;
    const isNext = from === this.#nextByte;
    const ending = bytes[to] === NEWLINE
      ? 1
      : bytes[to] === RETURN && bytes[to + 1] === NEWLINE
      ? 2
      : 0;
    this.#nextByte = to + ending;
    if (!areLines || ending === 0 || !isNext) return void (this.#window = "");
    if (this.#windowAt >= this.#window.length) {
      const end = bytes.lastIndexOf(NEWLINE, Math.max(to + ending - 1, from + WINDOW_BYTES)) + 1;
      // Other lines can be invalid; the source has checked its own.
      [this.#window, this.#windowAt] = [DECODER.decode(bytes.subarray(from, end)), 0];
    }
    const start = this.#windowAt;
    this.#windowAt = this.#window.indexOf("\n", start) + 1;
    return this.#window.slice(start, this.#windowAt - ending);
  }
}

/** What a source pushes at once. The numbers rise, and differ by less than 2^53. */
export type SourceRecords = readonly SourceRecord[] | SourceBatch;

/** Copies a list into a batch. The batch knows only the last position. */
export function toSourceBatch(given: SourceRecords): SourceBatch {
  if (given instanceof SourceBatch) return given;
  const records = given.map(withinLimit);
  const { length } = records;
  const [ranges, keyRanges] = [new Uint32Array(2 * length), new Uint32Array(2 * length)];
  const [numbers, times] = [new Float64Array(length), new Float64Array(length)];
  const base = records[0]?.sequence ?? 0n;
  const bytes = pack(records, ({ payload }) => payload, ranges);
  const keys = pack(records, ({ key = NO_BYTES }) => key, keyRanges);
  const metadata = records.map((it) => it.metadata);
  const types = records.map((it) => it.recordType);
  const rare = new Map<number, SourceDetails>();
  let detailBytes = keys.length;
  records.forEach(({ sequence, eventTimeMs = NaN, idempotencyKey, error }, i) => {
    numbers[i] = Number(sequence - base);
    times[i] = eventTimeMs;
    if ((idempotencyKey ?? error) !== undefined) rare.set(i, { idempotencyKey, error });
    if (metadata[i] !== metadata[i - 1]) detailBytes += sizeOf(metadata[i]);
  });
  const position = given.at(-1)?.position ?? NO_BYTES;
  return new SourceBatch({
    ...{ base, numbers, detailBytes, payloads: { bytes, isAscii: isAscii(bytes), ranges } },
    failed: new Set(rare.keys().filter((i) => rare.get(i)?.error !== undefined)),
    detailsAt: detailsIn({ keys, keyRanges, times, metadata, types, rare }),
    positionAt: constant(position),
    shapeAt: records.some(hasShape) ? itemIn(records.map((it) => it.shape)) : undefined,
  });
}

/** Outside `toSourceBatch`, where a closure would keep the records. */
function detailsIn({ keys, keyRanges, times, metadata, types, rare }: {
  readonly keys: Uint8Array;
  readonly keyRanges: Uint32Array;
  readonly times: Float64Array;
  readonly metadata: readonly SourceDetails["metadata"][];
  readonly types: readonly SourceDetails["recordType"][];
  readonly rare: ReadonlyMap<number, SourceDetails>;
}): SourceBatchParts["detailsAt"] {
  return (i) => ({
    recordType: types[i],
    key: keys.length === 0 ? NO_BYTES : keys.subarray(keyRanges[2 * i], keyRanges[2 * i + 1]),
    idempotencyKey: rare.get(i)?.idempotencyKey,
    metadata: metadata[i],
    eventTimeMs: Number.isNaN(times[i]) ? undefined : times[i],
    error: rare.get(i)?.error,
  });
}

function hasShape({ shape }: SourceRecord): boolean {
  return shape !== undefined;
}

function itemIn<T>(items: readonly T[]): (index: number) => T | undefined {
  return (index) => items[index];
}

function constant<T>(value: T): () => T {
  return () => value;
}

function pack(
  records: readonly SourceRecord[],
  bytesOf: (record: SourceRecord) => Uint8Array,
  ranges: Uint32Array,
): Uint8Array<ArrayBuffer> {
  const packed = new Uint8Array(records.reduce((sum, it) => sum + bytesOf(it).length, 0));
  let at = 0;
  if (packed.length === 0) return packed;
  records.forEach((record, i) => {
    const bytes = bytesOf(record);
    packed.set(bytes, ranges[2 * i] = at);
    ranges[2 * i + 1] = at += bytes.length;
  });
  return packed;
}

/** At least its bytes in a record: a UTF-16 unit has at most 3 in UTF-8. */
function sizeOf(metadata: SourceDetails["metadata"]): number {
  let bytes = 0;
  metadata?.forEach((value, name) => bytes += 3 * (name.length + value.length) + 8);
  return bytes;
}

/** A record that cannot be stored becomes a dead letter with its beginning. */
function withinLimit(record: SourceRecord): SourceRecord {
  const { payload, key = NO_BYTES, metadata } = record;
  const { sourceRecordBytes: limit, excerptBytes } = STEP_LIMITS;
  const metadataBytes = sizeOf(metadata);
  if (payload.length + key.length + metadataBytes <= limit) return record;
  const bytes = payload.length + key.length + Buffer.byteLength([...metadata ?? []].join());
  if (bytes <= limit + STEP_LIMITS.positionBytes) return record;
  return {
    ...{ sequence: record.sequence, position: record.position },
    idempotencyKey: record.idempotencyKey,
    metadata: metadataBytes <= excerptBytes ? metadata : undefined,
    key: key.subarray(0, excerptBytes),
    payload: payload.subarray(0, excerptBytes),
    error: record.error ?? `the record is ${bytes} bytes; the limit is ${limit}`,
  };
}
