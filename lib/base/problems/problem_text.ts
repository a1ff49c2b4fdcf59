import { describeFailureKind } from "./failure_kind.ts";
import { findCode, type Problem, textWithDetail } from "./problem.ts";

/** For example `pipeline orders, stage sink, node 2`. */
export function formatPlace({ pipelineId, isOfJob, stageId, nodeId }: Problem): string {
  const owner = isOfJob ? "job" : "pipeline";
  const parts = [[owner, pipelineId], ["stage", stageId], ["node", nodeId]] as const;
  return parts.flatMap(([noun, id]) => id === undefined ? [] : `${noun} ${id}`).join(", ");
}

/** The place and the text of a problem. */
export function formatProblem(problem: Problem): string {
  const place = formatPlace(problem);
  return place === "" ? textWithDetail(problem) : `${place}: ${textWithDetail(problem)}`;
}

/** Errors and warnings can quote a record. Unless the code rules that out, a fixed sentence replaces the text. */
export function withoutRecordData(problem: Problem): Problem {
  const { code, text, subject, failureKind = "" } = problem;
  const { quotesNoRecord, meaning = code } = findCode(code) ?? {};
  if (!quotesNoRecord) {
    const reason = describeFailureKind(failureKind) ?? meaning;
    return { ...problem, text: subject ? `${subject}: ${reason}` : reason, detail: undefined };
  }
  return {
    ...problem,
    text: problem.detail === undefined ? text : `${text}: …`,
    detail: undefined,
  };
}
