/** Finds a file that was renamed or compressed before its end was loaded. */
import { basename, dirname, extname, join } from "../../base/paths/mod.ts";
import { type FileState, isMissing, readState } from "../../formats/files/open_file.ts";
import { compressionOfName } from "../../formats/compression.ts";
import { parseName } from "./follow/core/mod.ts";
import { FILE_LIMITS } from "./limits.ts";

/** A file in the same folder. */
export type Sibling = FileState & { readonly path: string };

/** The oldest first. `isOther` tells the files that are read on their own. */
export async function findSiblings(
  path: string,
  isOther: (path: string) => boolean,
): Promise<Sibling[]> {
  const stem = basename(path, extname(path));
  const names = (await listEntries(dirname(path))).filter((it) => it.isFile).map((it) => it.name);
  const siblings: Sibling[] = [];
  for (const name of names) {
    if (names.length > FILE_LIMITS.smallFolder && !name.includes(stem)) continue;
    const sibling = join(dirname(path), name);
    const state = sibling === path || isOther(sibling) ? undefined : await readState(sibling);
    if (state !== undefined) siblings.push({ ...state, path: sibling });
  }
  return siblings.sort((a, b) => a.modifiedMs - b.modifiedMs);
}

export function listEntries(folder: string): Promise<Deno.DirEntry[]> {
  return Array.fromAsync(Deno.readDir(folder)).catch(withoutEntries);
}

/** A folder that is missing, or may not be listed, counts as empty. */
export function withoutEntries(error: unknown): never[] {
  if (isMissing(error) || error instanceof Deno.errors.PermissionDenied) return [];
  throw error;
}

/** Siblings that can be a file that was last seen at `path`: itself, or a copy made since. */
export function findCandidates(
  path: string,
  siblings: readonly Sibling[],
  { inode, modifiedMs }: Pick<FileState, "inode" | "modifiedMs">,
): Sibling[] {
  // Some programs keep only the seconds of a time.
  const isCopy = (sibling: Sibling) =>
    sibling.inode !== inode && parseName(path, sibling.path) !== undefined &&
    sibling.modifiedMs >= modifiedMs - modifiedMs % 1_000;
  const same = siblings.filter((it) => it.inode === inode);
  const copies = siblings.filter(isCopy);
  // Compressing a file frees its inode, which any new file can get.
  const isDoubtful = same.some((it) => parseName(path, it.path) === undefined);
  const packed = isDoubtful ? copies.filter((it) => compressionOfName(it.path)) : [];
  return [...new Set([...packed, ...same, ...copies])];
}
