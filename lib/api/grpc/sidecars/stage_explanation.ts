import { ConveyorError, type Revision, SIDECAR_LIMITS } from "../../../base/mod.ts";
import {
  explainStage,
  type Hindrance,
  type StageExplanation,
  type StageQuery,
  type TargetExplanation,
} from "../../../cluster/state/mod.ts";
import type { ExplainStageRequest__Output } from "../../../../proto/gen/conveyor_etl/sidecar/ExplainStageRequest.ts";
import type { ExplainStageResponse } from "../../../../proto/gen/conveyor_etl/sidecar/ExplainStageResponse.ts";
import type { SidecarCoordinatorDefinition } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarCoordinator.ts";
import { checkId, RequestErrors } from "../rpc/validation.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { parseSidecarQuery } from "./sidecar_list.ts";
import { toStageAssignment } from "./responses.ts";

const STAGE_REASON_TO_WIRE = {
  local: "STAGE_REASON_LOCAL",
  remote: "STAGE_REASON_REMOTE",
  unhosted: "STAGE_REASON_UNHOSTED",
  omitted: "STAGE_REASON_OMITTED",
  not_assigned: "STAGE_REASON_NOT_TOUCHED",
  disabled: "STAGE_REASON_DISABLED",
} as const satisfies Record<TargetExplanation["reason"], string>;

const STAGE_HINDRANCE_TO_WIRE = {
  other_type: "STAGE_HINDRANCE_OTHER_TYPE",
  unhealthy: "STAGE_HINDRANCE_UNHEALTHY",
  lease_expired: "STAGE_HINDRANCE_LEASE_LAPSED",
  draining: "STAGE_HINDRANCE_DRAINING",
} as const satisfies Record<Hindrance, string>;

/** SidecarCoordinator.ExplainStage: why a sidecar sends a stage's records where it does. */
export function addStageExplanation(
  methods: MethodRegistrar,
  { ExplainStage }: SidecarCoordinatorDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(ExplainStage, async (request, call): Promise<ExplainStageResponse> => {
    const query = parseStageQuery(request);
    const [result, revision] = await plane.read(
      (state, revision): [ReturnType<typeof explainStage>, Revision] => [
        explainStage(state, query),
        revision,
      ],
      call.readOptions(),
    );
    if (!result.ok) throw new ConveyorError(result.code, result.message);
    return { ...toExplainStageResponse(query.stageId, result.found), revision };
  });
}

function parseStageQuery(request: ExplainStageRequest__Output): StageQuery {
  const { pipeline_id: pipelineId, stage_id: stageId } = request;
  const errors = new RequestErrors();
  checkId(errors, "pipeline_id", pipelineId);
  checkId(errors, "stage_id", stageId);
  return { pipelineId, stageId, ...parseSidecarQuery(errors, request) };
}

function toExplainStageResponse(stageId: string, found: StageExplanation): ExplainStageResponse {
  const { enabled, hosts, explanations, next } = found;
  return {
    pipeline_enabled: enabled,
    hosts: hosts.slice(0, SIDECAR_LIMITS.explainedHosts).map(({ sidecarId, hindrance }) => ({
      sidecar_id: sidecarId,
      hindrance: hindrance === undefined
        ? "STAGE_HINDRANCE_NONE"
        : STAGE_HINDRANCE_TO_WIRE[hindrance],
    })),
    host_count: hosts.length,
    explanations: explanations.map((explanation) => ({
      sidecar_id: explanation.sidecarId,
      reason: STAGE_REASON_TO_WIRE[explanation.reason],
      target: "target" in explanation ? toStageAssignment(stageId, explanation.target) : null,
      text: explanation.text,
    })),
    next,
  };
}
