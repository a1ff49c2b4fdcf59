/** What a test can need of the operating system. Nothing of it can be installed. */
import { hasCreationTimes } from "../creation_times.ts";

export type SystemNeed = { readonly description: string; readonly isMet: () => Promise<boolean> };

const IS_POSIX = Deno.build.os !== "windows";

function provided(description: string, isMet: boolean): SystemNeed {
  return { description, isMet: () => Promise.resolve(isMet) };
}

/** Windows allows them only in developer mode, or to an administrator. */
async function canCreateSymlinks(): Promise<boolean> {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.symlink(folder, `${folder}/link`, { type: "dir" });
    return (await Deno.lstat(`${folder}/link`)).isSymlink;
  } catch {
    return false;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

export const SYSTEM_NEEDS = {
  linux: provided("Linux, with /proc and its devices", Deno.build.os === "linux"),
  "posix-shell": provided("a POSIX shell and its tools", IS_POSIX),
  "posix-files": provided("a POSIX file system: modes, devices, deleting any open file", IS_POSIX),
  "other-user": provided(
    "Linux as root, to run a process as another user",
    Deno.build.os === "linux" && Deno.uid() === 0,
  ),
  "creation-times": {
    description: "a file system that knows when a file was created",
    isMet: () => Promise.resolve(hasCreationTimes()),
  },
  signals: provided("POSIX signals", IS_POSIX),
  symlinks: { description: "symbolic links", isMet: canCreateSymlinks },
} as const satisfies Readonly<Record<string, SystemNeed>>;
