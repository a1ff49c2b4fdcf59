// A follower that is behind the compacted log receives a snapshot, even if the transfer is interrupted.

import assert from "node:assert/strict";
import { RAFT_LIMITS } from "../../lib/base/mod.ts";
import { type ClusterNode, PROTOS, type TestCluster, withCluster } from "../support/cluster.ts";
import { registerRequest } from "../support/requests.ts";
import { until } from "../support/until.ts";
import { listServices } from "./load/checks.ts";
import { type Load, withLoad } from "./load/load.ts";

const { CommitOffset } = PROTOS.checkpoint;
const { Register } = PROTOS.registry;

const INTERVAL = 1_000;
const env = { CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: String(INTERVAL) };

/** More entries than the leader keeps for slow followers. */
const MISSED_ENTRIES = RAFT_LIMITS.logTailEntries + 2 * INTERVAL;

/** Large enough that the transfer of the snapshot can be interrupted. */
const LARGE = { services: 400, labels: 12, bytes: 4_000 };

/** On a busy machine the transfer can finish before the test interrupts it. */
const ATTEMPTS = 5;

/** Part of the snapshot that must arrive before the interruption. */
const PART_BYTES = 2 << 20;

/** Makes `count` calls, 64 at a time. */
async function callMany(count: number, call: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  const one = async () => {
    while (next < count) await call(next++);
  };
  await Promise.all(Array.from({ length: 64 }, one));
}

/** Writes until the log of a stopped node is compacted follower on the others. */
async function writeMissedEntries(node: ClusterNode): Promise<void> {
  await callMany(MISSED_ENTRIES, (n) => {
    const request = { source_id: "bulk", partition: n % 100, offset: String(n), reset: true };
    return node.client.call(CommitOffset, request);
  });
}

async function addLargeServices(node: ClusterNode): Promise<void> {
  const labels = Object.fromEntries(
    Array.from({ length: LARGE.labels }, (_, i) => [`label-${i}`, "x".repeat(LARGE.bytes)]),
  );
  await callMany(LARGE.services, (n) => {
    const request = registerRequest(`large-${n}`);
    return node.client.call(Register, {
      ...request,
      heartbeat_interval: { seconds: 600 },
      metadata: { ...request.metadata, labels },
    });
  });
  // Triggers a snapshot with these services.
  await callMany(INTERVAL, (n) => {
    const request = { source_id: "more", partition: n % 100, offset: String(n), reset: true };
    return node.client.call(CommitOffset, request);
  });
}

async function snapshotBytes({ dataDir }: ClusterNode): Promise<number> {
  const sizes = ["snapshots.kv", "snapshots.kv-wal"].map((file) =>
    Deno.stat(`${dataDir}/${file}`).then(({ size }) => size, () => 0)
  );
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size);
}

/** Waits until a restarted node has received a part of the snapshot. */
async function waitForPart(node: ClusterNode, before: number): Promise<void> {
  await until("a part of the snapshot has arrived", async () => {
    return await snapshotBytes(node) > before + PART_BYTES ? true : undefined;
  }, { everyMs: 3 });
}

function hasReceived({ process }: ClusterNode): boolean {
  return process.log.some(({ message }) => message === "received a snapshot");
}

/** Restarts the node and kills it during the transfer. Returns false if the transfer was faster. */
async function killDuringTransfer(follower: ClusterNode, before: number): Promise<boolean> {
  await follower.restart();
  await waitForPart(follower, before);
  await follower.kill();
  return !hasReceived(follower);
}

/** Interrupts one transfer by a crash of the receiver, and another by a crash of the leader. */
async function interrupt(cluster: TestCluster, load: Load, follower: ClusterNode): Promise<void> {
  const before = await snapshotBytes(follower);
  for (let left = ATTEMPTS; !await killDuringTransfer(follower, before); left--) {
    assert.ok(left > 1, "every transfer finished before its interruption");
    await writeMissedEntries(cluster.others(follower)[0]!);
  }
  const leader = await cluster.leader(cluster.others(follower));
  await follower.restart();
  await waitForPart(follower, before);
  await leader.kill();
  await load.waitForWrites(5);
  await follower.process.event("received a snapshot");
  await leader.restart();
}

Deno.test("a follower that is far behind gets a snapshot although two transfers are interrupted", () =>
  withCluster({ env }, (cluster) =>
    withLoad(cluster, async (load) => {
      const leader = await cluster.leader();
      const follower = await cluster.follower();
      await follower.kill();
      await writeMissedEntries(leader);
      await addLargeServices(leader);
      await interrupt(cluster, load, follower);
      await load.waitForWrites(10);
      const { tags } = await listServices(follower);
      for (let n = 0; n < LARGE.services; n++) assert.ok(tags.has(`large-${n}`), `large-${n}`);
    }, { watches: 0 })));
