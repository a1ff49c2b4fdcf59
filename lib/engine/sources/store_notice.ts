import { hash } from "node:crypto";
import { NOTICE_LIMITS } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { NOTICES_VERSION } from "../../cluster/state/mod.ts";

export type NoticeOrigin = {
  readonly plane: ControlPlane;
  readonly logger: Logger;
  readonly pipelineId: string;
  readonly stageId: string;
  readonly isJob: boolean;
  readonly signal: AbortSignal;
};

/** Commits a notice of vanished input. Returns false if some nodes could not read it. */
export async function storeNotice(
  { plane, logger, pipelineId, stageId, isJob, signal }: NoticeOrigin,
  key: string,
  message: string,
): Promise<boolean> {
  // A job raises its version at its start. Until then the proposal fails, and the source retries.
  if (!isJob && plane.localState.featureVersion < NOTICES_VERSION) return false;
  const { result } = await plane.propose({
    type: "add_notice",
    pipelineId,
    stageId,
    // A key can be long, and is not redacted.
    key: hash("sha256", `${stageId}\n${key}`, "base64").slice(0, 16),
    message: message.slice(0, NOTICE_LIMITS.messageLength).toWellFormed(),
  }, { signal });
  if (result.changed) logger.warn(message, { pipeline: pipelineId, stage: stageId });
  return true;
}
