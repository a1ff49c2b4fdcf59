/** Keeps a database with dead letters for its owner. */
import { dirname } from "../../base/paths/mod.ts";
import { PRIVATE_FILE_MODE, restrictToOwner } from "../../base/private_files/mod.ts";

/** Restricts the database and its logs, if they exist. SQLite gives a new log the mode of the database. */
export function restrictDatabase(path: string): void {
  for (const suffix of ["", "-wal", "-shm", "-journal"]) restrictToOwner(path + suffix);
}

/** Creates an empty database, or restricts the one that exists. */
export async function makePrivateDatabase(path: string): Promise<void> {
  try {
    await Deno.mkdir(dirname(path), { recursive: true });
    // An existing file is not opened: closing it would release SQLite's locks in this process.
    await Deno.writeTextFile(path, "", { createNew: true, mode: PRIVATE_FILE_MODE });
  } catch {
    // If the file cannot be created, opening the database explains why.
    restrictDatabase(path);
  }
}
