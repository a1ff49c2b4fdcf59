import assert from "node:assert/strict";
import { MemoryPlane } from "../../../tests/support/memory_plane.ts";
import { VirtualTime } from "../../../tests/support/virtual_time.ts";
import { nodeId as toNodeId } from "../../base/mod.ts";
import { ClusterOffsets } from "./cluster_offsets.ts";
import type { MemberCalls } from "./member_calls.ts";

const nodeId = toNodeId(1);

/** Deletes the offsets of a partition that a running node has released, and not yet settled. */
async function deleteDuringHandOver() {
  const plane = new MemoryPlane();
  const time = new VirtualTime();
  const change = (type: "claim_partitions" | "release_partitions" | "settle_partitions") => {
    const { epoch } = plane.state.offsets.ownership("src", 0);
    return plane.propose({ type, nodeId, partitions: [{ sourceId: "src", partition: 0, epoch }] });
  };
  await plane.propose({
    type: "report_presence",
    nodeId,
    event: "start",
    knownRevision: 0,
    members: [nodeId],
  });
  await change("claim_partitions");
  await change("release_partitions");
  const offsets = new ClusterOffsets({} as MemberCalls, { plane, timers: time });
  const outcome = offsets.deleteOffsets("src", undefined, {}).then(() => "deleted", String);
  await time.advance(500);
  return { time, outcome, settle: () => change("settle_partitions") };
}

Deno.test("a deletion of offsets waits for a hand-over that is under way", async () => {
  const { time, outcome, settle } = await deleteDuringHandOver();
  await settle();
  await time.advance(500);
  assert.equal(await outcome, "deleted");
});

Deno.test("a deletion of offsets names the node whose hand-over does not end", async () => {
  const { time, outcome } = await deleteDuringHandOver();
  await time.advance(2_000);
  assert.match(await outcome, /node 1 may still hold records/);
});
