/** Orders the rotated files of a log by names and times. That decides only for files which the source has not seen at the path. */
import type { Millis } from "../../../../base/mod.ts";
import type { Sighting } from "./observation.ts";
import {
  dateOf,
  indexOf,
  isCompressed,
  parseName,
  type RotatedName,
  withoutPacking,
} from "./rotated_names.ts";
import type { Direction } from "./state.ts";

/** Negative if `a` is older. */
export type FileOrder = (a: Sighting, b: Sighting) => number;

type Entry = {
  readonly path: string;
  readonly name: RotatedName | undefined;
  readonly index: number | undefined;
  readonly isCompressed: boolean;
  readonly hasBirth: boolean;
  /** A late line does not change the time of creation, and a restored file keeps only that of modification. */
  readonly timeMs: Millis;
  readonly modifiedMs: Millis;
};

/** A late line or a slow compression shifts a time by less. Beyond it, numbers are a ring, such as days. */
const SKEW_MS = 3_600_000;

/** The direction that the newest two of `rotated` show. They are in the order in which they were at the path. */
export function findKnownDirection(logPath: string, rotated: readonly Sighting[]): Direction {
  const [older, newer] = rotated.slice(-2);
  if (older === undefined || newer === undefined) return 0;
  const a = toEntry(logPath, older);
  const b = toEntry(logPath, newer);
  const hasNumbers = a.index !== undefined && b.index !== undefined;
  return hasNumbers && a.name?.shape === b.name?.shape ? Math.sign(b.index - a.index) : 0;
}

export function createFileOrder(
  logPath: string,
  sightings: readonly Sighting[],
  known: Direction,
): FileOrder {
  const entries = new Map(sightings.map((it) => [it, toEntry(logPath, it)]));
  const paths = new Set(sightings.map(({ path }) => path));
  const isTwin = (it: Entry): boolean => it.isCompressed && paths.has(withoutPacking(it.path));
  const numbered = entries.values().filter((it) => it.index !== undefined && !isTwin(it));
  const directions = new Map(
    Map.groupBy(numbered, (it) => it.name?.shape).entries()
      .map(([shape, alike]) => [shape, findDirection(alike, known)]),
  );
  return (first, second) => {
    const a = entries.get(first) as Entry;
    const b = entries.get(second) as Entry;
    const byPath = Number(a.path === logPath) - Number(b.path === logPath);
    return byPath || compare(a, b, directions.get(a.name?.shape) ?? 0);
  };
}

function toEntry(logPath: string, { path = "", info: { bornMs, modifiedMs } }: Sighting): Entry {
  const name = parseName(logPath, path);
  return {
    path,
    name,
    index: indexOf(name),
    isCompressed: isCompressed(path),
    hasBirth: bornMs > 0 && !isCompressed(path),
    timeMs: Math.min(bornMs || Infinity, modifiedMs),
    modifiedMs,
  };
}

function compare(a: Entry, b: Entry, direction: Direction): number {
  const byTime = a.isCompressed === b.isCompressed
    ? a.timeMs - b.timeMs
    : a.modifiedMs - b.modifiedMs;
  const isFarApart = a.isCompressed === b.isCompressed &&
    Math.abs(a.modifiedMs - b.modifiedMs) > SKEW_MS;
  if (a.hasBirth && b.hasBirth && byTime !== 0) return byTime;
  const dateA = dateOf(a.name);
  const dateB = dateOf(b.name);
  if (dateA !== undefined && dateA.length === dateB?.length && dateA !== dateB) {
    return dateA < dateB ? -1 : 1;
  }
  const hasNumbers = a.index !== undefined && b.index !== undefined;
  if (hasNumbers && a.name?.shape === b.name?.shape && !isFarApart) {
    return direction * (a.index - b.index);
  }
  return byTime || a.path.length - b.path.length ||
    Number(a.path > b.path) - Number(a.path < b.path);
}

function findDirection(entries: readonly Entry[], known: Direction): Direction {
  const sorted = entries.toSorted((a, b) => (a.index ?? 0) - (b.index ?? 0));
  const { index: lowest = 0, name } = sorted[0] as Entry;
  // Numbers that fall start at 0 or 1, or at 2 during a rotation.
  const canFall = lowest <= 2;
  // A late line can reverse the times of one pair, so the known direction outweighs one vote.
  let votes = 1.5 * known;
  for (const [i, higher] of sorted.slice(1).entries()) {
    const lower = sorted[i] as Entry;
    if (lower.isCompressed === higher.isCompressed) {
      votes += Math.sign(higher.timeMs - lower.timeMs);
    } else if (!canFall) votes += Math.sign(higher.modifiedMs - lower.modifiedMs) || 1;
    // A compressed file can have the time of its compression, so only an earlier time counts.
    else if (higher.isCompressed) votes -= 1;
    else if (lower.modifiedMs < higher.modifiedMs) votes += 1;
  }
  return Math.sign(votes) || (canFall && name?.shape.endsWith("#") ? -1 : 1);
}
