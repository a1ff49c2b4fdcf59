import { dirname } from "../../../base/paths/mod.ts";
import { PRIVATE_FILE_MODE } from "../../../base/private_files/mod.ts";
import { flushDirectory } from "./replace_file.ts";

/** Opens a database that only its owner can read. SQLite gives its `-wal` and `-shm` the same mode. */
export async function openPrivateKv(path: string): Promise<Deno.Kv> {
  try {
    // An existing file is not opened: closing it would release SQLite's locks in this process.
    await Deno.writeTextFile(path, "", { createNew: true, mode: PRIVATE_FILE_MODE });
  } catch (error) {
    if (!(error instanceof Deno.errors.AlreadyExists)) throw error;
  }
  const kv = await Deno.openKv(path);
  // On macOS, the `fsync` of SQLite leaves a commit in the cache of the drive. Deno's own `sync` is `F_FULLFSYNC`,
  // which empties that cache, whichever file of the drive it is called for.
  if (Deno.build.os === "darwin") flushAfterCommits(kv, () => flushDirectory(dirname(path)));
  return kv;
}

/** Makes each write of `kv` wait for `flush`, and fail with it. */
export function flushAfterCommits(kv: Deno.Kv, flush: () => Promise<void>): void {
  const flushed = <Args extends unknown[], Result>(write: (...args: Args) => Promise<Result>) => {
    return async (...args: Args): Promise<Result> => {
      const result = await write(...args);
      await flush();
      return result;
    };
  };
  const startAtomic = kv.atomic.bind(kv);
  kv.set = flushed(kv.set.bind(kv));
  kv.delete = flushed(kv.delete.bind(kv));
  kv.atomic = (): Deno.AtomicOperation => {
    const atomic = startAtomic();
    atomic.commit = flushed(atomic.commit.bind(atomic));
    return atomic;
  };
}
