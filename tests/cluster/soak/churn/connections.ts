// Churn of watches and connections. Errors are ignored, since the node can be restarting.

import { PROTOS } from "../../../support/cluster.ts";
import { NodeClient } from "../../../support/node_client.ts";
import { sleep } from "../../../support/until.ts";
import { ADMIN_TOKEN } from "../clients.ts";
import type { Churn } from "./churn.ts";

const { admin, registry, sidecars } = PROTOS;

const WATCH_MS = 900;

const watches: Churn = {
  name: "watches",
  everyMs: 1_000,
  prepare: ({ clients, freshName }) => async () => {
    const label_selector = { instance: freshName("instance") };
    using _all = clients.watch(registry.WatchServices, {});
    using _selected = clients.watch(registry.WatchServices, { label_selector });
    using _sidecars = clients.watch(sidecars.WatchSidecars, {});
    using _tap = clients.watch(admin.TapPipeline, { pipeline_id: "stream" });
    const page = `/api/events?watch=/api/pipelines/${freshName("absent")}`;
    const signal = AbortSignal.timeout(WATCH_MS);
    const events = clients.request(clients.nextNode(), page, { signal }).catch(() => {});
    await Promise.all([events, sleep(WATCH_MS)]);
  },
};

const connections: Churn = {
  name: "connections",
  everyMs: 1_000,
  prepare: ({ clients, freshName }) => async () => {
    const node = clients.nextNode();
    const client = new NodeClient(node.addresses.grpc);
    const request = { name: freshName("absent") };
    await client.tryCall(registry.ListServices, request, { token: ADMIN_TOKEN });
    client.close();
    const headers = { connection: "close" };
    await clients.request(node, `/${freshName("absent")}`, { headers }).catch(() => {});
    for (const address of [node.addresses.grpc, node.addresses.raft]) {
      const port = Number(address.split(":")[1]);
      await Deno.connect({ hostname: "127.0.0.1", port }).then((it) => it.close(), () => {});
    }
  },
};

export const CONNECTION_CHURN: readonly Churn[] = [watches, connections];
