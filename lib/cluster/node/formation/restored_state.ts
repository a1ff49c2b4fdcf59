import { BACKUP_LIMITS, NODE_LIMITS, type Revision } from "../../../base/mod.ts";
import type { Membership } from "../../raft/mod.ts";
import { encodeSnapshot, restoredState } from "../../state/mod.ts";
import type { LogStore, SnapshotStore } from "../../storage/mod.ts";
import type { ClusterBackup } from "../api.ts";

export type RestoreStores = { readonly log: LogStore; readonly snapshots: SnapshotStore };

/**
 * Stores the state of a backup as the first snapshot of a new cluster. The log begins far above all
 * revisions of the old cluster, even of writes that are not in the backup. After a crash it is repeated.
 * Returns the revision of the backup.
 */
export async function storeRestoredState(
  { log, snapshots }: RestoreStores,
  backup: ClusterBackup,
  membership: Membership,
): Promise<Revision> {
  const { state, revision, recordsOf } = await backup.read();
  const index = revision + BACKUP_LIMITS.revisionGap;
  const position = { index, term: 1 };
  const restored = restoredState(state, index, recordsOf, membership.members[0]?.id);
  const writer = await snapshots.create({ position, membership: { ...membership, index } });
  for (const chunk of encodeSnapshot(restored, NODE_LIMITS.snapshotChunkBytes)) {
    await writer.write(chunk);
  }
  await writer.publish();
  await log.recover(() => {});
  await log.reset(position);
  return revision;
}
