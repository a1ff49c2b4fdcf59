import { SIDECAR_LIMITS } from "../../../base/mod.ts";
import type { PipelineAssignment } from "./sidecar.ts";

const UTF8_ENCODER = new TextEncoder();

/** Returns as many assignments as fit in one response, newest first. */
export function takeFitting(assignments: readonly PipelineAssignment[]): PipelineAssignment[] {
  let bytes = 0;
  const fitting: PipelineAssignment[] = [];
  for (const assignment of assignments.toSorted((a, b) => b.version - a.version)) {
    bytes += estimateBytes(assignment);
    if (bytes > SIDECAR_LIMITS.responseBytes && fitting.length > 0) break;
    fitting.push(assignment);
  }
  return fitting;
}

/** Estimates the size in a response. */
function estimateBytes({ pipelineId, stageIds, targets }: PipelineAssignment): number {
  let bytes = utf8Length(pipelineId) + 32;
  targets.forEach((target, i) => {
    if (target === undefined) return;
    bytes += utf8Length(stageIds[i] ?? "") + target.endpoint.length + 24;
    if (target.type === "remote") bytes += utf8Length(target.sidecarId);
  });
  return bytes;
}

function utf8Length(text: string): number {
  return UTF8_ENCODER.encode(text).length;
}
