// Crashes of nodes under load.

import { withCluster } from "../support/cluster.ts";
import { assertLeaderStays, LONG_ELECTION_TIMEOUT } from "./stable_leader.ts";
import { withLoad } from "./load/load.ts";
import { logRecovery } from "./load/report.ts";

Deno.test("no acknowledged write is lost when three leaders crash in a row", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      for (let i = 0; i < 3; i++) {
        const leader = await cluster.leader();
        await load.waitForWrites(20);
        await leader.kill();
        logRecovery("leader crashed", await load.waitForWrites());
        await load.waitForWrites(20);
        await leader.restart();
      }
    })));

Deno.test("the crash of a follower does not cause an election", () =>
  withCluster(
    { env: LONG_ELECTION_TIMEOUT },
    (cluster) =>
      withLoad(cluster, (load) =>
        assertLeaderStays(cluster, async (leader) => {
          const [follower] = cluster.others(leader);
          await follower!.kill();
          logRecovery("follower crashed", await load.waitForWrites());
          await load.waitForWrites(100);
          await follower!.restart();
          await load.waitForWrites(50);
        })),
  ));

Deno.test("five nodes tolerate two crashes and recover after a third one", () =>
  withCluster({ size: 5 }, (cluster) =>
    withLoad(cluster, async (load) => {
      const leader = await cluster.leader();
      const [second, third] = cluster.others(leader);
      await Promise.all([leader.kill(), second!.kill()]);
      logRecovery("two of five nodes crashed", await load.waitForWrites());
      await load.waitForWrites(20);
      await third!.kill();
      await leader.restart();
      logRecovery("three of five nodes crashed and one restarted", await load.waitForWrites());
      await Promise.all([second!.restart(), third!.restart()]);
      await load.waitForWrites(20);
    })));

Deno.test("a rolling restart under load", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      for (const node of cluster.nodes) {
        await node.stop();
        logRecovery("node stopped", await load.waitForWrites());
        await node.restart();
        await load.waitForWrites(20);
      }
    })));
