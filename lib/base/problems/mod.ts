/**
 * A problem as data, and the declaration of every code.
 *
 * In: a code, and the details of one occurrence.
 * Out: problems with their effect and remedy; their order; their JSON.
 * Owns: the codes, and the effect of each.
 * Never: decides whether something is a problem, or reads the words of a text.
 */
export { compareEffects, type Effect, EFFECTS, isFault } from "./effect.ts";
export type { FailureKind } from "./failure_kind.ts";
export {
  createProblem,
  findCode,
  groupProblems,
  type Problem,
  PROBLEM_CODES,
  type ProblemCode,
  type ProblemJson,
  remedyOf,
  textWithDetail,
  toProblemJson,
} from "./problem.ts";
export { formatPlace, formatProblem, withoutRecordData } from "./problem_text.ts";
