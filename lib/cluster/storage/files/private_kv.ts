import { PRIVATE_FILE_MODE } from "../../../base/private_files/mod.ts";

/** Opens a database that only its owner can read. SQLite gives its `-wal` and `-shm` the same mode. */
export async function openPrivateKv(path: string): Promise<Deno.Kv> {
  try {
    // An existing file is not opened: closing it would release SQLite's locks in this process.
    await Deno.writeTextFile(path, "", { createNew: true, mode: PRIVATE_FILE_MODE });
  } catch (error) {
    if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
  }
  return await Deno.openKv(path);
}
