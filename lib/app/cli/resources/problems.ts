import { fromWireProblem } from "../../../api/grpc/rpc/encoding/problem.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { findJob } from "../../../api/operations/find_job.ts";
import {
  findCode,
  groupProblems,
  type Problem,
  PROBLEM_LIMITS,
  remedyOf,
  toProblemJson,
} from "../../../base/mod.ts";
import type { ClusterClient } from "../client.ts";
import { escapeControlCharacters } from "../output/format.ts";
import { formatTable } from "../output/table.ts";
import { findPipeline, pipelineNotFound } from "../pipelines/pipelines.ts";
import { isSelected, type ResourceList } from "./resource.ts";

export async function listProblems(client: ClusterClient): Promise<Problem[]> {
  const { problems } = await client.call(loadProtos().admin.ListProblems, {});
  return problems.map(fromWireProblem);
}

/** `names` are pipelines, jobs or codes. */
export async function getProblems(
  client: ClusterClient,
  names: readonly string[],
): Promise<ResourceList> {
  const problems = (await listProblems(client)).filter((it) =>
    isSelected(names, it.pipelineId, it.code)
  );
  // A misspelled name must not look healthy.
  for (const name of names) {
    const isKnown = findCode(name) !== undefined || problems.some((it) => it.pipelineId === name);
    if (isKnown || await findPipeline(client, name) !== undefined) continue;
    // A node of an older version has no jobs.
    if (await findJob(client, name).catch(() => {}) === undefined) throw pipelineNotFound(name);
  }
  return {
    data: { problems: problems.map(toProblemJson) },
    text: () => formatProblemGroups(problems, names.length === 0).join("\n\n") || "no problems",
  };
}

/** Formats the problems as one table per code, with the worst effect first. */
export function formatProblemGroups(problems: readonly Problem[], cutsAdvice: boolean): string[] {
  return groupProblems(problems).map((group) => {
    const [{ code, effect }] = group;
    const [shown, rest] = cutsAdvice ? cutAdvice(group) : [group, []];
    const table = formatTable(
      [group.every((it) => it.isOfJob) ? "JOB" : "PIPELINE", "STAGE", "NODE", "SINCE", "PROBLEM"],
      shown.map(toRow),
      "",
    );
    const remedies = Map.groupBy(shown, ({ remedy }) => remedy).values().map((same) =>
      `remedy: ${escapeControlCharacters(remedyOf(same as [Problem]))}`
    );
    return [`${effect}: ${code}`, ...table.split("\n"), ...rest, ...remedies].join("\n  ");
  });
}

/** Returns the problems of one code that are shown, and a line for the others if there are any. */
export function cutAdvice(
  group: readonly [Problem, ...Problem[]],
): [shown: readonly Problem[], rest: string[]] {
  const [{ code, effect }] = group;
  const restCount = effect === "advice" ? group.length - PROBLEM_LIMITS.shownAdvice : 0;
  if (restCount <= 0) return [group, []];
  return [group.slice(0, -restCount), [`and ${restCount} more; see "get problems ${code}"`]];
}

function toRow(problem: Problem): string[] {
  const { pipeline, stage, node, since, text } = toProblemJson(problem);
  return [pipeline, stage, node, since, text].map((cell) => String(cell ?? "-"));
}
