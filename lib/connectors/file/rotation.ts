/** Finds the files that were at a path before log rotation renamed, copied or compressed them. */
import { basename, dirname, extname, join } from "@std/path";
import type { Millis } from "../../base/mod.ts";
import { type FileState, readState } from "../../steps/files/open_file.ts";
import { compressionOfName } from "../../steps/formats/compression.ts";
import {
  dateOf,
  indexOf,
  isAlike,
  isPacked,
  parseName,
  placeOf,
  withoutPacking,
} from "./rotated_names.ts";

/** A file in the same folder. */
export type Sibling = FileState & { readonly path: string };

/** The files that are newer than a position. */
export type Successors = {
  /** The oldest that is certain to have been at the path. */
  readonly next: Sibling | undefined;
  /** These may have been at the path too, or cannot be read. */
  readonly doubtful: readonly Sibling[];
};

/** In larger folders, only files with a similar name are looked at. */
const SMALL_FOLDER = 200;

/** The oldest first. `names` are those in the folder; `isOther` tells the files that are read on their own. */
export async function findSiblings(
  path: string,
  names: readonly string[],
  isOther: (path: string) => boolean,
): Promise<Sibling[]> {
  const stem = basename(path, extname(path));
  const siblings: Sibling[] = [];
  for (
    const name of names.length > SMALL_FOLDER ? names.filter((it) => it.includes(stem)) : names
  ) {
    const sibling = join(dirname(path), name);
    const state = sibling === path || isOther(sibling) ? undefined : await readState(sibling);
    if (state !== undefined) siblings.push({ ...state, path: sibling });
  }
  return siblings.sort(compareTimes);
}

/** Siblings that can be a file that was last seen at `path`: itself, or a copy made since. */
export function findCandidates(
  path: string,
  siblings: readonly Sibling[],
  { inode, modifiedMs }: Pick<FileState, "inode" | "modifiedMs">,
): Sibling[] {
  const isCopy = (sibling: Sibling) =>
    sibling.inode !== inode && parseName(path, sibling.path) !== undefined &&
    isReadable(sibling) && toSeconds(sibling.modifiedMs) >= toSeconds(modifiedMs);
  const same = siblings.filter((it) => it.inode === inode);
  const copies = siblings.filter(isCopy);
  // Compressing a file frees its inode, which any new file can get.
  const isDoubtful = same.some((it) => parseName(path, it.path) === undefined);
  const packed = isDoubtful ? copies.filter((it) => compressionOfName(it.path)) : [];
  return [...new Set([...packed, ...same, ...copies])];
}

/** The files that were at `path` after `previous`: a log can be rotated several times while records wait. */
export function findAfter(
  path: string,
  siblings: readonly Sibling[],
  previous: Sibling,
): Successors {
  const alike = withoutTwins(siblings).filter((it) => isAlike(path, previous.path, it.path));
  const known = parseName(path, previous.path);
  const isCertain = (sibling: Sibling) => {
    const name = parseName(path, sibling.path);
    if (known === undefined || name?.shape !== known.shape) return false;
    if (placeOf(path, sibling.path) === "end") return true;
    // The number in `app.8080.log` is no counter of rotations.
    const [from, to] = [known, name].map(indexOf);
    if (from === undefined || to === undefined) return from === to;
    return Math.abs(to - from) < alike.length;
  };
  const later = alike.filter((it) =>
    withoutPacking(it.path) !== withoutPacking(previous.path) && compareAge(path, it, previous) > 0
  );
  return toSuccessors(path, later, isCertain);
}

/**
 * The files that were at `path` after a time, if no rotated file shows how they are named. Only a suffix
 * behind the whole name is certain, since `worker-2.log` is as likely the log of another program.
 * `inode` is that of a file that was at the path, and of which nothing was read.
 */
export function findSince(
  path: string,
  siblings: readonly Sibling[],
  { inode, modifiedMs }: Pick<FileState, "inode" | "modifiedMs">,
): Successors {
  const moved = siblings.find((it) => it.inode === inode && placeOf(path, it.path) !== undefined);
  const isCertain = (sibling: Sibling) =>
    parseName(path, sibling.path) !== undefined &&
    (sibling === moved || placeOf(path, sibling.path) === "end");
  const isPossible = (sibling: Sibling) => {
    const name = basename(sibling.path);
    const hasLabel = name.includes(basename(path)) && /\d/.test(name.replace(basename(path), ""));
    return hasLabel || dateOf(parseName(path, name)) !== undefined ||
      (moved !== undefined && !isCertain(moved) && isAlike(path, moved.path, name));
  };
  const later = withoutTwins(siblings).filter((it) =>
    it === moved || (it.size > 0 && it.modifiedMs > modifiedMs && (isCertain(it) || isPossible(it)))
  );
  const { next, doubtful } = toSuccessors(path, later, isCertain);
  // The files after `next` are judged once its name is known.
  const isJudgedLater = (it: Sibling) =>
    next !== undefined && isAlike(path, next.path, it.path) && compareAge(path, it, next) > 0;
  return { next, doubtful: doubtful.filter((it) => !isJudgedLater(it)) };
}

export function isReadable({ path }: Sibling): boolean {
  return !isPacked(path) || compressionOfName(path) !== undefined;
}

function toSuccessors(
  path: string,
  later: readonly Sibling[],
  isCertain: (sibling: Sibling) => boolean,
): Successors {
  const isRead = (it: Sibling) => isCertain(it) && isReadable(it);
  return {
    next: later.filter(isRead).sort((a, b) => compareAge(path, a, b))[0],
    doubtful: later.filter((it) => !isRead(it) && it.size > 0),
  };
}

/** While a file is being compressed, both forms exist. */
function withoutTwins(siblings: readonly Sibling[]): Sibling[] {
  const paths = new Set(siblings.map((it) => it.path));
  return siblings.filter((it) => !isPacked(it.path) || !paths.has(withoutPacking(it.path)));
}

/** A compressed file can have the time of its compression, so its name counts first. */
function compareAge(path: string, a: Sibling, b: Sibling): number {
  if (!isPacked(a.path) && !isPacked(b.path)) return compareTimes(a, b);
  const names = [a, b].map((it) => parseName(path, it.path));
  const [dateA, dateB] = names.map(dateOf);
  if (dateA !== undefined && dateA.length === dateB?.length && dateA !== dateB) {
    return dateA < dateB ? -1 : 1;
  }
  // Numbers can rise or fall with age, but the older of two files is compressed first.
  const [indexA = NaN, indexB = NaN] = names.map(indexOf);
  if (indexA > indexB && !isPacked(b.path)) return -1;
  if (indexB > indexA && !isPacked(a.path)) return 1;
  return compareTimes(a, b);
}

function compareTimes(a: Sibling, b: Sibling): number {
  return a.modifiedMs - b.modifiedMs || suffixOf(b) - suffixOf(a) ||
    Number(a.path > b.path) - Number(a.path < b.path);
}

/** `a.log.2` is older than `a.log.1`. */
function suffixOf({ path }: Sibling): number {
  return Number(/\.(\d{1,3})$/.exec(withoutPacking(path))?.[1] ?? 0);
}

/** Some programs keep only the seconds of a time. */
function toSeconds(ms: Millis): number {
  return Math.floor(ms / 1_000);
}
