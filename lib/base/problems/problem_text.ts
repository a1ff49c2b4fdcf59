import { CLUSTER_CODES } from "./cluster_codes.ts";
import { findCode, type Problem, textWithDetail } from "./problem.ts";

/** For example `pipeline orders, stage sink, node 2`. */
export function formatPlace({ pipelineId, stageId, nodeId }: Problem): string {
  const parts = [["pipeline", pipelineId], ["stage", stageId], ["node", nodeId]] as const;
  return parts.flatMap(([noun, id]) => id === undefined ? [] : `${noun} ${id}`).join(", ");
}

/** The place and the text of a problem. */
export function formatProblem(problem: Problem): string {
  const place = formatPlace(problem);
  return place === "" ? textWithDetail(problem) : `${place}: ${textWithDetail(problem)}`;
}

/** The warning of a step can give a value as its example, so the meaning of its code replaces its text. */
export function withoutRecordData(problem: Problem): Problem {
  const { code, text } = problem;
  const isSafe = Object.hasOwn(CLUSTER_CODES, code) || findCode(code)?.quotesNoRecord;
  if (!isSafe) return { ...problem, text: findCode(code)?.meaning ?? code, detail: undefined };
  return {
    ...problem,
    text: problem.detail === undefined ? text : `${text}: …`,
    detail: undefined,
  };
}

/**
 * Splits an error after its first clause. What another system has answered follows a colon, and can repeat a record.
 * A single word, such as the name of that system, is no clause.
 */
export function splitError(error: string): Pick<Problem, "text" | "detail"> {
  const start = error.search(/[^:] /);
  // A colon between backticks belongs to an option that the error names.
  const colon = error.matchAll(/`[^`]*`|: /g).find((it) => it[0] === ": " && it.index > start);
  return splitAt(error, colon?.index);
}

/** A source has sent no record, so only a quoted value or document in its error can be one. */
export function splitSourceError(error: string): Pick<Problem, "text" | "detail"> {
  return splitAt(error, /: ["'[{]/.exec(error)?.index);
}

function splitAt(error: string, end: number | undefined): Pick<Problem, "text" | "detail"> {
  if (end === undefined) return { text: error };
  return { text: error.slice(0, end), detail: error.slice(end + 2) };
}
