import { setImmediate } from "node:timers";
import { GRPC_LIMITS } from "../../../base/mod.ts";
import type { ControlPlane, Heartbeat, HeartbeatResult } from "../../../cluster/node/api.ts";

type Batch = {
  readonly heartbeats: Heartbeat[];
  readonly results: Promise<HeartbeatResult[]>;
  itemCount: number;
};

/**
 * Combines the heartbeats of all streams in one event-loop turn. Most services have a stream of their
 * own, and each control plane call costs a timer and, on a follower, a request to the leader.
 */
export class HeartbeatBatcher {
  #open: Batch | undefined;

  constructor(private readonly plane: Pick<ControlPlane, "heartbeat">) {}

  async submit(heartbeats: readonly Heartbeat[]): Promise<HeartbeatResult[]> {
    const itemCount = countItems(heartbeats);
    const batch = this.#findBatch(itemCount);
    const from = batch.heartbeats.length;
    batch.heartbeats.push(...heartbeats);
    batch.itemCount += itemCount;
    return (await batch.results).slice(from, from + heartbeats.length);
  }

  #findBatch(itemCount: number): Batch {
    const open = this.#open;
    if (open !== undefined && open.itemCount + itemCount <= GRPC_LIMITS.pendingHeartbeats) {
      return open;
    }
    const heartbeats: Heartbeat[] = [];
    const results = new Promise((resolve) => setImmediate(resolve)).then(() => {
      if (this.#open?.heartbeats === heartbeats) this.#open = undefined;
      return this.plane.heartbeat(heartbeats);
    });
    this.#open = { heartbeats, results, itemCount: 0 };
    return this.#open;
  }
}

/** Large reports of one stream must not make the request to the leader too large for the others. */
function countItems(heartbeats: readonly Heartbeat[]): number {
  let count = heartbeats.length;
  for (const { health, groups } of heartbeats) {
    count += (health?.components.size ?? 0) + (groups?.size ?? 0);
  }
  return count;
}
