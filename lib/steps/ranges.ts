/** Sets of numbers, as ranges. */
import { lowerBound } from "../base/mod.ts";

/** The numbers above `start`, up to and including `end`. */
export type Range = readonly [start: number, end: number];

/** Sorted ranges that do not touch each other. */
export type Ranges = readonly Range[];

export function addRanges(ranges: Ranges, added: readonly Range[]): Ranges {
  const merged: [number, number][] = [];
  for (const [start, end] of [...ranges, ...added].sort((a, b) => a[0] - b[0])) {
    const last = merged.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else if (end > start) merged.push([start, end]);
  }
  return merged;
}

export function overlaps(ranges: Ranges, [start, end]: Range): boolean {
  const next = lowerBound(0, ranges.length, (i) => ranges[i]![1] <= start);
  return (ranges[next]?.[0] ?? Infinity) < end;
}

/** Returns the numbers up to `limit` that the ranges lack. */
export function gapsOf(ranges: Ranges, limit: number): Ranges {
  return [0, ...ranges.map(([, end]) => end)]
    .map((start, i): Range => [start, Math.min(limit, ranges[i]?.[0] ?? limit)])
    .filter(([start, end]) => end > start);
}

/** Returns the numbers of the ranges that are within `bounds`. */
export function clip(ranges: Ranges, bounds: Range): Ranges {
  return ranges
    .map(([start, end]): Range => [Math.max(start, bounds[0]), Math.min(end, bounds[1])])
    .filter(([start, end]) => end > start);
}

export function sizeOfRanges(ranges: Ranges): number {
  return ranges.reduce((sum, [start, end]) => sum + end - start, 0);
}
