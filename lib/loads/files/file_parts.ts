/** Turns the records of a read into parts of a load. */
import { SourceBatch, type SourceRecords } from "../../model/record/mod.ts";
import {
  addRanges,
  type FileLoad,
  formatStamp,
  type LoadMark,
  type LoadPart,
  overlaps,
  type Range,
  type Ranges,
} from "../../steps/mod.ts";
import type { Batch } from "../group.ts";
import type { Mark } from "../../formats/input.ts";

export type FileRead = {
  readonly id: string;
  /** The number of each record is the offset of its end, and its position is the result of `encodeMark`. */
  readonly records: SourceRecords;
  /** The end of the record before them. */
  readonly start: number;
  /** The records in these ranges are left out. */
  readonly skipped: Ranges;
  readonly detected: string;
  readonly optionsChecksum: number;
};

export function encodeMark({ offset, checksum }: Mark, openBytes: number): Uint8Array {
  return new TextEncoder().encode(JSON.stringify({ offset, checksum, openBytes }));
}

/** Returns the batch to deliver. */
export function toFileBatch(read: FileRead): Batch {
  const { records, start, skipped } = read;
  const numberAt = (i: number) =>
    records instanceof SourceBatch ? records.sequenceAt(i) : records[i]?.sequence;
  const endAt = (i: number): number => i < 0 ? start : Number(numberAt(i));
  const rangeOf = ([from, to]: Range): Range => [endAt(from - 1), endAt(to - 1)];
  if (records instanceof SourceBatch && !overlaps(skipped, rangeOf([0, records.length]))) {
    return { records, part: toPart(read, records, (indexes) => indexes.map(rangeOf)) };
  }
  const kept = Array.from(records, (record, i) => ({ record, range: rangeOf([i, i + 1]) }))
    .filter(({ range }) => !overlaps(skipped, range));
  if (kept.length === 0) return { records: [] };
  const list = kept.map(({ record }) => record);
  const rangesOf = (indexes: Ranges): Ranges =>
    indexes.flatMap(([from, to]) => kept.slice(from, to).map(({ range }) => range));
  return { records: list, part: toPart(read, list, rangesOf) };
}

/** Returns a batch without records that changes an entry once all earlier records are finished. */
export function toEndBatch(id: string, onSettled: (load: FileLoad) => FileLoad): Batch {
  const part: LoadPart<FileLoad> = { id, count: 0, onSettled };
  return { records: [], part };
}

/** Without its digest and version, the entry continues if the file comes back. */
export function givenUp(load: FileLoad): FileLoad {
  return { ...load, isComplete: true, digest: undefined, version: undefined };
}

function toPart(
  { id, detected, optionsChecksum }: FileRead,
  records: SourceRecords,
  rangesOf: (indexes: Ranges) => Ranges,
): LoadPart<FileLoad> {
  // A `dlq` takes dead letters that get no stamp.
  let hasDeadLetters = records instanceof SourceBatch
    ? records.parts.failed.size > 0
    : records.some(({ error }) => error !== undefined);
  const reach = (load: FileLoad, count: number): FileLoad => {
    const record = records.at(count - 1);
    if (record === undefined || Number(record.sequence) <= (load.mark?.offset ?? 0)) return load;
    const mark: LoadMark = JSON.parse(new TextDecoder().decode(record.position));
    return { ...load, mark, detected };
  };
  return {
    id,
    count: records.length,
    onWritten: (load, indexes) => ({
      ...reach(load, (indexes.at(-1) as Range)[1]),
      written: addRanges(load.written, rangesOf(indexes)),
    }),
    onSettled: (load, count) => ({
      ...reach(load, count),
      settled: Math.max(load.settled, Number(records.at(count - 1)?.sequence)),
      failedOptions: hasDeadLetters ? optionsChecksum : load.failedOptions,
    }),
    stampOf(index) {
      hasDeadLetters = true;
      return formatStamp({ id, range: rangesOf([[index, index + 1]])[0] as Range });
    },
  };
}
