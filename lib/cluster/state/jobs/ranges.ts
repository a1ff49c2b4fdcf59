/** Lists of periods, in order and without overlaps. */
import { JOB_LIMITS } from "../../../base/mod.ts";
import type { Period } from "../../../model/job/mod.ts";

export function withoutPeriod<Range extends Period>(
  ranges: readonly Range[],
  { start, end }: Period,
): Range[] {
  return ranges.flatMap((range) => {
    const before = { ...range, end: Math.min(range.end, start) };
    const behind = { ...range, start: Math.max(range.start, end) };
    return [before, behind].filter((it) => it.start < it.end);
  });
}

/** Joins neighbours that `areAlike`, and the oldest ranges beyond the limit. */
export function withRange<Range extends Period>(
  before: readonly Range[],
  added: Range,
  areAlike: (a: Range, b: Range) => boolean = () => true,
): Range[] {
  const ranges = [...withoutPeriod(before, added), added].sort((a, b) => a.start - b.start);
  const joined: Range[] = [];
  for (const [index, range] of ranges.entries()) {
    const last = joined.at(-1);
    const isNeighbour = last?.end === range.start && areAlike(last, range);
    if (last !== undefined && (isNeighbour || ranges.length - index >= JOB_LIMITS.missingRanges)) {
      joined[joined.length - 1] = { ...last, end: range.end };
    } else joined.push(range);
  }
  return joined;
}
