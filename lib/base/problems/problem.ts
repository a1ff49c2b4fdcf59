import type { NodeId } from "../ids.ts";
import type { Millis } from "../time.ts";
import { CLUSTER_CODES } from "./cluster_codes.ts";
import { type CodeDeclaration, compareEffects, type Effect } from "./effect.ts";
import { JOB_CODES } from "./job_codes.ts";
import { STEP_CODES } from "./step_codes.ts";

export type ProblemCode =
  | keyof typeof STEP_CODES
  | keyof typeof CLUSTER_CODES
  | keyof typeof JOB_CODES;

export const PROBLEM_CODES: Readonly<Record<ProblemCode, CodeDeclaration>> = {
  ...CLUSTER_CODES,
  ...JOB_CODES,
  ...STEP_CODES,
};

/** Nodes exchange this type as JSON. */
export type Problem = {
  /** A `ProblemCode`, unless a node of a later version has reported the problem. */
  readonly code: string;
  readonly effect: Effect;
  readonly pipelineId?: string | undefined;
  /** Set if `pipelineId` names a scheduled job. */
  readonly isOfJob?: boolean | undefined;
  readonly stageId?: string | undefined;
  readonly nodeId?: NodeId | undefined;
  /** Distinguishes problems with the same code and stage. It stays the same when the text changes. */
  readonly key?: string | undefined;
  /** Wall-clock time; undefined if it is unknown. */
  readonly since?: Millis | undefined;
  /** Wall-clock time of the latest occurrence. Only an event has it: a problem that is never withdrawn. */
  readonly lastAt?: Millis | undefined;
  readonly text: string;
  /** Follows the text. It can quote a record, so alerts leave it out. */
  readonly detail?: string | undefined;
  /** The table of a job that the text is about. Alerts keep it, since no record gives that name. */
  readonly subject?: string | undefined;
  /** The `FailureKind` of a blocked stage or a failed job, if it is known. */
  readonly failureKind?: string | undefined;
  readonly remedy: string;
};

export type ProblemDetails = Omit<Problem, "code" | "effect" | "remedy"> & {
  readonly remedy?: string | undefined;
};

/** A problem in `-o json`, in the HTTP API and in an alert. */
export type ProblemJson = {
  readonly code: string;
  readonly effect: Effect;
  readonly pipeline: string | null;
  /** Set if `pipeline` is the id of a job. */
  readonly is_of_job?: true | undefined;
  readonly stage: string | null;
  readonly node: number | null;
  readonly since: string | null;
  readonly text: string;
  readonly remedy: string;
};

export function createProblem(code: ProblemCode, details: ProblemDetails): Problem {
  const { effect, remedy } = PROBLEM_CODES[code];
  return { code, effect, ...details, remedy: details.remedy ?? remedy };
}

/** Returns one group per code, the worst effect first. Otherwise the order stays. */
export function groupProblems<T extends Pick<Problem, "code" | "effect">>(
  problems: readonly T[],
): (readonly [T, ...T[]])[] {
  const sorted = problems.toSorted((a, b) => compareEffects(a.effect, b.effect));
  return [...Map.groupBy(sorted, ({ code }) => code).values()] as [T, ...T[]][];
}

export function toProblemJson(problem: Problem): ProblemJson {
  const { code, effect, pipelineId, stageId, nodeId, since } = problem;
  return {
    code,
    effect,
    pipeline: pipelineId ?? null,
    ...problem.isOfJob && { is_of_job: true },
    stage: stageId ?? null,
    node: nodeId ?? null,
    since: since === undefined ? null : new Date(since).toISOString(),
    text: textWithDetail(problem),
    remedy: remedyOf([problem]),
  };
}

/** The remedy of the first problem. It names the pipeline in place of `PIPELINE` if all have the same one. */
export function remedyOf([first, ...others]: readonly [Problem, ...Problem[]]): string {
  const { remedy, pipelineId } = first;
  if (pipelineId === undefined || others.some((it) => it.pipelineId !== pipelineId)) return remedy;
  return remedy.replaceAll(/(?<= )PIPELINE(?=")/g, () => pipelineId);
}

export function textWithDetail({ text, detail }: Problem): string {
  return detail === undefined ? text : `${text}: ${detail}`;
}

export function findCode(code: string): CodeDeclaration | undefined {
  return Object.hasOwn(PROBLEM_CODES, code) ? PROBLEM_CODES[code as ProblemCode] : undefined;
}
