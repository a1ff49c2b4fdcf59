import type { NodeId } from "../../../base/mod.ts";
import type { CallOptions } from "../../../cluster/node/api.ts";
import { publicSourceOf } from "../../../cluster/state/mod.ts";
import type { NodeParts } from "../../node_parts.ts";
import { prepareCall } from "../../peer_requests.ts";
import { finishedKeysOf } from "./lost_keys.ts";

const KEYS_PER_REQUEST = 10_000;

/** Gives a node the idempotency keys of a source, except those of waiting records: these may never be delivered. */
export async function sendFinishedKeys(
  { plane, buffer }: Pick<NodeParts, "plane" | "buffer">,
  target: NodeId,
  storedSourceId: string,
  options?: CallOptions,
): Promise<void> {
  const sourceId = publicSourceOf(storedSourceId);
  for (const all = [...finishedKeysOf(buffer, sourceId)]; all.length > 0;) {
    const request = { sourceId, keys: all.splice(0, KEYS_PER_REQUEST) };
    await prepareCall(plane, "keys", request)(target, options);
  }
}
