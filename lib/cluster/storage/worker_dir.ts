import { join } from "../../base/paths/mod.ts";
import { FatalError, type NodeId } from "../../base/mod.ts";
import { FILE_NAMES, lockDirectory, RESTORED_BACKUP } from "./data_dir.ts";
import { syncDirectory } from "./files/replace_file.ts";
import { IdentityFile } from "./identity/identity_file.ts";
import type { Identity } from "./identity/identity_store.ts";

/** What belongs to one id of a worker. SQLite adds suffixes to these names. */
const STORES: readonly string[] = [
  FILE_NAMES.mark,
  FILE_NAMES.log,
  FILE_NAMES.snapshots,
  FILE_NAMES.records,
  FILE_NAMES.recordMark,
  FILE_NAMES.history,
].flatMap((name) => [name, `${name}-wal`, `${name}-shm`, `${name}-journal`]);

/**
 * Returns the id of the worker at `path`. If it belongs to no cluster, its stores are deleted, and it gets its
 * identity from `enroll`. Throws FatalError if the directory is in use, or has the data of a voter.
 */
export async function prepareWorkerDir(
  path: string,
  enroll: () => Promise<Pick<Identity, "nodeId" | "incarnation">>,
): Promise<NodeId> {
  const lock = lockDirectory(path);
  try {
    const file = join(path, FILE_NAMES.identity);
    const known = IdentityFile.load(file)?.get();
    const names = await Array.fromAsync(Deno.readDir(path), ({ name }) => name);
    const stores = names.filter((name) => STORES.includes(name));
    if (!known?.isWorker && (known || stores.length > 0 || names.includes(RESTORED_BACKUP))) {
      throw new FatalError(
        `data directory ${path} has the data of a voter: start without --worker or use another --data-dir`,
      );
    }
    if (known?.clusterId !== undefined) return known.nodeId;
    const { nodeId, incarnation } = await enroll();
    for (const name of stores) await Deno.remove(join(path, name), { recursive: true });
    syncDirectory(path);
    IdentityFile.create(file, nodeId, incarnation, { isWorker: true });
    return nodeId;
  } finally {
    lock.close();
  }
}
