/** Turns the records of a read into parts of a load. */
import { NO_BYTES } from "../../base/mod.ts";
import { SourceBatch, type SourceRecords } from "../../model/record/mod.ts";
import { type FileLoad, formatStamp, type LoadMark } from "../../steps/loads.ts";
import { addRanges, overlaps, type Range, type Ranges } from "../../steps/ranges.ts";
import type { AddPart, LoadPart } from "../../steps/step.ts";
import type { Mark } from "../input.ts";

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

/** Returns the records to push. Their numbers are consecutive, so a sink sees which ones it has not got. */
export function addFilePart(read: FileRead, addPart: AddPart<FileLoad>): SourceRecords {
  const { records, start, skipped } = read;
  const endAt = (i: number): number => i < 0 ? start : Number(records.at(i)?.sequence);
  const rangeOf = ([from, to]: Range): Range => [endAt(from - 1), endAt(to - 1)];
  if (records instanceof SourceBatch && !overlaps(skipped, rangeOf([0, records.length]))) {
    const base = addPart(toPart(read, records, (indexes) => indexes.map(rangeOf)));
    const numbers = new Float64Array(records.length);
    for (let i = 0; i < numbers.length; i++) numbers[i] = i + 1;
    return new SourceBatch({ ...records.parts, base, numbers });
  }
  const kept = Array.from(records, (record, i) => ({ record, range: rangeOf([i, i + 1]) }))
    .filter(({ range }) => !overlaps(skipped, range));
  if (kept.length === 0) return [];
  const list = kept.map(({ record }) => record);
  const rangesOf = (indexes: Ranges): Ranges =>
    indexes.flatMap(([from, to]) => kept.slice(from, to).map(({ range }) => range));
  const base = addPart(toPart(read, list, rangesOf));
  return list.map(({ payload, shape, metadata, error }, i) => {
    return { payload, shape, metadata, error, sequence: base + BigInt(i + 1), position: NO_BYTES };
  });
}

function toPart(
  { id, detected, optionsChecksum }: FileRead,
  records: SourceRecords,
  rangesOf: (indexes: Ranges) => Ranges,
): LoadPart<FileLoad> {
  let hasDeadLetters = false;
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
