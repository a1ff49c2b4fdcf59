import { resolve } from "../../../base/paths/mod.ts";
import { saveUserFile } from "../../../cluster/storage/mod.ts";
import { CommandError } from "../errors.ts";

/** Saving replaces the file, which must not happen to a device or to a link such as /dev/stdout. */
export async function canReplace(file: string): Promise<boolean> {
  try {
    const { isFile, isSymlink } = await Deno.lstat(file);
    if (!isSymlink) return isFile;
    return !resolve(file).startsWith("/dev/") && (await Deno.stat(file)).isFile;
  } catch (error) {
    // Saving reports other errors.
    return !(error instanceof Deno.errors.NotCapable);
  }
}

/** As `saveUserFile`. Its errors name `file`, and not the partial one. */
export async function saveOutputFile(
  ...[file, chunks, verify]: Parameters<typeof saveUserFile>
): Promise<void> {
  try {
    await saveUserFile(file, chunks, verify);
  } catch (error) {
    throw toWriteError(file, error);
  }
}

/** Returns other errors than those of the operating system as they are. */
export function toWriteError(target: string, error: unknown): unknown {
  const [, reason] = (error instanceof Error && /^(.+?) \(os error \d+\)/.exec(error.message)) ||
    [];
  if (reason === undefined || error instanceof CommandError) return error;
  const text = error instanceof Deno.errors.NotFound
    ? "its directory does not exist; create it"
    : reason.toLowerCase();
  return new CommandError(`cannot write ${target}: ${text}`);
}
