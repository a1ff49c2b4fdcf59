import type { BatchRecords, RecordRange } from "../wire/batch_records.ts";

type RangeId = RecordRange["id"];

/** Returns one id for consecutive ranges that the same partition stores. A post has a range for each record. */
export function distinctPlaces({ ranges }: BatchRecords): RangeId[] {
  return ranges.filter(({ id }, i) => !isSamePlace(id, ranges[i - 1]?.id)).map(({ id }) => id);
}

function isSamePlace(a: RangeId, b: RangeId): boolean {
  return a?.sourceId === b?.sourceId && a?.partition === b?.partition &&
    (a?.sequence === 0n) === (b?.sequence === 0n);
}
