// A crash of all nodes under load.

import { withCluster } from "../support/cluster.ts";
import { withLoad } from "./load/load.ts";
import { logRecovery } from "./load/report.ts";

Deno.test("no acknowledged write is lost when all nodes crash at the same time", () =>
  withCluster({}, (cluster) =>
    withLoad(cluster, async (load) => {
      for (let i = 0; i < 2; i++) {
        await load.waitForWrites(50);
        await Promise.all(cluster.nodes.map((node) => node.kill()));
        await Promise.all(cluster.nodes.map((node) => node.restart()));
        logRecovery("all nodes restarted", await load.waitForWrites());
      }
    })));
