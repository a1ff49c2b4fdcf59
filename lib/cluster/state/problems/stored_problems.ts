/** What must outlive the node that has found a problem. */
import { type Problem, PROBLEM_LIMITS } from "../../../base/mod.ts";

/** A dismissed loss stays stored, since its step can still report it. */
export type KeptLoss = { readonly problem: Problem; readonly isDismissed: boolean };

/** Immutable. */
export type PipelineLosses = { readonly pipelineId: string; readonly kept: readonly KeptLoss[] };

/** A problem that has lasted long enough to be announced, and whose end is not announced yet. */
export type Alert = { readonly id: string; readonly problem: Problem; readonly isSent: boolean };

/** Returns `kept` itself if the problems add nothing. */
export function withLosses(
  kept: readonly KeptLoss[],
  problems: readonly Problem[],
  limit: number = PROBLEM_LIMITS.keptLosses,
): readonly KeptLoss[] {
  let result = kept;
  for (const problem of problems) {
    if (result.some((it) => covers(it.problem, problem))) continue;
    let index = result.findIndex((it) => isSameReport(it.problem, problem));
    if (index < 0) {
      index = result.length < limit ? result.length : result.findIndex((it) => it.isDismissed);
    }
    if (index >= 0) result = result.toSpliced(index, 1, { problem, isDismissed: false });
  }
  return result;
}

/** A cause that has ended and returned is a new loss, although its text is the same. */
function covers(kept: Problem, found: Problem): boolean {
  return kept.code === found.code && kept.stageId === found.stageId && kept.text === found.text &&
    timeOf(kept) >= timeOf(found);
}

function timeOf({ since = 0, lastAt = since }: Problem): number {
  return lastAt;
}

/** A count starts again with its step, so another count of a later run is another report. */
function isSameReport(a: Problem, b: Problem): boolean {
  const isSameRun = a.key === b.key && a.nodeId === b.nodeId && a.since === b.since;
  return a.code === b.code && a.stageId === b.stageId && (isSameRun || a.text === b.text);
}

/** A problem stays the same when its pipeline moves to another node. */
export function alertIdOf({ code, pipelineId, stageId, nodeId }: Problem): string {
  return JSON.stringify([code, pipelineId ?? nodeId, stageId]);
}
