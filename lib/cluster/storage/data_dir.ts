import { join } from "../../base/paths/mod.ts";
import { FatalError, type Incarnation, messageOf, type NodeId } from "../../base/mod.ts";
import { BackupFiles } from "./backups/backup_files.ts";
import { syncDirectory } from "./files/replace_file.ts";
import { IdentityFile } from "./identity/identity_file.ts";
import type { IdentityStore } from "./identity/identity_store.ts";
import { KvLogStore } from "./log/kv_log_store.ts";
import { LogMarkFile } from "./log/log_mark_file.ts";
import type { LogStore } from "./log/log_store.ts";
import { REFILL_ADVICE } from "./records/block.ts";
import { DiskSpace } from "./records/disk_space.ts";
import { KvRecordStore } from "./records/kv_record_store.ts";
import { RecordMarkFile } from "./records/record_mark_file.ts";
import type { RecordStore } from "./records/record_store.ts";
import { shrinkDatabase } from "./records/shrink_database.ts";
import { verifyKeys } from "./records/verify_keys.ts";
import { KvSnapshotStore } from "./snapshots/kv_snapshot_store.ts";
import type { SnapshotStore } from "./snapshots/snapshot_store.ts";
import { openPrivateKv } from "./files/private_kv.ts";
import {
  makePrivateFolder,
  PRIVATE_FILE_MODE,
  restrictEntries,
} from "../../base/private_files/mod.ts";

/** An open data directory. It is locked against other processes until `close`. */
export type DataDir = {
  readonly path: string;
  readonly identity: IdentityStore;
  readonly log: LogStore;
  readonly snapshots: SnapshotStore;
  readonly records: RecordStore;
  readonly backups: BackupFiles;
  /** Call it only after all operations on the stores have finished. */
  close(): void;
};

/** The stores of the replicated state. */
export type StateStores = Pick<DataDir, "log" | "snapshots"> & { readonly identity: IdentityFile };

export const FILE_NAMES = {
  lock: "lock",
  identity: "identity.json",
  mark: "log.mark",
  log: "raft.kv",
  snapshots: "snapshots.kv",
  records: "records.kv",
  recordMark: "records.mark",
  backups: "backups",
  history: "history",
  keys: "keys",
  jobs: "jobs",
  audit: "audit",
  crashes: "crashes",
  run: "run.json",
} as const;

/** The backup from which the first node on a restored directory takes its state. */
export const RESTORED_BACKUP = "restore.backup";

/** Starts the name of a folder to which `refill` has moved the records. */
export const DAMAGED_RECORDS_PREFIX = "damaged-records-";

/** Whether a file of a data directory belongs to the records: SQLite adds suffixes to its name. */
export function isRecordFile(name: string): boolean {
  return name.startsWith(FILE_NAMES.records) || name === FILE_NAMES.recordMark;
}

/** A data directory can also hold files of the user, as with `--data-dir .`. */
function isOwnEntry(name: string): boolean {
  const base = name.replace(/(\.new|\.part)?(-wal|-shm|-journal)?$/, "");
  return [...Object.values(FILE_NAMES), RESTORED_BACKUP].includes(base) ||
    name.startsWith(DAMAGED_RECORDS_PREFIX);
}

/**
 * Opens the data directory at `path`, and creates it if necessary. `freshIncarnation` is called for
 * a new directory only. Throws FatalError, without changing anything, if the directory is not
 * writable, is in use by another process, belongs to another node, or has lost its database.
 * `beforeRecords` runs under the lock, and may replace the files of the records.
 */
export async function openDataDir(
  path: string,
  nodeId: NodeId,
  freshIncarnation: () => Incarnation,
  beforeRecords?: (stores: StateStores) => Promise<void>,
): Promise<DataDir> {
  const opened: { close(): void }[] = [];
  const closeLater = <T extends { close(): void }>(
    resource: T,
  ): T => (opened.push(resource), resource);
  // In reverse order, so that the lock is released last.
  const close = () => opened.splice(0).reverse().forEach((resource) => resource.close());
  try {
    closeLater(lockDirectory(path));
    const identity = openIdentity(path, nodeId, freshIncarnation);
    const mark = closeLater(new LogMarkFile(join(path, FILE_NAMES.mark)));
    await shrinkDatabase(join(path, FILE_NAMES.log));
    const log = new KvLogStore(closeLater(await openKv(join(path, FILE_NAMES.log))), mark);
    const snapshotFile = join(path, FILE_NAMES.snapshots);
    const snapshotKv = closeLater(await openKv(snapshotFile));
    const snapshotSpace = closeLater(new DiskSpace(path, snapshotFile));
    const snapshots = new KvSnapshotStore(
      snapshotKv,
      (bytes) => snapshotSpace.hasSpace("outputs", bytes),
    );
    await beforeRecords?.({ identity, log, snapshots });
    await verifyKeys(join(path, FILE_NAMES.records));
    await shrinkDatabase(join(path, FILE_NAMES.records));
    const diskSpace = closeLater(new DiskSpace(path, join(path, FILE_NAMES.records)));
    const records = closeLater(
      await KvRecordStore.open({
        open: () => openKv(join(path, FILE_NAMES.records), `; if it is damaged, ${REFILL_ADVICE}`),
        hasDiskSpace: (use, bytes) => diskSpace.hasSpace(use, bytes),
        mark: closeLater(new RecordMarkFile(join(path, FILE_NAMES.recordMark))),
      }),
    );
    const backups = new BackupFiles(
      join(path, FILE_NAMES.backups),
      (bytes) => diskSpace.hasSpace("records", bytes),
    );
    syncDirectory(path);
    return { path, identity, log, snapshots, records, backups, close };
  } catch (error) {
    close();
    if (error instanceof FatalError) throw error;
    throw new FatalError(`cannot open data directory ${path}: ${messageOf(error)}`);
  }
}

