import { sleep } from "../../../base/wait.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";

/** A new cluster raises its feature version a moment after its first election. */
const FEATURE_WAIT_MS = 2_500;
const FEATURE_POLL_MS = 50;

/** Calls `check` with the feature version of the cluster until it passes. Soon it throws the last error. */
export async function awaitFeatures(
  { plane, timers }: Pick<HandlerContext, "plane" | "timers">,
  check: (featureVersion: number) => void,
  signal: AbortSignal,
): Promise<void> {
  for (let waitedMs = 0;; waitedMs += FEATURE_POLL_MS) {
    try {
      return check(plane.localState.featureVersion);
    } catch (error) {
      if (waitedMs >= FEATURE_WAIT_MS) throw error;
    }
    await sleep(timers, FEATURE_POLL_MS, signal);
  }
}
