/** Distinguishes a file that was removed from one whose volume is not mounted. */
import { dirname } from "../../base/paths/mod.ts";
import type { Millis } from "../../base/mod.ts";
import { isMissing, readState } from "../../formats/files/open_file.ts";
import { FOLDER_SETTLE_MS } from "./folder_listings.ts";

/**
 * A removal changes the folder, whereas the folder below a mount point is older than the files above it.
 * `path` is unknown if the file was gone before the start. `foldersChangedMs` then takes the place of its folder.
 */
export async function wasRemoved(
  fileChangedMs: Millis,
  path: string | undefined,
  foldersChangedMs: Millis,
): Promise<boolean> {
  if (path !== undefined && await hasEntry(path)) return false;
  const changedMs = path === undefined ? foldersChangedMs : await nearestChangeOf(path);
  return changedMs + FOLDER_SETTLE_MS >= fileChangedMs;
}

/** True also for a link whose target is missing. */
async function hasEntry(path: string): Promise<boolean> {
  try {
    await Deno.lstat(path);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw error;
  }
}

/** The last change of the nearest folder above `path` that exists. */
async function nearestChangeOf(path: string): Promise<Millis> {
  const folder = dirname(path);
  if (folder === path) return -Infinity;
  return (await readState(folder))?.changedMs ?? await nearestChangeOf(folder);
}
