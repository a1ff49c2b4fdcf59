import { hash } from "node:crypto";
import { NOTICE_LIMITS } from "../../base/mod.ts";
import type { Logger } from "../../base/telemetry/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";

type NoticeOrigin = {
  readonly plane: ControlPlane;
  readonly logger: Logger;
  readonly pipelineId: string;
  readonly stageId: string;
  readonly signal: AbortSignal;
};

/** Commits a notice of vanished input. */
export async function storeNotice(
  { plane, logger, pipelineId, stageId, signal }: NoticeOrigin,
  key: string,
  message: string,
): Promise<void> {
  const { result } = await plane.propose({
    type: "add_notice",
    pipelineId,
    stageId,
    // A key can be long, and is not redacted.
    key: hash("sha256", `${stageId}\n${key}`, "base64").slice(0, 16),
    message: message.slice(0, NOTICE_LIMITS.messageLength).toWellFormed(),
  }, { signal });
  if (result.changed) logger.warn(message, { pipeline: pipelineId, stage: stageId });
}
