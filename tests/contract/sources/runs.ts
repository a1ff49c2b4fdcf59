// Ways to run the pipelines of `Systems`. Each returns their output.

import assert from "node:assert/strict";
import { pipelineWhen, retryCli } from "../../cluster/webhooks.ts";
import { type ClusterNode, withCluster } from "../../support/cluster.ts";
import { once } from "../../support/jobs.ts";
import { ROW_COUNT, type Systems } from "./systems.ts";

type Output = Awaited<ReturnType<Systems["outputOf"]>>;

export type Restart = { readonly size: number; readonly end: "stop" | "kill" };

/**
 * A node that stalls for a third of this can lose its lease. It then cancels its calls, and repeats a
 * batch that the database may have committed. On a busy machine, nodes stall for seconds.
 */
const OWNER_TIMEOUT_SECS = 24;

export async function runJob(
  systems: Systems,
  folder: string,
  run: string,
  args: string[] = [],
): Promise<Output> {
  await systems.setSink("up");
  await systems.writePipelines(run);
  const { code, err } = await once(folder, args, run);
  assert.equal(code, 0, err);
  return await systems.outputOf(run);
}

/**
 * First with a sink that is up. Then the sink is down until all nodes have ended, the input is gone, and they
 * have started again. Of three nodes, one stays away.
 */
export async function runOnNodes(
  systems: Systems,
  folder: string,
  { size, end }: Restart,
): Promise<Output[]> {
  const env = {
    CONVEYOR_STEPS__PATHS: folder,
    CONVEYOR_RECORDS__OWNER_TIMEOUT_SECS: `${OWNER_TIMEOUT_SECS}`,
  };
  const flowing = `flowing_${end}${size}`;
  const waiting = `waiting_${end}${size}`;
  const expect = async (node: ClusterNode, run: string, count: "waiting" | "delivered") => {
    for (const name of systems.pipelinesOf(run)) {
      const { ledger } = await pipelineWhen(node, name, (it) => it.ledger[count] >= ROW_COUNT);
      assert.equal(ledger.accepted, ROW_COUNT, name);
    }
  };
  await withCluster({ size, env }, async (cluster) => {
    const first = cluster.node(1);
    await systems.setSink("up");
    await retryCli(first, "apply", "-f", await systems.writePipelines(flowing, 1));
    await expect(first, flowing, "delivered");
    await systems.setSink("down");
    await retryCli(first, "apply", "-f", await systems.writePipelines(waiting, 1));
    await expect(first, waiting, "waiting");
    await Promise.all(cluster.nodes.map((node) => node[end]()));
    await systems.empty();
    await systems.setSink("up");
    await Promise.all(cluster.nodes.slice(0, 2).map((node) => node.restart()));
    await expect(first, waiting, "delivered");
  });
  return [await systems.outputOf(flowing), await systems.outputOf(waiting)];
}
