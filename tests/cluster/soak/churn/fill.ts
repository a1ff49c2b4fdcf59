// Fills the caches that have no setting, and that the churn alone would fill only late in a run.

import { RAFT_LIMITS, WATCH_LIMITS } from "../../../../lib/base/mod.ts";
import { PROTOS } from "../../../support/cluster.ts";
import type { World } from "./churn.ts";
import { describeService } from "./registration.ts";

const { Register, Deregister } = PROTOS.registry;

/** Each service adds two events to the history of watches, and two entries to the log. */
const SERVICES = Math.max(WATCH_LIMITS.historyEvents, RAFT_LIMITS.logTailEntries) / 2;
const CONCURRENCY = 100;

export async function fillCaches({ clients, freshName }: World): Promise<void> {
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
