import { mapConcurrently } from "../../../../base/concurrency.ts";
import { CLI_LIMITS, ConveyorError, invalidArgument } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { formatReset, resetOffsets } from "../../../operations/mod.ts";
import type { Output, PartitionOffset } from "../contract.ts";
import { toTime } from "../convert.ts";
import type { ApiCaller, ApiContext, Handlers, Parameters } from "../handler.ts";

type Reset = "POST /api/offsets/{source_id}/reset";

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
  "POST /api/offsets/{source_id}/reset": reset,
  "POST /api/group-offsets/{group_id}/reset": reset,
  "DELETE /api/offsets/{source_id}": async ({ source_id, partition }, { grpc }) => {
    const { deleted } = await grpc.call(loadProtos().checkpoint.DeleteOffsets, {
      source_id,
      ...(partition !== undefined && { partition }),
    });
    return { source_id, deleted_partitions: deleted };
  },
} satisfies Partial<Handlers>;

async function reset(
  { from, to, ...place }: Parameters<Reset> & { readonly group_id?: string },
  { grpc }: ApiContext,
): Promise<Output<Reset>> {
  if (from !== undefined && place.partition === undefined) {
    throw invalidArgument([{ path: "from", message: "requires partition" }]);
  }
  const expected = from === undefined ? undefined : BigInt(from);
  const request = { ...place, to: BigInt(to), expected };
  const resets = await resetOffsets(grpc, request);
  const partitions = resets.map((one) => {
    const error = "error" in one ? one.error : undefined;
    const isStale = error instanceof ConveyorError && error.code === "aborted";
    if (isStale && from !== undefined) throw error;
    return { ...one, error: error?.message ?? "" };
  });
  const message = resets.map((one) => formatReset(request, one)).join("\n");
  return { source_id: place.source_id, partitions, message };
}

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
