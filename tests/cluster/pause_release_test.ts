// Nodes that are paused with SIGSTOP.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import type { CallResult } from "../support/node_client.ts";
import { registerRequest } from "../support/requests.ts";
import { sleep, until } from "../support/until.ts";
import { logRecovery } from "./load/report.ts";
import { withLoad } from "./load/load.ts";

const { ListServices } = PROTOS.registry;
const { CommitOffset, GetSourceOffset } = PROTOS.checkpoint;

const READS = 40;

function commit(node: ClusterNode, offset: number): Promise<unknown> {
  const request = { source_id: "clock", partition: 0, offset: String(offset) };
  return until("a commit", async () => {
    const { type } = await node.client.tryCall(CommitOffset, request, { deadlineMs: 5_000 });
    return type === "done" ? true : undefined;
  });
}

type Offsets = { readonly offsets: Readonly<Record<string, string>> };

/** Starts several reads of the offset. */
function readOffsets(node: ClusterNode): Promise<CallResult<Offsets>>[] {
  return Array.from(
    { length: READS },
    () => node.client.tryCall(GetSourceOffset, { source_id: "clock" }, { deadlineMs: 60_000 }),
  );
}

/** Pauses the leader until another node leads, and runs `body` before it continues. */
async function withPausedLeader(
  cluster: TestCluster,
  body: (old: ClusterNode, others: readonly ClusterNode[]) => Promise<void>,
): Promise<void> {
  const old = await cluster.leader();
  const others = cluster.others(old);
  old.pause();
  try {
    const next = await cluster.leader(others);
    assert.notEqual(next.id, old.id);
    await body(old, others);
  } finally {
    old.resume();
  }
}

Deno.test("a leader that was replaced during a pause serves no stale reads", () =>
  withCluster({}, async (cluster) => {
    const [any] = cluster.nodes;
    for (let round = 1; round <= 3; round++) {
      await commit(any!, round * 10);
      const reads: Promise<CallResult<Offsets>>[] = [];
      await withPausedLeader(cluster, async (old, [next]) => {
        // The old leader can read these calls from its sockets before it notices the pause.
        await commit(next!, round * 10 + 1);
        reads.push(...readOffsets(old));
      });
      const answers = await Promise.all(reads);
      const offsets = answers.flatMap((answer) =>
        answer.type === "done" ? [answer.value.offsets[0]] : []
      );
      assert.deepEqual(new Set(offsets), new Set(offsets.length > 0 ? [`${round * 10 + 1}`] : []));
      await commit(any!, round * 10 + 2);
    }
  }));

Deno.test("a paused leader is replaced, three times under load", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      for (let i = 0; i < 3; i++) {
        await load.waitForWrites(20);
        const old = await cluster.leader();
        old.pause();
        logRecovery("leader paused", await load.waitForWrites());
        await cluster.leader(cluster.others(old));
        await load.waitForWrites(20);
        old.resume();
        await load.waitForWrites(20);
      }
    })));

Deno.test("a paused follower catches up", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      const follower = await cluster.follower();
      follower.pause();
      logRecovery("follower paused", await load.waitForWrites(60));
      follower.resume();
      await load.waitForWrites(50);
    })));

Deno.test("a cluster continues after all nodes were paused", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      for (let i = 0; i < 2; i++) {
        for (const node of cluster.nodes) node.pause();
        await sleep(1_500);
        for (const node of cluster.nodes) node.resume();
        logRecovery("all nodes resumed", await load.waitForWrites(60));
      }
    })));

Deno.test("a node without a quorum refuses writes and linearizable reads, but serves stale ones", () =>
  withCluster({}, async (cluster) => {
    const [one, two, three] = cluster.nodes;
    await one!.client.call(PROTOS.registry.Register, registerRequest("a"));
    await one!.client.call(ListServices, {});
    await Promise.all([two!, three!].map((node) => node.kill()));
    const write = await one!.client.tryCall(PROTOS.registry.Register, registerRequest("b"));
    assert.ok(write.type === "refused" || write.type === "unknown", JSON.stringify(write));
    const read = await one!.client.tryCall(ListServices, {});
    assert.equal(read.type, "refused", JSON.stringify(read));
    const { services } = await one!.client.call(ListServices, {}, { stale: true });
    assert.deepEqual(services.map(({ identity }) => identity?.service_id), ["a"]);
    await two!.restart();
    await one!.client.call(PROTOS.registry.Register, registerRequest("c"));
  }));
