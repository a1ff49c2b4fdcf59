import { NO_BYTES, RECORD_LIMITS } from "../../base/mod.ts";
import {
  decodeString,
  MergedMessage,
  type ProtobufReader,
  tagOf,
  WIRE_TYPE,
} from "../../base/protobuf/mod.ts";
import { BatchRecords } from "./batch_records.ts";
import { validateRecordField } from "./record.ts";
import { decodeRecordId, type RecordId } from "../../model/record/mod.ts";

/**
 * Reads and validates the records of a batch, and groups them into ranges. It creates no objects per
 * record: the id of the current record is in the fields of the reader.
 */
export class BatchRecordsReader {
  readonly records: BatchRecords;
  #sourceId = "";
  #partition = 0;
  /** A bigint only if it is too large for a number. */
  #sequence: number | bigint = 0;
  #key = NO_BYTES;
  /** The last source id that was decoded, and where it is: most records have the same. */
  #decodedSourceId = "";
  #decodedFrom = 0;
  #decodedTo = 0;
  /** The range that the next record may extend. */
  #range: { from: number; count: number; readonly id: RecordId | undefined } | undefined;
  #previousSequence: number | bigint = 0;

  constructor(private readonly reader: ProtobufReader) {
    this.records = new BatchRecords(reader.bytes);
  }

  /** Reads the record that starts at the reader's position. */
  read(): void {
    const { reader } = this;
    const outerEnd = reader.enter();
    const from = reader.offset;
    let idFrom = 0;
    let idTo = 0;
    let merged: MergedMessage | undefined;
    while (!reader.isAtEnd) {
      const tag = reader.tag();
      if (tag !== tagOf(1, WIRE_TYPE.bytes)) validateRecordField(reader, tag);
      else if (idTo === 0) {
        const recordEnd = reader.enter();
        idFrom = reader.offset;
        idTo = reader.end;
        this.#readId();
        reader.leave(recordEnd);
      } else {
        if (merged === undefined) {
          merged = new MergedMessage();
          merged.add(reader.bytes.subarray(idFrom, idTo));
        }
        merged.add(reader.delimited());
      }
    }
    const to = reader.end;
    reader.leave(outerEnd);
    const mergedId = merged?.bytes;
    if (mergedId !== undefined) this.#setId(decodeRecordId(mergedId));
    this.#addToRange(to - from, idTo > 0);
    this.records.add(from, to, idFrom, idTo, mergedId);
  }

  #readId(): void {
    const { reader } = this;
    this.#sourceId = "";
    this.#partition = 0;
    this.#sequence = 0;
    this.#key = NO_BYTES;
    while (!reader.isAtEnd) {
      const tag = reader.tag();
      if (tag === tagOf(1, WIRE_TYPE.bytes)) this.#readSourceId();
      else if (tag === tagOf(2, WIRE_TYPE.varint)) this.#partition = reader.varint32();
      else if (tag === tagOf(3, WIRE_TYPE.varint)) this.#sequence = reader.varint();
      else if (tag === tagOf(4, WIRE_TYPE.bytes)) this.#key = reader.delimited();
      else reader.skip(tag);
    }
  }

  #readSourceId(): void {
    const { reader } = this;
    const outerEnd = reader.enter();
    const { offset: from, end: to } = reader;
    if (!this.#isDecoded(from, to)) {
      this.#decodedSourceId = decodeString(reader.bytes.subarray(from, to));
      this.#decodedFrom = from;
      this.#decodedTo = to;
    }
    this.#sourceId = this.#decodedSourceId;
    reader.leave(outerEnd);
  }

  #isDecoded(from: number, to: number): boolean {
    const { bytes } = this.reader;
    const length = to - from;
    if (length !== this.#decodedTo - this.#decodedFrom) return false;
    for (let i = 0; i < length; i++) {
      if (bytes[from + i] !== bytes[this.#decodedFrom + i]) return false;
    }
    return true;
  }

  #setId({ sourceId, partition, sequence, key }: RecordId): void {
    this.#sourceId = sourceId;
    this.#partition = partition;
    this.#sequence = sequence;
    this.#key = key;
  }

  /** Extends the current range with the record that was read, or starts a new one. */
  #addToRange(recordBytes: number, hasId: boolean): void {
    const canShare = hasId && this.#key.length === 0 && recordBytes <= RECORD_LIMITS.recordBytes;
    const range = this.#range;
    if (range?.id !== undefined && canShare && this.#isNextOf(range.id)) range.count++;
    else {
      const id = hasId ? this.#currentId() : undefined;
      const next = { from: this.records.length, count: 1, id };
      this.records.ranges.push(next);
      this.#range = canShare && this.#sequence > 0 ? next : undefined;
    }
    this.#previousSequence = this.#sequence;
  }

  #isNextOf({ sourceId, partition }: RecordId): boolean {
    if (this.#sourceId !== sourceId || this.#partition !== partition) return false;
    const previous = this.#previousSequence;
    const next = this.#sequence;
    if (typeof previous === "number" && typeof next === "number") return next === previous + 1;
    return BigInt(next) === BigInt(previous) + 1n;
  }

  #currentId(): RecordId {
    return {
      sourceId: this.#sourceId,
      partition: this.#partition,
      sequence: BigInt(this.#sequence),
      key: this.#key,
    };
  }
}
