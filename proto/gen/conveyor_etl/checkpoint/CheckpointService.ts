// Original file: checkpoint.proto

import type * as grpc from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import type {
  CommitGroupOffsetRequest as _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
  CommitGroupOffsetRequest__Output as _conveyor_etl_checkpoint_CommitGroupOffsetRequest__Output,
} from "../../conveyor_etl/checkpoint/CommitGroupOffsetRequest.ts";
import type {
  CommitGroupOffsetResponse as _conveyor_etl_checkpoint_CommitGroupOffsetResponse,
  CommitGroupOffsetResponse__Output as _conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output,
} from "../../conveyor_etl/checkpoint/CommitGroupOffsetResponse.ts";
import type {
  CommitOffsetRequest as _conveyor_etl_checkpoint_CommitOffsetRequest,
  CommitOffsetRequest__Output as _conveyor_etl_checkpoint_CommitOffsetRequest__Output,
} from "../../conveyor_etl/checkpoint/CommitOffsetRequest.ts";
import type {
  CommitOffsetResponse as _conveyor_etl_checkpoint_CommitOffsetResponse,
  CommitOffsetResponse__Output as _conveyor_etl_checkpoint_CommitOffsetResponse__Output,
} from "../../conveyor_etl/checkpoint/CommitOffsetResponse.ts";
import type {
  DeleteCheckpointRequest as _conveyor_etl_checkpoint_DeleteCheckpointRequest,
  DeleteCheckpointRequest__Output as _conveyor_etl_checkpoint_DeleteCheckpointRequest__Output,
} from "../../conveyor_etl/checkpoint/DeleteCheckpointRequest.ts";
import type {
  DeleteCheckpointResponse as _conveyor_etl_checkpoint_DeleteCheckpointResponse,
  DeleteCheckpointResponse__Output as _conveyor_etl_checkpoint_DeleteCheckpointResponse__Output,
} from "../../conveyor_etl/checkpoint/DeleteCheckpointResponse.ts";
import type {
  DeleteGroupOffsetsRequest as _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
  DeleteGroupOffsetsRequest__Output as _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest__Output,
} from "../../conveyor_etl/checkpoint/DeleteGroupOffsetsRequest.ts";
import type {
  DeleteOffsetsRequest as _conveyor_etl_checkpoint_DeleteOffsetsRequest,
  DeleteOffsetsRequest__Output as _conveyor_etl_checkpoint_DeleteOffsetsRequest__Output,
} from "../../conveyor_etl/checkpoint/DeleteOffsetsRequest.ts";
import type {
  DeleteOffsetsResponse as _conveyor_etl_checkpoint_DeleteOffsetsResponse,
  DeleteOffsetsResponse__Output as _conveyor_etl_checkpoint_DeleteOffsetsResponse__Output,
} from "../../conveyor_etl/checkpoint/DeleteOffsetsResponse.ts";
import type {
  GetCheckpointRequest as _conveyor_etl_checkpoint_GetCheckpointRequest,
  GetCheckpointRequest__Output as _conveyor_etl_checkpoint_GetCheckpointRequest__Output,
} from "../../conveyor_etl/checkpoint/GetCheckpointRequest.ts";
import type {
  GetCheckpointResponse as _conveyor_etl_checkpoint_GetCheckpointResponse,
  GetCheckpointResponse__Output as _conveyor_etl_checkpoint_GetCheckpointResponse__Output,
} from "../../conveyor_etl/checkpoint/GetCheckpointResponse.ts";
import type {
  GetGroupOffsetsRequest as _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
  GetGroupOffsetsRequest__Output as _conveyor_etl_checkpoint_GetGroupOffsetsRequest__Output,
} from "../../conveyor_etl/checkpoint/GetGroupOffsetsRequest.ts";
import type {
  GetGroupOffsetsResponse as _conveyor_etl_checkpoint_GetGroupOffsetsResponse,
  GetGroupOffsetsResponse__Output as _conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output,
} from "../../conveyor_etl/checkpoint/GetGroupOffsetsResponse.ts";
import type {
  GetOffsetRequest as _conveyor_etl_checkpoint_GetOffsetRequest,
  GetOffsetRequest__Output as _conveyor_etl_checkpoint_GetOffsetRequest__Output,
} from "../../conveyor_etl/checkpoint/GetOffsetRequest.ts";
import type {
  GetOffsetResponse as _conveyor_etl_checkpoint_GetOffsetResponse,
  GetOffsetResponse__Output as _conveyor_etl_checkpoint_GetOffsetResponse__Output,
} from "../../conveyor_etl/checkpoint/GetOffsetResponse.ts";
import type {
  GetPipelineCheckpointsRequest as _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
  GetPipelineCheckpointsRequest__Output
    as _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest__Output,
} from "../../conveyor_etl/checkpoint/GetPipelineCheckpointsRequest.ts";
import type {
  GetPipelineCheckpointsResponse as _conveyor_etl_checkpoint_GetPipelineCheckpointsResponse,
  GetPipelineCheckpointsResponse__Output
    as _conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output,
} from "../../conveyor_etl/checkpoint/GetPipelineCheckpointsResponse.ts";
import type {
  GetWatermarkRequest as _conveyor_etl_checkpoint_GetWatermarkRequest,
  GetWatermarkRequest__Output as _conveyor_etl_checkpoint_GetWatermarkRequest__Output,
} from "../../conveyor_etl/checkpoint/GetWatermarkRequest.ts";
import type {
  GetWatermarkResponse as _conveyor_etl_checkpoint_GetWatermarkResponse,
  GetWatermarkResponse__Output as _conveyor_etl_checkpoint_GetWatermarkResponse__Output,
} from "../../conveyor_etl/checkpoint/GetWatermarkResponse.ts";
import type {
  ListByNameRequest as _conveyor_etl_checkpoint_ListByNameRequest,
  ListByNameRequest__Output as _conveyor_etl_checkpoint_ListByNameRequest__Output,
} from "../../conveyor_etl/checkpoint/ListByNameRequest.ts";
import type {
  ListCheckpointsResponse as _conveyor_etl_checkpoint_ListCheckpointsResponse,
  ListCheckpointsResponse__Output as _conveyor_etl_checkpoint_ListCheckpointsResponse__Output,
} from "../../conveyor_etl/checkpoint/ListCheckpointsResponse.ts";
import type {
  ListGroupOffsetsResponse as _conveyor_etl_checkpoint_ListGroupOffsetsResponse,
  ListGroupOffsetsResponse__Output as _conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output,
} from "../../conveyor_etl/checkpoint/ListGroupOffsetsResponse.ts";
import type {
  ListSourcesRequest as _conveyor_etl_checkpoint_ListSourcesRequest,
  ListSourcesRequest__Output as _conveyor_etl_checkpoint_ListSourcesRequest__Output,
} from "../../conveyor_etl/checkpoint/ListSourcesRequest.ts";
import type {
  ListSourcesResponse as _conveyor_etl_checkpoint_ListSourcesResponse,
  ListSourcesResponse__Output as _conveyor_etl_checkpoint_ListSourcesResponse__Output,
} from "../../conveyor_etl/checkpoint/ListSourcesResponse.ts";
import type {
  ListWatermarksResponse as _conveyor_etl_checkpoint_ListWatermarksResponse,
  ListWatermarksResponse__Output as _conveyor_etl_checkpoint_ListWatermarksResponse__Output,
} from "../../conveyor_etl/checkpoint/ListWatermarksResponse.ts";
import type {
  SaveCheckpointRequest as _conveyor_etl_checkpoint_SaveCheckpointRequest,
  SaveCheckpointRequest__Output as _conveyor_etl_checkpoint_SaveCheckpointRequest__Output,
} from "../../conveyor_etl/checkpoint/SaveCheckpointRequest.ts";
import type {
  SaveCheckpointResponse as _conveyor_etl_checkpoint_SaveCheckpointResponse,
  SaveCheckpointResponse__Output as _conveyor_etl_checkpoint_SaveCheckpointResponse__Output,
} from "../../conveyor_etl/checkpoint/SaveCheckpointResponse.ts";
import type {
  WatermarkRequest as _conveyor_etl_checkpoint_WatermarkRequest,
  WatermarkRequest__Output as _conveyor_etl_checkpoint_WatermarkRequest__Output,
} from "../../conveyor_etl/checkpoint/WatermarkRequest.ts";
import type {
  WatermarkResponse as _conveyor_etl_checkpoint_WatermarkResponse,
  WatermarkResponse__Output as _conveyor_etl_checkpoint_WatermarkResponse__Output,
} from "../../conveyor_etl/checkpoint/WatermarkResponse.ts";

