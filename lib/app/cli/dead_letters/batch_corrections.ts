import type { ReplayDeadRecordsRequest } from "../../../../proto/gen/conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import { CLI_LIMITS } from "../../../base/mod.ts";
import type { Correction } from "./corrections.ts";
import type { Selection } from "./selection.ts";

/** Requests of limited size. A record can be a dead letter of several stages. */
export function batchCorrections(
  { pipeline_id, stage_id }: Selection,
  corrections: readonly Correction[],
): ReplayDeadRecordsRequest[] {
  const stageOf = ({ stageId }: Correction) => stageId || stage_id;
  // A request has checksums for all of its records or for none.
  const groups = Map.groupBy(corrections, (it) => `${it.checksum === undefined} ${stageOf(it)}`);
  return [...groups.values()].flatMap(splitBySize).map((batch) => ({
    pipeline_id,
    stage_id: stageOf(batch[0] as Correction),
    records: batch.map(({ record }) => record),
    replaced_checksums: batch.flatMap(({ checksum }) => checksum ?? []),
  }));
}

function splitBySize(corrections: readonly Correction[]): Correction[][] {
  const batches: Correction[][] = [];
  let bytes = 0;
  for (const correction of corrections) {
    const size = correction.record.payload?.length ?? 0;
    const last = batches.at(-1);
    bytes += size;
    const isFull = last === undefined || bytes > CLI_LIMITS.correctedBytes ||
      last.length >= CLI_LIMITS.replayedRecords;
    if (isFull) {
      batches.push([correction]);
      bytes = size;
    } else last.push(correction);
  }
  return batches;
}
