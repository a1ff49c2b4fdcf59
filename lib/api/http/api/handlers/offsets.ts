import { mapConcurrently } from "../../../../base/concurrency.ts";
import { CLI_LIMITS } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { resetOffsets } from "../../../operations/mod.ts";
import type { PartitionOffset } from "../contract.ts";
import { toTime } from "../convert.ts";
import type { ApiCaller, Handlers } from "../handler.ts";

export const OFFSET_HANDLERS = {
  "GET /api/offsets": async ({ source_id, name = "", limit, after = "" }, { grpc }) => {
    const { ListSources } = loadProtos().checkpoint;
    const { source_ids, next } = source_id === undefined
      ? await grpc.call(ListSources, { name, after, ...(limit !== undefined && { limit }) })
      : { source_ids: [source_id], next: "" };
    const offsets = await mapConcurrently(
      CLI_LIMITS.concurrentCalls,
      source_ids,
      (id) => offsetsOf(grpc, id),
    );
    return { offsets: offsets.flat(), next: next || null };
  },
  "POST /api/offsets/{source_id}/reset": async ({ source_id, to, partition }, { grpc }) => {
    const resets = await resetOffsets(grpc, source_id, BigInt(to), partition);
    return {
      source_id,
      partitions: resets.map((one) => ({
        partition: one.partition,
        from: one.from,
        to: one.to,
        error: "error" in one ? one.error.message : "",
      })),
    };
  },
  "DELETE /api/offsets/{source_id}": async ({ source_id, partition }, { grpc }) => {
    const { deleted } = await grpc.call(loadProtos().checkpoint.DeleteOffsets, {
      source_id,
      ...(partition !== undefined && { partition }),
    });
    return { source_id, deleted_partitions: deleted };
  },
} satisfies Partial<Handlers>;

async function offsetsOf(grpc: ApiCaller, source_id: string): Promise<PartitionOffset[]> {
  const { GetSourceOffset } = loadProtos().checkpoint;
  const { offsets, timestamps, owners } = await grpc.call(GetSourceOffset, { source_id });
  return Object.entries(offsets).map(([key, offset]): PartitionOffset => {
    const partition = Number(key);
    const owner = owners[partition];
    return {
      source_id,
      partition,
      offset,
      committed_at: toTime(timestamps[partition]),
      node_id: Number(owner?.node_id ?? 0) || null,
      held_by: owner?.earlier.map(Number) ?? [],
    };
  }).sort((a, b) => a.partition - b.partition);
}