export interface CheckpointServiceClient extends grpc.Client {
  /**
   * Commits an offset of a consumer group.
   */
  CommitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Commits an offset of a consumer group.
   */
  commitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitGroupOffset(
    argument: _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Commits the offset of a source partition.
   */
  CommitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  CommitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Commits the offset of a source partition.
   */
  commitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  commitOffset(
    argument: _conveyor_etl_checkpoint_CommitOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_CommitOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;

  DeleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteCheckpoint(
    argument: _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Deletes the committed offsets of a consumer group. Fails while it has members.
   */
  DeleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Deletes the committed offsets of a consumer group. Fails while it has members.
   */
  deleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteGroupOffsets(
    argument: _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Deletes the committed offsets and watermarks of a source, which then starts from the beginning.
   * Fails while a node holds records of it.
   */
  DeleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Deletes the committed offsets and watermarks of a source, which then starts from the beginning.
   * Fails while a node holds records of it.
   */
  deleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteOffsets(
    argument: _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_DeleteOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;

  GetCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  getCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  getCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  getCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  getCheckpoint(
    argument: _conveyor_etl_checkpoint_GetCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns the committed offsets of a consumer group.
   */
  GetGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns the committed offsets of a consumer group.
   */
  getGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getGroupOffsets(
    argument: _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns checkpoints, offsets and watermarks of all services and sources of a pipeline.
   */
  GetPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns checkpoints, offsets and watermarks of all services and sources of a pipeline.
   */
  getPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineCheckpoints(
    argument: _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns the committed offsets of a source.
   */
  GetSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns the committed offsets of a source.
   */
  getSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  getSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  getSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;
  getSourceOffset(
    argument: _conveyor_etl_checkpoint_GetOffsetRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetOffsetResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns the watermarks of a source.
   */
  GetWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns the watermarks of a source.
   */
  getWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  getWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  getWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  getWatermark(
    argument: _conveyor_etl_checkpoint_GetWatermarkRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_GetWatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists checkpoints without their data. A limited token sees those that it may read.
   */
  ListCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists checkpoints without their data. A limited token sees those that it may read.
   */
  listCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listCheckpoints(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListCheckpointsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists the committed offsets of consumer groups, also of those without members.
   */
  ListGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists the committed offsets of consumer groups, also of those without members.
   */
  listGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listGroupOffsets(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists sources with committed offsets or owners.
   */
  ListSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists sources with committed offsets or owners.
   */
  listSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSources(
    argument: _conveyor_etl_checkpoint_ListSourcesRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListSourcesResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists the watermarks of sources.
   */
  ListWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists the watermarks of sources.
   */
  listWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWatermarks(
    argument: _conveyor_etl_checkpoint_ListByNameRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_ListWatermarksResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Advances the watermark of a partition.
   */
  ReportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Advances the watermark of a partition.
   */
  reportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  reportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  reportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;
  reportWatermark(
    argument: _conveyor_etl_checkpoint_WatermarkRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_WatermarkResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Stores the checkpoint of a service and replaces the previous one.
   */
  SaveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  SaveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  SaveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  SaveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Stores the checkpoint of a service and replaces the previous one.
   */
  saveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  saveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  saveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
  saveCheckpoint(
    argument: _conveyor_etl_checkpoint_SaveCheckpointRequest,
    callback: grpc.requestCallback<_conveyor_etl_checkpoint_SaveCheckpointResponse__Output>,
  ): grpc.ClientUnaryCall;
}

export interface CheckpointServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Commits an offset of a consumer group.
   */
  CommitGroupOffset: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_CommitGroupOffsetRequest__Output,
    _conveyor_etl_checkpoint_CommitGroupOffsetResponse
  >;

  /**
   * Commits the offset of a source partition.
   */
  CommitOffset: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_CommitOffsetRequest__Output,
    _conveyor_etl_checkpoint_CommitOffsetResponse
  >;

  DeleteCheckpoint: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_DeleteCheckpointRequest__Output,
    _conveyor_etl_checkpoint_DeleteCheckpointResponse
  >;

  /**
   * Deletes the committed offsets of a consumer group. Fails while it has members.
   */
  DeleteGroupOffsets: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest__Output,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse
  >;

  /**
   * Deletes the committed offsets and watermarks of a source, which then starts from the beginning.
   * Fails while a node holds records of it.
   */
  DeleteOffsets: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_DeleteOffsetsRequest__Output,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse
  >;

  GetCheckpoint: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_GetCheckpointRequest__Output,
    _conveyor_etl_checkpoint_GetCheckpointResponse
  >;

  /**
   * Returns the committed offsets of a consumer group.
   */
  GetGroupOffsets: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_GetGroupOffsetsRequest__Output,
    _conveyor_etl_checkpoint_GetGroupOffsetsResponse
  >;

  /**
   * Returns checkpoints, offsets and watermarks of all services and sources of a pipeline.
   */
  GetPipelineCheckpoints: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest__Output,
    _conveyor_etl_checkpoint_GetPipelineCheckpointsResponse
  >;

  /**
   * Returns the committed offsets of a source.
   */
  GetSourceOffset: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_GetOffsetRequest__Output,
    _conveyor_etl_checkpoint_GetOffsetResponse
  >;

  /**
   * Returns the watermarks of a source.
   */
  GetWatermark: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_GetWatermarkRequest__Output,
    _conveyor_etl_checkpoint_GetWatermarkResponse
  >;

  /**
   * Lists checkpoints without their data. A limited token sees those that it may read.
   */
  ListCheckpoints: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListCheckpointsResponse
  >;

  /**
   * Lists the committed offsets of consumer groups, also of those without members.
   */
  ListGroupOffsets: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListGroupOffsetsResponse
  >;

  /**
   * Lists sources with committed offsets or owners.
   */
  ListSources: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_ListSourcesRequest__Output,
    _conveyor_etl_checkpoint_ListSourcesResponse
  >;

  /**
   * Lists the watermarks of sources.
   */
  ListWatermarks: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListWatermarksResponse
  >;

  /**
   * Advances the watermark of a partition.
   */
  ReportWatermark: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_WatermarkRequest__Output,
    _conveyor_etl_checkpoint_WatermarkResponse
  >;

  /**
   * Stores the checkpoint of a service and replaces the previous one.
   */
  SaveCheckpoint: grpc.handleUnaryCall<
    _conveyor_etl_checkpoint_SaveCheckpointRequest__Output,
    _conveyor_etl_checkpoint_SaveCheckpointResponse
  >;
}

export interface CheckpointServiceDefinition extends grpc.ServiceDefinition {
  CommitGroupOffset: MethodDefinition<
    _conveyor_etl_checkpoint_CommitGroupOffsetRequest,
    _conveyor_etl_checkpoint_CommitGroupOffsetResponse,
    _conveyor_etl_checkpoint_CommitGroupOffsetRequest__Output,
    _conveyor_etl_checkpoint_CommitGroupOffsetResponse__Output
  >;
  CommitOffset: MethodDefinition<
    _conveyor_etl_checkpoint_CommitOffsetRequest,
    _conveyor_etl_checkpoint_CommitOffsetResponse,
    _conveyor_etl_checkpoint_CommitOffsetRequest__Output,
    _conveyor_etl_checkpoint_CommitOffsetResponse__Output
  >;
  DeleteCheckpoint: MethodDefinition<
    _conveyor_etl_checkpoint_DeleteCheckpointRequest,
    _conveyor_etl_checkpoint_DeleteCheckpointResponse,
    _conveyor_etl_checkpoint_DeleteCheckpointRequest__Output,
    _conveyor_etl_checkpoint_DeleteCheckpointResponse__Output
  >;
  DeleteGroupOffsets: MethodDefinition<
    _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse,
    _conveyor_etl_checkpoint_DeleteGroupOffsetsRequest__Output,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse__Output
  >;
  DeleteOffsets: MethodDefinition<
    _conveyor_etl_checkpoint_DeleteOffsetsRequest,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse,
    _conveyor_etl_checkpoint_DeleteOffsetsRequest__Output,
    _conveyor_etl_checkpoint_DeleteOffsetsResponse__Output
  >;
  GetCheckpoint: MethodDefinition<
    _conveyor_etl_checkpoint_GetCheckpointRequest,
    _conveyor_etl_checkpoint_GetCheckpointResponse,
    _conveyor_etl_checkpoint_GetCheckpointRequest__Output,
    _conveyor_etl_checkpoint_GetCheckpointResponse__Output
  >;
  GetGroupOffsets: MethodDefinition<
    _conveyor_etl_checkpoint_GetGroupOffsetsRequest,
    _conveyor_etl_checkpoint_GetGroupOffsetsResponse,
    _conveyor_etl_checkpoint_GetGroupOffsetsRequest__Output,
    _conveyor_etl_checkpoint_GetGroupOffsetsResponse__Output
  >;
  GetPipelineCheckpoints: MethodDefinition<
    _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest,
    _conveyor_etl_checkpoint_GetPipelineCheckpointsResponse,
    _conveyor_etl_checkpoint_GetPipelineCheckpointsRequest__Output,
    _conveyor_etl_checkpoint_GetPipelineCheckpointsResponse__Output
  >;
  GetSourceOffset: MethodDefinition<
    _conveyor_etl_checkpoint_GetOffsetRequest,
    _conveyor_etl_checkpoint_GetOffsetResponse,
    _conveyor_etl_checkpoint_GetOffsetRequest__Output,
    _conveyor_etl_checkpoint_GetOffsetResponse__Output
  >;
  GetWatermark: MethodDefinition<
    _conveyor_etl_checkpoint_GetWatermarkRequest,
    _conveyor_etl_checkpoint_GetWatermarkResponse,
    _conveyor_etl_checkpoint_GetWatermarkRequest__Output,
    _conveyor_etl_checkpoint_GetWatermarkResponse__Output
  >;
  ListCheckpoints: MethodDefinition<
    _conveyor_etl_checkpoint_ListByNameRequest,
    _conveyor_etl_checkpoint_ListCheckpointsResponse,
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListCheckpointsResponse__Output
  >;
  ListGroupOffsets: MethodDefinition<
    _conveyor_etl_checkpoint_ListByNameRequest,
    _conveyor_etl_checkpoint_ListGroupOffsetsResponse,
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListGroupOffsetsResponse__Output
  >;
  ListSources: MethodDefinition<
    _conveyor_etl_checkpoint_ListSourcesRequest,
    _conveyor_etl_checkpoint_ListSourcesResponse,
    _conveyor_etl_checkpoint_ListSourcesRequest__Output,
    _conveyor_etl_checkpoint_ListSourcesResponse__Output
  >;
  ListWatermarks: MethodDefinition<
    _conveyor_etl_checkpoint_ListByNameRequest,
    _conveyor_etl_checkpoint_ListWatermarksResponse,
    _conveyor_etl_checkpoint_ListByNameRequest__Output,
    _conveyor_etl_checkpoint_ListWatermarksResponse__Output
  >;
  ReportWatermark: MethodDefinition<
    _conveyor_etl_checkpoint_WatermarkRequest,
    _conveyor_etl_checkpoint_WatermarkResponse,
    _conveyor_etl_checkpoint_WatermarkRequest__Output,
    _conveyor_etl_checkpoint_WatermarkResponse__Output
  >;
  SaveCheckpoint: MethodDefinition<
    _conveyor_etl_checkpoint_SaveCheckpointRequest,
    _conveyor_etl_checkpoint_SaveCheckpointResponse,
    _conveyor_etl_checkpoint_SaveCheckpointRequest__Output,
    _conveyor_etl_checkpoint_SaveCheckpointResponse__Output
  >;
}
