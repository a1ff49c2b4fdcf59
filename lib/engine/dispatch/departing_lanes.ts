/** What the delivery contributes to the move of a partition. */
import type { DeliveryState } from "../balance/core/mod.ts";
import type { Partition } from "../buffer/mod.ts";
import type { HeldBatches } from "./held_batches.ts";
import type { PipelineRunner } from "./pipeline_runner.ts";

type Delivery = {
  readonly held: HeldBatches;
  runner(pipelineId: string): PipelineRunner | undefined;
};

export function findDelivery(delivery: Delivery, lane: Partition): DeliveryState {
  const { held } = delivery;
  const ids = [...lane.pipelineIds()];
  const isBlocked = (id: string): boolean =>
    delivery.runner(id)?.isBlocked === true ||
    delivery.runner(id)?.pauses.has(lane) === true ||
    delivery.runner(id)?.isSourcePaused(lane) === true ||
    held.holdsOf(id, lane).some(({ state }) => state === "failing");
  if (ids.some(isBlocked)) return "blocked";
  return ids.some((id) => hasBatches(delivery, id, lane) || held.has(id, lane)) ? "busy" : "idle";
}

/** Writes the open objects of the partition, once none of its batches is in flight. */
export function flushForDeparture(delivery: Delivery, lane: Partition): void {
  for (const id of lane.pipelineIds()) {
    if (hasBatches(delivery, id, lane)) continue;
    for (const hold of delivery.held.holdsOf(id, lane)) hold.flush();
  }
}

function hasBatches(delivery: Delivery, pipelineId: string, lane: Partition): boolean {
  return (delivery.runner(pipelineId)?.driver.core.batchesOf(lane).length ?? 0) > 0;
}
