import type { Millis, Timers } from "../../base/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { ignoreConveyorError } from "../replication/nodes/holders.ts";
import type { HistoryRecorder } from "../history/mod.ts";
import { prepareCall } from "../peer_requests.ts";

/** A history is not worth a longer delay of a stop. */
const HAND_OVER_MS: Millis = 2_000;

/** Gives the history of a stopping worker to the leader, which is a voter that runs. */
export async function handOverHistory(
  plane: ControlPlane,
  recorder: HistoryRecorder,
  timers: Timers,
): Promise<void> {
  const { leader } = plane.leadership;
  if (leader === undefined) return;
  const timeout = new AbortController();
  const cancel = timers.after(HAND_OVER_MS, () => timeout.abort());
  await recorder.handOver((pipelineId, history) =>
    prepareCall(plane, "adopt_history", { pipelineId, history })(leader, timeout)
  ).catch(ignoreConveyorError).finally(cancel);
}
