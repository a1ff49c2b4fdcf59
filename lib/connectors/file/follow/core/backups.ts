/** A copy of a log's first part is no rotated file: its lines are read from the log itself. */
import { endOfTwoLines, isPrefix } from "./fingerprint.ts";
import type { Search, Sighting } from "./observation.ts";
import { parseName } from "./rotated_names.ts";

/** `listed` is sorted by age, and `known` are the files that are read. */
export function findBackups(
  { path, atPath }: Search,
  listed: readonly Sighting[],
  known: readonly Sighting[],
): Sighting[] {
  const shapeOf = (it: Sighting): string | undefined => parseName(path, it.path ?? "")?.shape;
  // A file from before the last rotation can only have the same banner as the log.
  const hasLater = (copy: Sighting): boolean =>
    listed.slice(listed.indexOf(copy) + 1).some((it) =>
      shapeOf(it) === shapeOf(copy) && it.info.size > 0 && !isBackupOfLog(it, atPath)
    );
  return listed.filter((copy) =>
    (isBackupOfLog(copy, atPath) && !hasLater(copy)) ||
    known.some((it) => isBackupOfRotated(copy, it))
  );
}

/** For the file that is, or has just been, at the path. */
export function isBackupOfLog(copy: Sighting, log: Sighting | undefined): boolean {
  if (log === undefined || !isStartOf(copy, log)) return false;
  const { size, modifiedMs, bornMs } = log.info;
  // A log that has changed since the copy, and is not longer, was truncated and got the same lines again.
  const isRewritten = copy.head?.isCompressed === false && copy.info.size === size &&
    modifiedMs > copy.info.modifiedMs;
  const isOlderThanLog = copy.info.modifiedMs < bornMs && bornMs <= modifiedMs;
  return !isRewritten && !isOlderThanLog;
}

/** A later file can have the same banner as a rotated one, so this needs more evidence. */
function isBackupOfRotated(copy: Sighting, rotated: Sighting): boolean {
  const isEarlier = copy.info.modifiedMs < rotated.info.modifiedMs || rotated.path === undefined;
  return isEarlier && isBackupOfLog(copy, rotated) && !!copy.head &&
    !!endOfTwoLines(copy.head.bytes);
}

function isStartOf({ head, wasAtPath }: Sighting, whole: Sighting): boolean {
  return !wasAtPath && head !== undefined && head.bytes.length > 0 && whole.head !== undefined &&
    isPrefix(head.bytes, whole.head.bytes);
}
