// Original file: router.proto

import type * as grpc from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import type {
  AddNodeRequest as _conveyor_etl_router_AddNodeRequest,
  AddNodeRequest__Output as _conveyor_etl_router_AddNodeRequest__Output,
} from "../../conveyor_etl/router/AddNodeRequest.ts";
import type {
  AddNodeResponse as _conveyor_etl_router_AddNodeResponse,
  AddNodeResponse__Output as _conveyor_etl_router_AddNodeResponse__Output,
} from "../../conveyor_etl/router/AddNodeResponse.ts";
import type {
  CreatePipelineRequest as _conveyor_etl_router_CreatePipelineRequest,
  CreatePipelineRequest__Output as _conveyor_etl_router_CreatePipelineRequest__Output,
} from "../../conveyor_etl/router/CreatePipelineRequest.ts";
import type {
  CreatePipelineResponse as _conveyor_etl_router_CreatePipelineResponse,
  CreatePipelineResponse__Output as _conveyor_etl_router_CreatePipelineResponse__Output,
} from "../../conveyor_etl/router/CreatePipelineResponse.ts";
import type {
  CutoverEvent as _conveyor_etl_router_CutoverEvent,
  CutoverEvent__Output as _conveyor_etl_router_CutoverEvent__Output,
} from "../../conveyor_etl/router/CutoverEvent.ts";
import type {
  CutoverRequest as _conveyor_etl_router_CutoverRequest,
  CutoverRequest__Output as _conveyor_etl_router_CutoverRequest__Output,
} from "../../conveyor_etl/router/CutoverRequest.ts";
import type {
  DeletePipelineRequest as _conveyor_etl_router_DeletePipelineRequest,
  DeletePipelineRequest__Output as _conveyor_etl_router_DeletePipelineRequest__Output,
} from "../../conveyor_etl/router/DeletePipelineRequest.ts";
import type {
  DeletePipelineResponse as _conveyor_etl_router_DeletePipelineResponse,
  DeletePipelineResponse__Output as _conveyor_etl_router_DeletePipelineResponse__Output,
} from "../../conveyor_etl/router/DeletePipelineResponse.ts";
import type {
  DisablePipelineRequest as _conveyor_etl_router_DisablePipelineRequest,
  DisablePipelineRequest__Output as _conveyor_etl_router_DisablePipelineRequest__Output,
} from "../../conveyor_etl/router/DisablePipelineRequest.ts";
import type {
  DisablePipelineResponse as _conveyor_etl_router_DisablePipelineResponse,
  DisablePipelineResponse__Output as _conveyor_etl_router_DisablePipelineResponse__Output,
} from "../../conveyor_etl/router/DisablePipelineResponse.ts";
import type {
  DiscardDeadRecordsRequest as _conveyor_etl_router_DiscardDeadRecordsRequest,
  DiscardDeadRecordsRequest__Output as _conveyor_etl_router_DiscardDeadRecordsRequest__Output,
} from "../../conveyor_etl/router/DiscardDeadRecordsRequest.ts";
import type {
  DiscardDeadRecordsResponse as _conveyor_etl_router_DiscardDeadRecordsResponse,
  DiscardDeadRecordsResponse__Output as _conveyor_etl_router_DiscardDeadRecordsResponse__Output,
} from "../../conveyor_etl/router/DiscardDeadRecordsResponse.ts";
import type {
  DismissNoticesRequest as _conveyor_etl_router_DismissNoticesRequest,
  DismissNoticesRequest__Output as _conveyor_etl_router_DismissNoticesRequest__Output,
} from "../../conveyor_etl/router/DismissNoticesRequest.ts";
import type {
  DismissNoticesResponse as _conveyor_etl_router_DismissNoticesResponse,
  DismissNoticesResponse__Output as _conveyor_etl_router_DismissNoticesResponse__Output,
} from "../../conveyor_etl/router/DismissNoticesResponse.ts";
import type {
  EnablePipelineRequest as _conveyor_etl_router_EnablePipelineRequest,
  EnablePipelineRequest__Output as _conveyor_etl_router_EnablePipelineRequest__Output,
} from "../../conveyor_etl/router/EnablePipelineRequest.ts";
import type {
  EnablePipelineResponse as _conveyor_etl_router_EnablePipelineResponse,
  EnablePipelineResponse__Output as _conveyor_etl_router_EnablePipelineResponse__Output,
} from "../../conveyor_etl/router/EnablePipelineResponse.ts";
import type {
  GetClusterStatusRequest as _conveyor_etl_router_GetClusterStatusRequest,
  GetClusterStatusRequest__Output as _conveyor_etl_router_GetClusterStatusRequest__Output,
} from "../../conveyor_etl/router/GetClusterStatusRequest.ts";
import type {
  GetClusterStatusResponse as _conveyor_etl_router_GetClusterStatusResponse,
  GetClusterStatusResponse__Output as _conveyor_etl_router_GetClusterStatusResponse__Output,
} from "../../conveyor_etl/router/GetClusterStatusResponse.ts";
import type {
  GetMetricsRequest as _conveyor_etl_router_GetMetricsRequest,
  GetMetricsRequest__Output as _conveyor_etl_router_GetMetricsRequest__Output,
} from "../../conveyor_etl/router/GetMetricsRequest.ts";
import type {
  GetMetricsResponse as _conveyor_etl_router_GetMetricsResponse,
  GetMetricsResponse__Output as _conveyor_etl_router_GetMetricsResponse__Output,
} from "../../conveyor_etl/router/GetMetricsResponse.ts";
import type {
  GetPipelineHistoryRequest as _conveyor_etl_router_GetPipelineHistoryRequest,
  GetPipelineHistoryRequest__Output as _conveyor_etl_router_GetPipelineHistoryRequest__Output,
} from "../../conveyor_etl/router/GetPipelineHistoryRequest.ts";
import type {
  GetPipelineHistoryResponse as _conveyor_etl_router_GetPipelineHistoryResponse,
  GetPipelineHistoryResponse__Output as _conveyor_etl_router_GetPipelineHistoryResponse__Output,
} from "../../conveyor_etl/router/GetPipelineHistoryResponse.ts";
import type {
  GetPipelineRequest as _conveyor_etl_router_GetPipelineRequest,
  GetPipelineRequest__Output as _conveyor_etl_router_GetPipelineRequest__Output,
} from "../../conveyor_etl/router/GetPipelineRequest.ts";
import type {
  GetPipelineResponse as _conveyor_etl_router_GetPipelineResponse,
  GetPipelineResponse__Output as _conveyor_etl_router_GetPipelineResponse__Output,
} from "../../conveyor_etl/router/GetPipelineResponse.ts";
import type {
  ListDeadLetterReasonsRequest as _conveyor_etl_router_ListDeadLetterReasonsRequest,
  ListDeadLetterReasonsRequest__Output as _conveyor_etl_router_ListDeadLetterReasonsRequest__Output,
} from "../../conveyor_etl/router/ListDeadLetterReasonsRequest.ts";
import type {
  ListDeadLetterReasonsResponse as _conveyor_etl_router_ListDeadLetterReasonsResponse,
  ListDeadLetterReasonsResponse__Output
    as _conveyor_etl_router_ListDeadLetterReasonsResponse__Output,
} from "../../conveyor_etl/router/ListDeadLetterReasonsResponse.ts";
import type {
  ListDeadRecordsRequest as _conveyor_etl_router_ListDeadRecordsRequest,
  ListDeadRecordsRequest__Output as _conveyor_etl_router_ListDeadRecordsRequest__Output,
} from "../../conveyor_etl/router/ListDeadRecordsRequest.ts";
import type {
  ListDeadRecordsResponse as _conveyor_etl_router_ListDeadRecordsResponse,
  ListDeadRecordsResponse__Output as _conveyor_etl_router_ListDeadRecordsResponse__Output,
} from "../../conveyor_etl/router/ListDeadRecordsResponse.ts";
import type {
  ListPipelineSummariesRequest as _conveyor_etl_router_ListPipelineSummariesRequest,
  ListPipelineSummariesRequest__Output as _conveyor_etl_router_ListPipelineSummariesRequest__Output,
} from "../../conveyor_etl/router/ListPipelineSummariesRequest.ts";
import type {
  ListPipelineSummariesResponse as _conveyor_etl_router_ListPipelineSummariesResponse,
  ListPipelineSummariesResponse__Output
    as _conveyor_etl_router_ListPipelineSummariesResponse__Output,
} from "../../conveyor_etl/router/ListPipelineSummariesResponse.ts";
import type {
  ListPipelinesRequest as _conveyor_etl_router_ListPipelinesRequest,
  ListPipelinesRequest__Output as _conveyor_etl_router_ListPipelinesRequest__Output,
} from "../../conveyor_etl/router/ListPipelinesRequest.ts";
import type {
  ListPipelinesResponse as _conveyor_etl_router_ListPipelinesResponse,
  ListPipelinesResponse__Output as _conveyor_etl_router_ListPipelinesResponse__Output,
} from "../../conveyor_etl/router/ListPipelinesResponse.ts";
import type {
  ListProblemsRequest as _conveyor_etl_router_ListProblemsRequest,
  ListProblemsRequest__Output as _conveyor_etl_router_ListProblemsRequest__Output,
} from "../../conveyor_etl/router/ListProblemsRequest.ts";
import type {
  ListProblemsResponse as _conveyor_etl_router_ListProblemsResponse,
  ListProblemsResponse__Output as _conveyor_etl_router_ListProblemsResponse__Output,
} from "../../conveyor_etl/router/ListProblemsResponse.ts";
import type {
  ListWaitingRecordsRequest as _conveyor_etl_router_ListWaitingRecordsRequest,
  ListWaitingRecordsRequest__Output as _conveyor_etl_router_ListWaitingRecordsRequest__Output,
} from "../../conveyor_etl/router/ListWaitingRecordsRequest.ts";
import type {
  ListWaitingRecordsResponse as _conveyor_etl_router_ListWaitingRecordsResponse,
  ListWaitingRecordsResponse__Output as _conveyor_etl_router_ListWaitingRecordsResponse__Output,
} from "../../conveyor_etl/router/ListWaitingRecordsResponse.ts";
import type {
  PausePipelineRequest as _conveyor_etl_router_PausePipelineRequest,
  PausePipelineRequest__Output as _conveyor_etl_router_PausePipelineRequest__Output,
} from "../../conveyor_etl/router/PausePipelineRequest.ts";
import type {
  PausePipelineResponse as _conveyor_etl_router_PausePipelineResponse,
  PausePipelineResponse__Output as _conveyor_etl_router_PausePipelineResponse__Output,
} from "../../conveyor_etl/router/PausePipelineResponse.ts";
import type {
  RemoveNodeRequest as _conveyor_etl_router_RemoveNodeRequest,
  RemoveNodeRequest__Output as _conveyor_etl_router_RemoveNodeRequest__Output,
} from "../../conveyor_etl/router/RemoveNodeRequest.ts";
import type {
  RemoveNodeResponse as _conveyor_etl_router_RemoveNodeResponse,
  RemoveNodeResponse__Output as _conveyor_etl_router_RemoveNodeResponse__Output,
} from "../../conveyor_etl/router/RemoveNodeResponse.ts";
import type {
  ReplayDeadRecordsRequest as _conveyor_etl_router_ReplayDeadRecordsRequest,
  ReplayDeadRecordsRequest__Output as _conveyor_etl_router_ReplayDeadRecordsRequest__Output,
} from "../../conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import type {
  ReplayDeadRecordsResponse as _conveyor_etl_router_ReplayDeadRecordsResponse,
  ReplayDeadRecordsResponse__Output as _conveyor_etl_router_ReplayDeadRecordsResponse__Output,
} from "../../conveyor_etl/router/ReplayDeadRecordsResponse.ts";
import type {
  RereadTableRequest as _conveyor_etl_router_RereadTableRequest,
  RereadTableRequest__Output as _conveyor_etl_router_RereadTableRequest__Output,
} from "../../conveyor_etl/router/RereadTableRequest.ts";
import type {
  RereadTableResponse as _conveyor_etl_router_RereadTableResponse,
  RereadTableResponse__Output as _conveyor_etl_router_RereadTableResponse__Output,
} from "../../conveyor_etl/router/RereadTableResponse.ts";
import type {
  ResumePipelineRequest as _conveyor_etl_router_ResumePipelineRequest,
  ResumePipelineRequest__Output as _conveyor_etl_router_ResumePipelineRequest__Output,
} from "../../conveyor_etl/router/ResumePipelineRequest.ts";
import type {
  ResumePipelineResponse as _conveyor_etl_router_ResumePipelineResponse,
  ResumePipelineResponse__Output as _conveyor_etl_router_ResumePipelineResponse__Output,
} from "../../conveyor_etl/router/ResumePipelineResponse.ts";
import type {
  SearchDeadRecordsRequest as _conveyor_etl_router_SearchDeadRecordsRequest,
  SearchDeadRecordsRequest__Output as _conveyor_etl_router_SearchDeadRecordsRequest__Output,
} from "../../conveyor_etl/router/SearchDeadRecordsRequest.ts";
import type {
  SearchDeadRecordsResponse as _conveyor_etl_router_SearchDeadRecordsResponse,
  SearchDeadRecordsResponse__Output as _conveyor_etl_router_SearchDeadRecordsResponse__Output,
} from "../../conveyor_etl/router/SearchDeadRecordsResponse.ts";
import type {
  TapEvent as _conveyor_etl_router_TapEvent,
  TapEvent__Output as _conveyor_etl_router_TapEvent__Output,
} from "../../conveyor_etl/router/TapEvent.ts";
import type {
  TapPipelineRequest as _conveyor_etl_router_TapPipelineRequest,
  TapPipelineRequest__Output as _conveyor_etl_router_TapPipelineRequest__Output,
} from "../../conveyor_etl/router/TapPipelineRequest.ts";
import type {
  TransferLeadershipRequest as _conveyor_etl_router_TransferLeadershipRequest,
  TransferLeadershipRequest__Output as _conveyor_etl_router_TransferLeadershipRequest__Output,
} from "../../conveyor_etl/router/TransferLeadershipRequest.ts";
import type {
  TransferLeadershipResponse as _conveyor_etl_router_TransferLeadershipResponse,
  TransferLeadershipResponse__Output as _conveyor_etl_router_TransferLeadershipResponse__Output,
} from "../../conveyor_etl/router/TransferLeadershipResponse.ts";
import type {
  UpdatePipelineRequest as _conveyor_etl_router_UpdatePipelineRequest,
  UpdatePipelineRequest__Output as _conveyor_etl_router_UpdatePipelineRequest__Output,
} from "../../conveyor_etl/router/UpdatePipelineRequest.ts";
import type {
  UpdatePipelineResponse as _conveyor_etl_router_UpdatePipelineResponse,
  UpdatePipelineResponse__Output as _conveyor_etl_router_UpdatePipelineResponse__Output,
} from "../../conveyor_etl/router/UpdatePipelineResponse.ts";
import type {
  VerifyPipelineRequest as _conveyor_etl_router_VerifyPipelineRequest,
  VerifyPipelineRequest__Output as _conveyor_etl_router_VerifyPipelineRequest__Output,
} from "../../conveyor_etl/router/VerifyPipelineRequest.ts";
import type {
  VerifyPipelineResponse as _conveyor_etl_router_VerifyPipelineResponse,
  VerifyPipelineResponse__Output as _conveyor_etl_router_VerifyPipelineResponse__Output,
} from "../../conveyor_etl/router/VerifyPipelineResponse.ts";

