/** Ends the push of a client that waits for an answer, when its records cannot be stored. */
import { ConveyorError, RECORD_LIMITS, type Timers } from "../../base/mod.ts";
import { unlessAborted } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import type { PushClient, PushResult } from "../intake/push.ts";
import { prepareCall } from "../peer_requests.ts";
import type { RecordRouter } from "../record_router.ts";
import type { RecordBatch } from "../wire/record_batch.ts";

export type StalledPushOptions = {
  readonly records: RecordRouter;
  readonly plane: ControlPlane;
  readonly timers: Timers;
};

const UNKNOWN = "outcome unknown, retry with the same Idempotency-Key";

/**
 * Fails with ConveyorError `unavailable` if no record is stored for `postWaitMs`. The rest is dropped then,
 * as it is when one of `signals` is aborted.
 */
export async function pushUnlessStalled(
  options: StalledPushOptions,
  id: PartitionId,
  batch: RecordBatch,
  signals: readonly AbortSignal[],
  isDraining = false,
): Promise<PushResult> {
  const { records, timers } = options;
  const [abort, stalled] = [new AbortController(), new AbortController()];
  const stop = () => abort.abort();
  const startTimer = () => timers.after(RECORD_LIMITS.postWaitMs, () => stalled.abort());
  let cancelTimer = startTimer();
  let [hasStored, waitsForRoom] = [false, false];
  // An owner that has failed meanwhile can have stored the records.
  let hadOutage = false;
  const client: PushClient = {
    isBuiltIn: true,
    isDraining,
    signal: abort.signal,
    // A pause for any other cause names no stage.
    onBackpressure({ stage, pause }) {
      hadOutage ||= stage === undefined && pause;
      waitsForRoom = !hadOutage;
    },
    onStored() {
      hasStored = true;
      cancelTimer();
      cancelTimer = startTimer();
    },
  };
  for (const signal of signals) signal.addEventListener("abort", stop);
  if (signals.some(({ aborted }) => aborted)) stop();
  const pushed = records.pushes.push([batch], client).catch((error: unknown) => {
    if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
    throw new ConveyorError("unavailable", `${error.message}; ${UNKNOWN}`);
  });
  try {
    const result = await unlessAborted(pushed, stalled.signal);
    if (result !== undefined) return result;
    stop();
    // A write that is under way decides the outcome.
    const [outcome, obstacle] = await Promise.all([
      briefly(timers, pushed.catch(() => "dropped" as const)),
      briefly(timers, findObstacle(options, id).catch(() => undefined)),
    ]);
    if (typeof outcome === "object") return outcome;
    const lacksRoom = obstacle === "" && outcome === "dropped" && waitsForRoom;
    const reason = obstacle ||
      (lacksRoom
        ? "no room: the pipeline or its node is full, at maxBufferedRecords or a limit in the settings"
        : "no node stores the records now");
    // Another node can have stored records without saying so.
    const isKnown = outcome === "dropped" && !hasStored &&
      (lacksRoom || !records.copies.placement.isPossible);
    const remedy = isKnown ? "nothing was accepted, retry later" : UNKNOWN;
    throw new ConveyorError("unavailable", `${reason}; ${remedy}`);
  } finally {
    cancelTimer();
    for (const signal of signals) signal.removeEventListener("abort", stop);
  }
}

/** Undefined if `promise` is still open after `postEndMs`. */
async function briefly<T>(timers: Timers, promise: Promise<T>): Promise<T | undefined> {
  const late = new AbortController();
  const cancel = timers.after(RECORD_LIMITS.postEndMs, () => late.abort());
  return await unlessAborted(promise, late.signal).finally(cancel);
}

/** "" if the owner has a working disk and a holder. */
async function findObstacle(
  { records, plane }: StalledPushOptions,
  { sourceId, partition }: PartitionId,
): Promise<string> {
  const { placement } = records.copies;
  const { leaderId } = await plane.status();
  if (leaderId === undefined) return "the cluster has no leader, so no second disk can be used";
  const stored = { sourceId: placement.sourceOfUnnumbered(sourceId), partition };
  const { owner = records.nodeId } = getOwnership(plane.localState, stored);
  const reason = owner === records.nodeId
    ? records.intakeProblem
    : await prepareCall(plane, "copy_problem", {})(owner);
  return reason ? `node ${owner}: ${reason}` : "";
}
