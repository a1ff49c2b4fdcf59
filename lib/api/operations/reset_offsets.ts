import { mapConcurrently } from "../../base/concurrency.ts";
import { CLI_LIMITS, ConveyorError } from "../../base/mod.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import { requireOffset, toGroupOffsets } from "../table/mod.ts";

export type ResetRequest = {
  readonly source_id: string;
  /** Resets the offsets that this consumer group has for the source. */
  readonly group_id?: string | undefined;
  readonly to: bigint;
  readonly partition?: number | undefined;
  /** The offset that `partition` must have. */
  readonly expected?: bigint | undefined;
};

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
  request: ResetRequest,
): Promise<(OffsetReset | FailedReset)[]> {
  const { CommitOffset, CommitGroupOffset } = loadProtos().checkpoint;
  const { source_id, group_id, expected } = request;
  const planned = planResets(request, await readOffsets(caller, request));
  return await mapConcurrently(CLI_LIMITS.concurrentCalls, planned, async (one) => {
    const guard = expected !== undefined && { expected_offset: String(expected) };
    const commit = { source_id, partition: one.partition, offset: one.to, reset: true, ...guard };
    try {
      if (group_id === undefined) await caller.call(CommitOffset, commit);
      else await caller.call(CommitGroupOffset, { ...commit, group_id });
      return one;
    } catch (error) {
      if (error instanceof Error) return { ...one, error };
      throw error;
    }
  });
}

/** Describes a reset in one line, such as `partition 0 of source "shop" reset from 9 to 5`. */
export function formatReset(request: ResetRequest, reset: OffsetReset | FailedReset): string {
  const subject = `partition ${reset.partition} of ${nameOf(request)}`;
  return "error" in reset
    ? `${subject} was not reset: ${reset.error.message}`
    : `${subject} reset from ${reset.from} to ${reset.to}`;
}

function nameOf({ source_id, group_id }: ResetRequest): string {
  const source = `source ${JSON.stringify(source_id)}`;
  return group_id === undefined ? source : `${source} in group ${JSON.stringify(group_id)}`;
}

type Offsets = readonly (readonly [partition: number, offset: string])[];

async function readOffsets(caller: GrpcCaller, request: ResetRequest): Promise<Offsets> {
  const { GetSourceOffset, ListGroupOffsets } = loadProtos().checkpoint;
  const { source_id, group_id, partition } = request;
  if (group_id === undefined) {
    const selection = partition !== undefined && { partition };
    const { offsets } = await caller.call(GetSourceOffset, { source_id, ...selection });
    return Object.entries(offsets).map(([key, offset]) => [Number(key), offset]);
  }
  const { groups } = await caller.call(ListGroupOffsets, { name: group_id, limit: 1 });
  const group = groups.find((it) => it.group_id === group_id);
  if (group === undefined) return [];
  if (group.members > 0) {
    const problem = "has members, whose next commits would undo a reset; stop them first";
    throw new ConveyorError("failed_precondition", `group ${JSON.stringify(group_id)} ${problem}`);
  }
  return toGroupOffsets(group)
    .filter((it) => it.source_id === source_id && it.partition === (partition ?? it.partition))
    .map((it) => [it.partition, it.offset]);
}

function planResets(request: ResetRequest, offsets: Offsets): OffsetReset[] {
  const { to, partition, expected } = request;
  const found = offsets
    .map(([partition, from]): OffsetReset => ({ partition, from, to: String(to) }))
    .sort((a, b) => a.partition - b.partition);
  if (found[0] === undefined) {
    const place = partition === undefined ? "" : ` in partition ${partition}`;
    throw new ConveyorError("not_found", `${nameOf(request)} has no offset${place}`);
  }
  // A node of 0.8.0 ignores `expected_offset`.
  requireOffset(expected?.toString(), BigInt(found[0].from));
  if (partition !== undefined) return found;
  const back = found.filter(({ from }) => BigInt(from) > to);
  if (back.length > 0) return back;
  throw new ConveyorError(
    "failed_precondition",
    `no partition of ${nameOf(request)} has an offset above ${to}; to go forward, which skips ` +
      "records, name the partition (--partition)",
  );
}
