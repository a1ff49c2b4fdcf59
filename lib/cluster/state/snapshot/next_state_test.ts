import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { Replica } from "../fixtures_test.ts";
import { encodeSnapshot } from "./encoder.ts";
import { nextState } from "./next_state.ts";

const RESTORE = { type: "restore_state", uploadId: "u", parts: 1 } as const;

/** Has staged the backup of another cluster, whose revisions are higher. */
function withStagedBackup(): Replica {
  const other = new Replica();
  for (let i = 0; i < 20; i++) other.register("saved");
  const [data = new Uint8Array()] = encodeSnapshot(other.state.freeze(), 10_000);
  const replica = new Replica();
  replica.register("current");
  replica.apply({ type: "stage_checkpoint", uploadId: "u", bytes: data.length, part: 0, data });
  return replica;
}

Deno.test("a backup replaces the state, but not the revision or the removed nodes", () => {
  const replica = withStagedBackup();
  replica.apply({ type: "forget_node", nodeId: nodeId(9) });
  const state = nextState(replica.state, replica.state.apply({ at: 0, command: RESTORE }, 4));
  assert.deepEqual(
    state.services.toArray().map((it) => [it.serviceId, it.registrationId, it.modifiedRevision]),
    [["saved", "reg-4", 3]],
  );
  assert.equal(state.revision, 4);
  assert.ok(state.removedNodes.has(nodeId(9)));
});

Deno.test("a restore is refused until no node can have records", () => {
  const replica = withStagedBackup();
  const types = ["claim_partitions", "release_partitions", "settle_partitions"] as const;
  const results = types.map((type) => {
    const { epoch } = replica.state.offsets.ownership("s", 0);
    replica.apply({
      type,
      nodeId: nodeId(1),
      partitions: [{ sourceId: "s", partition: 0, epoch }],
    });
    const { outcome } = replica.apply(RESTORE);
    return outcome.ok || outcome.code;
  });
  assert.deepEqual(results, ["failed_precondition", "failed_precondition", true]);
});

Deno.test("an incomplete backup changes nothing", () => {
  const replica = withStagedBackup();
  const result = replica.state.apply({ at: 0, command: { ...RESTORE, parts: 2 } }, 3);
  assert.equal(result.outcome.ok, false);
  assert.equal(nextState(replica.state, result), replica.state);
});
