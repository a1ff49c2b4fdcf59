// Checkpoints of all sizes, in a cluster whose nodes crash.

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { logMeasurement } from "./load/report.ts";
import { withLoad } from "./load/load.ts";

const { GetCheckpoint, SaveCheckpoint } = PROTOS.checkpoint;

const MIB = 1 << 20;
const SIZES = [0, 1, 65_535, 65_536, 10 * MIB, 16 * MIB - 64];

/** Avoids elections on slow machines. */
const LONG_ELECTION_TIMEOUT = { CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1500" };

/** Returns different bytes for each seed. */
function data(seed: number, length: number): Buffer {
  const words = new Uint32Array(Math.ceil(length / 4))
    .map((_, i) => Math.imul(i + 1 + seed * 7_919, 2654435761));
  return Buffer.from(words.buffer, 0, length);
}

async function readCheckpoint(node: ClusterNode, serviceId: string): Promise<Buffer> {
  const { data } = await node.client.call(GetCheckpoint, { service_id: serviceId });
  return data;
}

async function assertAll(nodes: readonly ClusterNode[]): Promise<void> {
  for (const node of nodes) {
    for (const [i, length] of SIZES.entries()) {
      const what = `${length} bytes from node ${node.id}`;
      assert.ok(data(i, length).equals(await readCheckpoint(node, `service-${i}`)), what);
    }
  }
}

/** Appends enough entries for another snapshot. */
async function triggerSnapshot(cluster: TestCluster, interval: number): Promise<void> {
  const leader = await cluster.leader();
  const { CommitOffset } = PROTOS.checkpoint;
  const commits = Array.from(
    { length: interval },
    (_, partition) =>
      leader.client.call(CommitOffset, { source_id: "s", partition, offset: 1, reset: true }),
  );
  await Promise.all(commits);
}

Deno.test("checkpoints of all sizes survive snapshots and a restart of all nodes", () => {
  const interval = 200;
  const env = { ...LONG_ELECTION_TIMEOUT, CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: String(interval) };
  return withCluster({ env }, async (cluster) => {
    const before = await (await cluster.leader()).status();
    for (const [i, length] of SIZES.entries()) {
      const node = cluster.node(1 + i % 3);
      const request = { service_id: `service-${i}`, data: data(i, length) };
      await node.client.call(SaveCheckpoint, request);
    }
    await assertAll(cluster.nodes);
    const after = await (await cluster.leader()).status();
    logMeasurement(
      `elections while checkpoints were saved: ${Number(after?.term) - Number(before?.term)}`,
    );

    await triggerSnapshot(cluster, interval);
    const snapshots = cluster.nodes.map(({ process }) => process.event("took a snapshot"));
    await Promise.all(snapshots);
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await Promise.all(cluster.nodes.map((node) => node.restart()));
    await cluster.leader();
    await assertAll(cluster.nodes);
  });
});

Deno.test("a checkpoint of 10 MiB is saved completely or not at all when the leader crashes", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      const length = 10 * MIB;
      /** All contents that the checkpoint can have now. */
      let possible: readonly Buffer[] = [Buffer.alloc(0)];
      await cluster.node(1).client.call(SaveCheckpoint, { service_id: "a" });
      for (let round = 1; round <= 3; round++) {
        const leader = await cluster.leader();
        // Once through the leader, then through a node that does not crash.
        const node = round === 1 ? leader : cluster.others(leader)[0]!;
        const next = data(round, length);
        const saving = node.client.tryCall(SaveCheckpoint, { service_id: "a", data: next });
        await load.waitForWrites(round);
        await leader.kill();
        const answer = await saving;
        assert.notEqual(answer.type, "rejected", JSON.stringify(answer));
        if (answer.type === "done") possible = [next];
        if (answer.type === "unknown") possible = [...possible, next];
        await load.waitForWrites(5);
        const survivor = cluster.others(leader)[0]!;
        const now = await readCheckpoint(survivor, "a");
        const same = possible.find((one) => one.equals(now));
        assert.ok(same !== undefined, `round ${round}: ${now.length} unexpected bytes`);
        // A write with an unknown outcome can still be applied.
        possible = answer.type === "unknown" ? [same, next] : [same];
        await leader.restart();
      }
      const last = data(9, length);
      await cluster.node(2).client.call(SaveCheckpoint, { service_id: "a", data: last });
      for (const node of cluster.nodes) assert.ok(last.equals(await readCheckpoint(node, "a")));
    })));
