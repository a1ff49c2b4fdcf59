import { type Millis, WAIT_LIMITS, WORKER_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import type { NodeParts } from "../node_parts.ts";
import type { RecordRouter } from "../record_router.ts";

export type DepartureOptions =
  & Pick<NodeParts, "nodeId" | "plane" | "clock" | "timers" | "logger">
  & {
    readonly records: RecordRouter;
  };

const POLL_MS: Millis = 50;
const STAYS =
  "this worker stays a member; the voters continue from their copies unless it returns, and can repeat records";

/**
 * Stops a worker: it hands over while it still serves, runs `stopDelivery`, and leaves the cluster. Returns whether
 * it has left.
 */
export async function departWorker(
  options: DepartureOptions,
  stopDelivery: () => Promise<void>,
): Promise<boolean> {
  const { nodeId, plane, logger } = options;
  const obstacle = await handOver(options);
  // The stop commits the last counts of the ledger, which the cluster refuses after the removal.
  await stopDelivery();
  const reason = obstacle ?? await leave(options).catch(reasonOf);
  const hasLeft = reason === undefined || plane.localState.removedNodes.has(nodeId);
  if (hasLeft) logger.info("left the cluster", { node: nodeId });
  else logger.warn(STAYS, { reason });
  return hasLeft;
}

async function leave(options: DepartureOptions): Promise<void> {
  await options.plane.changeMembers({ type: "leave", id: options.nodeId });
}

/** Returns why it has not ended in time. */
async function handOver(options: DepartureOptions): Promise<string | undefined> {
  const { nodeId, plane, clock, timers } = options;
  const deadline = clock.monotonic() + WORKER_LIMITS.handOverMs;
  let answeredAt = clock.monotonic();
  while (!plane.localState.removedNodes.has(nodeId)) {
    const failure = await retire(options).catch(reasonOf);
    const now = clock.monotonic();
    if (failure === undefined) answeredAt = now;
    const obstacle = failure ?? findObstacle(options);
    // Without a leader, the whole cluster is probably stopping.
    const isLate = now >= deadline || now - answeredAt >= WAIT_LIMITS.leaderMs;
    if (obstacle === undefined || isLate) return obstacle;
    await sleep(timers, POLL_MS);
  }
  return undefined;
}

/** Other workers may be stopping too, so the successors are voters. */
async function retire({ plane, records }: DepartureOptions): Promise<void> {
  const { members } = await plane.status();
  const voters = records.copies.holders.present;
  await records.partitions.retire(
    voters.filter((id) => members.some((it) => it.nodeId === id && it.healthy)),
  );
}

function findObstacle({ nodeId, plane, records }: DepartureOptions): string | undefined {
  const { offsets } = plane.localState;
  const { letters, driver } = records.copies;
  const count = offsets.ownedCount(nodeId) + offsets.unsettledCount(nodeId);
  if (count > 0) return `partitions that are not handed over: ${count}`;
  if (!letters.areReplaysFinished || letters.staleCount > 0) return "a replay is not finished";
  return driver.core.letters.isComplete ? undefined : "dead letters have no copy";
}

function reasonOf(error: Error): string {
  return ignoreConveyorError(error) ?? error.message;
}
