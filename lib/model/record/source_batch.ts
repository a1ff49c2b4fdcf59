/** The records of one read of a built-in source, as they wait for delivery: a few arrays for all of them. */
import { Buffer, isAscii, isUtf8 } from "node:buffer";
import { NO_BYTES, STEP_LIMITS } from "../../base/mod.ts";
import { decodeString } from "../../base/protobuf/mod.ts";
import { type Lines, Utf8Text } from "./bytes/utf8_text.ts";
import { addCells } from "./cells/batch_cells.ts";
import type { CellReader, CellStore } from "./cells/cell_reader.ts";
import type { CellRows } from "./cells/cell_rows.ts";
import { addObjects } from "./cells/object_cells.ts";
import { base64Overhead, findExcess, hexOverhead } from "./record_size.ts";
import type { Shape } from "./shape.ts";
import { joinRow, Row, type TextRow } from "./json/row.ts";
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
  /** Records with the same key are duplicates. */
  readonly idempotencyKey?: Uint8Array | undefined;
  readonly shape?: Shape | undefined;
  /** Its position does not pass it yet, so it is accepted together with the next record. */
  readonly isWithinEvent?: boolean;
  /** Its transaction has further records, which follow in the same push. */
  readonly isWithinTransaction?: boolean;
};

export type SourceDetails = {
  readonly recordType?: string | undefined;
  readonly key?: Uint8Array | undefined;
  readonly metadata?: ReadonlyMap<string, string> | undefined;
  readonly eventTimeMs?: number | undefined;
  /**
   * Why the source could not make a record of its input: the place, the cause and the remedy. The record
   * becomes a dead letter, and `payload` is the input or its beginning.
   */
  readonly error?: string | undefined;
};

/** Describes ranges that are the rows of a table: lines of PostgreSQL's `COPY`, or stored cells. */
export type BulkRows = {
  /** The shape of the table, if the ranges are lines. */
  readonly shape?: Shape;
  /** About how much larger a payload is than its range. */
  readonly addedBytesAt: (index: number) => number;
  readonly payloadAt: (index: number) => Utf8Text;
};

/** Payloads as ranges of one buffer. */
export type Payloads = {
  /** A string for rows and lines that are read as text, and bytes for JSON. */
  readonly content: Uint8Array | string;
  /** Whether each range of bytes is known to be valid UTF-8. */
  readonly isUtf8?: boolean;
  /** Start and end of each, in bytes. */
  readonly ranges: Uint32Array;
  /** The same in UTF-16 units, for text that is not ASCII. */
  readonly textRanges?: Uint32Array | undefined;
  /** Each range is valid UTF-8 without a line break. */
  readonly areLines?: boolean;
  /** Set if the ranges are rows, such as those of CSV, which the payloads are made of. */
  readonly toRow?: ((text: string) => TextRow) | undefined;
  readonly bulk?: BulkRows | undefined;
  /** Set if the source knows its columns. The payloads in `others` must then be valid JSON, or dead letters. */
  readonly cells?: CellReader | CellStore | undefined;
  /** Payloads that replace their range, by index. */
  readonly others?: ReadonlyMap<number, Uint8Array> | undefined;
};

export type SourceBatchParts = {
  readonly payloads: Payloads;
  /** Added to `numbers`. */
  readonly base: bigint;
  readonly numbers: Float64Array;
  /** Indexes of the records with an `error`. */
  readonly failed: ReadonlySet<number>;
  /** The `idempotencyKey` of the records that have one, by index. */
  readonly idempotencyKeys?: ReadonlyMap<number, Uint8Array>;
  /** Bytes that the details of all records take beside the payloads. */
  readonly detailBytes: number;
  readonly detailsAt: (index: number) => SourceDetails;
  /** No record has the metadata of a change, so a step need not ask for their details. */
  readonly hasNoChanges?: boolean;
  readonly positionAt: (index: number) => Uint8Array;
  readonly shapeAt?: ((index: number) => Shape | undefined) | undefined;
};

const NEWLINE = 0x0a;
const ENCODER = new TextEncoder();

/** A source that has many small records makes one itself; others push a list. */
export class SourceBatch implements Iterable<SourceRecord> {
  readonly length: number;
  /** `content` as bytes. Only its valid ranges are read as text. */
  #encoded: Utf8Text | undefined;

  constructor(readonly parts: SourceBatchParts) {
    this.length = parts.numbers.length;
  }

  /** The memory that it keeps. */
  get bytes(): number {
    const { payloads: { content, others }, detailBytes } = this.parts;
    const otherBytes = others?.values().reduce((sum, { length }) => sum + length, 0) ?? 0;
    return content.length + otherBytes + detailBytes;
  }

