import { join } from "../../base/paths/mod.ts";
import { ConveyorError, FatalError, NODE_LIMITS, type NodeId } from "../../base/mod.ts";
import { applyUncommitted, recoverNode } from "../../cluster/node/mod.ts";
import { rulesOf } from "../../cluster/state/mod.ts";
import {
  DAMAGED_RECORDS_PREFIX,
  FILE_NAMES,
  IdentityFile,
  isRecordFile,
  openDataDir,
  type StateStores,
  syncDirectory,
} from "../../cluster/storage/mod.ts";

export type Refill = {
  readonly nodeId: NodeId;
  /** The folder with the old files. */
  readonly movedTo: string;
  /** Whether the node gets its records back from other nodes. */
  readonly hasCopies: boolean;
};

/**
 * Moves the record files of a stopped node aside, so that its next start gets their content from the other
 * nodes. Throws ConveyorError `failed_precondition`; also if no node can have copies, unless `force` is set.
 */
export async function refillRecords(path: string, force: boolean): Promise<Refill> {
  try {
    const { nodeId } = IdentityFile.load(join(path, FILE_NAMES.identity))?.get() ?? {};
    if (nodeId === undefined) throw new FatalError(`${path} is not the data directory of a node`);
    let [movedTo, hasCopies] = ["", false];
    const moveAside = async (stores: StateStores) => {
      const problem = await whyNoCopies(stores);
      if (problem !== undefined && !force) {
        throw new FatalError(
          `node ${nodeId} ${problem}; with --force it starts without its waiting records and dead letters`,
        );
      }
      [movedTo, hasCopies] = [await moveRecordFiles(path), problem === undefined];
    };
    const noIdentity = () => {
      throw new FatalError(`${path} is not the data directory of a node`);
    };
    (await openDataDir(path, nodeId, noIdentity, moveAside)).close();
    return { nodeId, movedTo, hasCopies };
  } catch (error) {
    if (!(error instanceof FatalError)) throw error;
    throw new ConveyorError("failed_precondition", error.message);
  }
}

async function whyNoCopies(stores: StateStores): Promise<string | undefined> {
  const recovered = await recoverNode(stores, stores.identity.get(), NODE_LIMITS);
  if ((recovered.raft.memberships.at(-1)?.members.length ?? 1) <= 1) {
    return "is the only node of its cluster, so there are no copies to refill it from";
  }
  const { nodeId } = stores.identity.get();
  if (
    recovered.raft.memberships.at(-1)?.members.every(({ id, worker }) => worker || id === nodeId)
  ) {
    return "is the only voter of its cluster, and workers have no copies to refill it from";
  }
  if (rulesOf(applyUncommitted(recovered).featureVersion).hasPresences) return undefined;
  return "is from 0.3.0 or earlier, and cannot be refilled; leave it stopped, and replace it";
}

async function moveRecordFiles(path: string): Promise<string> {
  const names = await Array.fromAsync(Deno.readDir(path), ({ name }) => name);
  const target = await Deno.makeTempDir({ dir: path, prefix: DAMAGED_RECORDS_PREFIX });
  // The mark last: until then a node refuses to start on what is left.
  const isMark = (name: string) => Number(name === FILE_NAMES.recordMark);
  for (const name of names.filter(isRecordFile).sort((a, b) => isMark(a) - isMark(b))) {
    await Deno.rename(join(path, name), join(target, name));
  }
  syncDirectory(path);
  return target;
}
