// Sidecars of the first generation that are silent for a while. They have heartbeat intervals of 1 s
// instead of 10 s, and all other times are shorter by the same factor.

import assert from "node:assert/strict";
import { type ClusterNode, PROTOS, withCluster } from "../support/cluster.ts";
import { GrpcClient } from "../support/grpc_client.ts";
import { OlderSidecar } from "../support/older_sidecar.ts";
import { sleep, until } from "../support/until.ts";
import { createPipeline } from "../support/user_pipelines.ts";

const INTERVAL_MS = 1_000;
/** Longer than two leases of three intervals. */
const BATCH_MS = 8_500;
const OUTAGE_MS = 7_500;

/** Waits until these sidecars are registered, for example `mask-0 lapsed, store-0`. */
async function waitForSidecars(node: ClusterNode, expected: string): Promise<void> {
  let shown = "";
  await until(`the sidecars are ${expected}`, async () => {
    const { sidecars } = await node.client.call(PROTOS.sidecars.ListSidecars, {});
    shown = sidecars.map(({ pod_name, lapsed }) => `${pod_name}${lapsed ? " lapsed" : ""}`).join(
      ", ",
    );
    return shown === expected || undefined;
  }, { state: () => `they are ${shown}` });
}

Deno.test("older sidecars come back after a long batch and after an outage of their node", () =>
  withCluster(
    { env: { CONVEYOR_SIDECARS__HEARTBEAT_INTERVAL_SECS: String(INTERVAL_MS / 1_000) } },
    async (cluster) => {
      const [leader, follower] = [await cluster.leader(), await cluster.follower()];
      using client = new GrpcClient(leader.addresses.grpc);
      const network = new Map<string, OlderSidecar>();
      const sidecar = (service: string, type: "TRANSFORM" | "SINK", port: number) =>
        new OlderSidecar({
          router: follower.addresses.grpc,
          pod: `${service}-0`,
          endpoint: `127.0.0.1:${port}`,
          services: [{
            service_name: service,
            service_type: `SERVICE_TYPE_${type}`,
            local_endpoint: `127.0.0.1:${port + 1}`,
          }],
          network,
          processingMs: type === "TRANSFORM" ? BATCH_MS : 0,
        });
      const mask = sidecar("mask", "TRANSFORM", 20_100);
      const store = sidecar("store", "SINK", 20_110);
      try {
        const edges = [["orders", "mask"], ["mask", "store"]] as const;
        await createPipeline(client, { id: "p", edges, services: {} });
        for (const one of [mask, store]) await one.register();
        for (const one of [mask, store]) one.start(INTERVAL_MS);
        await until("both are assigned", () => mask.targets("p")["store"]);

        // A repeated assignment waits for the batch, and all heartbeats with it.
        const processed = mask.process("p");
        await waitForSidecars(leader, "mask-0 lapsed, store-0");
        await processed;
        await waitForSidecars(leader, "mask-0, store-0");
        assert.deepEqual([mask.batches, store.batches], [1, 1]);

        await follower.kill();
        await sleep(OUTAGE_MS);
        await waitForSidecars(leader, "mask-0 lapsed, store-0 lapsed");
        await follower.restart();
        await waitForSidecars(leader, "mask-0, store-0");
        const heartbeats = [...mask.heartbeats, ...store.heartbeats];
        assert.ok(heartbeats.every(({ acknowledged }) => acknowledged));
      } finally {
        await Promise.all([mask.stop(), store.stop()]);
      }
    },
  ));
