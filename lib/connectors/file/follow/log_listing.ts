/** Chooses the files of a folder that a search looks at. */
import { basename, dirname, extname, join } from "../../../base/paths/mod.ts";
import type { FileInfo } from "../../../formats/files/open_file.ts";
import { compressionOfName } from "../../../formats/compression.ts";
import { FileChangedError } from "../../../formats/text_stream.ts";
import { isDenied } from "../folder_listings.ts";
import { FILE_LIMITS } from "../limits.ts";
import { listEntries } from "../moved_file.ts";
import {
  familyOf,
  isCompressed,
  isFollowed,
  isSameInode,
  isUnchanged,
  LOG_LIMITS,
  type LogState,
  parseName,
} from "./core/mod.ts";

export type Entry = {
  readonly path: string;
  readonly info: FileInfo;
  /** Whether its name or inode can be that of a file of the log. */
  readonly isRelated: boolean;
};

export type ListingScope = {
  /** The path without links. */
  readonly log: string;
  readonly state: LogState;
  /** Whether a known file is no longer at the path. It can then have any name. */
  readonly hasMoved: boolean;
  /** Whether the log has rotated before, or its file may have been replaced or truncated. */
  readonly hasRotated: boolean;
  /** Whether the path can itself be a rotated name. */
  readonly isRotated: boolean;
  readonly isMatched: (path: string) => boolean;
  readonly readInfo: (path: string) => Promise<FileInfo | undefined>;
};

/** Throws FileChangedError if a rotated file is renamed meanwhile. */
export async function listLog(
  folder: readonly Deno.DirEntry[],
  scope: ListingScope,
): Promise<Entry[]> {
  const { log, state, hasMoved, isRotated, readInfo } = scope;
  const stem = basename(log, extname(log));
  const family = isRotated && hasMoved ? familyOf(log) : undefined;
  const isOfFamily = (name: string): boolean => family !== undefined && familyOf(name) === family;
  const isNamed = (path: string): boolean => isOfFamily(path) || parseName(log, path) !== undefined;
  const takesAll = hasMoved && folder.length <= FILE_LIMITS.smallFolder;
  const paths = folder
    .filter(({ name, isFile }) => isFile && (takesAll || name.includes(stem) || isOfFamily(name)))
    .map(({ name }) => join(dirname(log), name))
    .filter((path) => path !== log && !path.endsWith(".tmp"))
    .filter((path) => hasMoved || isNamed(path) || basename(path).includes(basename(log)));
  if (state.files.length > 0 && !paths.some(isNamed)) {
    paths.push(...await listArchives(folder, scope));
  }
  const entries: Entry[] = [];
  for (const path of paths) {
    const info = await readInfo(path);
    if (info === undefined && isNamed(path)) throw new FileChangedError();
    if (info === undefined) continue;
    const isKnown = state.files.some((it) => isSameInode(it.info, info));
    entries.push({ path, info, isRelated: isNamed(path) || isKnown });
  }
  return entries;
}

/** Lists the rotated files in subfolders, such as logrotate's `olddir`. For an unchanged log, only the pattern's subfolders count. */
async function listArchives(
  folder: readonly Deno.DirEntry[],
  { log, hasRotated, isMatched }: ListingScope,
): Promise<string[]> {
  const own = basename(log);
  const subfolders = folder.filter((it) => it.isDirectory).map(({ name }) =>
    join(dirname(log), name)
  );
  const takesAll = hasRotated && subfolders.length <= FILE_LIMITS.smallFolder;
  const paths: string[] = [];
  for (const subfolder of subfolders.filter((it) => takesAll || isMatched(join(it, own)))) {
    const names = (await listEntries(subfolder)).filter((it) => it.isFile).map(({ name }) => name);
    // Such a folder has a log of its own.
    if (names.includes(own)) continue;
    const rotated = names.filter((it) => parseName(log, it)).map((it) => join(subfolder, it));
    // A subfolder that shows its names, but may not be entered, must not hold up the log.
    if (rotated[0] !== undefined && !await isDenied(rotated[0])) paths.push(...rotated);
  }
  return paths;
}

/** The files whose content a search needs. A folder can have the rotated files of years. */
export function findWanted(
  { files, sinceMs }: LogState,
  entries: readonly Entry[],
  atPath: FileInfo | undefined,
): Entry[] {
  const isListed = (info: FileInfo): boolean => entries.some((it) => isUnchanged(it.info, info));
  const times = files.filter(({ info }) => !isListed(info)).map(({ info }) => info.modifiedMs);
  const oldestMs = Math.min(sinceMs, atPath?.modifiedMs ?? Infinity, ...times) - LOG_LIMITS.copyMs;
  return entries.filter(({ path, info, isRelated }) => {
    if (!isRelated || (isCompressed(path) && compressionOfName(path) === undefined)) return false;
    const known = files.findLast((it) => isUnchanged(it.info, info));
    return known === undefined ? info.modifiedMs >= oldestMs : isFollowed(known);
  });
}

/** A copy that is still empty cannot be recognized, so its first bytes count as a change. */
export function listingFingerprint(entries: readonly Entry[]): string {
  return entries.filter((it) => it.isRelated)
    .map(({ path, info }) => `${path} ${info.inode} ${info.bornMs} ${info.size > 0}`).sort().join();
}