export interface RouterAdminClient extends grpc.Client {
  /**
   * Adds a node to the cluster. It becomes a voter once it has started and caught up.
   */
  AddNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  AddNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  AddNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  AddNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Adds a node to the cluster. It becomes a voter once it has started and caught up.
   */
  addNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  addNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  addNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  addNode(
    argument: _conveyor_etl_router_AddNodeRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_AddNodeResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Validates and stores a pipeline.
   */
  CreatePipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  CreatePipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  CreatePipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  CreatePipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Validates and stores a pipeline.
   */
  createPipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  createPipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  createPipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  createPipeline(
    argument: _conveyor_etl_router_CreatePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_CreatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  DeletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  deletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  deletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  deletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  deletePipeline(
    argument: _conveyor_etl_router_DeletePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DeletePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Clears config.enabled. Accepted records are still processed.
   */
  DisablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DisablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DisablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  DisablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Clears config.enabled. Accepted records are still processed.
   */
  disablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  disablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  disablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  disablePipeline(
    argument: _conveyor_etl_router_DisablePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DisablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Deletes dead letters.
   */
  DiscardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Deletes dead letters.
   */
  discardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardDeadRecords(
    argument: _conveyor_etl_router_DiscardDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DiscardDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * As SearchDeadRecords, but deletes the matches.
   */
  DiscardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  DiscardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * As SearchDeadRecords, but deletes the matches.
   */
  discardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  discardMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Accepts the losses of a pipeline: those of its steps, its vanished input, and the lost partitions
   * of its built-in sources. No offset changes.
   */
  DismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  DismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  DismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  DismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Accepts the losses of a pipeline: those of its steps, its vanished input, and the lost partitions
   * of its built-in sources. No offset changes.
   */
  dismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  dismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  dismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;
  dismissNotices(
    argument: _conveyor_etl_router_DismissNoticesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_DismissNoticesResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Sets config.enabled.
   */
  EnablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  EnablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  EnablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  EnablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Sets config.enabled.
   */
  enablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  enablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  enablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  enablePipeline(
    argument: _conveyor_etl_router_EnablePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_EnablePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Verifies a mirror whose source is no longer written to, applies the rest of the plan, and disables
   * the pipeline. It can be repeated.
   */
  FinishCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  FinishCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  /**
   * Verifies a mirror whose source is no longer written to, applies the rest of the plan, and disables
   * the pipeline. It can be repeated.
   */
  finishCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  finishCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;

  /**
   * Returns the status of the cluster from the view of the called node.
   */
  GetClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns the status of the cluster from the view of the called node.
   */
  getClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  getClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  getClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;
  getClusterStatus(
    argument: _conveyor_etl_router_GetClusterStatusRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetClusterStatusResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns current metric values.
   */
  GetMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns current metric values.
   */
  getMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;
  getMetrics(
    argument: _conveyor_etl_router_GetMetricsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetMetricsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns definition and status of a pipeline.
   */
  GetPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns definition and status of a pipeline.
   */
  getPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipeline(
    argument: _conveyor_etl_router_GetPipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns counts per minute and events of a pipeline for up to 24 hours, summed over all nodes.
   */
  GetPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns counts per minute and events of a pipeline for up to 24 hours, summed over all nodes.
   */
  getPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;
  getPipelineHistory(
    argument: _conveyor_etl_router_GetPipelineHistoryRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_GetPipelineHistoryResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Counts dead letters of all nodes by stage and reason.
   */
  ListDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Counts dead letters of all nodes by stage and reason.
   */
  listDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadLetterReasons(
    argument: _conveyor_etl_router_ListDeadLetterReasonsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadLetterReasonsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists dead letters of all nodes: records that failed all retries.
   */
  ListDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists dead letters of all nodes: records that failed all retries.
   */
  listDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listDeadRecords(
    argument: _conveyor_etl_router_ListDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists the state of all pipelines without their stages, also for thousands of pipelines.
   */
  ListPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists the state of all pipelines without their stages, also for thousands of pipelines.
   */
  listPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelineSummaries(
    argument: _conveyor_etl_router_ListPipelineSummariesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelineSummariesResponse__Output>,
  ): grpc.ClientUnaryCall;

  ListPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;
  listPipelines(
    argument: _conveyor_etl_router_ListPipelinesRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListPipelinesResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists the problems of all nodes and pipelines. It also answers without a leader.
   */
  ListProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists the problems of all nodes and pipelines. It also answers without a leader.
   */
  listProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listProblems(
    argument: _conveyor_etl_router_ListProblemsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListProblemsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns the records that have waited longest in a pipeline, on all nodes. They keep waiting.
   */
  ListWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Returns the records that have waited longest in a pipeline, on all nodes. They keep waiting.
   */
  listWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listWaitingRecords(
    argument: _conveyor_etl_router_ListWaitingRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ListWaitingRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Stops delivery to a stage, or to all stages, until it is resumed. Records are still accepted
   * until the queue is full.
   */
  PausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  PausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  PausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  PausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Stops delivery to a stage, or to all stages, until it is resumed. Records are still accepted
   * until the queue is full.
   */
  pausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  pausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  pausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  pausePipeline(
    argument: _conveyor_etl_router_PausePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_PausePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns what the target of a mirror lacks of the schema of its source. It changes nothing.
   */
  PlanCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  PlanCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  /**
   * Returns what the target of a mirror lacks of the schema of its source. It changes nothing.
   */
  planCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  planCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;

  /**
   * Adds those parts of the plan that are safe while changes flow. It can be repeated.
   */
  PrepareCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  PrepareCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  /**
   * Adds those parts of the plan that are safe while changes flow. It can be repeated.
   */
  prepareCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;
  prepareCutover(
    argument: _conveyor_etl_router_CutoverRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_CutoverEvent__Output>;

  /**
   * Removes a node after it has handed its records over. Its id is never used again.
   */
  RemoveNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  RemoveNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  RemoveNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  RemoveNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Removes a node after it has handed its records over. Its id is never used again.
   */
  removeNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  removeNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  removeNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;
  removeNode(
    argument: _conveyor_etl_router_RemoveNodeRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_RemoveNodeResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Delivers dead letters again.
   */
  ReplayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Delivers dead letters again.
   */
  replayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayDeadRecords(
    argument: _conveyor_etl_router_ReplayDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ReplayDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * As SearchDeadRecords, but delivers the matches again.
   */
  ReplayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ReplayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * As SearchDeadRecords, but delivers the matches again.
   */
  replayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  replayMatchingDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Has a source of changes read one table again, and delete the rows of its sinks that are gone.
   * Returns when the request is durable.
   */
  RereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  RereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  RereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  RereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Has a source of changes read one table again, and delete the rows of its sinks that are gone.
   * Returns when the request is durable.
   */
  rereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  rereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  rereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;
  rereadTable(
    argument: _conveyor_etl_router_RereadTableRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_RereadTableResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Ends the pause of a stage, or all pauses of a pipeline.
   */
  ResumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Ends the pause of a stage, or all pauses of a pipeline.
   */
  resumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumePipeline(
    argument: _conveyor_etl_router_ResumePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_ResumePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists the dead letters for which an expression is true. Each call searches a part of them.
   */
  SearchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  SearchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  SearchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  SearchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists the dead letters for which an expression is true. Each call searches a part of them.
   */
  searchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  searchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  searchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;
  searchDeadRecords(
    argument: _conveyor_etl_router_SearchDeadRecordsRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_SearchDeadRecordsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Returns a sample of the records that pass through the stages of a pipeline, on all nodes. The
   * stream ends after a while; call again to go on.
   */
  TapPipeline(
    argument: _conveyor_etl_router_TapPipelineRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_TapEvent__Output>;
  TapPipeline(
    argument: _conveyor_etl_router_TapPipelineRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_TapEvent__Output>;
  /**
   * Returns a sample of the records that pass through the stages of a pipeline, on all nodes. The
   * stream ends after a while; call again to go on.
   */
  tapPipeline(
    argument: _conveyor_etl_router_TapPipelineRequest,
    metadata: grpc.Metadata,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_TapEvent__Output>;
  tapPipeline(
    argument: _conveyor_etl_router_TapPipelineRequest,
    options?: grpc.CallOptions,
  ): grpc.ClientReadableStream<_conveyor_etl_router_TapEvent__Output>;

  TransferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  TransferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  TransferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  TransferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  transferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  transferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  transferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;
  transferLeadership(
    argument: _conveyor_etl_router_TransferLeadershipRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_TransferLeadershipResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Replaces a pipeline and increments its version.
   */
  UpdatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  UpdatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  UpdatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  UpdatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Replaces a pipeline and increments its version.
   */
  updatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  updatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  updatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  updatePipeline(
    argument: _conveyor_etl_router_UpdatePipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_UpdatePipelineResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Compares the tables of a source of changes with those of its sinks. It takes as long as reading them.
   */
  VerifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  VerifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  VerifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  VerifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Compares the tables of a source of changes with those of its sinks. It takes as long as reading them.
   */
  verifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  verifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  verifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
  verifyPipeline(
    argument: _conveyor_etl_router_VerifyPipelineRequest,
    callback: grpc.requestCallback<_conveyor_etl_router_VerifyPipelineResponse__Output>,
  ): grpc.ClientUnaryCall;
}

export interface RouterAdminHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Adds a node to the cluster. It becomes a voter once it has started and caught up.
   */
  AddNode: grpc.handleUnaryCall<
    _conveyor_etl_router_AddNodeRequest__Output,
    _conveyor_etl_router_AddNodeResponse
  >;

  /**
   * Validates and stores a pipeline.
   */
  CreatePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_CreatePipelineRequest__Output,
    _conveyor_etl_router_CreatePipelineResponse
  >;

  DeletePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_DeletePipelineRequest__Output,
    _conveyor_etl_router_DeletePipelineResponse
  >;

  /**
   * Clears config.enabled. Accepted records are still processed.
   */
  DisablePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_DisablePipelineRequest__Output,
    _conveyor_etl_router_DisablePipelineResponse
  >;

  /**
   * Deletes dead letters.
   */
  DiscardDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_DiscardDeadRecordsRequest__Output,
    _conveyor_etl_router_DiscardDeadRecordsResponse
  >;

  /**
   * As SearchDeadRecords, but deletes the matches.
   */
  DiscardMatchingDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse
  >;

  /**
   * Accepts the losses of a pipeline: those of its steps, its vanished input, and the lost partitions
   * of its built-in sources. No offset changes.
   */
  DismissNotices: grpc.handleUnaryCall<
    _conveyor_etl_router_DismissNoticesRequest__Output,
    _conveyor_etl_router_DismissNoticesResponse
  >;

  /**
   * Sets config.enabled.
   */
  EnablePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_EnablePipelineRequest__Output,
    _conveyor_etl_router_EnablePipelineResponse
  >;

  /**
   * Verifies a mirror whose source is no longer written to, applies the rest of the plan, and disables
   * the pipeline. It can be repeated.
   */
  FinishCutover: grpc.handleServerStreamingCall<
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent
  >;

  /**
   * Returns the status of the cluster from the view of the called node.
   */
  GetClusterStatus: grpc.handleUnaryCall<
    _conveyor_etl_router_GetClusterStatusRequest__Output,
    _conveyor_etl_router_GetClusterStatusResponse
  >;

  /**
   * Returns current metric values.
   */
  GetMetrics: grpc.handleUnaryCall<
    _conveyor_etl_router_GetMetricsRequest__Output,
    _conveyor_etl_router_GetMetricsResponse
  >;

  /**
   * Returns definition and status of a pipeline.
   */
  GetPipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_GetPipelineRequest__Output,
    _conveyor_etl_router_GetPipelineResponse
  >;

  /**
   * Returns counts per minute and events of a pipeline for up to 24 hours, summed over all nodes.
   */
  GetPipelineHistory: grpc.handleUnaryCall<
    _conveyor_etl_router_GetPipelineHistoryRequest__Output,
    _conveyor_etl_router_GetPipelineHistoryResponse
  >;

  /**
   * Counts dead letters of all nodes by stage and reason.
   */
  ListDeadLetterReasons: grpc.handleUnaryCall<
    _conveyor_etl_router_ListDeadLetterReasonsRequest__Output,
    _conveyor_etl_router_ListDeadLetterReasonsResponse
  >;

  /**
   * Lists dead letters of all nodes: records that failed all retries.
   */
  ListDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_ListDeadRecordsRequest__Output,
    _conveyor_etl_router_ListDeadRecordsResponse
  >;

  /**
   * Lists the state of all pipelines without their stages, also for thousands of pipelines.
   */
  ListPipelineSummaries: grpc.handleUnaryCall<
    _conveyor_etl_router_ListPipelineSummariesRequest__Output,
    _conveyor_etl_router_ListPipelineSummariesResponse
  >;

  ListPipelines: grpc.handleUnaryCall<
    _conveyor_etl_router_ListPipelinesRequest__Output,
    _conveyor_etl_router_ListPipelinesResponse
  >;

  /**
   * Lists the problems of all nodes and pipelines. It also answers without a leader.
   */
  ListProblems: grpc.handleUnaryCall<
    _conveyor_etl_router_ListProblemsRequest__Output,
    _conveyor_etl_router_ListProblemsResponse
  >;

  /**
   * Returns the records that have waited longest in a pipeline, on all nodes. They keep waiting.
   */
  ListWaitingRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_ListWaitingRecordsRequest__Output,
    _conveyor_etl_router_ListWaitingRecordsResponse
  >;

  /**
   * Stops delivery to a stage, or to all stages, until it is resumed. Records are still accepted
   * until the queue is full.
   */
  PausePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_PausePipelineRequest__Output,
    _conveyor_etl_router_PausePipelineResponse
  >;

  /**
   * Returns what the target of a mirror lacks of the schema of its source. It changes nothing.
   */
  PlanCutover: grpc.handleServerStreamingCall<
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent
  >;

  /**
   * Adds those parts of the plan that are safe while changes flow. It can be repeated.
   */
  PrepareCutover: grpc.handleServerStreamingCall<
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent
  >;

  /**
   * Removes a node after it has handed its records over. Its id is never used again.
   */
  RemoveNode: grpc.handleUnaryCall<
    _conveyor_etl_router_RemoveNodeRequest__Output,
    _conveyor_etl_router_RemoveNodeResponse
  >;

  /**
   * Delivers dead letters again.
   */
  ReplayDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_ReplayDeadRecordsRequest__Output,
    _conveyor_etl_router_ReplayDeadRecordsResponse
  >;

  /**
   * As SearchDeadRecords, but delivers the matches again.
   */
  ReplayMatchingDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse
  >;

  /**
   * Has a source of changes read one table again, and delete the rows of its sinks that are gone.
   * Returns when the request is durable.
   */
  RereadTable: grpc.handleUnaryCall<
    _conveyor_etl_router_RereadTableRequest__Output,
    _conveyor_etl_router_RereadTableResponse
  >;

  /**
   * Ends the pause of a stage, or all pauses of a pipeline.
   */
  ResumePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_ResumePipelineRequest__Output,
    _conveyor_etl_router_ResumePipelineResponse
  >;

  /**
   * Lists the dead letters for which an expression is true. Each call searches a part of them.
   */
  SearchDeadRecords: grpc.handleUnaryCall<
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse
  >;

  /**
   * Returns a sample of the records that pass through the stages of a pipeline, on all nodes. The
   * stream ends after a while; call again to go on.
   */
  TapPipeline: grpc.handleServerStreamingCall<
    _conveyor_etl_router_TapPipelineRequest__Output,
    _conveyor_etl_router_TapEvent
  >;

  TransferLeadership: grpc.handleUnaryCall<
    _conveyor_etl_router_TransferLeadershipRequest__Output,
    _conveyor_etl_router_TransferLeadershipResponse
  >;

  /**
   * Replaces a pipeline and increments its version.
   */
  UpdatePipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_UpdatePipelineRequest__Output,
    _conveyor_etl_router_UpdatePipelineResponse
  >;

  /**
   * Compares the tables of a source of changes with those of its sinks. It takes as long as reading them.
   */
  VerifyPipeline: grpc.handleUnaryCall<
    _conveyor_etl_router_VerifyPipelineRequest__Output,
    _conveyor_etl_router_VerifyPipelineResponse
  >;
}

export interface RouterAdminDefinition extends grpc.ServiceDefinition {
  AddNode: MethodDefinition<
    _conveyor_etl_router_AddNodeRequest,
    _conveyor_etl_router_AddNodeResponse,
    _conveyor_etl_router_AddNodeRequest__Output,
    _conveyor_etl_router_AddNodeResponse__Output
  >;
  CreatePipeline: MethodDefinition<
    _conveyor_etl_router_CreatePipelineRequest,
    _conveyor_etl_router_CreatePipelineResponse,
    _conveyor_etl_router_CreatePipelineRequest__Output,
    _conveyor_etl_router_CreatePipelineResponse__Output
  >;
  DeletePipeline: MethodDefinition<
    _conveyor_etl_router_DeletePipelineRequest,
    _conveyor_etl_router_DeletePipelineResponse,
    _conveyor_etl_router_DeletePipelineRequest__Output,
    _conveyor_etl_router_DeletePipelineResponse__Output
  >;
  DisablePipeline: MethodDefinition<
    _conveyor_etl_router_DisablePipelineRequest,
    _conveyor_etl_router_DisablePipelineResponse,
    _conveyor_etl_router_DisablePipelineRequest__Output,
    _conveyor_etl_router_DisablePipelineResponse__Output
  >;
  DiscardDeadRecords: MethodDefinition<
    _conveyor_etl_router_DiscardDeadRecordsRequest,
    _conveyor_etl_router_DiscardDeadRecordsResponse,
    _conveyor_etl_router_DiscardDeadRecordsRequest__Output,
    _conveyor_etl_router_DiscardDeadRecordsResponse__Output
  >;
  DiscardMatchingDeadRecords: MethodDefinition<
    _conveyor_etl_router_SearchDeadRecordsRequest,
    _conveyor_etl_router_SearchDeadRecordsResponse,
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse__Output
  >;
  DismissNotices: MethodDefinition<
    _conveyor_etl_router_DismissNoticesRequest,
    _conveyor_etl_router_DismissNoticesResponse,
    _conveyor_etl_router_DismissNoticesRequest__Output,
    _conveyor_etl_router_DismissNoticesResponse__Output
  >;
  EnablePipeline: MethodDefinition<
    _conveyor_etl_router_EnablePipelineRequest,
    _conveyor_etl_router_EnablePipelineResponse,
    _conveyor_etl_router_EnablePipelineRequest__Output,
    _conveyor_etl_router_EnablePipelineResponse__Output
  >;
  FinishCutover: MethodDefinition<
    _conveyor_etl_router_CutoverRequest,
    _conveyor_etl_router_CutoverEvent,
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent__Output
  >;
  GetClusterStatus: MethodDefinition<
    _conveyor_etl_router_GetClusterStatusRequest,
    _conveyor_etl_router_GetClusterStatusResponse,
    _conveyor_etl_router_GetClusterStatusRequest__Output,
    _conveyor_etl_router_GetClusterStatusResponse__Output
  >;
  GetMetrics: MethodDefinition<
    _conveyor_etl_router_GetMetricsRequest,
    _conveyor_etl_router_GetMetricsResponse,
    _conveyor_etl_router_GetMetricsRequest__Output,
    _conveyor_etl_router_GetMetricsResponse__Output
  >;
  GetPipeline: MethodDefinition<
    _conveyor_etl_router_GetPipelineRequest,
    _conveyor_etl_router_GetPipelineResponse,
    _conveyor_etl_router_GetPipelineRequest__Output,
    _conveyor_etl_router_GetPipelineResponse__Output
  >;
  GetPipelineHistory: MethodDefinition<
    _conveyor_etl_router_GetPipelineHistoryRequest,
    _conveyor_etl_router_GetPipelineHistoryResponse,
    _conveyor_etl_router_GetPipelineHistoryRequest__Output,
    _conveyor_etl_router_GetPipelineHistoryResponse__Output
  >;
  ListDeadLetterReasons: MethodDefinition<
    _conveyor_etl_router_ListDeadLetterReasonsRequest,
    _conveyor_etl_router_ListDeadLetterReasonsResponse,
    _conveyor_etl_router_ListDeadLetterReasonsRequest__Output,
    _conveyor_etl_router_ListDeadLetterReasonsResponse__Output
  >;
  ListDeadRecords: MethodDefinition<
    _conveyor_etl_router_ListDeadRecordsRequest,
    _conveyor_etl_router_ListDeadRecordsResponse,
    _conveyor_etl_router_ListDeadRecordsRequest__Output,
    _conveyor_etl_router_ListDeadRecordsResponse__Output
  >;
  ListPipelineSummaries: MethodDefinition<
    _conveyor_etl_router_ListPipelineSummariesRequest,
    _conveyor_etl_router_ListPipelineSummariesResponse,
    _conveyor_etl_router_ListPipelineSummariesRequest__Output,
    _conveyor_etl_router_ListPipelineSummariesResponse__Output
  >;
  ListPipelines: MethodDefinition<
    _conveyor_etl_router_ListPipelinesRequest,
    _conveyor_etl_router_ListPipelinesResponse,
    _conveyor_etl_router_ListPipelinesRequest__Output,
    _conveyor_etl_router_ListPipelinesResponse__Output
  >;
  ListProblems: MethodDefinition<
    _conveyor_etl_router_ListProblemsRequest,
    _conveyor_etl_router_ListProblemsResponse,
    _conveyor_etl_router_ListProblemsRequest__Output,
    _conveyor_etl_router_ListProblemsResponse__Output
  >;
  ListWaitingRecords: MethodDefinition<
    _conveyor_etl_router_ListWaitingRecordsRequest,
    _conveyor_etl_router_ListWaitingRecordsResponse,
    _conveyor_etl_router_ListWaitingRecordsRequest__Output,
    _conveyor_etl_router_ListWaitingRecordsResponse__Output
  >;
  PausePipeline: MethodDefinition<
    _conveyor_etl_router_PausePipelineRequest,
    _conveyor_etl_router_PausePipelineResponse,
    _conveyor_etl_router_PausePipelineRequest__Output,
    _conveyor_etl_router_PausePipelineResponse__Output
  >;
  PlanCutover: MethodDefinition<
    _conveyor_etl_router_CutoverRequest,
    _conveyor_etl_router_CutoverEvent,
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent__Output
  >;
  PrepareCutover: MethodDefinition<
    _conveyor_etl_router_CutoverRequest,
    _conveyor_etl_router_CutoverEvent,
    _conveyor_etl_router_CutoverRequest__Output,
    _conveyor_etl_router_CutoverEvent__Output
  >;
  RemoveNode: MethodDefinition<
    _conveyor_etl_router_RemoveNodeRequest,
    _conveyor_etl_router_RemoveNodeResponse,
    _conveyor_etl_router_RemoveNodeRequest__Output,
    _conveyor_etl_router_RemoveNodeResponse__Output
  >;
  ReplayDeadRecords: MethodDefinition<
    _conveyor_etl_router_ReplayDeadRecordsRequest,
    _conveyor_etl_router_ReplayDeadRecordsResponse,
    _conveyor_etl_router_ReplayDeadRecordsRequest__Output,
    _conveyor_etl_router_ReplayDeadRecordsResponse__Output
  >;
  ReplayMatchingDeadRecords: MethodDefinition<
    _conveyor_etl_router_SearchDeadRecordsRequest,
    _conveyor_etl_router_SearchDeadRecordsResponse,
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse__Output
  >;
  RereadTable: MethodDefinition<
    _conveyor_etl_router_RereadTableRequest,
    _conveyor_etl_router_RereadTableResponse,
    _conveyor_etl_router_RereadTableRequest__Output,
    _conveyor_etl_router_RereadTableResponse__Output
  >;
  ResumePipeline: MethodDefinition<
    _conveyor_etl_router_ResumePipelineRequest,
    _conveyor_etl_router_ResumePipelineResponse,
    _conveyor_etl_router_ResumePipelineRequest__Output,
    _conveyor_etl_router_ResumePipelineResponse__Output
  >;
  SearchDeadRecords: MethodDefinition<
    _conveyor_etl_router_SearchDeadRecordsRequest,
    _conveyor_etl_router_SearchDeadRecordsResponse,
    _conveyor_etl_router_SearchDeadRecordsRequest__Output,
    _conveyor_etl_router_SearchDeadRecordsResponse__Output
  >;
  TapPipeline: MethodDefinition<
    _conveyor_etl_router_TapPipelineRequest,
    _conveyor_etl_router_TapEvent,
    _conveyor_etl_router_TapPipelineRequest__Output,
    _conveyor_etl_router_TapEvent__Output
  >;
  TransferLeadership: MethodDefinition<
    _conveyor_etl_router_TransferLeadershipRequest,
    _conveyor_etl_router_TransferLeadershipResponse,
    _conveyor_etl_router_TransferLeadershipRequest__Output,
    _conveyor_etl_router_TransferLeadershipResponse__Output
  >;
  UpdatePipeline: MethodDefinition<
    _conveyor_etl_router_UpdatePipelineRequest,
    _conveyor_etl_router_UpdatePipelineResponse,
    _conveyor_etl_router_UpdatePipelineRequest__Output,
    _conveyor_etl_router_UpdatePipelineResponse__Output
  >;
  VerifyPipeline: MethodDefinition<
    _conveyor_etl_router_VerifyPipelineRequest,
    _conveyor_etl_router_VerifyPipelineResponse,
    _conveyor_etl_router_VerifyPipelineRequest__Output,
    _conveyor_etl_router_VerifyPipelineResponse__Output
  >;
}
