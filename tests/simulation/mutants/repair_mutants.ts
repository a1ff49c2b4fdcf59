/** Bugs in the handling of bad disks, of followers that are behind, and of backups. */
import { BACKUP_LIMITS, NODE_LIMITS } from "../../../lib/base/mod.ts";
import { HangDetector } from "../../../lib/cluster/node/consensus/hang_detector.ts";
import { LogWriter } from "../../../lib/cluster/node/consensus/log_writer.ts";
import { SnapshotSender } from "../../../lib/cluster/node/snapshots/snapshot_sender.ts";
import { Raft } from "../../../lib/cluster/raft/raft.ts";
import { RELIABLE_NETWORK } from "../network.ts";
import type { Overrides } from "../settings.ts";
import { SimulatedIdentityStore } from "../stores.ts";
import { all, type Mutant, patch, patchValue } from "./mutant.ts";

const HUNG_DISKS: Overrides = {
  nodes: 3,
  cluster: { electionTimeout: 300, heartbeatInterval: 140, snapshotInterval: 80 },
  faults: new Set(["hung_disk", "wall_clock_jump"]),
  faultInterval: 300,
  thinkTime: 400,
};

/** The transfer of a snapshot takes longer than the leader needs for the next one. */
const SLOW_SNAPSHOTS: Overrides = {
  nodes: 1,
  faults: new Set(["add_node"]),
  faultInterval: 1_500,
  cluster: { electionTimeout: 300, heartbeatInterval: 100, snapshotInterval: 3 },
  limits: {
    ...NODE_LIMITS,
    logTailEntries: 0,
    historyEvents: 40,
    snapshotChunkBytes: 100,
    snapshotWindow: 1,
  },
  disk: { delay: 2, failure: 0 },
  network: RELIABLE_NETWORK,
  thinkTime: 60,
};

/** Delays the messages that a write of a new term releases, until the identity file has it too. */
function waitForIdentity(): () => void {
  let saving: Promise<void> | undefined;
  return all(
    patch(SimulatedIdentityStore.prototype, "saveTerm", (original) =>
      function (term) {
        queueMicrotask(() => saving = undefined);
        return saving = original.call(this, term);
      }),
    patch(LogWriter.prototype, "afterPersisted", (original) =>
      function (send) {
        original.call(this, () => saving === undefined ? send() : void saving.then(send));
      }),
  );
}

export const REPAIR_MUTANTS: readonly Mutant[] = [
  {
    name: "a leader with a hung disk does not step down",
    apply: () => patch(Raft.prototype, "hasHungDisk", () => () => false),
    settings: HUNG_DISKS,
    foundBy: "a node with a hung disk steps down and stops",
  },
  {
    name: "a node with a hung disk does not stop",
    apply: () => patch(HangDetector.prototype, "begin", () => () => {}),
    settings: HUNG_DISKS,
    foundBy: "a node with a hung disk steps down and stops",
  },
  {
    name: "votes wait for the identity file",
    apply: waitForIdentity,
    settings: { nodes: 3, identityWriteMs: 2_000 },
    foundBy: "a cluster without faults recovers",
  },
  {
    name: "a new snapshot replaces the one that is being sent",
    apply: () => patchValue(SnapshotSender.prototype, "isSending", false),
    settings: SLOW_SNAPSHOTS,
    foundBy: "snapshot transfers finish under load",
  },
  {
    name: "a node with an older copy of its disk keeps running",
    apply: () =>
      patch(Raft.prototype, "emit", (original) =>
        function (effect) {
          if (effect.type !== "data_lost") original.call(this, effect);
        }),
    settings: {
      nodes: 3,
      hasOlderDisk: true,
      faults: new Set(["transfer_leadership"]),
    },
    foundBy: "a node with an older copy of its disk stops",
  },
  {
    name: "a restored cluster continues with the revisions of its backup",
    apply: () => patchValue(BACKUP_LIMITS, "revisionGap", 1),
    settings: { isRestored: true, faultInterval: 1_500 },
    foundBy: "a restored cluster fences the old one",
  },
];