  /** As of an array. */
  at(given: number): SourceRecord | undefined {
    const index = given < 0 ? this.length + given : given;
    if (!(index >= 0 && index < this.length)) return undefined;
    const { detailsAt, idempotencyKeys, positionAt, shapeAt } = this.parts;
    const payloadAt = this.payloadAt.bind(this);
    return {
      ...detailsAt(index),
      ...idempotencyKeys && { idempotencyKey: idempotencyKeys.get(index) },
      ...shapeAt && { shape: shapeAt(index) },
      sequence: this.sequenceAt(index),
      get payload() {
        return payloadAt(index);
      },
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
    const { ranges, others, bulk } = this.parts.payloads;
    return others?.get(index)?.length ??
      (ranges[2 * index + 1] as number) - (ranges[2 * index] as number) +
        (bulk?.addedBytesAt(index) ?? 0);
  }

  /** Whether `textAt` cannot fail. */
  hasTextAt(index: number): boolean {
    const { content, isUtf8 = false, toRow, bulk, others } = this.parts.payloads;
    return (typeof content === "string" || isUtf8 || (toRow ?? bulk) !== undefined) &&
      !others?.has(index);
  }

  /** Undefined unless the source has read the record as fields. */
  rowAt(index: number): Row | undefined {
    const { toRow, others } = this.parts.payloads;
    return toRow === undefined || others?.has(index)
      ? undefined
      : Row.of(toRow(this.#rangeAt(index)));
  }

  /** Undefined if the payload is not UTF-8. */
  utf8At(index: number): Utf8Text | undefined {
    if (!this.hasTextAt(index)) {
      const payload = this.payloadAt(index);
      return isUtf8(payload) ? Utf8Text.ofBytes(payload) : undefined;
    }
    const { content, ranges, bulk } = this.parts.payloads;
    if (bulk !== undefined) return bulk.payloadAt(index);
    if (typeof content === "string") return Utf8Text.of(this.textAt(index));
    return this.#content.part(ranges[2 * index] as number, ranges[2 * index + 1] as number);
  }

  /** Throws ConveyorError if the payload is not UTF-8. */
  textAt(index: number): string {
    const { toRow, bulk, others } = this.parts.payloads;
    if (bulk !== undefined) return bulk.payloadAt(index).toString();
    const other = others?.get(index);
    if (other !== undefined) return decodeString(other);
    return toRow ? joinRow(toRow(this.#rangeAt(index))) : this.#rangeAt(index);
  }

  payloadAt(index: number): Uint8Array {
    const { ranges, toRow, bulk, others } = this.parts.payloads;
    const other = others?.get(index);
    if (other !== undefined) return other;
    if (bulk !== undefined) return bulk.payloadAt(index).toBytes();
    if (toRow !== undefined) return Buffer.from(this.textAt(index));
    return this.#content.bytes.subarray(ranges[2 * index], ranges[2 * index + 1]);
  }

  get #content(): Utf8Text {
    if (this.#encoded !== undefined) return this.#encoded;
    const { content } = this.parts.payloads;
    const bytes = typeof content === "string" ? ENCODER.encode(content) : content;
    return this.#encoded = Utf8Text.ofBytes(bytes);
  }

  /** Undefined unless the source has read them as lines of text that end with LF. See `RecordList.lines`. */
  linesOf(from: number, to: number, bulkShape?: Shape): Lines | undefined {
    const { payloads } = this.parts;
    const { content, toRow, bulk, others, areLines, ranges, textRanges = ranges } = payloads;
    if (!areLines || toRow !== undefined || bulkShape !== bulk?.shape) return undefined;
    const isText = typeof content === "string";
    const parts: (string | Utf8Text)[] = [];
    let start = textRanges[2 * from] as number;
    for (let i = from; i < to; i++) {
      const end = textRanges[2 * i + 1] as number;
      const next = isText ? content.charCodeAt(end) : content[end];
      if (next !== NEWLINE || others?.has(i)) return undefined;
      if (i + 1 < to && textRanges[2 * i + 2] === end + 1) continue;
      parts.push(isText ? content.slice(start, end + 1) : this.#content.part(start, end + 1));
      start = textRanges[2 * i + 2] as number;
    }
    return parts;
  }

  /** See `RecordList.readCells`. */
  addCells(from: number, to: number, rows: CellRows): number {
    const { payloads, failed } = this.parts;
    let end = failed.size === 0 ? to : from;
    while (end < to && !failed.has(end)) end++;
    const isJson = payloads.cells === undefined && payloads.areLines && payloads.isUtf8;
    if (!isJson || typeof payloads.content === "string") return addCells(payloads, from, end, rows);
    const shapeAt = (index: number): Shape | undefined => this.parts.shapeAt?.(index);
    return addObjects({ textAt: (index) => this.utf8At(index), shapeAt }, from, end, rows);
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
    const { content, ranges, textRanges = ranges } = this.parts.payloads;
    return typeof content === "string"
      ? content.slice(textRanges[2 * index], textRanges[2 * index + 1])
      : decodeString(content, ranges[2 * index], ranges[2 * index + 1]);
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
  const content = pack(records, ({ payload }) => payload, ranges);
  const keys = pack(records, ({ key = NO_BYTES }) => key, keyRanges);
  const metadata = records.map((it) => it.metadata);
  const types = records.map((it) => it.recordType);
  const idempotencyKeys = new Map<number, Uint8Array>();
  const errors = new Map<number, string>();
  let detailBytes = keys.length;
  records.forEach(({ sequence, eventTimeMs = NaN, idempotencyKey, error }, i) => {
    numbers[i] = Number(sequence - base);
    times[i] = eventTimeMs;
    if (idempotencyKey !== undefined) idempotencyKeys.set(i, idempotencyKey);
    if (error !== undefined) errors.set(i, error);
    if (metadata[i] !== metadata[i - 1]) detailBytes += sizeOf(metadata[i]);
  });
  const position = given.at(-1)?.position ?? NO_BYTES;
  return new SourceBatch({
    base,
    numbers,
    detailBytes,
    payloads: { content, ranges, isUtf8: isAscii(content) },
    failed: new Set(errors.keys()),
    idempotencyKeys,
    detailsAt: detailsIn({ keys, keyRanges, times, metadata, types, errors }),
    positionAt: constant(position),
    shapeAt: records.some(hasShape) ? itemIn(records.map((it) => it.shape)) : undefined,
  });
}

/** Outside `toSourceBatch`, where a closure would keep the records. */
function detailsIn({ keys, keyRanges, times, metadata, types, errors }: {
  readonly keys: Uint8Array;
  readonly keyRanges: Uint32Array;
  readonly times: Float64Array;
  readonly metadata: readonly SourceDetails["metadata"][];
  readonly types: readonly SourceDetails["recordType"][];
  readonly errors: ReadonlyMap<number, string>;
}): SourceBatchParts["detailsAt"] {
  return (i) => ({
    recordType: types[i],
    key: keys.length === 0 ? NO_BYTES : keys.subarray(keyRanges[2 * i], keyRanges[2 * i + 1]),
    metadata: metadata[i],
    eventTimeMs: Number.isNaN(times[i]) ? undefined : times[i],
    error: errors.get(i),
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

/** Says why a record cannot be stored; undefined if it can. */
export function describeOversize(
  { payload, key = NO_BYTES, metadata, shape }: Pick<
    SourceRecord,
    "payload" | "key" | "metadata" | "shape"
  >,
): string | undefined {
  const { sourceRecordBytes: limit, positionBytes } = STEP_LIMITS;
  if (payload.length + key.length + sizeOf(metadata) <= limit) return undefined;
  const bytes = payload.length + key.length + Buffer.byteLength([...metadata ?? []].join());
  if (bytes <= limit + positionBytes) return undefined;
  // The shape is stored with the record, and so are its literals.
  const literalBytes = shape?.fields.reduce((sum, it) => sum + (it.literal?.length ?? 0), 0) ?? 0;
  const excess = findExcess(bytes + literalBytes, limit, () => {
    if (shape === undefined) return 0;
    const json = Buffer.from(payload.buffer, payload.byteOffset, payload.length).toString();
    return hexOverhead(json) + base64Overhead(json, shape);
  });
  return excess && `the record is ${excess.bytes} bytes; the limit is ${excess.limit}`;
}

/** A record that cannot be stored becomes a dead letter with its beginning. */
function withinLimit(record: SourceRecord): SourceRecord {
  const oversize = describeOversize(record);
  if (oversize === undefined) return record;
  const { payload, key = NO_BYTES, metadata } = record;
  const { excerptBytes } = STEP_LIMITS;
  return {
    ...{ sequence: record.sequence, position: record.position },
    idempotencyKey: record.idempotencyKey,
    metadata: sizeOf(metadata) <= excerptBytes ? metadata : undefined,
    key: key.subarray(0, excerptBytes),
    payload: payload.subarray(0, excerptBytes),
    error: record.error ?? oversize,
  };
}
