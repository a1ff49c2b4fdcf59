import { existsSync } from "node:fs";
import { join } from "../../base/paths/mod.ts";
import { type BackupInfo, decodeBackup, verifyBackup } from "../../cluster/backup/mod.ts";
import { BACKUP_LIMITS, ConveyorError, FatalError } from "../../base/mod.ts";
import type { ClusterBackup } from "../../cluster/node/api.ts";
import {
  PARTIAL_SUFFIX,
  readFileChunks,
  RESTORED_BACKUP,
  saveFile,
} from "../../cluster/storage/mod.ts";
import { makePrivateFolder } from "../../base/private_files/mod.ts";

/** Creates a data directory from the backup in `file`, which is verified first. */
export async function restoreBackup(file: string, target: string): Promise<BackupInfo> {
  const info = await verifyBackup(readBackupFile(file), file);
  return await createRestoredDir(
    target,
    () => Promise.resolve({ info, chunks: readBackupFile(file) }),
  );
}

/** Restores a backup that is in memory. Errors refer to it as `name`. */
export async function restoreChunks(
  chunks: readonly Uint8Array[],
  name: string,
  target: string,
): Promise<BackupInfo> {
  const info = await verifyBackup(chunks, name);
  return await createRestoredDir(target, () => Promise.resolve({ info, chunks }));
}

/** Throws ConveyorError `not_found` if there is no such file. */
export async function* readBackupFile(file: string): AsyncGenerator<Uint8Array> {
  try {
    yield* readFileChunks(file, BACKUP_LIMITS.chunkBytes);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) {
      throw new ConveyorError("not_found", `${file} not found`);
    }
    // Windows denies access to a directory, and does not say why.
    if ((await Deno.stat(file).catch(() => undefined))?.isDirectory) {
      throw new ConveyorError("not_found", `${file} is a directory, not a backup`);
    }
    throw error;
  }
}

export type PreparedBackup = {
  readonly info: BackupInfo;
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
};

/**
 * Creates a data directory with the backup that `prepare` returns. No node starts on it before it is
 * complete, and a failure leaves it empty. Throws `failed_precondition` if it has any files.
 */
export async function createRestoredDir(
  target: string,
  prepare: () => Promise<PreparedBackup>,
): Promise<BackupInfo> {
  if (existsSync(target) && (await listEntries(target)).length > 0) {
    const message = `${target} is not empty; restore into a new directory`;
    throw new ConveyorError("failed_precondition", message);
  }
  makePrivateFolder(target);
  const path = join(target, RESTORED_BACKUP);
  try {
    await Deno.writeTextFile(path + PARTIAL_SUFFIX, "", { mode: 0o600 });
    const { info, chunks } = await prepare();
    await saveFile(path, chunks);
    return info;
  } catch (error) {
    for (const name of await listEntries(target)) {
      await Deno.remove(join(target, name), { recursive: true });
    }
    throw error;
  }
}

/** Without `lost+found`, which belongs to the file system if `dir` is the root of a volume. */
async function listEntries(dir: string): Promise<string[]> {
  const names = await Array.fromAsync(Deno.readDir(dir), ({ name }) => name);
  return names.filter((name) => name !== "lost+found");
}

/**
 * The backup from which a node on this data directory takes its first state; undefined for other
 * directories. Throws FatalError if the restore was interrupted.
 */
export async function findRestoredBackup(dir: string): Promise<ClusterBackup | undefined> {
  const path = join(dir, RESTORED_BACKUP);
  if (await exists(path + PARTIAL_SUFFIX)) {
    throw new FatalError(`${dir} was not restored completely: empty it and run restore again`);
  }
  if (!await exists(path)) return undefined;
  return {
    async read() {
      const { info, state } = await decodeBackup(
        readFileChunks(path, BACKUP_LIMITS.chunkBytes),
        path,
      );
      return { state: state.freeze(), revision: info.revision, recordsOf: info.recordsOf };
    },
    remove: () => Deno.remove(path),
  };
}

async function exists(path: string): Promise<boolean> {
  try {
    await Deno.stat(path);
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}
