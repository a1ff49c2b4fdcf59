/** What a stopping node can keep of batches that have not passed all stages. */
import { STATUS, type Status } from "../../buffer/mod.ts";
import type { Batch } from "./batch.ts";
import type { Lane } from "./lane.ts";
import { type BatchResult, DEAD_LETTER_STAGE, type Item } from "./protocol.ts";

/**
 * Which records may be finished before an earlier one. `by_target`: those that a sink has written to another
 * target; a record that is being retried holds back all others.
 */
export type StopOrder = "any" | "by_target" | "none";

/** By batch. The records that the next start has to deliver are `waiting`. */
export function* finishedRecords<R extends Item>(
  lane: Lane<R>,
  order: StopOrder,
): Generator<readonly [batch: number, result: BatchResult<R>]> {
  // Its records are to follow another version of the pipeline.
  if (lane.isGoingBack) return;
  for (const batch of lane.batches) {
    const { kind } = batch.state;
    if (kind === "settling") continue;
    if (kind === "loading" || kind === "needs_space") {
      if (order === "any") continue;
      return;
    }
    const { statuses, deadLetters, firstRetry } = progressOf(batch);
    const firstOpen = order === "none" ? statuses.indexOf(STATUS.waiting) : -1;
    const end = order === "any" ? Infinity : firstOpen < 0 ? firstRetry : firstOpen;
    const outcomes = statuses.fill(STATUS.waiting, end);
    const kept = deadLetters.filter(({ record }) => outcomes[record.index] !== STATUS.waiting);
    if (outcomes.some((it) => it !== STATUS.waiting)) {
      yield [batch.id, { outcomes, deadLetters: kept }];
    }
    if (end < Infinity) return;
  }
}

/** `firstRetry`: the first record that a sink gets a second time. */
function progressOf<R extends Item>({ result, size, visits }: Batch<R>) {
  const { outcomes } = result;
  const statuses: Status[] = typeof outcomes === "number"
    ? new Array(size.count).fill(outcomes)
    : [...outcomes];
  const deadLetters = [...result.deadLetters];
  // Indexes of source records.
  const open: number[] = [];
  const retried: number[] = [];
  for (const [stageId, { plan: { isSink }, state, records, deferred }] of visits) {
    for (const index of deferred.indexes) open.push(index);
    if (stageId === DEAD_LETTER_STAGE) {
      if (state.kind === "passed") continue;
      for (const { record } of deadLetters) retried.push(record.index);
    } else if (isSink && state.kind === "delivering") {
      const { results, openIndexes, retriedIndexes } = state.delivery;
      for (const i of openIndexes) open.push(records.indexes[i] as number);
      for (const i of retriedIndexes) retried.push(records.indexes[i] as number);
      const unfinished = new Set(openIndexes.map((i) => records.indexes[i]));
      results.forEach((it, i) => {
        const index = records.indexes[i] as number;
        // All outputs of a source record come again if one has to.
        if (unfinished.has(index)) retried.push(index);
        if (it.kind === "dead") {
          deadLetters.push({
            record: records.at(i),
            stageId,
            error: it.error,
            attempts: it.attempts,
          });
        }
        statuses[index] = STATUS.delivered;
      });
    } else if (!isSink || state.kind === "waiting") {
      for (const index of records.indexes) open.push(index);
    }
  }
  for (const { record } of deadLetters) statuses[record.index] = STATUS.dead;
  for (const index of open.concat(retried)) statuses[index] = STATUS.waiting;
  const firstRetry = retried.reduce((first, index) => Math.min(first, index), Infinity);
  return { statuses, deadLetters, firstRetry };
}
