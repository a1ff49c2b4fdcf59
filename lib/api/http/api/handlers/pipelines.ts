import type { PipelineSummary__Output } from "../../../../../proto/gen/conveyor_etl/router/PipelineSummary.ts";
import { API_LIMITS, ConveyorError, toProblemJson } from "../../../../base/mod.ts";
import { fromWireProblem } from "../../../grpc/rpc/encoding/problem.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import type { PipelineSummary } from "../contract.ts";
import { toRecord, toSearchCounts, toTime } from "../convert.ts";
import type { Handlers } from "../handler.ts";
import type { RateMeter } from "../rate_meter.ts";
import { pipelineStateOf } from "./pipeline_state.ts";
import { toPipeline } from "./pipeline_details.ts";
import { toVerification } from "../verification.ts";

export const PIPELINE_HANDLERS = {
  "GET /api/problems": async (_parameters, { grpc }) => {
    const { problems } = await grpc.call(loadProtos().admin.ListProblems, {});
    return { problems: problems.map(fromWireProblem).map(toProblemJson) };
  },
  "GET /api/pipelines": async (_parameters, { grpc, rates }) => {
    const response = await grpc.call(loadProtos().admin.ListPipelineSummaries, {});
    return {
      pipelines: response.pipelines.map((pipeline) => toSummary(pipeline, rates)),
      unreachable_nodes: response.unreachable_nodes.map(Number),
    };
  },
  "GET /api/pipelines/{id}": async ({ id: pipeline_id }, { grpc, rates }) => {
    const { admin } = loadProtos();
    const [{ pipelines: [summary], unreachable_nodes }, { config, status }] = await Promise.all([
      grpc.call(admin.ListPipelineSummaries, { pipeline_id }),
      grpc.call(admin.GetPipeline, { pipeline_id }),
    ]);
    if (summary === undefined || config === null || status === null) {
      throw notFound(pipeline_id);
    }
    const pipeline = toPipeline(toSummary(summary, rates), config, status, rates);
    // A node can be late for one of the two calls.
    const unreachable = new Set([...pipeline.unreachable_nodes, ...unreachable_nodes.map(Number)]);
    return { ...pipeline, unreachable_nodes: [...unreachable] };
  },
  "GET /api/pipelines/{id}/waiting": async (
    { id: pipeline_id, limit = 0, where = "" },
    { grpc },
  ) => {
    const request = { pipeline_id, limit, where };
    const response = await grpc.call(loadProtos().admin.ListWaitingRecords, request);
    return {
      ...(response.counts !== null && { search: toSearchCounts(response.counts) }),
      records: response.records.map(({ record, node_id, since, stage_id }) => ({
        node_id: Number(node_id),
        since: toTime(since) ?? new Date(0).toISOString(),
        stage_id,
        record: toRecord(record, API_LIMITS.listedPayloadBytes),
      })),
      unreachable_nodes: response.unreachable_nodes.map(Number),
    };
  },
  "POST /api/pipelines/{id}/verify": async (
    { id: pipeline_id, table = "", repair = false },
    { grpc },
  ) =>
    toVerification(
      await grpc.call(loadProtos().admin.VerifyPipeline, { pipeline_id, table, repair }),
    ),
} satisfies Partial<Handlers>;

function notFound(pipelineId: string): ConveyorError {
  return new ConveyorError("not_found", `pipeline ${JSON.stringify(pipelineId)} not found`);
}

function toSummary(summary: PipelineSummary__Output, rates: RateMeter): PipelineSummary {
  const { id, name, metadata, version, ledger, blocked } = summary;
  return {
    id,
    name,
    metadata,
    version: Number(version),
    state: pipelineStateOf(summary),
    accepted_per_second: rates.read(
      JSON.stringify([id, "accepted"]),
      Number(ledger?.accepted ?? 0),
    ),
    backlog: Number(ledger?.waiting ?? 0),
    on_one_disk: Number(ledger?.on_one_disk ?? 0),
    lag_ms: Number(summary.lag_ms),
    oldest_waiting_ms: Number(summary.oldest_waiting_ms),
    last_record_at: toTime(summary.last_record_at),
    problems: summary.problems.map(fromWireProblem).map(toProblemJson),
    dead_letters: Number(summary.records_dead),
    lost_partitions: summary.lost_partitions,
    vanished_inputs: Number(summary.vanished_inputs),
    held_by: summary.held_by.map(Number),
    blocked: blocked && {
      stage_id: blocked.stage_id,
      reason: blocked.message,
      since: toTime(blocked.time),
    },
    last_error: toError(summary),
  };
}

function toError(
  { last_error: problem, last_error_is_past: is_past }: PipelineSummary__Output,
): PipelineSummary["last_error"] {
  const at = toTime(problem?.time);
  if (problem === null || at === null) return null;
  return { stage_id: problem.stage_id, message: problem.message, at, is_past };
}
