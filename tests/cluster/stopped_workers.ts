// A cluster of 0.7.0 whose worker was killed, so that it has handed nothing over.

import { join } from "@std/path";
import { FEATURE_VERSION } from "../../lib/cluster/state/mod.ts";
import { withNodes } from "../support/cluster.ts";
import { until } from "../support/until.ts";
import { waitForCopies, WEBHOOKS, Webhooks } from "./machines.ts";
import { checkOut, RELEASE_0_7_0 } from "./released_program.ts";
import { applyPipelines, destroy, Receiver } from "./webhooks.ts";
import { expectWorkers } from "./workers.ts";

/** After the upgrade, the voter that had the worker's only copies is lost too. */
export function upgradeWithKilledWorker({ returns }: { readonly returns: boolean }): Promise<void> {
  const env = { CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: returns ? "10" : "3" };
  return withNodes({ env }, async (cluster) => {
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
    await waitForCopies(survivor);
    await Promise.all([worker.dispose(), ...cluster.nodes.map((node) => node.kill())]);

    await Promise.all([...cluster.nodes.map((node) => node.restart()), returns && worker.start()]);
    await until(
      "the feature version is raised",
      async () => (await survivor.status())?.feature_version === FEATURE_VERSION || undefined,
    );
    await expectWorkers(cluster, returns ? [worker] : []);
    await waitForCopies(survivor);
    await Promise.all([destroy(holder), worker.destroy()]);
    // Only the worker itself could give a second voter the keys of its finished records.
    await webhooks.expectAll(survivor, { hasFinishedKeys: returns });
  });
}
