import type {
  Problem as WireProblem,
  Problem__Output,
} from "../../../../../proto/gen/conveyor_etl/router/Problem.ts";
import { type Effect, nodeId, type Problem, textWithDetail } from "../../../../base/mod.ts";
import { toTimestamp } from "./time.ts";

export function toWireProblem(problem: Problem): WireProblem {
  const { code, effect, pipelineId = "", stageId = "", since, remedy } = problem;
  return {
    code,
    effect,
    pipeline_id: pipelineId,
    is_of_job: problem.isOfJob ?? false,
    stage_id: stageId,
    node_id: problem.nodeId ?? 0,
    since: since === undefined ? null : toTimestamp(since),
    text: textWithDetail(problem),
    remedy,
  };
}

export function fromWireProblem(problem: Problem__Output): Problem {
  const { code, effect, pipeline_id, stage_id, node_id, since, text, remedy } = problem;
  return {
    code,
    effect: effect as Effect,
    pipelineId: pipeline_id || undefined,
    ...problem.is_of_job && { isOfJob: true },
    stageId: stage_id || undefined,
    nodeId: node_id === "0" ? undefined : nodeId(Number(node_id)),
    since: since === null ? undefined : Number(since.seconds) * 1_000 + since.nanos / 1e6,
    text,
    remedy,
  };
}
