/** Each bug leaves out one rule of copies. */
import { COPY_LIMITS } from "../../../lib/base/mod.ts";
import { OwnerCore, type OwnerInput, type Peer } from "../../../lib/engine/replication/core/mod.ts";
import { CopyStore } from "../../../lib/engine/replication/records/copy_store.ts";
import { DiskStamps } from "../../../lib/engine/replication/nodes/disk_stamps.ts";
import { LetterRecovery } from "../../../lib/engine/replication/letters/letter_recovery.ts";
import { OwnerDriver } from "../../../lib/engine/replication/owner_driver.ts";
import { PushAdmitter } from "../../../lib/engine/intake/push_admitter.ts";
import { type Command, ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import { SourceOffsetTable } from "../../../lib/cluster/state/sources/source_offset_table.ts";
import { CHECKS } from "../record_path/oracle/audit.ts";
import type { ScenarioOverrides } from "../record_path/scenario.ts";
import { all, patch, patchValue } from "./mutant.ts";
import type { RecordPathMutant } from "./record_path_mutants.ts";

/** Records wait, and copies take a while. */
const BACKLOG: ScenarioOverrides = {
  features: ["lost nodes", "outages", "pauses", "disk faults"],
  faults: ["isolated_owner", "slow_disk", "crash"],
};
const BAD_DISKS: ScenarioOverrides = { features: ["bad disks", "outages", "pauses"], nodes: 3 };
const AT_RISK = [CHECKS.twoDisks, CHECKS.loss, CHECKS.order, CHECKS.ledger];

export const COPY_MUTANTS: readonly RecordPathMutant[] = [
  {
    name: "a record is acknowledged before it has a copy",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () => patch(OwnerDriver.prototype, "whenCopied", () => () => true),
  },
  {
    name: "after a start and in a new epoch, all records count as copied",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      changeInputs((input) =>
        input.type === "observed"
          ? { ...input, views: input.views.map((it) => ({ ...it, last: 0n })) }
          : input
      ),
  },
  {
    name: "a holder stores later records of a partition before earlier ones",
    scenario: { features: ["lost nodes"], nodes: 3, faults: [] },
    foundBy: AT_RISK,
    apply: () => {
      let attempts = 0;
      return all(
        patchValue(COPY_LIMITS, "copyRecords", 2),
        patch(CopyStore.prototype, "store", (original) =>
          async function (copies) {
            if (++attempts % 4 === 0) return await original.call(this, copies);
            // The owner repeats the request.
            await original.call(this, copies.slice(-1));
            return copies.map((_, i) => i);
          }),
      );
    },
  },
  {
    name: "a claim waits only for the earlier owner, not for the holders",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      changeCommands((command) =>
        command.type === "claim_partitions" && command.copies !== undefined
          ? { ...command, copies: { ...command.copies, members: [command.nodeId] } }
          : command
      ),
  },
  {
    name: "an earlier owner deletes its records before the new one has copied them",
    scenario: { features: ["members", "pauses", "outages"], nodes: 3, faults: ["slow_disk"] },
    foundBy: AT_RISK,
    apply: () =>
      patch(
        PushAdmitter.prototype,
        "admit",
        (original) =>
          function (push, pipelines, wallMs, isHandOver) {
            const write = original.call(this, push, pipelines, wallMs, isHandOver);
            if (isHandOver) write.partitions.clear();
            return write;
          },
      ),
  },
  {
    name: "partitions stay marked as copied when a member is removed",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      patch(ReplicatedState.prototype, "apply", (original) =>
        function (...call) {
          const before = this.removedNodes.removalCount;
          const outcome = original.apply(this, call);
          const markedAt = this.removedNodes.removalCount;
          if (markedAt === before || !(this.offsets instanceof SourceOffsetTable)) return outcome;
          for (const sourceId of ["a", "b"]) {
            for (const [partition, entry] of [...this.offsets.get(sourceId) ?? []]) {
              if (entry.ownership?.copies?.markedAt !== before) continue;
              const copies = { ...entry.ownership.copies, markedAt };
              const ownership = { ...entry.ownership, copies };
              this.offsets.put(sourceId, partition, { ...entry, ownership });
            }
          }
          return outcome;
        }),
  },
  {
    name: "an owner marks a partition as copied although its holder was removed",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () => {
      const known = new WeakMap<object, Peer[]>();
      return changeInputs((input, core) => {
        if (input.type !== "peers") return input;
        const isRemoved = ({ nodeId }: Peer) => !input.peers.some((it) => it.nodeId === nodeId);
        const peers = [...input.peers, ...known.get(core)?.filter(isRemoved) ?? []];
        known.set(core, peers);
        return { ...input, peers };
      });
    },
  },
  {
    name: "an owner marks a partition as copied while its gap is open",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      patch(OwnerCore.prototype, "step", (original) =>
        function (now, input) {
          const effects = original.call(this, now, input);
          const partitions = effects.flatMap((it) =>
            it.type === "own" && it.isNew && it.mayLack ? [{ log: it.log, epoch: it.epoch }] : []
          );
          if (partitions.length === 0) return effects;
          return [...effects, { type: "run", task: "mark", partitions, failures: 0 }];
        }),
  },
  {
    name: "an owner keeps its epoch after a start",
    scenario: BAD_DISKS,
    foundBy: AT_RISK,
    apply: () =>
      changeCommands((command) =>
        command.type === "report_presence" && command.event.endsWith("start")
          ? { ...command, event: "return" }
          : command
      ),
  },
  {
    name: "a node with an older disk does not wait for an absent node",
    scenario: BAD_DISKS,
    foundBy: AT_RISK,
    apply: () => patchValue(DiskStamps.prototype, "isOlderCopy", false),
  },
  {
    name: "the copies of a holder count after its start",
    scenario: BAD_DISKS,
    foundBy: AT_RISK,
    apply: () =>
      changeInputs((input) =>
        input.type === "peers"
          ? { ...input, peers: input.peers.map((it) => ({ ...it, since: 0, isAway: false })) }
          : input
      ),
  },
  {
    name: "dead letters get no new copy when their holder is removed",
    scenario: { features: ["lost nodes", "refusals"], nodes: 3, faults: [] },
    foundBy: [CHECKS.twoDisks],
    apply: () =>
      changeInputs((input) => input.type === "letters_changed" ? { ...input, last: 0n } : input),
  },
  {
    name: "a node does not take back the dead letters that its disk has lost",
    scenario: { features: ["bad disks", "refusals"], nodes: 3 },
    foundBy: AT_RISK,
    apply: () => patch(LetterRecovery.prototype, "takeBack", () => () => Promise.resolve()),
  },
];

function changeInputs(
  change: (input: OwnerInput, core: object) => OwnerInput,
): () => void {
  return patch(OwnerCore.prototype, "step", (original) =>
    function (now, input) {
      return original.call(this, now, change(input, this));
    });
}

function changeCommands(change: (command: Command) => Command): () => void {
  return patch(ReplicatedState.prototype, "apply", (original) =>
    function (stamped, index) {
      return original.call(this, { ...stamped, command: change(stamped.command) }, index);
    });
}
