// A rolling upgrade under load.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { type Program, ROOT, sourceProgram } from "../../scripts/program.ts";
import { type ClusterNode, type Status, type TestCluster, withNodes } from "../support/cluster.ts";
import { createNextVersion, NEXT_VERSION } from "../support/next_version.ts";
import { until } from "../support/until.ts";
import { withLoad } from "./load/load.ts";

/** Avoids elections on slow machines, and takes snapshots in every version. */
const SETTINGS = {
  CONVEYOR_CLUSTER__ELECTION_TIMEOUT_MS: "1500",
  CONVEYOR_CLUSTER__SNAPSHOT_INTERVAL: "300",
};

async function statusesOf(cluster: TestCluster): Promise<(Status | undefined)[]> {
  return await Promise.all(cluster.nodes.map((node) => node.status()));
}

async function featureVersionsOf(cluster: TestCluster): Promise<(number | undefined)[]> {
  return (await statusesOf(cluster)).map((status) => status?.feature_version);
}

/** A version that doesn't know what the cluster has written meanwhile must not start. */
async function assertRefused(node: ClusterNode, program: Program): Promise<void> {
  await node.stop();
  node.spawn({ program, peers: null });
  assert.equal((await node.waitForExit()).code, 1);
  assert.match(
    node.process.describe(),
    new RegExp(`cluster has feature version ${FEATURE_VERSION + 1}, .* use a newer version`),
  );
}

Deno.test("a rolling upgrade loses no write, and has a way back until all nodes are upgraded", () =>
  withNodes({ env: SETTINGS }, async (cluster) => {
    const old = sourceProgram(ROOT);
    const next = await createNextVersion(join(cluster.dir, "next"));
    await Promise.all(cluster.nodes.map((node) => node.start({ program: old })));
    await withLoad(cluster, async (load) => {
      const restart = async (node: ClusterNode, program: Program) => {
        await node.stop();
        await node.start({ program, peers: null });
        await cluster.leader();
        await load.waitForWrites(50);
      };
      // Followers first, so that only one election is necessary.
      const leader = await cluster.leader();
      const [first = leader, ...others] = [...cluster.others(leader), leader];
      for (const program of [next, old, next]) await restart(first, program);
      for (const node of others) {
        assert.deepEqual(
          await featureVersionsOf(cluster),
          Array(3).fill(FEATURE_VERSION),
          "an old node is left",
        );
        await restart(node, next);
      }
      await until("all nodes have the new feature version", async () => {
        return (await featureVersionsOf(cluster)).every((version) =>
          version === FEATURE_VERSION + 1
        ) || undefined;
      });
      await load.waitForWrites(100);
      await assertRefused(first, old);
      await first.start({ program: next, peers: null });
    }, { workers: 16, watches: 4 });
    const versions = (await statusesOf(cluster)).map((status) => status?.version);
    assert.deepEqual(versions, cluster.nodes.map(() => NEXT_VERSION));
  }));
