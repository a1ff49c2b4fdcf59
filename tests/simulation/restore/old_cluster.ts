import { BACKUP_LIMITS, type NodeId, type Revision } from "../../../lib/base/mod.ts";
import { membershipOf } from "../../../lib/cluster/node/formation/formation.ts";
import type { ClusterBackup } from "../../../lib/cluster/node/mod.ts";
import {
  encodeSnapshot,
  type FrozenState,
  restoredState,
  SnapshotDecoder,
} from "../../../lib/cluster/state/mod.ts";
import type { Ledger, RestoredStart } from "../ledger.ts";
import type { Machine } from "../machine.ts";

/** A cluster that is lost some time after its backup. */
export class OldCluster {
  readonly #state: FrozenState;
  readonly #revision: Revision;
  /** Undefined once the new cluster has deleted it. */
  backup: ClusterBackup | undefined;

  /** Saves the backup. The ledger goes on to record writes that the backup lacks. */
  constructor(readonly ledger: Ledger, readonly recordsOf?: NodeId) {
    const state = this.#state = ledger.reference.freeze();
    const revision = this.#revision = ledger.index;
    this.backup = {
      read: () => Promise.resolve({ state, revision, recordsOf }),
      remove: () => Promise.resolve(this.backup = undefined),
    };
  }

  /** The state and the members of the cluster that the machine restores. */
  restoreOn({ nodeId, address, incarnation }: Machine): RestoredStart {
    const index = this.#revision + BACKUP_LIMITS.revisionGap;
    const decoder = new SnapshotDecoder();
    const restored = restoredState(this.#state, index, this.recordsOf, nodeId);
    for (const chunk of encodeSnapshot(restored, BACKUP_LIMITS.chunkBytes)) decoder.push(chunk);
    const membership = membershipOf([
      { nodeId, address, incarnation, addresses: [], agreed: undefined, cluster: undefined },
    ]);
    return { state: decoder.finish(), membership: { ...membership, index } };
  }
}
