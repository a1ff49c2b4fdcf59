// Original file: sidecar.proto

import type * as grpc from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import type {
  DeregisterSidecarRequest as _conveyor_etl_sidecar_DeregisterSidecarRequest,
  DeregisterSidecarRequest__Output as _conveyor_etl_sidecar_DeregisterSidecarRequest__Output,
} from "../../conveyor_etl/sidecar/DeregisterSidecarRequest.ts";
import type {
  DeregisterSidecarResponse as _conveyor_etl_sidecar_DeregisterSidecarResponse,
  DeregisterSidecarResponse__Output as _conveyor_etl_sidecar_DeregisterSidecarResponse__Output,
} from "../../conveyor_etl/sidecar/DeregisterSidecarResponse.ts";
import type {
  ExplainStageRequest as _conveyor_etl_sidecar_ExplainStageRequest,
  ExplainStageRequest__Output as _conveyor_etl_sidecar_ExplainStageRequest__Output,
} from "../../conveyor_etl/sidecar/ExplainStageRequest.ts";
import type {
  ExplainStageResponse as _conveyor_etl_sidecar_ExplainStageResponse,
  ExplainStageResponse__Output as _conveyor_etl_sidecar_ExplainStageResponse__Output,
} from "../../conveyor_etl/sidecar/ExplainStageResponse.ts";
import type {
  HeartbeatResponse as _conveyor_etl_sidecar_HeartbeatResponse,
  HeartbeatResponse__Output as _conveyor_etl_sidecar_HeartbeatResponse__Output,
} from "../../conveyor_etl/sidecar/HeartbeatResponse.ts";
import type {
  ListSidecarsRequest as _conveyor_etl_sidecar_ListSidecarsRequest,
  ListSidecarsRequest__Output as _conveyor_etl_sidecar_ListSidecarsRequest__Output,
} from "../../conveyor_etl/sidecar/ListSidecarsRequest.ts";
import type {
  ListSidecarsResponse as _conveyor_etl_sidecar_ListSidecarsResponse,
  ListSidecarsResponse__Output as _conveyor_etl_sidecar_ListSidecarsResponse__Output,
} from "../../conveyor_etl/sidecar/ListSidecarsResponse.ts";
import type {
  PipelineAssignmentEvent as _conveyor_etl_sidecar_PipelineAssignmentEvent,
  PipelineAssignmentEvent__Output as _conveyor_etl_sidecar_PipelineAssignmentEvent__Output,
} from "../../conveyor_etl/sidecar/PipelineAssignmentEvent.ts";
import type {
  RegisterSidecarRequest as _conveyor_etl_sidecar_RegisterSidecarRequest,
  RegisterSidecarRequest__Output as _conveyor_etl_sidecar_RegisterSidecarRequest__Output,
} from "../../conveyor_etl/sidecar/RegisterSidecarRequest.ts";
import type {
  RegisterSidecarResponse as _conveyor_etl_sidecar_RegisterSidecarResponse,
  RegisterSidecarResponse__Output as _conveyor_etl_sidecar_RegisterSidecarResponse__Output,
} from "../../conveyor_etl/sidecar/RegisterSidecarResponse.ts";
import type {
  SidecarEvent as _conveyor_etl_sidecar_SidecarEvent,
  SidecarEvent__Output as _conveyor_etl_sidecar_SidecarEvent__Output,
} from "../../conveyor_etl/sidecar/SidecarEvent.ts";
import type {
  SidecarHeartbeatRequest as _conveyor_etl_sidecar_SidecarHeartbeatRequest,
  SidecarHeartbeatRequest__Output as _conveyor_etl_sidecar_SidecarHeartbeatRequest__Output,
} from "../../conveyor_etl/sidecar/SidecarHeartbeatRequest.ts";
import type {
  WatchAssignmentsRequest as _conveyor_etl_sidecar_WatchAssignmentsRequest,
  WatchAssignmentsRequest__Output as _conveyor_etl_sidecar_WatchAssignmentsRequest__Output,
} from "../../conveyor_etl/sidecar/WatchAssignmentsRequest.ts";
import type {
  WatchSidecarsRequest as _conveyor_etl_sidecar_WatchSidecarsRequest,
  WatchSidecarsRequest__Output as _conveyor_etl_sidecar_WatchSidecarsRequest__Output,
} from "../../conveyor_etl/sidecar/WatchSidecarsRequest.ts";

