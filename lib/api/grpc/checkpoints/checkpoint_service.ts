import { ConveyorError } from "../../../base/mod.ts";
import type { ClusterOffsets } from "../../../engine/mod.ts";
import {
  getCheckpoint,
  getGroupOffsets,
  getPipelineCheckpoints,
  getPublicPartitions,
  getSourceWatermarks,
} from "../../../cluster/state/mod.ts";
import type { CheckpointServiceDefinition } from "../../../../proto/gen/conveyor_etl/checkpoint/CheckpointService.ts";
import type { GetCheckpointResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetCheckpointResponse.ts";
import type { GetGroupOffsetsResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetGroupOffsetsResponse.ts";
import type { GetOffsetResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetOffsetResponse.ts";
import type { GetPipelineCheckpointsResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetPipelineCheckpointsResponse.ts";
import type { GetWatermarkResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/GetWatermarkResponse.ts";
import type { SaveCheckpointResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/SaveCheckpointResponse.ts";
import type { WatermarkResponse } from "../../../../proto/gen/conveyor_etl/checkpoint/WatermarkResponse.ts";
import * as requests from "./requests.ts";
import {
  toGetCheckpointResponse,
  toGetOffsetResponse,
  toGetWatermarkResponse,
  toOffsetsBySource,
  toPipelineCheckpointsResponse,
  toWatermark,
} from "./responses.ts";
import { toTimestamp } from "../rpc/encoding/time.ts";
import type { HandlerContext } from "../rpc/handler_context.ts";
import type { MethodRegistrar } from "../rpc/method_registrar.ts";
import { requireId } from "../rpc/validation.ts";
import { requireOffset } from "../../table/mod.ts";
import { addLists } from "./lists.ts";
import { requireCheckpoint } from "./require_checkpoint.ts";
import { findResetObstacle } from "./reset_obstacle.ts";

/** Changes offsets of partitions that may have an owner. */
export type OffsetChanges = Pick<ClusterOffsets, "resetOffset" | "deleteOffsets" | "releaseAll">;

export type CheckpointDependencies = {
  readonly maxMessageSize: number;
  readonly offsets: OffsetChanges;
};

export function addCheckpointService(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  context: HandlerContext,
  { maxMessageSize, offsets }: CheckpointDependencies,
): void {
  addOffsets(methods, service, context, offsets);
  addGroupOffsets(methods, service, context);
  addWatermarks(methods, service, context);
  addCheckpoints(methods, service, context);
  addLists(methods, service, context);
  addPipelineCheckpoints(methods, service, context, maxMessageSize);
}

function addOffsets(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  { plane }: HandlerContext,
  offsets: OffsetChanges,
): void {
  methods.unary(service.CommitOffset, async (request, call) => {
    const command = requests.parseCommitOffset(request);
    if (command.reset) {
      const { sourceId, partition } = command;
      await plane.read((state) => {
        const committed = state.offsets.get(sourceId)?.get(partition);
        requireOffset(request.expected_offset, committed?.offset);
        const obstacle = findResetObstacle(state, command);
        if (obstacle !== undefined) throw new ConveyorError("failed_precondition", obstacle);
      }, { consistency: "linearizable", signal: call.signal });
      await offsets.resetOffset(command, call);
    } else await plane.propose(command, call);
    return { success: true };
  });

  methods.unary(service.GetSourceOffset, async (request, call): Promise<GetOffsetResponse> => {
    const { sourceId, partition } = requests.parsePartitionQuery(request);
    const found = await plane.read(
      (state) => getPublicPartitions(state, sourceId, partition),
      call.readOptions(),
    );
    return toGetOffsetResponse(found);
  });

  methods.unary(service.DeleteOffsets, async (request, call) => {
    const { sourceId, partition } = requests.parsePartitionQuery(request);
    return { deleted: await offsets.deleteOffsets(sourceId, partition, call) };
  });
}

function addGroupOffsets(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(service.CommitGroupOffset, async (request, call) => {
    const command = requests.parseCommitGroupOffset(request);
    if (request.expected_offset !== undefined) {
      const { groupId, sourceId, partition } = command;
      const committed = await plane.read(
        (state) => state.groupOffsets.get(groupId)?.get(sourceId)?.get(partition),
        { consistency: "linearizable", signal: call.signal },
      );
      requireOffset(request.expected_offset, committed?.offset);
    }
    await plane.propose(command, call);
    return { success: true };
  });

  methods.unary(service.DeleteGroupOffsets, async (request, call) => {
    const query = requests.parseGroupOffsetsQuery(request);
    const { result } = await plane.propose({ type: "delete_group_offsets", ...query }, call);
    return { deleted: result.deletedPartitions };
  });

  methods.unary(
    service.GetGroupOffsets,
    async (request, call): Promise<GetGroupOffsetsResponse> => {
      const { groupId, sourceId } = requests.parseGroupOffsetsQuery(request);
      const found = await plane.read(
        (state) => getGroupOffsets(state, groupId, sourceId),
        call.readOptions(),
      );
      return { source_offsets: toOffsetsBySource(found) };
    },
  );
}

function addWatermarks(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(service.ReportWatermark, async (request, call): Promise<WatermarkResponse> => {
    const command = requests.parseReportWatermark(request);
    const { result: { accepted, global } } = await plane.propose(command, call);
    return { accepted, current_global_watermark: toWatermark(command.sourceId, global) };
  });

  methods.unary(service.GetWatermark, async (request, call): Promise<GetWatermarkResponse> => {
    const { sourceId, partition } = requests.parsePartitionQuery(request);
    const found = await plane.read(
      (state) => getSourceWatermarks(state, sourceId, partition),
      call.readOptions(),
    );
    return toGetWatermarkResponse(sourceId, found);
  });
}

function addCheckpoints(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  { plane }: HandlerContext,
): void {
  methods.unary(service.SaveCheckpoint, async (request, call): Promise<SaveCheckpointResponse> => {
    const { result } = await plane.saveCheckpoint(requests.parseNewCheckpoint(request), call);
    const { checkpointId, createdAt } = result;
    return { success: true, checkpoint_id: checkpointId, created_at: toTimestamp(createdAt) };
  });

  methods.unary(service.GetCheckpoint, async (request, call): Promise<GetCheckpointResponse> => {
    const serviceId = requireId("service_id", request.service_id);
    const found = await plane.read((state) => getCheckpoint(state, serviceId), call.readOptions());
    return found === undefined ? { found: false } : toGetCheckpointResponse(found);
  });

  methods.unary(service.DeleteCheckpoint, async (request, call) => {
    const command = requests.parseDeleteCheckpoint(request);
    if (request.expected_created_at !== null) {
      await plane.read(
        (state) => requireCheckpoint(request, getCheckpoint(state, command.serviceId)),
        { consistency: "linearizable", signal: call.signal },
      );
    }
    const { result } = await plane.propose(command, call);
    return { deleted: result.changed };
  });
}

function addPipelineCheckpoints(
  methods: MethodRegistrar,
  service: CheckpointServiceDefinition,
  { plane }: HandlerContext,
  maxMessageSize: number,
): void {
  methods.unary(
    service.GetPipelineCheckpoints,
    async (request, call): Promise<GetPipelineCheckpointsResponse> => {
      const pipelineId = requireId("pipeline_id", request.pipeline_id);
      const found = await plane.read(
        (state) => getPipelineCheckpoints(state, pipelineId),
        call.readOptions(),
      );
      if (found !== undefined) return toPipelineCheckpointsResponse(found, maxMessageSize);
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(pipelineId)} not found`);
    },
  );
}
