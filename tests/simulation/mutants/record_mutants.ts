/** Bugs in the ownership of source partitions. */
import { NODE_LIMITS } from "../../../lib/base/mod.ts";
import { Partition } from "../../../lib/engine/buffer/mod.ts";
import { type Command, ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import { RemovedNodes } from "../../../lib/cluster/state/sources/removed_nodes.ts";
import { RELIABLE_NETWORK } from "../network.ts";
import type { Overrides } from "../settings.ts";
import { all, type Mutant, patch, patchValue } from "./mutant.ts";
import { withoutCopies } from "./without_copies.ts";

/** Owners are often cut off and replaced, and a run lasts long because little else happens. */
const SETTINGS: Overrides = {
  nodes: 3,
  records: true,
  ownerTimeout: 500,
  faults: new Set(["isolated_owner"]),
  faultInterval: 1_000,
  cluster: { electionTimeout: 300, heartbeatInterval: 140, snapshotInterval: 80 },
  limits: { ...NODE_LIMITS, entryBytes: 2_000 },
  network: { ...RELIABLE_NETWORK, delay: 8 },
  disk: { delay: 10, failure: 0 },
  clients: 1,
  thinkTime: 150,
};

export const RECORD_MUTANTS: readonly Mutant[] = [
  {
    name: "a node that takes over does not wait for the records of earlier owners",
    settings: SETTINGS,
    apply: () =>
      patch(Partition.prototype, "beginEpoch", (original) =>
        function (epoch, committedOffset) {
          const property = { configurable: true, get: () => false, set: () => {} };
          Object.defineProperty(this, "hasEarlierOwners", property);
          original.call(this, epoch, committedOffset);
        }),
  },
  {
    name: "an owner commits after it was fenced",
    settings: SETTINGS,
    foundBy: "a fenced owner commits nothing",
    apply: () =>
      all(
        patch(Partition.prototype, "endEpoch", () => () => {}),
        patch(ReplicatedState.prototype, "apply", (original) =>
          function (stamped, index) {
            return original.call(
              this,
              { ...stamped, command: skipFence(this, stamped.command) },
              index,
            );
          }),
      ),
  },
  {
    name: "a replaced owner reports itself settled without handing its records over",
    settings: SETTINGS,
    foundBy: "acknowledged records are delivered in order",
    apply: () => withoutCopies(patchValue(Partition.prototype, "isHandedOver", true)),
  },
  {
    name: "the records of a removed owner are not listed as lost",
    settings: {
      ...SETTINGS,
      faults: new Set(["remove_node", "add_node", "lost_disk"]),
      faultInterval: 500,
    },
    apply: () => withoutCopies(patch(RemovedNodes.prototype, "addLoss", () => () => {})),
  },
];

/** Turns a commit into one of the current owner. */
function skipFence(state: ReplicatedState, command: Command): Command {
  if (command.type !== "commit_partition_offsets") return command;
  const current = command.offsets.map(({ sourceId, partition }) =>
    state.offsets.ownership(sourceId, partition)
  );
  const offsets = command.offsets.map((commit, i) => ({ ...commit, epoch: current[i]!.epoch }));
  return { ...command, nodeId: current[0]?.owner ?? command.nodeId, offsets };
}
