import { NO_BYTES } from "../../base/mod.ts";
import type { RecordRun, RunPart } from "../buffer/mod.ts";
import {
  type CellRows,
  type Delivery,
  ENVELOPE_BYTES,
  type Lines,
  type ReadBatch,
  RecordList,
  type RecordOrigin,
  type Shape,
  splitAnnotation,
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

  /**
   * `inMemory`: by part, as of the time when `stored` was read. That has the encoded records of the other parts;
   * undefined for damaged ones.
   */
  constructor(
    parts: readonly RunPart[],
    inMemory: readonly RecordRun["memory"][],
    stored: readonly (Uint8Array | undefined)[],
  ) {
    let [first, at] = [0, 0];
    this.parts = parts.map((part, i) => {
      const memory = inMemory[i];
      const count = part.to - part.from;
      const records = memory !== undefined
        ? this.#ofBatch(memory.batch, memory.from + part.from, count, first)
        : this.#ofStored(stored.slice(at, at += count), count, first);
      const mayHaveSourceErrors = memory?.batch.records.parts.failed.size !== 0;
      first += count;
      return { ...part, first: first - count, records, mayHaveSourceErrors };
    });
    this.length = first;
  }

  /** In their order, with the damaged ones. */
  toArray(): StepRecord[] {
    const all = [...this.parts.flatMap(({ records }) => [...records]), ...this.damaged];
    return all.sort((a, b) => a.index - b.index);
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

  linesOf(from: number, to: number, bulkShape?: Shape): Lines | undefined {
    return this.batch.records.linesOf(this.from + from, this.from + to, bulkShape);
  }

  addCells(from: number, to: number, rows: CellRows): number {
    return this.batch.records.addCells(this.from + from, this.from + to, rows);
  }
}

class StoredOrigin implements RecordOrigin<StepRecord> {
  constructor(
    private readonly all: LoadedRecords,
    private readonly encoded: readonly Uint8Array[],
    private readonly indexes: readonly number[],
  ) {}

  recordAt(at: number): StepRecord {
    const { record: bytes, shape } = splitAnnotation(this.encoded[at] as Uint8Array);
    const record = new StepRecord(bytes, this.indexes[at]);
    record.adoptShape(shape);
    record.delivery = this.all.delivery;
    return record;
  }
}
