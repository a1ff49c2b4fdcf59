import { mapConcurrently } from "../../base/concurrency.ts";
import { CLI_LIMITS, ConveyorError } from "../../base/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";

export type OffsetReset = {
  readonly partition: number;
  readonly from: string;
  readonly to: string;
};

/** An offset that was not changed, and why. */
export type FailedReset = OffsetReset & { readonly error: Error };

/**
 * Resets the offsets of a source. Without a partition, they only go back: going forward skips records,
 * and the partitions of a source have unrelated numbers. Partitions fail independently.
 */
export async function resetOffsets(
  caller: GrpcCaller,
  source_id: string,
  to: bigint,
  partition: number | undefined,
): Promise<(OffsetReset | FailedReset)[]> {
  const { CommitOffset } = loadProtos().checkpoint;
  const planned = await planResets(caller, source_id, to, partition);
  return await mapConcurrently(CLI_LIMITS.concurrentCalls, planned, async (one) => {
    const request = { source_id, partition: one.partition, offset: one.to, reset: true };
    try {
      await caller.call(CommitOffset, request);
      return one;
    } catch (error) {
      if (error instanceof Error) return { ...one, error };
      throw error;
    }
  });
}

async function planResets(
  caller: GrpcCaller,
  source_id: string,
  to: bigint,
  partition: number | undefined,
): Promise<OffsetReset[]> {
  const { GetSourceOffset } = loadProtos().checkpoint;
  const source = JSON.stringify(source_id);
  const { offsets } = await caller.call(GetSourceOffset, {
    source_id,
    ...(partition === undefined ? {} : { partition }),
  });
  const found = Object.entries(offsets)
    .map(([key, from]): OffsetReset => ({ partition: Number(key), from, to: String(to) }))
    .sort((a, b) => a.partition - b.partition);
  if (found.length === 0) {
    const place = partition === undefined ? "" : ` in partition ${partition}`;
    throw new ConveyorError("not_found", `source ${source} has no offset${place}`);
  }
  if (partition !== undefined) return found;
  const back = found.filter(({ from }) => BigInt(from) > to);
  if (back.length > 0) return back;
  throw new ConveyorError(
    "failed_precondition",
    `no partition of source ${source} has an offset above ${to}; to go forward, which skips ` +
      "records, name the partition (--partition)",
  );
}