export interface SidecarCoordinatorClient extends grpc.Client {
  /**
   * Removes a sidecar without waiting for its lease to expire.
   */
  DeregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Removes a sidecar without waiting for its lease to expire.
   */
  deregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  deregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  deregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  deregisterSidecar(
    argument: _conveyor_etl_sidecar_DeregisterSidecarRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_DeregisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Explains the target of a stage for one sidecar, or for all sidecars of the pipeline.
   */
  ExplainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  ExplainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  ExplainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  ExplainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Explains the target of a stage for one sidecar, or for all sidecars of the pipeline.
   */
  explainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  explainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  explainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;
  explainStage(
    argument: _conveyor_etl_sidecar_ExplainStageRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ExplainStageResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Renews the lease, confirms assignments, and returns unconfirmed ones.
   */
  Heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  Heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  Heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  Heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Renews the lease, confirms assignments, and returns unconfirmed ones.
   */
  heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;
  heartbeat(
    argument: _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_HeartbeatResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists sidecars with their services and assignments.
   */
  ListSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists sidecars with their services and assignments.
   */
  listSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listSidecars(
    argument: _conveyor_etl_sidecar_ListSidecarsRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_ListSidecarsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Registers a sidecar and its local services.
   */
  RegisterSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  RegisterSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  RegisterSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  RegisterSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Registers a sidecar and its local services.
   */
  registerSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  registerSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  registerSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;
  registerSidecar(
    argument: _conveyor_etl_sidecar_RegisterSidecarRequest,
    callback: grpc.requestCallback<_conveyor_etl_sidecar_RegisterSidecarResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Streams changes of the sidecar's assignments.
   */
  WatchPipelineAssignments(
    argument: _conveyor_etl_sidecar_WatchAssignmentsRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_PipelineAssignmentEvent__Output>;
  WatchPipelineAssignments(
    argument: _conveyor_etl_sidecar_WatchAssignmentsRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_PipelineAssignmentEvent__Output>;
  /**
   * Streams changes of the sidecar's assignments.
   */
  watchPipelineAssignments(
    argument: _conveyor_etl_sidecar_WatchAssignmentsRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_PipelineAssignmentEvent__Output>;
  watchPipelineAssignments(
    argument: _conveyor_etl_sidecar_WatchAssignmentsRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_PipelineAssignmentEvent__Output>;

  /**
   * Streams all sidecars, then each one that changes.
   */
  WatchSidecars(
    argument: _conveyor_etl_sidecar_WatchSidecarsRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_SidecarEvent__Output>;
  WatchSidecars(
    argument: _conveyor_etl_sidecar_WatchSidecarsRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_SidecarEvent__Output>;
  /**
   * Streams all sidecars, then each one that changes.
   */
  watchSidecars(
    argument: _conveyor_etl_sidecar_WatchSidecarsRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_SidecarEvent__Output>;
  watchSidecars(
    argument: _conveyor_etl_sidecar_WatchSidecarsRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_sidecar_SidecarEvent__Output>;
}

export interface SidecarCoordinatorHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Removes a sidecar without waiting for its lease to expire.
   */
  DeregisterSidecar: grpc.handleUnaryCall<
    _conveyor_etl_sidecar_DeregisterSidecarRequest__Output,
    _conveyor_etl_sidecar_DeregisterSidecarResponse
  >;

  /**
   * Explains the target of a stage for one sidecar, or for all sidecars of the pipeline.
   */
  ExplainStage: grpc.handleUnaryCall<
    _conveyor_etl_sidecar_ExplainStageRequest__Output,
    _conveyor_etl_sidecar_ExplainStageResponse
  >;

  /**
   * Renews the lease, confirms assignments, and returns unconfirmed ones.
   */
  Heartbeat: grpc.handleUnaryCall<
    _conveyor_etl_sidecar_SidecarHeartbeatRequest__Output,
    _conveyor_etl_sidecar_HeartbeatResponse
  >;

  /**
   * Lists sidecars with their services and assignments.
   */
  ListSidecars: grpc.handleUnaryCall<
    _conveyor_etl_sidecar_ListSidecarsRequest__Output,
    _conveyor_etl_sidecar_ListSidecarsResponse
  >;

  /**
   * Registers a sidecar and its local services.
   */
  RegisterSidecar: grpc.handleUnaryCall<
    _conveyor_etl_sidecar_RegisterSidecarRequest__Output,
    _conveyor_etl_sidecar_RegisterSidecarResponse
  >;

  /**
   * Streams changes of the sidecar's assignments.
   */
  WatchPipelineAssignments: grpc.handleServerStreamingCall<
    _conveyor_etl_sidecar_WatchAssignmentsRequest__Output,
    _conveyor_etl_sidecar_PipelineAssignmentEvent
  >;

  /**
   * Streams all sidecars, then each one that changes.
   */
  WatchSidecars: grpc.handleServerStreamingCall<
    _conveyor_etl_sidecar_WatchSidecarsRequest__Output,
    _conveyor_etl_sidecar_SidecarEvent
  >;
}

export interface SidecarCoordinatorDefinition extends grpc.ServiceDefinition {
  DeregisterSidecar: MethodDefinition<
    _conveyor_etl_sidecar_DeregisterSidecarRequest,
    _conveyor_etl_sidecar_DeregisterSidecarResponse,
    _conveyor_etl_sidecar_DeregisterSidecarRequest__Output,
    _conveyor_etl_sidecar_DeregisterSidecarResponse__Output
  >;
  ExplainStage: MethodDefinition<
    _conveyor_etl_sidecar_ExplainStageRequest,
    _conveyor_etl_sidecar_ExplainStageResponse,
    _conveyor_etl_sidecar_ExplainStageRequest__Output,
    _conveyor_etl_sidecar_ExplainStageResponse__Output
  >;
  Heartbeat: MethodDefinition<
    _conveyor_etl_sidecar_SidecarHeartbeatRequest,
    _conveyor_etl_sidecar_HeartbeatResponse,
    _conveyor_etl_sidecar_SidecarHeartbeatRequest__Output,
    _conveyor_etl_sidecar_HeartbeatResponse__Output
  >;
  ListSidecars: MethodDefinition<
    _conveyor_etl_sidecar_ListSidecarsRequest,
    _conveyor_etl_sidecar_ListSidecarsResponse,
    _conveyor_etl_sidecar_ListSidecarsRequest__Output,
    _conveyor_etl_sidecar_ListSidecarsResponse__Output
  >;
  RegisterSidecar: MethodDefinition<
    _conveyor_etl_sidecar_RegisterSidecarRequest,
    _conveyor_etl_sidecar_RegisterSidecarResponse,
    _conveyor_etl_sidecar_RegisterSidecarRequest__Output,
    _conveyor_etl_sidecar_RegisterSidecarResponse__Output
  >;
  WatchPipelineAssignments: MethodDefinition<
    _conveyor_etl_sidecar_WatchAssignmentsRequest,
    _conveyor_etl_sidecar_PipelineAssignmentEvent,
    _conveyor_etl_sidecar_WatchAssignmentsRequest__Output,
    _conveyor_etl_sidecar_PipelineAssignmentEvent__Output
  >;
  WatchSidecars: MethodDefinition<
    _conveyor_etl_sidecar_WatchSidecarsRequest,
    _conveyor_etl_sidecar_SidecarEvent,
    _conveyor_etl_sidecar_WatchSidecarsRequest__Output,
    _conveyor_etl_sidecar_SidecarEvent__Output
  >;
}