/** Two processes on the same files would damage them. */
export function lockDirectory(path: string): Deno.FsFile {
  let lock: Deno.FsFile;
  try {
    makePrivateFolder(path);
    lock = Deno.openSync(join(path, FILE_NAMES.lock), {
      read: true,
      write: true,
      create: true,
      mode: PRIVATE_FILE_MODE,
    });
  } catch (error) {
    throw new FatalError(`cannot write to data directory ${path}: ${messageOf(error)}`);
  }
  if (lock.tryLockSync(true)) {
    writeProcessId(lock);
    // Earlier versions left these files readable, and so does the `fsGroup` of Kubernetes.
    restrictEntries(path, isOwnEntry);
    return lock;
  }
  const processId = readProcessId(lock);
  const owner = processId === "" ? "another process" : `process ${processId}`;
  lock.close();
  throw new FatalError(
    `data directory ${path} is in use by ${owner}; stop it, or set another --data-dir`,
  );
}

/** Returns "" if the file has none, or cannot be read. */
function readProcessId(lock: Deno.FsFile): string {
  const buffer = new Uint8Array(20);
  try {
    const length = lock.readSync(buffer) ?? 0;
    return new TextDecoder().decode(buffer.subarray(0, length)).trim();
  } catch {
    // Windows lets no other handle read a locked file.
    return "";
  }
}

/** For operators. The node also starts on a full disk. */
function writeProcessId(lock: Deno.FsFile): void {
  try {
    lock.truncateSync();
    lock.writeSync(new TextEncoder().encode(`${Deno.pid}\n`));
  } catch {
    // Only the lock matters.
  }
}

function openIdentity(
  path: string,
  nodeId: NodeId,
  freshIncarnation: () => Incarnation,
): IdentityFile {
  const file = join(path, FILE_NAMES.identity);
  const loaded = IdentityFile.load(file);
  const missing = [FILE_NAMES.log, FILE_NAMES.mark].filter((name) => !exists(join(path, name)));
  if (loaded === undefined) {
    // The identity is written first, so a directory without it must be empty.
    if (missing.length < 2) {
      throw new FatalError(
        `data directory ${path} has a database but no ${FILE_NAMES.identity}: replace the node, or restore a backup`,
      );
    }
    return IdentityFile.create(file, nodeId, freshIncarnation());
  }
  const identity = loaded.get();
  if (identity.isWorker && identity.nodeId !== nodeId) {
    throw new FatalError(
      `data directory ${path} belongs to a worker: start with --worker or use another --data-dir`,
    );
  }
  if (identity.nodeId !== nodeId) {
    throw new FatalError(
      `data directory ${path} belongs to node ${identity.nodeId}, not to node ${nodeId}: ` +
        `start with --node-id ${identity.nodeId} or use another --data-dir`,
    );
  }
  if (identity.clusterId !== undefined && missing.length > 0) {
    throw new FatalError(
      `data directory ${path} of node ${nodeId} has lost ${missing.join(" and ")}: ${
        dataLossAdvice(nodeId)
      }`,
    );
  }
  return loaded;
}

/** The remedy for a node that has lost acknowledged data. */
export function dataLossAdvice(nodeId: NodeId): string {
  return `run "cluster remove ${nodeId}" on another node, which has the data, and add a new node; ` +
    "without another node, restore a backup";
}

async function openKv(path: string, advice = ""): Promise<Deno.Kv> {
  try {
    return await openPrivateKv(path);
  } catch (error) {
    throw new FatalError(`cannot open database ${path}: ${messageOf(error)}${advice}`);
  }
}

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return false;
    throw error;
  }
}
