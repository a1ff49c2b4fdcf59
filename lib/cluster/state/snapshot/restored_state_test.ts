import assert from "node:assert/strict";
import { nodeId } from "../../../base/mod.ts";
import { internalSourceOf } from "../checkpoints/unnumbered.ts";
import { FULL_PIPELINE, Replica, restore } from "../fixtures_test.ts";
import { getPublicPartitions } from "../sources/queries.ts";
import type { ReplicatedState } from "../state.ts";
import { SnapshotDecoder } from "./decoder.ts";
import { encodeSnapshot } from "./encoder.ts";
import { restoredState } from "./restored_state.ts";

const REVISION = 2 ** 40 + 100;

function restoreCluster(replica: Replica, recordsOf?: number): ReplicatedState {
  const frozen = restoredState(
    replica.state.freeze(),
    REVISION,
    recordsOf === undefined ? undefined : nodeId(recordsOf),
  );
  const decoder = new SnapshotDecoder();
  for (const chunk of encodeSnapshot(frozen, 1_000)) decoder.push(chunk);
  return decoder.finish();
}

Deno.test("services stay listed, but their old registrations are fenced", () => {
  const replica = new Replica();
  const registrationId = replica.register("a");
  replica.apply({
    type: "join_group",
    groupId: "g",
    serviceId: "a",
    stageId: "",
    partitionCount: 4,
    preferences: [],
  });
  const state = restoreCluster(replica);
  const service = state.services.get("a");
  assert.equal(service?.endpoint.host, "10.0.0.1");
  assert.deepEqual(service?.ownedPartitions, []);
  assert.equal(state.groups.get("g"), undefined);
  const deregister = { type: "deregister", serviceId: "a", registrationId } as const;
  const { outcome } = state.apply({ at: 2_000, command: deregister }, REVISION + 1);
  assert.equal(!outcome.ok && outcome.code, "aborted");
  assert.notEqual(service?.registrationId, registrationId);
});

Deno.test("source partitions keep their offsets, have no owner, and list what may be lost", () => {
  const replica = new Replica();
  const partitions = (epoch: number) => [{ sourceId: "s", partition: 0, epoch }];
  const claim = (node: number, epoch: number) => {
    const claimed = partitions(epoch);
    replica.apply({ type: "claim_partitions", nodeId: nodeId(node), partitions: claimed });
    return replica.index;
  };
  const first = claim(1, 0);
  const epoch = claim(2, first);
  replica.apply({
    type: "commit_partition_offsets",
    nodeId: nodeId(2),
    offsets: [{ sourceId: "s", partition: 0, epoch, offset: 7n }],
  });
  replica.apply({ type: "forget_node", nodeId: nodeId(9) });
  const lossesOf = (state: ReplicatedState) => state.removedNodes.lost.get("s")?.get(0);
  const state = restoreCluster(replica);
  assert.equal(state.offsets.get("s")?.get(0)?.offset, 7n);
  assert.deepEqual(state.offsets.ownership("s", 0), {
    owner: undefined,
    epoch: REVISION,
    earlier: [],
  });
  assert.deepEqual(lossesOf(state), [
    { nodeId: 1, afterOffset: 7n },
    { nodeId: 2, afterOffset: 7n },
  ]);
  assert.equal(state.removedNodes.has(nodeId(9)), false, "its id can be used again");
  assert.deepEqual(lossesOf(restoreCluster(replica, 2)), [{ nodeId: 1, afterOffset: 7n }]);
});

Deno.test("a lost partition of records without numbers is listed, so that it can be reset", () => {
  const replica = new Replica();
  const partitions = [{ sourceId: internalSourceOf("s"), partition: 0, epoch: 0 }];
  replica.apply({ type: "claim_partitions", nodeId: nodeId(1), partitions });
  assert.equal(getPublicPartitions(restoreCluster(replica), "s", 0).get(0)?.offset, 0n);
  assert.equal(getPublicPartitions(restoreCluster(replica, 1), "s", 0).size, 0);
});

Deno.test("sidecars get their assignments again", () => {
  const replica = new Replica();
  replica.apply({ type: "create_pipeline", spec: FULL_PIPELINE });
  replica.apply({
    type: "register_sidecar",
    sidecar: {
      sidecarId: "c",
      podName: "",
      namespace: "",
      endpoint: "10.0.0.1:1",
      localServices: [{ serviceName: "shop", serviceType: "source", endpoint: "127.0.0.1:2" }],
      heartbeatInterval: 10_000,
    },
  });
  assert.equal(restore(replica.state).sidecars.assignmentsOf("c").length, 1);
  const [assignment] = restoreCluster(replica).sidecars.assignmentsOf("c");
  assert.deepEqual([assignment?.pipelineId, assignment?.version], ["orders", REVISION]);
});
