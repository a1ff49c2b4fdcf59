// Fills the caches that have no setting, and that the churn alone would fill only late in a run.

import { ARRAY_BYTES, GRPC_LIMITS, RAFT_LIMITS, WATCH_LIMITS } from "../../../../lib/base/mod.ts";
import { type ClusterNode, PROTOS } from "../../../support/cluster.ts";
import { until } from "../../../support/until.ts";
import { ADMIN_TOKEN } from "../clients.ts";
import type { World } from "./churn.ts";
import { describeService } from "./registration.ts";

const { Register, Deregister, WatchServices } = PROTOS.registry;

/** The cache of encoded events counts at least 600 bytes for each. */
const ENCODED_EVENTS = GRPC_LIMITS.encodedEventBytes / ARRAY_BYTES;
/** Each service adds two events to that cache and to the history, and two entries to the log. */
const SERVICES = Math.max(ENCODED_EVENTS, WATCH_LIMITS.historyEvents, RAFT_LIMITS.logTailEntries) /
  2;
const CONCURRENCY = 100;

export async function fillCaches(
  { clients, freshName }: World,
  nodes: readonly ClusterNode[],
): Promise<void> {
  using watches = new DisposableStack();
  for (const node of nodes) {
    // A channel fails at once until it has noticed that its node is back.
    await until(`node ${node.id} is connected`, async () => {
      const { type } = await node.client.tryCall(PROTOS.admin.GetClusterStatus, {}, {
        token: ADMIN_TOKEN,
      });
      return type === "done" || undefined;
    });
    watches.use(clients.watch(WatchServices, {}, node));
  }
  let remaining = SERVICES;
  await Promise.all(Array.from({ length: CONCURRENCY }, async () => {
    while (remaining-- > 0) {
      const service_id = freshName("instance");
      const request = describeService(service_id, freshName("service"), "TRANSFORM");
      const { registration_id } = await clients.call(Register, request);
      await clients.callOnce(Deregister, { service_id, registration_id });
    }
  }));
}
