import { NO_BYTES } from "../../base/mod.ts";
import type { RunPart } from "../buffer/mod.ts";
import {
  type Delivery,
  ENVELOPE_BYTES,
  type Lines,
  type ReadBatch,
  RecordList,
  type RecordOrigin,
  StepRecord,
} from "../../model/record/mod.ts";

/** Those of one run. `first`: the index of its first record among all. */
export type LoadedPart = RunPart & {
  readonly first: number;
  /** Without the damaged ones. */
  readonly records: RecordList;
  readonly mayHaveSourceErrors: boolean;
};

/** The records of a slice, whether their source has kept them or the store. */
export class LoadedRecords {
  readonly parts: readonly LoadedPart[];
  readonly length: number = 0;
  /** Records that cannot be read, without their content. */
  readonly damaged: StepRecord[] = [];
  /** For a pipeline with `exactlyOnce`, before its records are read. */
  delivery: Delivery | undefined;

  /** `stored`: the encoded records of the stored runs; undefined for damaged ones. */
  constructor(parts: readonly RunPart[], stored: readonly (Uint8Array | undefined)[]) {
    let [first, at] = [0, 0];
    this.parts = parts.map((part) => {
      const { run: { unstored }, from, to } = part;
      const { batch } = unstored ?? {};
      const count = to - from;
      const records = batch !== undefined
        ? this.#ofBatch(batch, (unstored?.from ?? 0) + from, count, first)
        : this.#ofStored(unstored ? [] : stored.slice(at, at += count), count, first);
      const mayHaveSourceErrors = batch?.records.parts.failed.size !== 0;
      first += count;
      return { ...part, first: first - count, records, mayHaveSourceErrors };
    });
    this.length = first;
  }

  /** Undefined for damaged records. */
  encode(): (Uint8Array | undefined)[] {
    const all = new Array<Uint8Array | undefined>(this.length).fill(undefined);
    for (const { records } of this.parts) for (const it of records) all[it.index] = it.bytes;
    return all;
  }

  #ofBatch(batch: ReadBatch, from: number, count: number, first: number): RecordList {
    const [indexes, sizes] = [new Array<number>(count), new Array<number>(count)];
    for (let i = 0; i < count; i++) {
      indexes[i] = first + i;
      sizes[i] = batch.records.sizeAt(from + i) + ENVELOPE_BYTES;
    }
    return RecordList.from(new BatchOrigin(this, batch, from, first), indexes, sizes);
  }

  #ofStored(all: readonly (Uint8Array | undefined)[], count: number, first: number): RecordList {
    const [encoded, indexes, sizes]: [Uint8Array[], number[], number[]] = [[], [], []];
    for (let i = 0; i < count; i++) {
      const bytes = all[i];
      if (bytes === undefined) this.damaged.push(new StepRecord(NO_BYTES, first + i));
      else {
        encoded.push(bytes);
        indexes.push(first + i);
        sizes.push(bytes.length);
      }
    }
    return RecordList.from(new StoredOrigin(this, encoded, indexes), indexes, sizes);
  }
}

class BatchOrigin implements RecordOrigin<StepRecord> {
  constructor(
    private readonly all: LoadedRecords,
    private readonly batch: ReadBatch,
    private readonly from: number,
    private readonly first: number,
  ) {}

  recordAt(at: number): StepRecord {
    const record = new StepRecord(this.batch, this.first + at, this.from + at);
    record.delivery = this.all.delivery;
    return record;
  }

  linesOf(from: number, to: number): Lines | undefined {
    return this.batch.records.linesOf(this.from + from, this.from + to);
  }
}

class StoredOrigin implements RecordOrigin<StepRecord> {
  constructor(
    private readonly all: LoadedRecords,
    private readonly encoded: readonly Uint8Array[],
    private readonly indexes: readonly number[],
  ) {}

  recordAt(at: number): StepRecord {
    const record = new StepRecord(this.encoded[at] as Uint8Array, this.indexes[at]);
    record.delivery = this.all.delivery;
    return record;
  }
}
