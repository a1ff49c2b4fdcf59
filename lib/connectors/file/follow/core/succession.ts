/** Finds the files that have come to the path and left it again while the source did not look. */
import { basename, dirname } from "../../../../base/paths/mod.ts";
import type { FileOrder } from "./file_order.ts";
import { isModifiedSince, type Search, type Sighting } from "./observation.ts";
import { dateOf, hasRotationSuffix, indexOf, isAlike, parseName } from "./rotated_names.ts";
import type { LogState } from "./state.ts";

export type Successors = {
  /** The oldest first. */
  readonly certain: readonly Sighting[];
  /** These may have been at the path too, or cannot be read. */
  readonly doubtful: readonly Sighting[];
  /** Older rotated files that are no longer watched, and have got lines. */
  readonly late: readonly Sighting[];
};

/** `anchor` is the newest known file that is still among the rotated ones. `unknown` are sorted by age. */
export function findSuccessors(
  state: LogState,
  search: Search,
  { unknown, anchor, isAnchorOldest }: {
    readonly unknown: readonly Sighting[];
    readonly anchor: Sighting | undefined;
    /** Whether files before the anchor are known, and all of them are gone. */
    readonly isAnchorOldest: boolean;
  },
  order: FileOrder,
): Successors {
  // Without any known file, a rotated one from the same millisecond is older than the source.
  const sinceMs = state.sinceMs + Number(anchor === undefined && state.shape === undefined);
  const recent = unknown.filter((it) => it.wasAtPath || isModifiedSince(it.info, sinceMs));
  // Without times of creation, a late line makes the anchor look newer than its successor.
  const isLater = (it: Sighting): boolean =>
    anchor === undefined || order(anchor, it) < 0 ||
    (isAnchorOldest && it.info.bornMs === 0 && it.head?.isCompressed === false);
  const judge = (sighting: Sighting): Likeness => {
    const { path = "", wasAtPath } = sighting;
    if (wasAtPath) return "certain";
    // A subfolder can have the files of another program, unless a known file has moved there.
    const isElsewhere = !sighting.isMatched && dirname(path) !== dirname(search.path) &&
      dirname(path) !== dirname(anchor?.path ?? search.path);
    if (isElsewhere) return "other";
    return anchor?.path === undefined
      ? judgeAlone(search.path, sighting, state)
      : judgeBeside(search, path, anchor.path);
  };
  const later = recent.filter((it) => it.wasAtPath || isLater(it));
  const certain = later.filter((it) => judge(it) === "certain" && it.head !== undefined);
  const isUnread = (it: Sighting): boolean => it.info.size > 0 && !it.isMatched;
  return {
    certain,
    doubtful: later.filter((it) =>
      judge(it) !== "other" && !certain.includes(it) && isUnread(it) && !isOfParent(it, search)
    ),
    late: recent.filter((it) =>
      !later.includes(it) && judge(it) === "certain" && it.head?.isCompressed === false &&
      it.info.modifiedMs > sinceMs && isUnread(it)
    ),
  };
}

/** A pattern can match a rotated file before its compression. The log that it has left accounts for the other rotated files. */
function isOfParent({ path = "" }: Sighting, search: Search): boolean {
  return parseName(search.path, path) === undefined &&
    search.parents.some(({ name }) => parseName(name, path) !== undefined);
}

/** Whether a name is that of a rotated file of the log. */
type Likeness = "certain" | "possible" | "other";

function judgeBeside({ path, sightings }: Search, candidate: string, anchor: string): Likeness {
  if (!isAlike(path, anchor, candidate)) return "other";
  const known = parseName(path, anchor);
  const name = parseName(path, candidate);
  if (known === undefined || name?.shape !== known.shape) return "possible";
  if (hasRotationSuffix(path, candidate)) return "certain";
  // The number in `app.8080.log` is no counter of rotations.
  const from = indexOf(known);
  const to = indexOf(name);
  const alikeCount = sightings.filter((it) => it.path && isAlike(path, anchor, it.path)).length;
  const isNear = from === undefined || to === undefined
    ? from === to
    : Math.abs(to - from) <= alikeCount;
  return isNear ? "certain" : "possible";
}

function judgeAlone(
  path: string,
  { path: candidate = "", info }: Sighting,
  state: LogState,
): Likeness {
  const { shape, files, sinceMs } = state;
  const name = parseName(path, candidate);
  if (hasRotationSuffix(path, candidate) || (name && name.shape === shape)) return "certain";
  if (files.length > 0 && name !== undefined && (info.bornMs || info.modifiedMs) >= sinceMs) {
    return dateOf(name) === undefined ? "possible" : "certain";
  }
  const [before, after] = basename(candidate).split(basename(path));
  const hasLabel = after !== undefined && /\d/.test(`${before}${after}`);
  return hasLabel || dateOf(name) !== undefined ? "possible" : "other";
}
