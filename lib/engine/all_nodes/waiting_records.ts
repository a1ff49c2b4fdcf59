import { Buffer } from "node:buffer";
import { type Clock, SEARCH_LIMITS } from "../../base/mod.ts";
import { type RecordLog, type RunPart, STATUS } from "../buffer/mod.ts";
import { splitAnnotation } from "../../model/record/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import { positionsOf } from "../store/record_writer.ts";
import { isLarge, truncate } from "../taps/tap_event.ts";
import { withWholeId } from "../wire/record.ts";
import type { WaitingRecord } from "./messages.ts";

type Records = Pick<RecordRouter, "buffer" | "writer" | "nodeId">;

/** The records of this node that have waited longest for a pipeline. Delivery does not notice it. */
export async function listWaitingRecords(
  { buffer, writer, nodeId }: Records,
  clock: Clock,
  pipelineId: string,
  limit: number,
): Promise<WaitingRecord[]> {
  let oldest: RunPart[] = [];
  const trim = () => oldest.sort((a, b) => a.run.storedAt - b.run.storedAt).slice(0, limit);
  for (const source of buffer.sources()) {
    for (const partition of source.partitions()) {
      for (const log of partition.logs()) oldest.push(...waitingIn(log, pipelineId).take(limit));
      if (oldest.length > 2 * limit) oldest = trim();
    }
  }
  const epoch = clock.wall() - clock.monotonic();
  const found: WaitingRecord[] = [];
  let bytes = 0;
  for (const part of trim()) {
    const { run, from } = part;
    // It can have been delivered while the previous one was read.
    if (run.statusOf(from, run.slotOf(pipelineId)) !== STATUS.waiting) continue;
    const [stored] = await writer.readItems(positionsOf([part]));
    if (stored === undefined) continue;
    const whole = splitAnnotation(stored).record;
    const record = isLarge(whole) ? truncate(withWholeId(whole)) : withWholeId(whole);
    if ((bytes += record.length) > SEARCH_LIMITS.waitingBytes) break;
    found.push({
      record: Buffer.from(record).toString("base64"),
      nodeId,
      since: Math.round(epoch + run.storedAt),
      isTruncated: isLarge(whole),
      stageId: run.audience.stageId ?? "",
    });
  }
  return found;
}

/** Each part is one record. */
function* waitingIn(log: RecordLog, pipelineId: string): Generator<RunPart> {
  for (const { run, from, to } of log.parts()) {
    const slot = run.slotOf(pipelineId);
    if (slot < 0 || !run.isStored || run.provisional) continue;
    for (let i = from; i < to; i++) {
      if (run.statusOf(i, slot) === STATUS.waiting) yield { run, from: i, to: i + 1 };
    }
  }
}
