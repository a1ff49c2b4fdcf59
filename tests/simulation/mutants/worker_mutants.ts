/** Each bug leaves out one rule of workers. */
import type { NodeId } from "../../../lib/base/mod.ts";
import { isWorker, type Ownership, ReplicatedState } from "../../../lib/cluster/state/mod.ts";
import {
  findPartitions,
  type SourceOffsetTable,
} from "../../../lib/cluster/state/sources/source_offset_table.ts";
import { Holders } from "../../../lib/engine/copies/nodes/holders.ts";
import type { NodeParts } from "../../../lib/engine/node_parts.ts";
import { CHECKS } from "../record_path/oracle/audit.ts";
import type { ScenarioOverrides } from "../record_path/scenario.ts";
import { patch } from "./mutant.ts";
import type { RecordPathMutant } from "./record_path_mutants.ts";

const BACKLOG: ScenarioOverrides = {
  features: ["workers", "outages", "pauses"],
  faults: ["isolated_owner", "slow_disk", "crash"],
  nodes: 3,
};
const AT_RISK = [CHECKS.twoDisks, CHECKS.loss, CHECKS.order, CHECKS.ledger];

export const WORKER_MUTANTS: readonly RecordPathMutant[] = [
  {
    name: "workers hold copies",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () => {
      const original = Object.getOwnPropertyDescriptor(Holders.prototype, "all")!;
      Object.defineProperty(Holders.prototype, "all", {
        get(this: { readonly options: NodeParts }): NodeId[] {
          const { nodeId, plane } = this.options;
          return plane.localMembers.map(({ id }) => id).filter((id) => id !== nodeId).reverse();
        },
      });
      return () => Object.defineProperty(Holders.prototype, "all", original);
    },
  },
  {
    name: "a claim does not ask the workers that have owned the partition",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      changeOwnerships((it, workers) =>
        it.owner === undefined
          ? it
          : { ...it, earlier: it.earlier.filter((id) => !workers.includes(id)) }
      ),
  },
  {
    name: "a gap closes without the workers although a voter has lost its copies",
    scenario: { features: ["workers", "bad disks", "outages", "pauses"], nodes: 3 },
    foundBy: AT_RISK,
    apply: () =>
      changeOwnerships((it, _, { removedNodes: { removalCount } }) =>
        it.copies ? { ...it, copies: { ...it.copies, onVotersAt: removalCount } } : it
      ),
  },
  {
    name: "a former owner is excused before its records have another copy",
    scenario: BACKLOG,
    foundBy: AT_RISK,
    apply: () =>
      changeOwnerships((it, excused) =>
        it.copies ? { ...it, copies: { ...it.copies, excused } } : it
      ),
  },
];

/** After every command, changes the partitions that have `workers` among their earlier nodes. */
function changeOwnerships(
  change: (ownership: Ownership, workers: readonly NodeId[], state: ReplicatedState) => Ownership,
): () => void {
  return patch(ReplicatedState.prototype, "apply", (original) =>
    function (stamped, index) {
      const result = original.call(this, stamped, index);
      const offsets = this.offsets as SourceOffsetTable;
      for (const { sourceId, partition, ownership } of findPartitions(offsets, () => true)) {
        const workers = ownership.earlier.filter((id) => isWorker(this.removedNodes.workers, id));
        if (workers.length === 0) continue;
        const entry = offsets.get(sourceId)!.get(partition)!;
        offsets.put(sourceId, partition, { ...entry, ownership: change(ownership, workers, this) });
      }
      return result;
    });
}
