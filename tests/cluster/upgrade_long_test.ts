// A rolling upgrade from the last release.

import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { withNodes } from "../support/cluster.ts";
import { retry, until } from "../support/until.ts";
import { withLoad } from "./load/load.ts";
import { checkOut, RELEASE_0_8_0 } from "./released_program.ts";
import { applyPipelines, pipelineWhen, post, range, Receiver, whenFinished } from "./webhooks.ts";

Deno.test("a rolling upgrade from the last release loses no write and no waiting record", () =>
  withNodes({}, async (cluster) => {
    await using receiver = new Receiver();
    const released = await checkOut(join(cluster.dir, "released"), RELEASE_0_8_0);
    await Promise.all(cluster.nodes.map((node) => node.start({ program: released })));
    await applyPipelines(cluster, receiver, { hooks: "{ http: {} }" });
    const first = cluster.node(1);
    let count = 0;
    const postToAll = async (): Promise<void> => {
      for (const node of cluster.nodes) {
        for (const n of range(count + 1, count += 5)) {
          await retry("a post is accepted", () => post(node, n));
        }
      }
      await pipelineWhen(first, "hooks", (it) => it.backlog === count && it.on_one_disk === 0);
    };
    await postToAll();
    const oldVersion = (await first.status())?.feature_version;
    await withLoad(cluster, async (load) => {
      for (const node of cluster.nodes) {
        await load.waitForWrites(20);
        assert.equal((await node.status())?.feature_version, oldVersion, "an old node is left");
        await node.stop();
        await node.start({ peers: null });
        await cluster.leader();
        await postToAll();
      }
      await until("the feature version is raised", async () => {
        const statuses = await Promise.all(cluster.nodes.map((node) => node.status()));
        return statuses.every((it) => it?.feature_version === FEATURE_VERSION) || undefined;
      });
      await load.waitForWrites(20);
    }, { workers: 4 });
    receiver.status = 200;
    await receiver.expect("hooks", count);
    const { ledger, lost } = await whenFinished(first, "hooks");
    assert.deepEqual([ledger.accepted, ledger.delivered, lost], [count, count, []]);
  }));
