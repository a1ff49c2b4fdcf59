/** The dead letters of a removed node are in no list until their holder has adopted them. */
import type { Millis, NodeId, Timers } from "../../base/mod.ts";
import { pollUntil } from "../../base/wait.ts";
import type { CallOptions } from "../../cluster/node/api.ts";
import { isWorker } from "../../cluster/state/mod.ts";
import type { RecordRouter } from "../record_router.ts";
import type { MemberCalls } from "./member_calls.ts";

const ADOPTION_MS: Millis = 2_000;

/** Returns the removed nodes whose dead letters this node has not adopted after a short wait. */
export async function waitForAdoptions(
  { copies: { letters } }: RecordRouter,
  timers: Timers,
): Promise<readonly NodeId[]> {
  await pollUntil(timers, () => !letters.isAdopting, { timeoutMs: ADOPTION_MS });
  return letters.unadoptedOrigins;
}

/** Runs `waitForAdoptions` on the node `holder`. */
export async function findUnadopted(
  calls: MemberCalls,
  { state }: RecordRouter,
  holder: NodeId,
  options: CallOptions,
): Promise<readonly NodeId[]> {
  if (isWorker(state.removedNodes.workers, holder)) return [];
  return await calls.call(holder, "unadopted", {}, options);
}
