/**
 * private_files: files and folders that only the user of this process can read.
 *
 * In:    paths of what the program keeps.
 * Owns:  their modes. The umask stays, so that targets get the usual mode.
 * Never: changes a parent folder or a file of another user, or fails because a file system has no modes.
 */
import { dirname, join } from "../paths/mod.ts";

export const PRIVATE_FILE_MODE = 0o600;
export const PRIVATE_FOLDER_MODE = 0o700;

const GROUP_AND_OTHERS = 0o077;
const READ_BY_OTHERS = 0o004;
const PERMISSION_BITS = 0o7777;
/** It marks a folder that all users share, such as /tmp. */
const STICKY_BIT = 0o1000;

/** Creates the folder, or restricts the one that exists. Missing parents get the usual mode. */
export function makePrivateFolder(path: string): void {
  Deno.mkdirSync(dirname(path), { recursive: true });
  Deno.mkdirSync(path, { recursive: true, mode: PRIVATE_FOLDER_MODE });
  restrictToOwner(path);
}

/** Removes the permissions of the group and of others from a regular file or a folder, if it exists. */
export function restrictToOwner(path: string): void {
  if (Deno.build.os === "windows") return;
  try {
    const { mode, uid, isFile, isDirectory } = Deno.statSync(path);
    if (mode === null || uid !== Deno.uid() || !(isFile || isDirectory)) return;
    if ((mode & GROUP_AND_OTHERS) === 0 || (isDirectory && (mode & STICKY_BIT) !== 0)) return;
    Deno.chmodSync(path, mode & PERMISSION_BITS & ~GROUP_AND_OTHERS);
  } catch {
    // The file is gone, or its file system has fixed modes, as SMB and FAT do.
  }
}

/** Restricts a file that everyone can read, as the usual umask leaves it. One that is shared with a group stays. */
export function restrictIfPublic(path: string): void {
  try {
    if (((Deno.statSync(path).mode ?? 0) & READ_BY_OTHERS) !== 0) restrictToOwner(path);
  } catch {
    // The reader of the file reports that it is missing.
  }
}

/** Restricts the entries of `folder` that `isOwn` selects, with their content. Links are not followed. */
export function restrictEntries(folder: string, isOwn: (name: string) => boolean): void {
  for (const { name, isDirectory, isSymlink } of listEntries(folder)) {
    if (isSymlink || !isOwn(name)) continue;
    restrictToOwner(join(folder, name));
    if (isDirectory) restrictEntries(join(folder, name), () => true);
  }
}

function listEntries(folder: string): Deno.DirEntry[] {
  try {
    return [...Deno.readDirSync(folder)];
  } catch {
    // A folder of another user can be closed to this one.
    return [];
  }
}
