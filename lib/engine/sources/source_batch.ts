import { NO_BYTES } from "../../base/mod.ts";
import { fitInRun } from "../buffer/mod.ts";
import { ProtobufWriter } from "../../base/protobuf/mod.ts";
import { ENVELOPE_BYTES, type ReadBatch } from "../../model/record/mod.ts";
import { BatchRecords, type RecordRange } from "../wire/batch_records.ts";
import { decodeBatch, type RecordBatch } from "../wire/record_batch.ts";

/** The records of a built-in source as if a service had pushed them. `isStored`: they go to the disk. */
export function toBatch(read: ReadBatch, isStored: boolean): RecordBatch {
  const range = isStored ? undefined : rangeOf(read);
  if (range === undefined) return encode(read);
  const records = new UnencodedRecords(read, range);
  return { batchId: "", records, watermark: undefined, bytes: read.records.bytes, unstored: read };
}

/** Undefined unless the records have rising numbers that fit into one run. */
function rangeOf({ records, origin: { sourceId, partition } }: ReadBatch): RecordRange | undefined {
  const { length: count, parts: { numbers: distances } } = records;
  const sequence = records.sequenceAt(0);
  if (sequence === 0n || !fitInRun(sequence, records.sequenceAt(count - 1) + 1n)) return undefined;
  for (let i = 1; i < count; i++) if (!(distances[i]! > distances[i - 1]!)) return undefined;
  const hasHoles = distances[count - 1]! - distances[0]! !== count - 1;
  const id = { sourceId, partition, sequence, key: NO_BYTES };
  return { from: 0, count, id, ...(hasHoles && { distances }) };
}

function encode(read: ReadBatch): RecordBatch {
  const { length, bytes } = read.records;
  const writer = new ProtobufWriter(bytes + length * ENVELOPE_BYTES);
  for (let i = 0; i < length; i++) {
    const start = writer.begin(2);
    read.write(writer, i);
    writer.end(start);
  }
  const { buffer, byteOffset, length: size } = writer.finish();
  return decodeBatch(new Uint8Array(buffer, byteOffset, size));
}

/** They are encoded only if another node has become their owner. */
class UnencodedRecords extends BatchRecords {
  #encoded: BatchRecords | undefined;

  constructor(private readonly read: ReadBatch, range: RecordRange) {
    super(NO_BYTES, 0);
    this.ranges.push(range);
  }

  override get length(): number {
    return this.read.records.length;
  }

  override recordBytes(index: number): number {
    return this.read.records.sizeAt(index) + ENVELOPE_BYTES;
  }

  override record(index: number): Uint8Array {
    return (this.#encoded ??= encode(this.read).records).record(index);
  }
}
