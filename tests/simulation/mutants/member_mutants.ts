/** Bugs in changes of the cluster's members. */
import { CatchUp } from "../../../lib/cluster/node/members/catch_up.ts";
import { MembershipHistory } from "../../../lib/cluster/raft/membership.ts";
import type { Overrides } from "../settings.ts";
import { type Mutant, patch } from "./mutant.ts";

const FREQUENT_CHANGES: Overrides = {
  nodes: 3,
  faults: new Set(["add_node", "remove_node", "transfer_leadership", "isolated_leader"]),
  faultInterval: 200,
  thinkTime: 150,
};

export const MEMBER_MUTANTS: readonly Mutant[] = [
  {
    name: "a learner votes before it has caught up",
    apply: () => patch(CatchUp.prototype, "hasCaughtUp", () => () => true),
    settings: FREQUENT_CHANGES,
    foundBy: "members change safely",
  },
  {
    name: "a change of members starts before the previous one is committed",
    apply: () =>
      patch(MembershipHistory.prototype, "append", (original) =>
        function (membership) {
          original.call(this, { ...membership, index: this.current?.index ?? membership.index });
        }),
    settings: FREQUENT_CHANGES,
    foundBy: "members change safely",
  },
];
