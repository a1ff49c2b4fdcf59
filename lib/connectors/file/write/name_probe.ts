/** Asks a file system how it treats names. The system is no guide: a Mac can distinguish letter case, and Linux can ignore it. */
import { dirname, join, nameKey } from "../../../base/paths/mod.ts";

export interface NameProbe {
  exists(path: string): Promise<boolean>;
  /** Empty if the folder cannot be listed. */
  list(folder: string): Promise<readonly string[]>;
  /** Whether a file that is created as `a` in the folder is also found as `b`. The folder need not exist yet. */
  takesAsEqual(folder: string, a: string, b: string): Promise<boolean>;
  /** The name under which such a file is listed. HFS+ decomposes letters with accents. */
  findStoredName(folder: string, name: string): Promise<string>;
}

export const DISK_PROBE: NameProbe = {
  exists,
  list,
  takesAsEqual: (folder, a, b) =>
    withTrialFile(folder, a, (trial) => exists(join(trial, b)))
      .catch(() => nameKey(a) === nameKey(b)),
  findStoredName: (folder, name) =>
    withTrialFile(folder, name, async (trial) => (await list(trial))[0] ?? name).catch(() => name),
};

function exists(path: string): Promise<boolean> {
  return Deno.lstat(path).then(() => true, () => false);
}

async function list(folder: string): Promise<string[]> {
  return (await Array.fromAsync(Deno.readDir(folder)).catch(() => [])).map(({ name }) => name);
}

/** Creates the file in a hidden folder, in the nearest folder that exists. */
async function withTrialFile<T>(
  folder: string,
  name: string,
  use: (trial: string) => Promise<T>,
): Promise<T> {
  let dir = folder;
  while (!await exists(dir) && dirname(dir) !== dir) dir = dirname(dir);
  const trial = await Deno.makeTempDir({ dir, prefix: ".conveyor-" });
  try {
    await Deno.writeFile(join(trial, name), new Uint8Array());
    return await use(trial);
  } finally {
    await Deno.remove(trial, { recursive: true });
  }
}
