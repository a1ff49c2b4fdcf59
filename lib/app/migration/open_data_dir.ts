import { existsSync, rmSync } from "node:fs";
import { join } from "../../base/paths/mod.ts";
import {
  DamagedDataError,
  FatalError,
  type Incarnation,
  NODE_LIMITS,
  type NodeId,
} from "../../base/mod.ts";
import { applyUncommitted, recoverNode } from "../../cluster/node/mod.ts";
import {
  type DataDir,
  FILE_NAMES,
  FORMAT,
  KvRecordStore,
  openDataDir,
  openPrivateKv,
  RecordMarkFile,
  type StateStores,
  syncDirectory,
} from "../../cluster/storage/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import { copyRecords } from "./copy_records.ts";
import { hasOldRecords } from "./old_records.ts";
import type { FindOffset } from "./plan_records.ts";

/** The new records database, until it is complete. */
const COPY = "migration.kv";
const COPY_MARK = "migration.mark";

/** Like `openDataDir`, but first converts the records of version 0.1.0, and raises the format of the directory. */
export function openMigratedDataDir(
  path: string,
  nodeId: NodeId,
  freshIncarnation: () => Incarnation,
  logger?: Logger,
): Promise<DataDir> {
  return openDataDir(path, nodeId, freshIncarnation, async (stores) => {
    const records = join(path, FILE_NAMES.records);
    if (stores.identity.format > FORMAT) return;
    if (await hasOldRecords(records)) {
      logger?.info("converting the records of version 0.1.0");
      await migrateRecords(path, await readOffsets(stores));
      logger?.info("converted the records of version 0.1.0");
    }
    stores.identity.raiseFormat();
  });
}

async function readOffsets(stores: StateStores): Promise<FindOffset> {
  const recovered = await recoverNode(stores, stores.identity.get(), NODE_LIMITS);
  const { offsets } = applyUncommitted(recovered);
  const isAlone = recovered.raft.memberships.at(-1)?.members.length === 1;
  return (sourceId, partition) =>
    isAlone ? offsets.get(sourceId)?.get(partition)?.offset ?? 0n : undefined;
}

async function migrateRecords(path: string, findOffset: FindOffset): Promise<void> {
  const [records, copy] = [join(path, FILE_NAMES.records), join(path, COPY)];
  removeCopy(path);
  try {
    await withStore(records, join(path, FILE_NAMES.recordMark), (source) => {
      return withStore(copy, join(path, COPY_MARK), (target) => {
        return copyRecords(source, target, findOffset);
      });
    });
    // Closing removes a write-ahead log. One that is left would be applied to the wrong file.
    if ([records, copy].some((file) => existsSync(`${file}-wal`))) {
      throw new Error("cannot write a database");
    }
  } catch (error) {
    removeCopy(path);
    // Damaged data is the only reason for this error that is not about the copy.
    if (error instanceof DamagedDataError) throw error;
    const megabytes = Math.ceil((await Deno.stat(records)).size / 2 ** 20);
    throw new FatalError(
      `cannot convert the records of version 0.1.0 in ${path}: ${
        (error as Error).message
      }; they are ` +
        `unchanged. The conversion writes a copy of them (${megabytes} MiB): free disk space and start again`,
    );
  }
  // The mark counts the writes of the old database. Both databases open without one.
  rmSync(join(path, FILE_NAMES.recordMark));
  rmSync(join(path, COPY_MARK));
  syncDirectory(path);
  await Deno.rename(copy, records);
  syncDirectory(path);
}

async function withStore(
  file: string,
  markFile: string,
  use: (store: KvRecordStore) => Promise<void>,
): Promise<void> {
  const mark = new RecordMarkFile(markFile);
  let store: KvRecordStore | undefined;
  try {
    store = await KvRecordStore.open({
      open: () => openPrivateKv(file),
      hasDiskSpace: () => true,
      mark,
    });
    await use(store);
  } finally {
    store?.close();
    mark.close();
  }
}

function removeCopy(path: string): void {
  for (const name of [COPY, `${COPY}-wal`, `${COPY}-shm`, `${COPY}-journal`, COPY_MARK]) {
    rmSync(join(path, name), { force: true });
  }
}
