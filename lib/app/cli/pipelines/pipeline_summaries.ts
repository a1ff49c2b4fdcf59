/** The problems, the lag and the last record of pipelines, for `get pipelines` and `describe pipeline`. */
import type { PipelineSummary__Output } from "../../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import { fromWireProblem } from "../../../api/grpc/rpc/encoding/problem.ts";
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import { formatAge, formatProblem, type ProblemJson, toProblemJson } from "../../../base/mod.ts";
import { type ClusterClient, ignoreDeniedCall } from "../client.ts";
import { formatTime } from "../output/format.ts";

export type Summary = PipelineSummary__Output;

type SummaryData = {
  readonly problems?: readonly ProblemJson[];
  readonly lag_ms?: number;
  readonly last_record_at?: string | null;
};

/** UTF-16 units of a problem in a list of pipelines. */
const MAX_LISTED_TEXT = 100;

/** By pipeline. Without an id, it lists all. */
export async function listSummaries(
  client: ClusterClient,
  pipeline_id = "",
): Promise<ReadonlyMap<string, Summary>> {
  const response = await client.call(loadProtos().admin.ListPipelineSummaries, { pipeline_id })
    .catch(ignoreDeniedCall);
  return new Map(response?.pipelines.map((it) => [it.id, it]));
}

/** The fields for `-o json`. */
export function toSummaryData(summary: Summary | undefined): SummaryData {
  if (summary === undefined) return {};
  return {
    problems: summary.problems.map(fromWireProblem).map(toProblemJson),
    lag_ms: Number(summary.lag_ms),
    last_record_at: summary.last_record_at && formatTime(summary.last_record_at),
  };
}

/** "" below a second. */
export function formatSummaryLag(summary: Summary): string {
  const lagMs = Number(summary.lag_ms);
  return lagMs < 1_000 ? "" : formatAge(lagMs);
}

/** The worst problem and the codes of the others; without any, the last error. */
export function formatWorstProblem(summary: Summary): string {
  const [worst, ...others] = summary.problems.map(fromWireProblem);
  if (worst !== undefined) {
    const text = formatProblem({ ...worst, pipelineId: undefined, text: truncate(worst.text) });
    const codes = [...new Set(others.map(({ code }) => code))];
    return `${worst.code}: ${text}${codes.length === 0 ? "" : ` (also ${codes.join(", ")})`}`;
  }
  const error = summary.last_error;
  if (error === null) return "";
  const past = summary.last_error_is_past ? "past: " : "";
  return `${past}${error.stage_id} failed at ${formatTime(error.time)}: ${truncate(error.message)}`;
}

function truncate(text: string): string {
  return text.length <= MAX_LISTED_TEXT ? text : `${text.slice(0, MAX_LISTED_TEXT)}…`;
}
