import { join } from "../../base/paths/mod.ts";
import {
  ConveyorError,
  FatalError,
  messageOf,
  NODE_LIMITS,
  type NodeId,
  nodeId,
} from "../../base/mod.ts";
import { checkStoredRecords } from "../../engine/mod.ts";
import { openMigratedDataDir } from "../migration/mod.ts";
import { applyUncommitted, recoverNode } from "../../cluster/node/mod.ts";
import {
  type DataDir,
  FILE_NAMES,
  IdentityFile,
  originOfCopy,
  RESTORED_BACKUP,
} from "../../cluster/storage/mod.ts";

/** Content of a valid data directory. */
export type Findings = {
  readonly node_id: number;
  readonly incarnation: string;
  /** "" before the cluster is formed. */
  readonly cluster_id: string;
  readonly term: number;
  /** 0 without a vote in this term. */
  readonly voted_for: number;
  /** Range of stored entries. Without entries, `first` is greater than `last`. */
  readonly log: { readonly first: number; readonly last: number };
  /** Index up to which the log is known to be committed. */
  readonly committed: number;
  readonly snapshot:
    | { readonly index: number; readonly bytes: number; readonly chunks: number }
    | null;
  /** After applying the whole log, including entries that may be uncommitted. */
  readonly services: number;
  readonly pipelines: number;
  readonly records: {
    readonly waiting: number;
    readonly dead: number;
    /** Records with an invalid checksum. */
    readonly damaged: number;
  };
};

export type Diagnosis =
  /** The directory is empty or does not exist. */
  | { readonly kind: "fresh" }
  /** Restored from a backup; no node has started on it yet. */
  | { readonly kind: "restored" }
  | { readonly kind: "sound"; readonly findings: Findings }
  /** `problem` is the error with which a node would stop. */
  | { readonly kind: "damaged"; readonly problem: string };

/** Records whose payloads are read together. */
const RECORD_BATCH_SIZE = 256;

/**
 * Verifies everything that a node verifies when it starts, and all record payloads. It works on a copy
 * in the existing directory `scratch`, since opening a data directory can change it: a log that ends
 * before the snapshot is reset, and SQLite cleans up.
 *
 * Throws `failed_precondition` if a node is running on the directory or it cannot be copied.
 */
export async function checkDataDir(
  path: string,
  scratch: string,
  expectedNodeId?: NodeId,
): Promise<Diagnosis> {
  const fileNames = listFiles(path);
  if (fileNames.every((name) => name === FILE_NAMES.lock)) return { kind: "fresh" };
  if (fileNames.includes(RESTORED_BACKUP)) return { kind: "restored" };
  const copy = await copyFiles(path, fileNames, scratch);
  try {
    return { kind: "sound", findings: await readFindings(copy, expectedNodeId) };
  } catch (error) {
    if (!(error instanceof FatalError)) throw error;
    return { kind: "damaged", problem: error.message.replaceAll(copy, path) };
  } finally {
    await Deno.remove(copy, { recursive: true });
  }
}

/**
 * Copies a data directory to a new one in `scratch`, and returns its path. Throws
 * `failed_precondition` like `checkDataDir`.
 */
export function copyDataDir(path: string, scratch: string): Promise<string> {
  return copyFiles(path, listFiles(path), scratch);
}

function listFiles(path: string): string[] {
  try {
    return [...Deno.readDirSync(path)].filter(({ isFile }) => isFile).map(({ name }) => name);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return [];
    throw failedPrecondition(`${path} cannot be read`, error);
  }
}

/** Copies files while holding the lock of the directory, so that no node changes them. */
async function copyFiles(
  path: string,
  fileNames: readonly string[],
  scratch: string,
): Promise<string> {
  using _lock = fileNames.includes(FILE_NAMES.lock) ? acquireLock(path) : undefined;
  let copy: string | undefined;
  try {
    copy = await Deno.makeTempDir({ dir: scratch, prefix: "conveyor-doctor-" });
    // Windows lets no other handle read a locked file.
    for (const name of fileNames.filter((name) => name !== FILE_NAMES.lock)) {
      await Deno.copyFile(join(path, name), join(copy, name));
    }
    return copy;
  } catch (error) {
    if (copy !== undefined) await Deno.remove(copy, { recursive: true });
    throw failedPrecondition(`${path} cannot be copied to ${scratch}`, error);
  }
}

function acquireLock(path: string): Disposable {
  let file: Deno.FsFile;
  try {
    file = Deno.openSync(join(path, FILE_NAMES.lock));
  } catch (error) {
    throw failedPrecondition(`${path} cannot be read`, error);
  }
  if (file.tryLockSync(true)) return file;
  file.close();
  throw new ConveyorError(
    "failed_precondition",
    `a node is running on ${path}; stop it first`,
  );
}

function failedPrecondition(problem: string, error: unknown): ConveyorError {
  return new ConveyorError("failed_precondition", `${problem}: ${messageOf(error)}`);
}

async function readFindings(path: string, expectedNodeId: NodeId | undefined): Promise<Findings> {
  const storedIdentity = IdentityFile.load(join(path, "identity.json"))?.get();
  // Without an identity any id works: opening the directory fails with an error.
  const id = expectedNodeId ?? storedIdentity?.nodeId ?? nodeId(1);
  const dir = await openMigratedDataDir(path, id, () => {
    throw new FatalError(`${join(path, "identity.json")} is missing`);
  });
  try {
    const identity = dir.identity.get();
    const recovered = await recoverNode(dir, identity, NODE_LIMITS);
    const { raft, snapshot } = recovered;
    const committed = recovered.position.index;
    const state = applyUncommitted(recovered);
    return {
      node_id: identity.nodeId,
      incarnation: identity.incarnation,
      cluster_id: identity.clusterId ?? "",
      term: raft.hardState.term,
      voted_for: raft.hardState.votedFor ?? 0,
      log: { first: raft.base.index + 1, last: raft.lastIndex },
      committed,
      snapshot: snapshot === undefined
        ? null
        : { index: snapshot.position.index, bytes: snapshot.bytes, chunks: snapshot.chunks },
      services: count(state.services.values()),
      pipelines: count(state.pipelines.values()),
      records: await checkRecords(dir),
    };
  } finally {
    dir.close();
  }
}

function count(items: Iterable<unknown>): number {
  return [...items].length;
}

async function checkRecords({ records }: DataDir): Promise<Findings["records"]> {
  const { positions, waiting } = await checkStoredRecords(records);
  let damaged = 0;
  for (let at = 0; at < positions.length; at += RECORD_BATCH_SIZE) {
    const payloads = await records.read(positions.slice(at, at + RECORD_BATCH_SIZE));
    damaged += payloads.filter((payload) => payload === undefined).length;
  }
  const dead = records.deadLetterCounts().filter(({ pipelineId }) => !originOfCopy(pipelineId))
    .reduce((sum, { count }) => sum + count, 0);
  return { waiting, dead, damaged };
}
