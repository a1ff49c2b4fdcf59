/** How a job names its problems, and when it reports them. */
import {
  createProblem,
  type FailureKind,
  type Millis,
  type Problem,
  type Warning,
} from "../../base/mod.ts";
import type { StageProblem } from "../../steps/mod.ts";

export type Warn = (problem: StageProblem) => void;

export type Blockage = {
  readonly pipelineId: string;
  readonly stageId: string;
  readonly reason: string;
  readonly failureKind: FailureKind | undefined;
  /** Wall-clock time. */
  readonly since: Millis;
};

/** The options that a message of a stage names as its remedy. */
export type NamedOptions = Pick<StageProblem, "stageId" | "options">;

/** A provisional warning waits this long, so that a long job names a misspelled field before its end. */
const PROVISIONAL_MS: Millis = 10_000;

/** Whether a running job reports the problem now. It reports the others at its end, if they still stand. */
export function isDue(
  { isTotal, isProvisional, since = 0 }: StageProblem,
  wallMs: Millis,
): boolean {
  return !isTotal && (!isProvisional || wallMs - since >= PROVISIONAL_MS);
}

export function toProblem(pipelineId: string, stageId: string, warning: Warning): StageProblem {
  const { code, text, remedy, options } = warning;
  return { ...createProblem(code, { pipelineId, stageId, text, remedy }), options };
}

export function formatProblem({ code, pipelineId, stageId, text }: Problem): string {
  if (pipelineId === undefined) return text;
  const place = stageId === undefined ? pipelineId : `${pipelineId}/${stageId}`;
  // The stage is the subject of that sentence.
  return code === "stage_blocked" ? `${place} ${text}` : `${place}: ${text}`;
}
