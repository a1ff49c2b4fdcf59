import { ALERT_LIMITS, type Millis, type Problem } from "../../base/mod.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import { findSourceOwner } from "../problems/source_owner.ts";

/**
 * Whether a problem may have left the list only because its pipeline has moved or restarted. A finished record or
 * a change of the pipeline ends the doubt. `seenAt` is the wall-clock time at which it was last listed.
 */
export function isEndUnproven(
  state: ReplicatedState,
  { code, pipelineId = "", nodeId, since = 0 }: Problem,
  seenAt: Millis,
  now: Millis,
): boolean {
  const pipeline = state.pipelines.get(pipelineId);
  if (pipeline === undefined) return false;
  const activeAt = Math.max(pipeline.updatedAt, state.lastRecordTimes.get(pipelineId) ?? 0);
  // A node counts refusals in memory, and a sender can pause for long.
  if (code === "posts_refused") return activeAt < since && now - seenAt < ALERT_LIMITS.nextPostMs;
  if (activeAt >= seenAt - ALERT_LIMITS.checkMs.max) return false;
  // Stored rows and lines do not have their time in the source, so the lag can need its limit to return.
  if (code === "pipeline_behind") {
    return now - seenAt < (pipeline.spec.alerts?.lagMs ?? 0) + ALERT_LIMITS.rediscoveryMs;
  }
  const hasMoved = (findSourceOwner(state, pipeline) ?? nodeId) !== nodeId;
  return code === "stage_blocked" && hasMoved && now - seenAt < ALERT_LIMITS.rediscoveryMs;
}
