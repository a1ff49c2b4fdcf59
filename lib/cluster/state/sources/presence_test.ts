import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { Replica } from "../fixtures_test.ts";
import type { PresenceEvent } from "./presence.ts";
import { findLostRecords, getOwnership, isGapOpen, isOnTwoDisks } from "./queries.ts";

const ID = { sourceId: "s", partition: 0 };
const MEMBERS = [1, 2, 3].map(nodeId);

/** Node 1 owns the partition. */
function startCluster(isWanted = true) {
  const replica = new Replica();
  replica.apply({ type: "raise_feature_version", version: 4 });
  const [partitions, copies] = [[{ ...ID, epoch: 0 }], { isWanted, members: MEMBERS }];
  replica.apply({ type: "claim_partitions", nodeId: nodeId(1), partitions, copies });
  const ownership = () => getOwnership(replica.state, ID);
  return {
    replica,
    ownership,
    isOpen: () => isGapOpen(replica.state, ownership()),
    report: (id: number, event: PresenceEvent, knownRevision = replica.index) => {
      const [type, members] = ["report_presence", MEMBERS] as const;
      replica.apply({ type, nodeId: nodeId(id), event, knownRevision, members });
    },
    settle: (id: number) => {
      const partitions = [{ ...ID, epoch: ownership().epoch }];
      replica.apply({ type: "settle_partitions", nodeId: nodeId(id), partitions });
    },
  };
}

Deno.test("the start of an owner begins an epoch whose gap closes without an absent node only", () => {
  const { replica, ownership, isOpen, report, settle } = startCluster();
  report(1, "start");
  assert.deepEqual([ownership().epoch, ownership().earlier], [replica.index, [2, 3]]);
  settle(3);
  assert.ok(isOpen());
  report(2, "leave");
  assert.ok(!isOpen());
});

Deno.test("a node that has left before a start, or has returned since, is not absent", () => {
  const { replica, isOpen, report, settle } = startCluster();
  report(2, "leave");
  report(1, "start");
  settle(3);
  assert.ok(isOpen());
  const known = replica.index;
  report(2, "return");
  report(2, "leave", known);
  assert.ok(isOpen());
});

Deno.test("the start of an emptied holder clears the mark, and keeps the epoch", () => {
  const { replica, ownership, report } = startCluster();
  const { epoch } = ownership();
  report(2, "start");
  assert.ok(isOnTwoDisks(replica.state, ownership()));
  report(2, "empty_start");
  assert.deepEqual([isOnTwoDisks(replica.state, ownership()), ownership().epoch], [false, epoch]);
  assert.deepEqual(findLostRecords(replica.state), []);
});

Deno.test("the start of an emptied owner without copies is a loss", () => {
  const { replica, report } = startCluster(false);
  report(1, "empty_start");
  assert.deepEqual(findLostRecords(replica.state), [{ ...ID, nodeId: 1, afterOffset: 0n }]);
});
