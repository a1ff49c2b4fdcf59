import assert from "node:assert/strict";
import { type ClusterId, type Incarnation, NODE_LIMITS, nodeId } from "../../../base/mod.ts";
import type { Membership } from "../../raft/mod.ts";
import { ReplicatedState } from "../../state/mod.ts";
import {
  MemoryIdentityStore,
  MemoryLogDisk,
  MemoryLogStore,
  MemorySnapshotDisk,
  MemorySnapshotStore,
} from "../../../../tests/support/storage/memory/mod.ts";
import { spec } from "../fixtures_test.ts";
import { recoverNode } from "../recovery.ts";
import { storeRestoredState } from "./restored_state.ts";

const REVISION = 2 ** 40 + 9;
const INCARNATION = "i" as Incarnation;
const MEMBERSHIP: Membership = {
  clusterId: "new" as ClusterId,
  index: 1,
  members: [{ id: nodeId(7), address: "h:1", incarnation: INCARNATION, voter: true }],
};

function backup() {
  const state = new ReplicatedState();
  state.apply({ at: 1, command: { type: "register", service: spec("a") } }, 5);
  const read = () => Promise.resolve({ state: state.freeze(), revision: 9, recordsOf: undefined });
  return { read, remove: () => Promise.resolve() };
}

Deno.test("a restored state is complete, whichever step a crash interrupts", async () => {
  for (const interrupted of ["publish", "recover", "reset", "none"]) {
    const disk = { log: new MemoryLogDisk(), snapshots: new MemorySnapshotDisk() };
    const open = () => ({
      log: new MemoryLogStore(disk.log),
      snapshots: new MemorySnapshotStore(disk.snapshots),
    });
    const crashing = open();
    const crash = () => Promise.reject(new Error("crash"));
    if (interrupted === "publish") crashing.snapshots.latest = crashing.snapshots.create = crash;
    if (interrupted === "recover") crashing.log.recover = crash;
    if (interrupted === "reset") crashing.log.reset = crash;
    await storeRestoredState(crashing, backup(), MEMBERSHIP).catch(() => {});
    assert.equal(await storeRestoredState(open(), backup(), MEMBERSHIP), 9);

    const identity = new MemoryIdentityStore({ nodeId: nodeId(7), incarnation: INCARNATION });
    identity.update({ clusterId: MEMBERSHIP.clusterId, term: 1 });
    const { state, position, raft } = await recoverNode(open(), identity.get(), NODE_LIMITS);
    assert.deepEqual(position, { index: REVISION, term: 1 }, interrupted);
    assert.deepEqual([state.revision, raft.lastIndex], [REVISION, REVISION]);
    assert.deepEqual(raft.memberships, [{ ...MEMBERSHIP, index: REVISION }]);
    assert.equal(state.services.get("a")?.registrationId, `reg-${REVISION}`);
  }
});
