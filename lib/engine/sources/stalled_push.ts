/** Ends the push of a client that waits for an answer, when its records cannot be stored. */
import {
  type Cancel,
  type Clock,
  ConveyorError,
  type Millis,
  RECORD_LIMITS,
  type Timers,
} from "../../base/mod.ts";
import { unlessAborted } from "../../base/wait.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { getOwnership, type PartitionId } from "../../cluster/state/mod.ts";
import type { PushClient, ResultRange } from "../intake/push.ts";
import { prepareCall } from "../peer_requests.ts";
import type { RecordRouter } from "../record_router.ts";

export type StalledPushOptions = {
  readonly records: RecordRouter;
  readonly plane: ControlPlane;
  readonly clock: Clock;
  readonly timers: Timers;
};

/** What decides whether a post that fails can have been accepted. */
type PushHistory = {
  readonly hasStored: boolean;
  /** An owner that has failed meanwhile can have stored the records. */
  readonly hadOutage: boolean;
};

/** How a post waits. It has a history if it was in an earlier push. */
export type PostWait = Partial<PushHistory> & {
  readonly signals: readonly AbortSignal[];
  /** The monotonic time at which the wait began; now by default. */
  readonly since?: Millis;
  readonly isDraining?: boolean;
};

const UNKNOWN = "outcome unknown, retry with the same Idempotency-Key";

/**
 * Fails with ConveyorError `unavailable` if no record is stored for `postWaitMs`. The rest is dropped then,
 * as it is when one of `signals` is aborted.
 */
export async function pushUnlessStalled(
  options: StalledPushOptions,
  id: PartitionId,
  push: (client: PushClient) => Promise<readonly ResultRange[]>,
  wait: PostWait,
): Promise<PushHistory & { readonly results: readonly ResultRange[] }> {
  const { records, clock, timers } = options;
  const { signals, since, isDraining = false } = wait;
  const abort = new AbortController();
  const stalled = new AbortController();
  const stop = () => abort.abort();
  const startTimer = (waitedMs: Millis = 0): Cancel =>
    timers.after(Math.max(0, RECORD_LIMITS.postWaitMs - waitedMs), () => stalled.abort());
  let cancelTimer = startTimer(since === undefined ? 0 : Math.floor(clock.monotonic() - since));
  let { hasStored = false, hadOutage = false } = wait;
  let waitsForRoom = false;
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
  const pushed = push(client).catch((error: unknown) => {
    if (!(error instanceof ConveyorError) || error.code !== "unavailable") throw error;
    throw new ConveyorError("unavailable", `${error.message}; ${UNKNOWN}`);
  });
  try {
    const results = await unlessAborted(pushed, stalled.signal);
    if (results !== undefined) return { results, hasStored, hadOutage };
    stop();
    // A write that is under way decides the outcome.
    const [outcome, obstacle] = await Promise.all([
      briefly(timers, pushed.catch(() => "dropped" as const)),
      briefly(timers, findObstacle(options, id).catch(() => undefined)),
    ]);
    if (typeof outcome === "object") return { results: outcome, hasStored, hadOutage };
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
  if (!plane.versionGate.isOpen) return plane.versionGate.createRefusal().message;
  const stored = { sourceId: placement.sourceOfUnnumbered(sourceId), partition };
  const { owner = records.nodeId } = getOwnership(plane.localState, stored);
  const reason = owner === records.nodeId
    ? records.intakeProblem
    : await prepareCall(plane, "copy_problem", {})(owner);
  return reason ? `node ${owner}: ${reason}` : "";
}
