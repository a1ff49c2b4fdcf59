import { GRPC_LIMITS, type Millis, type Timers } from "../../../base/mod.ts";
import { sleep } from "../../../base/wait.ts";
import type { ControlPlane, Registration } from "../../../cluster/node/api.ts";
import type { Call } from "../rpc/call.ts";

const LEADER_WAIT_MS: Millis = 1_000;

/**
 * Reads the times of the last heartbeats in slices, so that the event loop stays responsive. Stops
 * early, with an incomplete result, if the leader doesn't answer or the call has ended.
 */
export async function lastHeartbeats(
  plane: Pick<ControlPlane, "lastHeartbeats">,
  registrations: readonly Registration[],
  timers: Timers,
  call: Pick<Call, "hasEnded" | "readOptions">,
): Promise<(Millis | undefined)[]> {
  const times: (Millis | undefined)[] = [];
  while (times.length < registrations.length && !call.hasEnded) {
    if (times.length > 0) await sleep(timers, 0);
    const slice = registrations.slice(times.length, times.length + GRPC_LIMITS.sliceFilterChecks);
    const found = await plane.lastHeartbeats(slice, call.readOptions());
    if (found.length < slice.length) break;
    times.push(...found);
  }
  return times;
}

/** As `lastHeartbeats`, but asks the leader also in a stale read, which must not wait long for it. */
export async function askLeader(
  plane: Pick<ControlPlane, "lastHeartbeats">,
  registrations: readonly Registration[],
  timers: Timers,
  { hasEnded }: Pick<Call, "hasEnded">,
): Promise<(Millis | undefined)[]> {
  const late = new AbortController();
  const cancel = timers.after(LEADER_WAIT_MS, () => late.abort());
  const options = { consistency: "linearizable", signal: late.signal } as const;
  const call = { hasEnded, readOptions: () => options };
  return await lastHeartbeats(plane, registrations, timers, call).finally(cancel);
}
