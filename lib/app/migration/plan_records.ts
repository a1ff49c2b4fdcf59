/**
 * Decides what the waiting records of version 0.1.0 become. That version stored each record, and each
 * output of a transform, with the stages that it still had to enter.
 *
 * Each becomes one record per stage that starts at this stage, like a replayed dead letter. Such a record
 * has no sequence number, so it is delivered whatever the committed offset is, and moves no offset. The
 * last records of a partition keep their numbers where that is safe: the offset then passes them when
 * they are delivered, and a source that sends them again causes no duplicates.
 */
import type { OldRecord } from "./old_records.ts";

export type PlannedRecord = OldRecord & { readonly isNumbered: boolean };

/**
 * The committed offset of a partition. Undefined in a cluster: several nodes can have records of a
 * partition, and the offset of its first owner would pass those of the others.
 */
export type FindOffset = (sourceId: string, partition: number) => bigint | undefined;

export function partitionKey(
  { sourceId, partition }: { readonly sourceId: string; readonly partition: number },
): string {
  return `${sourceId}\0${partition}`;
}

/** Returns the records of each partition in the order of their delivery, by `partitionKey`. */
export function planRecords(
  records: readonly OldRecord[],
  findOffset: FindOffset,
): Map<string, PlannedRecord[]> {
  const sorted = records.toSorted((a, b) =>
    a.rootPosition - b.rootPosition || a.position - b.position
  );
  const plan = new Map<string, PlannedRecord[]>();
  for (const [key, all] of Map.groupBy(sorted, ({ id }) => partitionKey(id))) {
    // The pipeline with the oldest record comes last, so that the offset follows the slowest one.
    const pipelines = [...Map.groupBy(all, ({ pipelineId }) => pipelineId).values()].reverse();
    // Later stages have older records, and come first.
    const ordered = pipelines.flatMap((own) =>
      [...Map.groupBy(own, ({ stageId }) => stageId).values()].flat()
    );
    const { sourceId, partition } = all[0]!.id;
    const first = firstNumbered(ordered, findOffset(sourceId, partition));
    plan.set(key, ordered.map((record, i) => ({ ...record, isNumbered: i >= first })));
  }
  return plan;
}

/** Records without numbers are delivered first, so only the end can have numbers, and each only once. */
function firstNumbered(records: readonly OldRecord[], offset: bigint | undefined): number {
  let first = records.length;
  for (; first > 0 && offset !== undefined; first--) {
    const { sequence } = records[first - 1]!.id;
    const next = records[first]?.id.sequence;
    if (sequence <= offset || (next !== undefined && sequence >= next)) break;
  }
  return first;
}
