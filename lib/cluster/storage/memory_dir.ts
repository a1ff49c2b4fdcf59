import type { Incarnation, NodeId } from "../../base/mod.ts";
import type { DataDir } from "./data_dir.ts";
import type { Identity, IdentityStore } from "./identity/identity_store.ts";
import { KvLogStore } from "./log/kv_log_store.ts";
import { KvRecordStore } from "./records/kv_record_store.ts";
import { KvSnapshotStore } from "./snapshots/kv_snapshot_store.ts";

/** Opens the stores of a node on one database in memory, which lasts until the process ends. */
export type MemoryDir = () => Omit<DataDir, "path" | "backups">;

export async function createMemoryDir(id: NodeId, incarnation: Incarnation): Promise<MemoryDir> {
  const kv = await Deno.openKv(":memory:");
  let own: Identity = { nodeId: id, incarnation, clusterId: undefined, agreed: undefined, term: 0 };
  const identity: IdentityStore = {
    get: () => own,
    update: (change) => own = { ...own, ...change },
    saveTerm: (term) => Promise.resolve(void identity.update({ term })),
  };
  return () => ({
    identity,
    log: new KvLogStore(kv),
    snapshots: new KvSnapshotStore(kv),
    records: new KvRecordStore(kv, { open: () => Promise.resolve(kv), hasDiskSpace: () => true }),
    close: () => {},
  });
}
