/** What the plan needs to know about a partition that does not flow on this node. */
import { publicSourceOf } from "../../cluster/state/mod.ts";
import { findWritten, type Partition } from "../buffer/mod.ts";
import { findDelivery } from "../dispatch/departing_lanes.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { RecordRouter } from "../record_router.ts";

/** Why the built-in source cannot read. One that takes pushes runs on all nodes, so no move helps it. */
export function findSourceProblem(records: RecordRouter, storedId: string): string | undefined {
  const sourceId = publicSourceOf(storedId);
  const reason = records.sourceNotices.get(sourceId)?.wait?.reason;
  return reason === undefined || records.copies.placement.isPushed(sourceId) ? undefined : reason;
}

/** Why a stage is blocked, unless that is so on every node, as with a pause. */
export function findStageProblem(dispatcher: Dispatcher, pipelineId: string): string | undefined {
  const runner = dispatcher.runner(pipelineId);
  if (runner === undefined) return undefined;
  for (const { id } of runner.routes.stages) {
    const { blockage } = runner.statusOf(id);
    const isLocal = blockage?.kind === "unreachable" || blockage?.kind === "failing";
    const reason = isLocal ? blockage.reason : runner.noticesOf(id)?.wait?.reason;
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** Whether a sink has, or may be getting, a record of the partition's open batches. */
export function hasOpenWrites(dispatcher: Dispatcher, partition: Partition): boolean {
  const hasCall = partition.pipelineIds().values().some((id) => {
    const core = dispatcher.runner(id)?.driver.core;
    return core?.expectsAnswer === true && core.batchesOf(partition).length > 0;
  });
  return hasCall || isPartlyWritten(dispatcher, partition);
}

/** Whether no wait would let the partition leave without a repeat. */
export function isTiedToNode(dispatcher: Dispatcher, partition: Partition): boolean {
  return findDelivery(dispatcher, partition) === "blocked" &&
    isPartlyWritten(dispatcher, partition);
}

function isPartlyWritten(dispatcher: Dispatcher, partition: Partition): boolean {
  return partition.pipelineIds().values().some((id) => {
    const core = dispatcher.runner(id)?.driver.core;
    return dispatcher.held.has(id, partition) ||
      core?.batchesOf(partition).some((batch) =>
        findWritten(core.receiptsOf(batch, true)).size > 0
      );
  });
}
