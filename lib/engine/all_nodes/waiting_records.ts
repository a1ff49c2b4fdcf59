import { Buffer } from "node:buffer";
import { type Clock, SEARCH_LIMITS } from "../../base/mod.ts";
import { type RecordLog, type RunPart, STATUS } from "../buffer/mod.ts";
import { splitAnnotation, StepRecord } from "../../model/record/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { RecordSearch } from "../search/record_search.ts";
import { positionsOf } from "../store/record_writer.ts";
import { isLarge, truncate } from "../taps/tap_event.ts";
import { withWholeId } from "../wire/record.ts";
import type { WaitingMatches, WaitingRecord } from "./messages.ts";

type Records = Pick<RecordRouter, "buffer" | "writer" | "nodeId">;

export type WaitingQuery = {
  readonly pipelineId: string;
  readonly limit: number;
  readonly where: string;
};

/** The records of this node that have waited longest for a pipeline, of those that match. Delivery does not notice it. */
export async function findWaitingRecords(
  { buffer, writer, nodeId }: Records,
  clock: Clock,
  { pipelineId, limit, where }: WaitingQuery,
): Promise<WaitingMatches> {
  const search = new RecordSearch(where, clock);
  const endsAt = clock.monotonic() + SEARCH_LIMITS.waitingSearchMs;
  const epoch = clock.wall() - clock.monotonic();
  const records: WaitingRecord[] = [];
  let bytes = 0;
  for (const { run, from, to } of oldestFirst(buffer, pipelineId)) {
    // Records can have been delivered while the previous ones were read.
    const waiting = [...waitingIn({ run, from, to }, pipelineId)];
    if (clock.monotonic() > endsAt) {
      search.skip(waiting.length);
      continue;
    }
    for (const stored of await writer.readItems(positionsOf(waiting))) {
      if (stored === undefined) continue;
      const whole = withWholeId(splitAnnotation(stored).record);
      if (!search.matches(new StepRecord(whole))) continue;
      const record = isLarge(whole) ? truncate(whole) : whole;
      bytes += record.length;
      if (bytes > SEARCH_LIMITS.waitingBytes) return { records, counts: search.counts };
      records.push({
        record: Buffer.from(record).toString("base64"),
        nodeId,
        since: Math.round(epoch + run.storedAt),
        isTruncated: isLarge(whole),
        stageId: run.audience.stageId ?? "",
      });
      if (records.length === limit) return { records, counts: search.counts };
    }
  }
  return { records, counts: search.counts };
}

function oldestFirst(buffer: Records["buffer"], pipelineId: string): RunPart[] {
  const parts: RunPart[] = [];
  for (const source of buffer.sources()) {
    for (const partition of source.partitions()) {
      for (const log of partition.logs()) {
        for (const part of storedParts(log, pipelineId)) parts.push(part);
      }
    }
  }
  return parts.sort((a, b) => a.run.storedAt - b.run.storedAt);
}

function* storedParts(log: RecordLog, pipelineId: string): Generator<RunPart> {
  for (const { run, from, to } of log.parts()) {
    if (run.slotOf(pipelineId) < 0 || !run.isStored || run.provisional) continue;
    for (let at = from; at < to; at += SEARCH_LIMITS.readRecords) {
      yield { run, from: at, to: Math.min(to, at + SEARCH_LIMITS.readRecords) };
    }
  }
}

/** Each part is one record. */
function* waitingIn({ run, from, to }: RunPart, pipelineId: string): Generator<RunPart> {
  const slot = run.slotOf(pipelineId);
  for (let i = from; i < to; i++) {
    if (run.statusOf(i, slot) === STATUS.waiting) yield { run, from: i, to: i + 1 };
  }
}
