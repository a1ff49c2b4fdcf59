import type { Millis } from "../../../base/mod.ts";
import {
  getSentAssignments,
  type PipelineAssignment,
  takeFitting,
} from "../../../cluster/state/mod.ts";
import type { DeregisterSidecarResponse } from "../../../../proto/gen/conveyor_etl/sidecar/DeregisterSidecarResponse.ts";
import type { HeartbeatResponse } from "../../../../proto/gen/conveyor_etl/sidecar/HeartbeatResponse.ts";
import type { RegisterSidecarResponse } from "../../../../proto/gen/conveyor_etl/sidecar/RegisterSidecarResponse.ts";
import type { SidecarCoordinatorDefinition } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarCoordinator.ts";
import type { Call } from "../rpc/call.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";
import { assignmentWatchHandler, sidecarWatchHandler } from "./watches.ts";
import { parseSidecarHeartbeat, parseSidecarSpec } from "./requests.ts";
import { toPipelineAssignment, toSidecarCommands } from "./responses.ts";
import { addSidecarList } from "./sidecar_list.ts";
import { addStageExplanation } from "./stage_explanation.ts";

/** `heartbeatInterval` comes from the settings: a sidecar's registration has no such field. */
export function addSidecarCoordinator(
  methods: MethodRegistrar,
  definition: SidecarCoordinatorDefinition,
  context: HandlerContext,
  heartbeatInterval: Millis,
): void {
  const { plane } = context;
  const { RegisterSidecar, Heartbeat, DeregisterSidecar, WatchPipelineAssignments } = definition;

  methods.unary(
    RegisterSidecar,
    async (request, call, requestBytes): Promise<RegisterSidecarResponse> => {
      const sidecar = parseSidecarSpec(request, requestBytes, heartbeatInterval);
      const { result } = await plane.propose({ type: "register_sidecar", sidecar }, call);
      const assignments = await initialAssignments(context, sidecar.sidecarId, call);
      return {
        success: true,
        registration_id: result.sidecarRegistrationId,
        initial_assignments: takeFitting(assignments).map(toPipelineAssignment),
      };
    },
  );

  methods.unary(Heartbeat, async (request, call, requestBytes): Promise<HeartbeatResponse> => {
    const heartbeat = parseSidecarHeartbeat(request, requestBytes);
    const result = await plane.sidecarHeartbeat(heartbeat, call);
    return { acknowledged: result.acknowledged, commands: toSidecarCommands(result) };
  });

  methods.unary(DeregisterSidecar, async (request, call): Promise<DeregisterSidecarResponse> => {
    const sidecarId = requireId("sidecar_id", request.sidecar_id);
    const { drain } = request;
    await plane.propose({ type: "deregister_sidecar", sidecarId, drain }, call);
    return { success: true };
  });

  addSidecarList(methods, definition, context);
  addStageExplanation(methods, definition, context);
  methods.serverStream(
    definition.WatchSidecars,
    sidecarWatchHandler(definition.WatchSidecars, context),
  );
  methods.serverStream(
    WatchPipelineAssignments,
    assignmentWatchHandler(WatchPipelineAssignments, context),
  );
}

/** A failed read doesn't fail the registration: heartbeats deliver the assignments, too. */
async function initialAssignments(
  { plane }: HandlerContext,
  sidecarId: string,
  { signal }: Call,
): Promise<readonly PipelineAssignment[]> {
  try {
    const options = { consistency: "linearizable", signal } as const;
    return await plane.read((state) => getSentAssignments(state, sidecarId), options);
  } catch {
    return [];
  }
}
