/** Records in the ledgers of this node that no status may count as accepted here. */
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import type { LedgerCounts, RunPart, StatusCounts } from "../buffer/mod.ts";
import type { RecordRouter } from "../record_router.ts";

/** By pipeline. */
export type Unaccepted = ReadonlyMap<string, StatusCounts>;

export function countUnaccepted(records: RecordRouter): Unaccepted {
  const sums = new Map<string, StatusCounts>();
  const add = ({ run, from, to }: RunPart): void =>
    run.audience.pipelineIds.forEach((id, slot) => {
      const sum = sums.get(id) ?? [0, 0, 0, 0];
      run.countStatuses(slot, from, to).forEach((count, status) => sum[status]! += count);
      sums.set(id, sum);
    });
  for (const { run, partition } of records.buffer.provisional.entries()) {
    add({ run, from: run.countUpTo(partition.committedOffset), to: run.count });
  }
  findLeftBehind(records, records.state).forEach(add);
  return sums;
}

export function withoutUnaccepted(
  ledger: LedgerCounts,
  [waiting, delivered, filtered, dead]: StatusCounts = [0, 0, 0, 0],
): LedgerCounts {
  return {
    accepted: ledger.accepted - waiting - delivered - filtered - dead,
    delivered: ledger.delivered - delivered,
    filtered: ledger.filtered - filtered,
    dead: ledger.dead - dead,
    waiting: ledger.waiting - waiting,
  };
}

/**
 * Stored records of built-in sources that can have another owner, which counts those that had a copy. After a
 * start, also those whose copy is not confirmed yet.
 */
function* findLeftBehind(
  { buffer, copies: { placement }, nodeId, nodeStart }: RecordRouter,
  { offsets }: ReplicatedState,
): Generator<RunPart> {
  for (const source of placement.isPossible ? buffer.sources() : []) {
    if (placement.isPushed(source.id)) continue;
    for (const partition of source.partitions()) {
      const { numbered, number } = partition;
      if (numbered.isEmpty) continue;
      const { owner, copies } = offsets.ownership(source.id, number);
      // After a start, the state can be older than the first claim.
      if (copies === undefined && owner !== undefined) continue;
      const isOwner = owner === nodeId && !nodeStart.isStarting;
      yield* numbered.parts().filter(({ run }) =>
        isOwner ? partition.mayLackCopy(run) : run.provisional === undefined
      );
    }
  }
}
