import { join } from "../../base/paths/mod.ts";
import { type BackupInfo, encodeBackup } from "../../cluster/backup/mod.ts";
import { type Clock, ConveyorError, FatalError, NODE_LIMITS, nodeId } from "../../base/mod.ts";
import { decodeCopyHead } from "../../engine/mod.ts";
import { copyDataDir } from "../doctor/mod.ts";
import { openMigratedDataDir } from "../migration/mod.ts";
import { applyUncommitted, recoverNode } from "../../cluster/node/mod.ts";
import {
  type FrozenState,
  getCopiesOffset,
  type ReplicatedState,
} from "../../cluster/state/mod.ts";
import { type DataDir, IdentityFile, isRecordFile } from "../../cluster/storage/mod.ts";
import { createRestoredDir } from "./restored_dir.ts";

/**
 * Creates a data directory from that of a stopped node, with the records that wait there and its copies. Works on a
 * copy. Throws ConveyorError `failed_precondition` if a node runs on the source, `data_loss` if the
 * source is damaged.
 */
export async function restoreDataDir(
  source: string,
  target: string,
  version: string,
  clock: Pick<Clock, "wall">,
): Promise<BackupInfo> {
  return await createRestoredDir(target, async () => {
    const copy = await copyDataDir(source, target);
    try {
      const { info, state } = await readNode(copy, version, clock);
      for await (const { name } of Deno.readDir(copy)) {
        if (isRecordFile(name)) await Deno.rename(join(copy, name), join(target, name));
      }
      return { info, chunks: encodeBackup(info, state) };
    } catch (error) {
      if (!(error instanceof FatalError)) throw error;
      throw new ConveyorError("data_loss", error.message.replaceAll(copy, source));
    } finally {
      await Deno.remove(copy, { recursive: true });
    }
  });
}

async function readNode(
  path: string,
  version: string,
  clock: Pick<Clock, "wall">,
): Promise<{ readonly info: BackupInfo; readonly state: FrozenState }> {
  const identity = IdentityFile.load(join(path, "identity.json"))?.get();
  const dir = await openMigratedDataDir(path, identity?.nodeId ?? nodeId(1), () => {
    throw new FatalError(`${path} is not the data directory of a node`);
  });
  try {
    const { nodeId, clusterId, term } = dir.identity.get();
    if (clusterId === undefined) {
      throw new FatalError(`node ${nodeId} in ${path} has never been in a cluster`);
    }
    const recovered = await recoverNode(dir, dir.identity.get(), NODE_LIMITS);
    // An entry that only this node has may have been acknowledged by a majority that is lost.
    const state = applyUncommitted(recovered);
    const info = {
      version,
      featureVersion: state.featureVersion,
      clusterId,
      revision: recovered.raft.lastIndex,
      term,
      createdAt: clock.wall(),
      services: state.services.size,
      pipelines: [...state.pipelines.values()].length,
      waitingRecords: await countRecords(dir, state),
      absentNodes: [],
      recordsOf: nodeId,
    };
    return { info, state: state.freeze() };
  } finally {
    dir.close();
  }
}

/** With those in copies that the committed offset has not passed. */
async function countRecords({ records }: DataDir, state: ReplicatedState): Promise<number> {
  let count = 0;
  await records.recover({
    note: () => {},
    item: (_, head) => {
      const copy = decodeCopyHead(head);
      if (copy === undefined) return void count++;
      const above = copy.last - (getCopiesOffset(state, copy, copy.epoch) ?? copy.last);
      if (above > 0n) count += Math.min(copy.count, Number(above));
    },
  });
  return count;
}
