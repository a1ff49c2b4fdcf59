import { REQUEST_LIMITS, type Revision, SIDECAR_LIMITS } from "../../../base/mod.ts";
import {
  isLocalComplete,
  listSidecars,
  type PipelineAssignment,
  type Sidecar,
  type SidecarPage,
  type SidecarPageQuery,
} from "../../../cluster/state/mod.ts";
import type { AssignmentInfo } from "../../../../proto/gen/conveyor_etl/sidecar/AssignmentInfo.ts";
import type { ListSidecarsRequest__Output } from "../../../../proto/gen/conveyor_etl/sidecar/ListSidecarsRequest.ts";
import type { SidecarCoordinatorDefinition } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarCoordinator.ts";
import type { SidecarInfo } from "../../../../proto/gen/conveyor_etl/sidecar/SidecarInfo.ts";
import { checkByteLength, checkName, checkPageSize, RequestErrors } from "../rpc/validation.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import { encodeResponse } from "../rpc/encoding/codec.ts";
import { encodeChunked } from "../rpc/chunked_response.ts";
import { toWireEnum } from "../rpc/encoding/enum.ts";

/** SidecarCoordinator.ListSidecars. */
export function addSidecarList(
  methods: MethodRegistrar,
  { ListSidecars }: SidecarCoordinatorDefinition,
  { plane, timers }: HandlerContext,
): void {
  methods.unaryChunked(ListSidecars, async (request, call) => {
    const query = parseSidecarQuery(new RequestErrors(), request);
    const [{ sidecars, next }, revision] = await plane.read(
      (state, revision): [SidecarPage, Revision] => [listSidecars(state, query), revision],
      call.readOptions(),
    );
    return await encodeChunked(
      timers,
      call,
      encodeResponse(ListSidecars, { next, revision }),
      sidecars,
      (slice) =>
        encodeResponse(ListSidecars, {
          sidecars: slice.map(([sidecar, assignments]) => toSidecarInfo(sidecar, assignments)),
        }),
    );
  });
}

/** Throws `invalid_argument` with all errors in `errors`, including those added before. */
export function parseSidecarQuery(
  errors: RequestErrors,
  request: Pick<ListSidecarsRequest__Output, "sidecar_id" | "limit" | "after">,
): SidecarPageQuery {
  const { sidecar_id: sidecarId, limit, after } = request;
  checkName(errors, "sidecar_id", sidecarId);
  checkByteLength(errors, "after", after, REQUEST_LIMITS.idBytes);
  checkPageSize(errors, limit, SIDECAR_LIMITS.pageSize);
  errors.throwIfAny();
  return { sidecarId, limit: limit || SIDECAR_LIMITS.pageSize, after };
}

export function toSidecarInfo(
  sidecar: Sidecar,
  assignments: readonly PipelineAssignment[],
): SidecarInfo {
  return {
    sidecar_id: sidecar.sidecarId,
    pod_name: sidecar.podName,
    namespace: sidecar.namespace,
    sidecar_endpoint: sidecar.endpoint,
    local_services: sidecar.localServices.map(({ serviceName, serviceType, endpoint }) => ({
      service_name: serviceName,
      service_type: toWireEnum("SERVICE_TYPE", serviceType),
      local_endpoint: endpoint,
    })),
    unhealthy_services: [...sidecar.unhealthyServices],
    lapsed: sidecar.leaseExpired,
    draining: sidecar.draining,
    registered_at: toTimestamp(sidecar.registeredAt),
    assignments: assignments.map((assignment) => toAssignmentInfo(sidecar, assignment)),
  };
}

function toAssignmentInfo(
  { appliedVersions, rejections }: Sidecar,
  assignment: PipelineAssignment,
): AssignmentInfo {
  const { pipelineId, version } = assignment;
  const rejection = rejections.get(pipelineId);
  return {
    pipeline_id: pipelineId,
    version,
    applied: appliedVersions.get(pipelineId) ?? 0,
    is_local_complete: isLocalComplete(assignment),
    rejected: rejection?.version === version ? rejection.reason : "",
  };
}
