import assert from "node:assert/strict";
import { join } from "@std/path";
import { FEATURE_VERSION, WORKERS_VERSION } from "../../lib/cluster/state/mod.ts";
import { withNodes } from "../support/cluster.ts";
import { until } from "../support/until.ts";
import { loseMachines, waitForCopies, WEBHOOKS, Webhooks } from "./machines.ts";
import { checkOut, RELEASE_0_7_0 } from "./released_program.ts";
import { applyPipelines, destroy, Receiver } from "./webhooks.ts";

Deno.test("each of three machines is destroyed in turn, and nothing is lost", () =>
  loseMachines(3));

Deno.test("what a worker of 0.7.0 holds gets its second voter before the upgrade ends", () =>
  withNodes({ env: { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: "20" } }, async (cluster) => {
    await using receiver = new Receiver();
    const webhooks = new Webhooks(receiver);
    const program = await checkOut(join(cluster.dir, "released"), RELEASE_0_7_0);
    await Promise.all(cluster.nodes.map((node) => node.start({ program })));
    const worker = await cluster.createWorker().start({ program });
    await applyPipelines(cluster, receiver, WEBHOOKS);
    // In 0.7.0, the first voter holds the copies of all workers.
    const holder = cluster.node(1);
    const survivor = cluster.node(2);
    await webhooks.fill(survivor, [worker, ...cluster.nodes]);
    for (const node of cluster.nodes) {
      await waitForCopies(survivor);
      await node.stop();
      await node.restart();
    }
    assert.equal((await survivor.status())?.feature_version, WORKERS_VERSION);

    // At SIGTERM, the worker would hand its records over.
    await worker.dispose();
    await worker.start();
    await until(
      "the feature version is raised",
      async () => (await survivor.status())?.feature_version === FEATURE_VERSION || undefined,
    );
    await waitForCopies(survivor);
    const listed = (await survivor.status())?.nodes.find((it) => it.is_worker);
    assert.ok(listed && listed.partitions_owned > 0 && listed.dead_letters !== "0");
    await Promise.all([destroy(holder), worker.destroy()]);
    await webhooks.expectAll(survivor);
  }));
