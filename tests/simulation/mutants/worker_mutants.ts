/** Each bug leaves out one rule of workers. */
import type { NodeId } from "../../../lib/base/mod.ts";
import { hasGap } from "../../../lib/cluster/state/sources/ownership.ts";
import { WORKER_RULES } from "../../../lib/cluster/state/sources/worker_ownership.ts";
import { LetterLogs } from "../../../lib/engine/replication/core/letter_logs.ts";
import { Holders } from "../../../lib/engine/replication/nodes/holders.ts";
import type { NodeParts } from "../../../lib/engine/node_parts.ts";
import { CHECKS } from "../record_path/oracle/audit.ts";
import type { ScenarioOverrides } from "../record_path/scenario.ts";
import { all, patch, patchValue } from "./mutant.ts";
import type { RecordPathMutant } from "./record_path_mutants.ts";

const BACKLOG: ScenarioOverrides = {
  features: ["workers", "outages", "pauses"],
  faults: ["isolated_owner", "slow_disk", "crash"],
  nodes: 3,
};
const LOST_MACHINES: ScenarioOverrides = {
  features: ["workers", "lost nodes", "outages", "pauses"],
  faults: [],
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
    name: "a worker's disk counts as one of two",
    scenario: LOST_MACHINES,
    foundBy: AT_RISK,
    apply: () => patchValue(Holders.prototype, "copyCount", 1),
  },
  {
    name: "the dead letters of a worker have one holder",
    scenario: { ...LOST_MACHINES, features: ["workers", "lost nodes", "refusals"] },
    foundBy: AT_RISK,
    apply: () =>
      patch(LetterLogs.prototype, "step", (original) =>
        function (now, input) {
          original.call(this, now, input.type === "peers" ? { ...input, copyCount: 1 } : input);
        }),
  },
  {
    name: "a worker marks a partition although the cluster has one voter",
    scenario: { ...BACKLOG, nodes: 1 },
    foundBy: [CHECKS.twoDisks],
    apply: () =>
      all(
        patchValue(Holders.prototype, "hasTwoVoters", true),
        patchValue(Holders.prototype, "copyCount", 1),
      ),
  },
  {
    name: "a gap waits for workers",
    scenario: LOST_MACHINES,
    foundBy: [CHECKS.progress],
    apply: () =>
      patch(
        WORKER_RULES,
        "findAwaited",
        () => ({ removalCount }, ownership, isAbsent) =>
          hasGap(ownership, removalCount, isAbsent) ? ownership.earlier : [],
      ),
  },
  {
    name: "the removal of a worker clears the marks of its partitions",
    scenario: LOST_MACHINES,
    foundBy: [CHECKS.progress],
    apply: () =>
      patch(
        WORKER_RULES,
        "withoutWorkerDisk",
        () => (_, it) => it.copies ? { ...it, copies: { since: it.copies.since } } : it,
      ),
  },
];
