import type * as grpc from "@grpc/grpc-js";
import type { EnumTypeDefinition, MessageTypeDefinition } from "@grpc/proto-loader";

import type {
  Empty as _conveyor_etl_common_Empty,
  Empty__Output as _conveyor_etl_common_Empty__Output,
} from "./conveyor_etl/common/Empty.ts";
import type {
  Endpoint as _conveyor_etl_common_Endpoint,
  Endpoint__Output as _conveyor_etl_common_Endpoint__Output,
} from "./conveyor_etl/common/Endpoint.ts";
import type {
  Offset as _conveyor_etl_common_Offset,
  Offset__Output as _conveyor_etl_common_Offset__Output,
} from "./conveyor_etl/common/Offset.ts";
import type {
  Record as _conveyor_etl_common_Record,
  Record__Output as _conveyor_etl_common_Record__Output,
} from "./conveyor_etl/common/Record.ts";
import type {
  RecordBatch as _conveyor_etl_common_RecordBatch,
  RecordBatch__Output as _conveyor_etl_common_RecordBatch__Output,
} from "./conveyor_etl/common/RecordBatch.ts";
import type {
  RecordId as _conveyor_etl_common_RecordId,
  RecordId__Output as _conveyor_etl_common_RecordId__Output,
} from "./conveyor_etl/common/RecordId.ts";
import type {
  ServiceIdentity as _conveyor_etl_common_ServiceIdentity,
  ServiceIdentity__Output as _conveyor_etl_common_ServiceIdentity__Output,
} from "./conveyor_etl/common/ServiceIdentity.ts";
import type {
  Watermark as _conveyor_etl_common_Watermark,
  Watermark__Output as _conveyor_etl_common_Watermark__Output,
} from "./conveyor_etl/common/Watermark.ts";
import type {
  BackfillJobRequest as _conveyor_etl_job_BackfillJobRequest,
  BackfillJobRequest__Output as _conveyor_etl_job_BackfillJobRequest__Output,
} from "./conveyor_etl/job/BackfillJobRequest.ts";
import type {
  BackfillJobResponse as _conveyor_etl_job_BackfillJobResponse,
  BackfillJobResponse__Output as _conveyor_etl_job_BackfillJobResponse__Output,
} from "./conveyor_etl/job/BackfillJobResponse.ts";
import type {
  CancelJobRequest as _conveyor_etl_job_CancelJobRequest,
  CancelJobRequest__Output as _conveyor_etl_job_CancelJobRequest__Output,
} from "./conveyor_etl/job/CancelJobRequest.ts";
import type {
  CancelJobResponse as _conveyor_etl_job_CancelJobResponse,
  CancelJobResponse__Output as _conveyor_etl_job_CancelJobResponse__Output,
} from "./conveyor_etl/job/CancelJobResponse.ts";
import type {
  DeleteJobRequest as _conveyor_etl_job_DeleteJobRequest,
  DeleteJobRequest__Output as _conveyor_etl_job_DeleteJobRequest__Output,
} from "./conveyor_etl/job/DeleteJobRequest.ts";
import type {
  DeleteJobResponse as _conveyor_etl_job_DeleteJobResponse,
  DeleteJobResponse__Output as _conveyor_etl_job_DeleteJobResponse__Output,
} from "./conveyor_etl/job/DeleteJobResponse.ts";
import type {
  GetJobRequest as _conveyor_etl_job_GetJobRequest,
  GetJobRequest__Output as _conveyor_etl_job_GetJobRequest__Output,
} from "./conveyor_etl/job/GetJobRequest.ts";
import type {
  GetJobResponse as _conveyor_etl_job_GetJobResponse,
  GetJobResponse__Output as _conveyor_etl_job_GetJobResponse__Output,
} from "./conveyor_etl/job/GetJobResponse.ts";
import type {
  GetRunRequest as _conveyor_etl_job_GetRunRequest,
  GetRunRequest__Output as _conveyor_etl_job_GetRunRequest__Output,
} from "./conveyor_etl/job/GetRunRequest.ts";
import type {
  GetRunResponse as _conveyor_etl_job_GetRunResponse,
  GetRunResponse__Output as _conveyor_etl_job_GetRunResponse__Output,
} from "./conveyor_etl/job/GetRunResponse.ts";
import type {
  JobConfig as _conveyor_etl_job_JobConfig,
  JobConfig__Output as _conveyor_etl_job_JobConfig__Output,
} from "./conveyor_etl/job/JobConfig.ts";
import type {
  JobServiceClient as _conveyor_etl_job_JobServiceClient,
  JobServiceDefinition as _conveyor_etl_job_JobServiceDefinition,
} from "./conveyor_etl/job/JobService.ts";
import type {
  JobSettings as _conveyor_etl_job_JobSettings,
  JobSettings__Output as _conveyor_etl_job_JobSettings__Output,
} from "./conveyor_etl/job/JobSettings.ts";
import type {
  JobStatus as _conveyor_etl_job_JobStatus,
  JobStatus__Output as _conveyor_etl_job_JobStatus__Output,
} from "./conveyor_etl/job/JobStatus.ts";
import type {
  ListJobsRequest as _conveyor_etl_job_ListJobsRequest,
  ListJobsRequest__Output as _conveyor_etl_job_ListJobsRequest__Output,
} from "./conveyor_etl/job/ListJobsRequest.ts";
import type {
  ListJobsResponse as _conveyor_etl_job_ListJobsResponse,
  ListJobsResponse__Output as _conveyor_etl_job_ListJobsResponse__Output,
} from "./conveyor_etl/job/ListJobsResponse.ts";
import type {
  ListRunsRequest as _conveyor_etl_job_ListRunsRequest,
  ListRunsRequest__Output as _conveyor_etl_job_ListRunsRequest__Output,
} from "./conveyor_etl/job/ListRunsRequest.ts";
import type {
  ListRunsResponse as _conveyor_etl_job_ListRunsResponse,
  ListRunsResponse__Output as _conveyor_etl_job_ListRunsResponse__Output,
} from "./conveyor_etl/job/ListRunsResponse.ts";
import type {
  PauseJobRequest as _conveyor_etl_job_PauseJobRequest,
  PauseJobRequest__Output as _conveyor_etl_job_PauseJobRequest__Output,
} from "./conveyor_etl/job/PauseJobRequest.ts";
import type {
  PauseJobResponse as _conveyor_etl_job_PauseJobResponse,
  PauseJobResponse__Output as _conveyor_etl_job_PauseJobResponse__Output,
} from "./conveyor_etl/job/PauseJobResponse.ts";
import type {
  Period as _conveyor_etl_job_Period,
  Period__Output as _conveyor_etl_job_Period__Output,
} from "./conveyor_etl/job/Period.ts";
import type {
  PutJobRequest as _conveyor_etl_job_PutJobRequest,
  PutJobRequest__Output as _conveyor_etl_job_PutJobRequest__Output,
} from "./conveyor_etl/job/PutJobRequest.ts";
import type {
  PutJobResponse as _conveyor_etl_job_PutJobResponse,
  PutJobResponse__Output as _conveyor_etl_job_PutJobResponse__Output,
} from "./conveyor_etl/job/PutJobResponse.ts";
import type {
  ResumeJobRequest as _conveyor_etl_job_ResumeJobRequest,
  ResumeJobRequest__Output as _conveyor_etl_job_ResumeJobRequest__Output,
} from "./conveyor_etl/job/ResumeJobRequest.ts";
import type {
  ResumeJobResponse as _conveyor_etl_job_ResumeJobResponse,
  ResumeJobResponse__Output as _conveyor_etl_job_ResumeJobResponse__Output,
} from "./conveyor_etl/job/ResumeJobResponse.ts";
import type {
  Run as _conveyor_etl_job_Run,
  Run__Output as _conveyor_etl_job_Run__Output,
} from "./conveyor_etl/job/Run.ts";
import type {
  RunJobRequest as _conveyor_etl_job_RunJobRequest,
  RunJobRequest__Output as _conveyor_etl_job_RunJobRequest__Output,
} from "./conveyor_etl/job/RunJobRequest.ts";
import type {
  RunJobResponse as _conveyor_etl_job_RunJobResponse,
  RunJobResponse__Output as _conveyor_etl_job_RunJobResponse__Output,
} from "./conveyor_etl/job/RunJobResponse.ts";
import type {
  RunMark as _conveyor_etl_job_RunMark,
  RunMark__Output as _conveyor_etl_job_RunMark__Output,
} from "./conveyor_etl/job/RunMark.ts";
import type {
  RunTable as _conveyor_etl_job_RunTable,
  RunTable__Output as _conveyor_etl_job_RunTable__Output,
} from "./conveyor_etl/job/RunTable.ts";
import type {
  Schedule as _conveyor_etl_job_Schedule,
  Schedule__Output as _conveyor_etl_job_Schedule__Output,
} from "./conveyor_etl/job/Schedule.ts";
import type {
  SkippedSlots as _conveyor_etl_job_SkippedSlots,
  SkippedSlots__Output as _conveyor_etl_job_SkippedSlots__Output,
} from "./conveyor_etl/job/SkippedSlots.ts";
import type {
  Upstream as _conveyor_etl_job_Upstream,
  Upstream__Output as _conveyor_etl_job_Upstream__Output,
} from "./conveyor_etl/job/Upstream.ts";
import type {
  AddNodeRequest as _conveyor_etl_router_AddNodeRequest,
  AddNodeRequest__Output as _conveyor_etl_router_AddNodeRequest__Output,
} from "./conveyor_etl/router/AddNodeRequest.ts";
import type {
  AddNodeResponse as _conveyor_etl_router_AddNodeResponse,
  AddNodeResponse__Output as _conveyor_etl_router_AddNodeResponse__Output,
} from "./conveyor_etl/router/AddNodeResponse.ts";
import type {
  AndCondition as _conveyor_etl_router_AndCondition,
  AndCondition__Output as _conveyor_etl_router_AndCondition__Output,
} from "./conveyor_etl/router/AndCondition.ts";
import type {
  Batch as _conveyor_etl_router_Batch,
  Batch__Output as _conveyor_etl_router_Batch__Output,
} from "./conveyor_etl/router/Batch.ts";
import type {
  Condition as _conveyor_etl_router_Condition,
  Condition__Output as _conveyor_etl_router_Condition__Output,
} from "./conveyor_etl/router/Condition.ts";
import type {
  CreatePipelineRequest as _conveyor_etl_router_CreatePipelineRequest,
  CreatePipelineRequest__Output as _conveyor_etl_router_CreatePipelineRequest__Output,
} from "./conveyor_etl/router/CreatePipelineRequest.ts";
import type {
  CreatePipelineResponse as _conveyor_etl_router_CreatePipelineResponse,
  CreatePipelineResponse__Output as _conveyor_etl_router_CreatePipelineResponse__Output,
} from "./conveyor_etl/router/CreatePipelineResponse.ts";
import type {
  CutoverEvent as _conveyor_etl_router_CutoverEvent,
  CutoverEvent__Output as _conveyor_etl_router_CutoverEvent__Output,
} from "./conveyor_etl/router/CutoverEvent.ts";
import type {
  CutoverMissing as _conveyor_etl_router_CutoverMissing,
  CutoverMissing__Output as _conveyor_etl_router_CutoverMissing__Output,
} from "./conveyor_etl/router/CutoverMissing.ts";
import type {
  CutoverRequest as _conveyor_etl_router_CutoverRequest,
  CutoverRequest__Output as _conveyor_etl_router_CutoverRequest__Output,
} from "./conveyor_etl/router/CutoverRequest.ts";
import type {
  CutoverResult as _conveyor_etl_router_CutoverResult,
  CutoverResult__Output as _conveyor_etl_router_CutoverResult__Output,
} from "./conveyor_etl/router/CutoverResult.ts";
import type {
  CutoverStep as _conveyor_etl_router_CutoverStep,
  CutoverStep__Output as _conveyor_etl_router_CutoverStep__Output,
} from "./conveyor_etl/router/CutoverStep.ts";
import type {
  DeadLetter as _conveyor_etl_router_DeadLetter,
  DeadLetter__Output as _conveyor_etl_router_DeadLetter__Output,
} from "./conveyor_etl/router/DeadLetter.ts";
import type {
  DeadLetterReason as _conveyor_etl_router_DeadLetterReason,
  DeadLetterReason__Output as _conveyor_etl_router_DeadLetterReason__Output,
} from "./conveyor_etl/router/DeadLetterReason.ts";
import type {
  DeadRecord as _conveyor_etl_router_DeadRecord,
  DeadRecord__Output as _conveyor_etl_router_DeadRecord__Output,
} from "./conveyor_etl/router/DeadRecord.ts";
import type {
  DeletePipelineRequest as _conveyor_etl_router_DeletePipelineRequest,
  DeletePipelineRequest__Output as _conveyor_etl_router_DeletePipelineRequest__Output,
} from "./conveyor_etl/router/DeletePipelineRequest.ts";
import type {
  DeletePipelineResponse as _conveyor_etl_router_DeletePipelineResponse,
  DeletePipelineResponse__Output as _conveyor_etl_router_DeletePipelineResponse__Output,
} from "./conveyor_etl/router/DeletePipelineResponse.ts";
import type {
  DisablePipelineRequest as _conveyor_etl_router_DisablePipelineRequest,
  DisablePipelineRequest__Output as _conveyor_etl_router_DisablePipelineRequest__Output,
} from "./conveyor_etl/router/DisablePipelineRequest.ts";
import type {
  DisablePipelineResponse as _conveyor_etl_router_DisablePipelineResponse,
  DisablePipelineResponse__Output as _conveyor_etl_router_DisablePipelineResponse__Output,
} from "./conveyor_etl/router/DisablePipelineResponse.ts";
import type {
  DiscardDeadRecordsRequest as _conveyor_etl_router_DiscardDeadRecordsRequest,
  DiscardDeadRecordsRequest__Output as _conveyor_etl_router_DiscardDeadRecordsRequest__Output,
} from "./conveyor_etl/router/DiscardDeadRecordsRequest.ts";
import type {
  DiscardDeadRecordsResponse as _conveyor_etl_router_DiscardDeadRecordsResponse,
  DiscardDeadRecordsResponse__Output as _conveyor_etl_router_DiscardDeadRecordsResponse__Output,
} from "./conveyor_etl/router/DiscardDeadRecordsResponse.ts";
import type {
  DismissNoticesRequest as _conveyor_etl_router_DismissNoticesRequest,
  DismissNoticesRequest__Output as _conveyor_etl_router_DismissNoticesRequest__Output,
} from "./conveyor_etl/router/DismissNoticesRequest.ts";
import type {
  DismissNoticesResponse as _conveyor_etl_router_DismissNoticesResponse,
  DismissNoticesResponse__Output as _conveyor_etl_router_DismissNoticesResponse__Output,
} from "./conveyor_etl/router/DismissNoticesResponse.ts";
import type {
  Edge as _conveyor_etl_router_Edge,
  Edge__Output as _conveyor_etl_router_Edge__Output,
} from "./conveyor_etl/router/Edge.ts";
import type {
  EnablePipelineRequest as _conveyor_etl_router_EnablePipelineRequest,
  EnablePipelineRequest__Output as _conveyor_etl_router_EnablePipelineRequest__Output,
} from "./conveyor_etl/router/EnablePipelineRequest.ts";
import type {
  EnablePipelineResponse as _conveyor_etl_router_EnablePipelineResponse,
  EnablePipelineResponse__Output as _conveyor_etl_router_EnablePipelineResponse__Output,
} from "./conveyor_etl/router/EnablePipelineResponse.ts";
import type {
  GetClusterStatusRequest as _conveyor_etl_router_GetClusterStatusRequest,
  GetClusterStatusRequest__Output as _conveyor_etl_router_GetClusterStatusRequest__Output,
} from "./conveyor_etl/router/GetClusterStatusRequest.ts";
import type {
  GetClusterStatusResponse as _conveyor_etl_router_GetClusterStatusResponse,
  GetClusterStatusResponse__Output as _conveyor_etl_router_GetClusterStatusResponse__Output,
} from "./conveyor_etl/router/GetClusterStatusResponse.ts";
import type {
  GetMetricsRequest as _conveyor_etl_router_GetMetricsRequest,
  GetMetricsRequest__Output as _conveyor_etl_router_GetMetricsRequest__Output,
} from "./conveyor_etl/router/GetMetricsRequest.ts";
import type {
  GetMetricsResponse as _conveyor_etl_router_GetMetricsResponse,
  GetMetricsResponse__Output as _conveyor_etl_router_GetMetricsResponse__Output,
} from "./conveyor_etl/router/GetMetricsResponse.ts";
import type {
  GetPipelineHistoryRequest as _conveyor_etl_router_GetPipelineHistoryRequest,
  GetPipelineHistoryRequest__Output as _conveyor_etl_router_GetPipelineHistoryRequest__Output,
} from "./conveyor_etl/router/GetPipelineHistoryRequest.ts";
import type {
  GetPipelineHistoryResponse as _conveyor_etl_router_GetPipelineHistoryResponse,
  GetPipelineHistoryResponse__Output as _conveyor_etl_router_GetPipelineHistoryResponse__Output,
} from "./conveyor_etl/router/GetPipelineHistoryResponse.ts";
import type {
  GetPipelineRequest as _conveyor_etl_router_GetPipelineRequest,
  GetPipelineRequest__Output as _conveyor_etl_router_GetPipelineRequest__Output,
} from "./conveyor_etl/router/GetPipelineRequest.ts";
import type {
  GetPipelineResponse as _conveyor_etl_router_GetPipelineResponse,
  GetPipelineResponse__Output as _conveyor_etl_router_GetPipelineResponse__Output,
} from "./conveyor_etl/router/GetPipelineResponse.ts";
import type {
  HeldPartition as _conveyor_etl_router_HeldPartition,
  HeldPartition__Output as _conveyor_etl_router_HeldPartition__Output,
} from "./conveyor_etl/router/HeldPartition.ts";
import type {
  HistoryEvent as _conveyor_etl_router_HistoryEvent,
  HistoryEvent__Output as _conveyor_etl_router_HistoryEvent__Output,
} from "./conveyor_etl/router/HistoryEvent.ts";
import type {
  HistoryPoint as _conveyor_etl_router_HistoryPoint,
  HistoryPoint__Output as _conveyor_etl_router_HistoryPoint__Output,
} from "./conveyor_etl/router/HistoryPoint.ts";
import type {
  Ledger as _conveyor_etl_router_Ledger,
  Ledger__Output as _conveyor_etl_router_Ledger__Output,
} from "./conveyor_etl/router/Ledger.ts";
import type {
  ListDeadLetterReasonsRequest as _conveyor_etl_router_ListDeadLetterReasonsRequest,
  ListDeadLetterReasonsRequest__Output as _conveyor_etl_router_ListDeadLetterReasonsRequest__Output,
} from "./conveyor_etl/router/ListDeadLetterReasonsRequest.ts";
import type {
  ListDeadLetterReasonsResponse as _conveyor_etl_router_ListDeadLetterReasonsResponse,
  ListDeadLetterReasonsResponse__Output
    as _conveyor_etl_router_ListDeadLetterReasonsResponse__Output,
} from "./conveyor_etl/router/ListDeadLetterReasonsResponse.ts";
import type {
  ListDeadRecordsRequest as _conveyor_etl_router_ListDeadRecordsRequest,
  ListDeadRecordsRequest__Output as _conveyor_etl_router_ListDeadRecordsRequest__Output,
} from "./conveyor_etl/router/ListDeadRecordsRequest.ts";
import type {
  ListDeadRecordsResponse as _conveyor_etl_router_ListDeadRecordsResponse,
  ListDeadRecordsResponse__Output as _conveyor_etl_router_ListDeadRecordsResponse__Output,
} from "./conveyor_etl/router/ListDeadRecordsResponse.ts";
import type {
  ListPipelineSummariesRequest as _conveyor_etl_router_ListPipelineSummariesRequest,
  ListPipelineSummariesRequest__Output as _conveyor_etl_router_ListPipelineSummariesRequest__Output,
} from "./conveyor_etl/router/ListPipelineSummariesRequest.ts";
import type {
  ListPipelineSummariesResponse as _conveyor_etl_router_ListPipelineSummariesResponse,
  ListPipelineSummariesResponse__Output
    as _conveyor_etl_router_ListPipelineSummariesResponse__Output,
} from "./conveyor_etl/router/ListPipelineSummariesResponse.ts";
import type {
  ListPipelinesRequest as _conveyor_etl_router_ListPipelinesRequest,
  ListPipelinesRequest__Output as _conveyor_etl_router_ListPipelinesRequest__Output,
} from "./conveyor_etl/router/ListPipelinesRequest.ts";
import type {
  ListPipelinesResponse as _conveyor_etl_router_ListPipelinesResponse,
  ListPipelinesResponse__Output as _conveyor_etl_router_ListPipelinesResponse__Output,
} from "./conveyor_etl/router/ListPipelinesResponse.ts";
import type {
  ListProblemsRequest as _conveyor_etl_router_ListProblemsRequest,
  ListProblemsRequest__Output as _conveyor_etl_router_ListProblemsRequest__Output,
} from "./conveyor_etl/router/ListProblemsRequest.ts";
import type {
  ListProblemsResponse as _conveyor_etl_router_ListProblemsResponse,
  ListProblemsResponse__Output as _conveyor_etl_router_ListProblemsResponse__Output,
} from "./conveyor_etl/router/ListProblemsResponse.ts";
import type {
  ListWaitingRecordsRequest as _conveyor_etl_router_ListWaitingRecordsRequest,
  ListWaitingRecordsRequest__Output as _conveyor_etl_router_ListWaitingRecordsRequest__Output,
} from "./conveyor_etl/router/ListWaitingRecordsRequest.ts";
import type {
  ListWaitingRecordsResponse as _conveyor_etl_router_ListWaitingRecordsResponse,
  ListWaitingRecordsResponse__Output as _conveyor_etl_router_ListWaitingRecordsResponse__Output,
} from "./conveyor_etl/router/ListWaitingRecordsResponse.ts";
import type {
  LogLag as _conveyor_etl_router_LogLag,
  LogLag__Output as _conveyor_etl_router_LogLag__Output,
} from "./conveyor_etl/router/LogLag.ts";
import type {
  MetadataMatch as _conveyor_etl_router_MetadataMatch,
  MetadataMatch__Output as _conveyor_etl_router_MetadataMatch__Output,
} from "./conveyor_etl/router/MetadataMatch.ts";
import type {
  NodeStatus as _conveyor_etl_router_NodeStatus,
  NodeStatus__Output as _conveyor_etl_router_NodeStatus__Output,
} from "./conveyor_etl/router/NodeStatus.ts";
import type {
  NotCondition as _conveyor_etl_router_NotCondition,
  NotCondition__Output as _conveyor_etl_router_NotCondition__Output,
} from "./conveyor_etl/router/NotCondition.ts";
import type {
  OrCondition as _conveyor_etl_router_OrCondition,
  OrCondition__Output as _conveyor_etl_router_OrCondition__Output,
} from "./conveyor_etl/router/OrCondition.ts";
import type {
  PartitionLag as _conveyor_etl_router_PartitionLag,
  PartitionLag__Output as _conveyor_etl_router_PartitionLag__Output,
} from "./conveyor_etl/router/PartitionLag.ts";
import type {
  PausePipelineRequest as _conveyor_etl_router_PausePipelineRequest,
  PausePipelineRequest__Output as _conveyor_etl_router_PausePipelineRequest__Output,
} from "./conveyor_etl/router/PausePipelineRequest.ts";
import type {
  PausePipelineResponse as _conveyor_etl_router_PausePipelineResponse,
  PausePipelineResponse__Output as _conveyor_etl_router_PausePipelineResponse__Output,
} from "./conveyor_etl/router/PausePipelineResponse.ts";
import type {
  PipelineAlerts as _conveyor_etl_router_PipelineAlerts,
  PipelineAlerts__Output as _conveyor_etl_router_PipelineAlerts__Output,
} from "./conveyor_etl/router/PipelineAlerts.ts";
import type {
  PipelineConfig as _conveyor_etl_router_PipelineConfig,
  PipelineConfig__Output as _conveyor_etl_router_PipelineConfig__Output,
} from "./conveyor_etl/router/PipelineConfig.ts";
import type {
  PipelineStatus as _conveyor_etl_router_PipelineStatus,
  PipelineStatus__Output as _conveyor_etl_router_PipelineStatus__Output,
} from "./conveyor_etl/router/PipelineStatus.ts";
import type {
  PipelineSummary as _conveyor_etl_router_PipelineSummary,
  PipelineSummary__Output as _conveyor_etl_router_PipelineSummary__Output,
} from "./conveyor_etl/router/PipelineSummary.ts";
import type {
  Problem as _conveyor_etl_router_Problem,
  Problem__Output as _conveyor_etl_router_Problem__Output,
} from "./conveyor_etl/router/Problem.ts";
import type {
  Rejection as _conveyor_etl_router_Rejection,
  Rejection__Output as _conveyor_etl_router_Rejection__Output,
} from "./conveyor_etl/router/Rejection.ts";
import type {
  RemoveNodeRequest as _conveyor_etl_router_RemoveNodeRequest,
  RemoveNodeRequest__Output as _conveyor_etl_router_RemoveNodeRequest__Output,
} from "./conveyor_etl/router/RemoveNodeRequest.ts";
import type {
  RemoveNodeResponse as _conveyor_etl_router_RemoveNodeResponse,
  RemoveNodeResponse__Output as _conveyor_etl_router_RemoveNodeResponse__Output,
} from "./conveyor_etl/router/RemoveNodeResponse.ts";
import type {
  ReplayDeadRecordsRequest as _conveyor_etl_router_ReplayDeadRecordsRequest,
  ReplayDeadRecordsRequest__Output as _conveyor_etl_router_ReplayDeadRecordsRequest__Output,
} from "./conveyor_etl/router/ReplayDeadRecordsRequest.ts";
import type {
  ReplayDeadRecordsResponse as _conveyor_etl_router_ReplayDeadRecordsResponse,
  ReplayDeadRecordsResponse__Output as _conveyor_etl_router_ReplayDeadRecordsResponse__Output,
} from "./conveyor_etl/router/ReplayDeadRecordsResponse.ts";
import type {
  RereadTableRequest as _conveyor_etl_router_RereadTableRequest,
  RereadTableRequest__Output as _conveyor_etl_router_RereadTableRequest__Output,
} from "./conveyor_etl/router/RereadTableRequest.ts";
import type {
  RereadTableResponse as _conveyor_etl_router_RereadTableResponse,
  RereadTableResponse__Output as _conveyor_etl_router_RereadTableResponse__Output,
} from "./conveyor_etl/router/RereadTableResponse.ts";
import type {
  ResumePipelineRequest as _conveyor_etl_router_ResumePipelineRequest,
  ResumePipelineRequest__Output as _conveyor_etl_router_ResumePipelineRequest__Output,
} from "./conveyor_etl/router/ResumePipelineRequest.ts";
import type {
  ResumePipelineResponse as _conveyor_etl_router_ResumePipelineResponse,
  ResumePipelineResponse__Output as _conveyor_etl_router_ResumePipelineResponse__Output,
} from "./conveyor_etl/router/ResumePipelineResponse.ts";
import type {
  RouterAdminClient as _conveyor_etl_router_RouterAdminClient,
  RouterAdminDefinition as _conveyor_etl_router_RouterAdminDefinition,
} from "./conveyor_etl/router/RouterAdmin.ts";
import type {
  RoutingRule as _conveyor_etl_router_RoutingRule,
  RoutingRule__Output as _conveyor_etl_router_RoutingRule__Output,
} from "./conveyor_etl/router/RoutingRule.ts";
import type {
  RowDifference as _conveyor_etl_router_RowDifference,
  RowDifference__Output as _conveyor_etl_router_RowDifference__Output,
} from "./conveyor_etl/router/RowDifference.ts";
import type {
  SearchCounts as _conveyor_etl_router_SearchCounts,
  SearchCounts__Output as _conveyor_etl_router_SearchCounts__Output,
} from "./conveyor_etl/router/SearchCounts.ts";
import type {
  SearchDeadRecordsRequest as _conveyor_etl_router_SearchDeadRecordsRequest,
  SearchDeadRecordsRequest__Output as _conveyor_etl_router_SearchDeadRecordsRequest__Output,
} from "./conveyor_etl/router/SearchDeadRecordsRequest.ts";
import type {
  SearchDeadRecordsResponse as _conveyor_etl_router_SearchDeadRecordsResponse,
  SearchDeadRecordsResponse__Output as _conveyor_etl_router_SearchDeadRecordsResponse__Output,
} from "./conveyor_etl/router/SearchDeadRecordsResponse.ts";
import type {
  ServiceSelector as _conveyor_etl_router_ServiceSelector,
  ServiceSelector__Output as _conveyor_etl_router_ServiceSelector__Output,
} from "./conveyor_etl/router/ServiceSelector.ts";
import type {
  Stage as _conveyor_etl_router_Stage,
  Stage__Output as _conveyor_etl_router_Stage__Output,
} from "./conveyor_etl/router/Stage.ts";
import type {
  StageProblem as _conveyor_etl_router_StageProblem,
  StageProblem__Output as _conveyor_etl_router_StageProblem__Output,
} from "./conveyor_etl/router/StageProblem.ts";
import type {
  StageStatus as _conveyor_etl_router_StageStatus,
  StageStatus__Output as _conveyor_etl_router_StageStatus__Output,
} from "./conveyor_etl/router/StageStatus.ts";
import type {
  TapEvent as _conveyor_etl_router_TapEvent,
  TapEvent__Output as _conveyor_etl_router_TapEvent__Output,
} from "./conveyor_etl/router/TapEvent.ts";
import type {
  TapPipelineRequest as _conveyor_etl_router_TapPipelineRequest,
  TapPipelineRequest__Output as _conveyor_etl_router_TapPipelineRequest__Output,
} from "./conveyor_etl/router/TapPipelineRequest.ts";
import type {
  TransferLeadershipRequest as _conveyor_etl_router_TransferLeadershipRequest,
  TransferLeadershipRequest__Output as _conveyor_etl_router_TransferLeadershipRequest__Output,
} from "./conveyor_etl/router/TransferLeadershipRequest.ts";
import type {
  TransferLeadershipResponse as _conveyor_etl_router_TransferLeadershipResponse,
  TransferLeadershipResponse__Output as _conveyor_etl_router_TransferLeadershipResponse__Output,
} from "./conveyor_etl/router/TransferLeadershipResponse.ts";
import type {
  UpdatePipelineRequest as _conveyor_etl_router_UpdatePipelineRequest,
  UpdatePipelineRequest__Output as _conveyor_etl_router_UpdatePipelineRequest__Output,
} from "./conveyor_etl/router/UpdatePipelineRequest.ts";
import type {
  UpdatePipelineResponse as _conveyor_etl_router_UpdatePipelineResponse,
  UpdatePipelineResponse__Output as _conveyor_etl_router_UpdatePipelineResponse__Output,
} from "./conveyor_etl/router/UpdatePipelineResponse.ts";
import type {
  VanishedInput as _conveyor_etl_router_VanishedInput,
  VanishedInput__Output as _conveyor_etl_router_VanishedInput__Output,
} from "./conveyor_etl/router/VanishedInput.ts";
import type {
  VerifiedTable as _conveyor_etl_router_VerifiedTable,
  VerifiedTable__Output as _conveyor_etl_router_VerifiedTable__Output,
} from "./conveyor_etl/router/VerifiedTable.ts";
import type {
  VerifyPipelineRequest as _conveyor_etl_router_VerifyPipelineRequest,
  VerifyPipelineRequest__Output as _conveyor_etl_router_VerifyPipelineRequest__Output,
} from "./conveyor_etl/router/VerifyPipelineRequest.ts";
import type {
  VerifyPipelineResponse as _conveyor_etl_router_VerifyPipelineResponse,
  VerifyPipelineResponse__Output as _conveyor_etl_router_VerifyPipelineResponse__Output,
} from "./conveyor_etl/router/VerifyPipelineResponse.ts";
import type {
  WaitingRecord as _conveyor_etl_router_WaitingRecord,
  WaitingRecord__Output as _conveyor_etl_router_WaitingRecord__Output,
} from "./conveyor_etl/router/WaitingRecord.ts";
import type {
  Timestamp as _google_protobuf_Timestamp,
  Timestamp__Output as _google_protobuf_Timestamp__Output,
} from "./google/protobuf/Timestamp.ts";

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new (...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  conveyor_etl: {
    common: {
      Empty: MessageTypeDefinition<_conveyor_etl_common_Empty, _conveyor_etl_common_Empty__Output>;
      Endpoint: MessageTypeDefinition<
        _conveyor_etl_common_Endpoint,
        _conveyor_etl_common_Endpoint__Output
      >;
      HealthStatus: EnumTypeDefinition;
      Offset: MessageTypeDefinition<
        _conveyor_etl_common_Offset,
        _conveyor_etl_common_Offset__Output
      >;
      Record: MessageTypeDefinition<
        _conveyor_etl_common_Record,
        _conveyor_etl_common_Record__Output
      >;
      RecordBatch: MessageTypeDefinition<
        _conveyor_etl_common_RecordBatch,
        _conveyor_etl_common_RecordBatch__Output
      >;
      RecordId: MessageTypeDefinition<
        _conveyor_etl_common_RecordId,
        _conveyor_etl_common_RecordId__Output
      >;
      ServiceIdentity: MessageTypeDefinition<
        _conveyor_etl_common_ServiceIdentity,
        _conveyor_etl_common_ServiceIdentity__Output
      >;
      ServiceType: EnumTypeDefinition;
      Watermark: MessageTypeDefinition<
        _conveyor_etl_common_Watermark,
        _conveyor_etl_common_Watermark__Output
      >;
    };
    job: {
      BackfillJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_BackfillJobRequest,
        _conveyor_etl_job_BackfillJobRequest__Output
      >;
      BackfillJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_BackfillJobResponse,
        _conveyor_etl_job_BackfillJobResponse__Output
      >;
      CancelJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_CancelJobRequest,
        _conveyor_etl_job_CancelJobRequest__Output
      >;
      CancelJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_CancelJobResponse,
        _conveyor_etl_job_CancelJobResponse__Output
      >;
      DeleteJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_DeleteJobRequest,
        _conveyor_etl_job_DeleteJobRequest__Output
      >;
      DeleteJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_DeleteJobResponse,
        _conveyor_etl_job_DeleteJobResponse__Output
      >;
      GetJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_GetJobRequest,
        _conveyor_etl_job_GetJobRequest__Output
      >;
      GetJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_GetJobResponse,
        _conveyor_etl_job_GetJobResponse__Output
      >;
      GetRunRequest: MessageTypeDefinition<
        _conveyor_etl_job_GetRunRequest,
        _conveyor_etl_job_GetRunRequest__Output
      >;
      GetRunResponse: MessageTypeDefinition<
        _conveyor_etl_job_GetRunResponse,
        _conveyor_etl_job_GetRunResponse__Output
      >;
      JobConfig: MessageTypeDefinition<
        _conveyor_etl_job_JobConfig,
        _conveyor_etl_job_JobConfig__Output
      >;
      JobService: SubtypeConstructor<typeof grpc.Client, _conveyor_etl_job_JobServiceClient> & {
        service: _conveyor_etl_job_JobServiceDefinition;
      };
      JobSettings: MessageTypeDefinition<
        _conveyor_etl_job_JobSettings,
        _conveyor_etl_job_JobSettings__Output
      >;
      JobStatus: MessageTypeDefinition<
        _conveyor_etl_job_JobStatus,
        _conveyor_etl_job_JobStatus__Output
      >;
      ListJobsRequest: MessageTypeDefinition<
        _conveyor_etl_job_ListJobsRequest,
        _conveyor_etl_job_ListJobsRequest__Output
      >;
      ListJobsResponse: MessageTypeDefinition<
        _conveyor_etl_job_ListJobsResponse,
        _conveyor_etl_job_ListJobsResponse__Output
      >;
      ListRunsRequest: MessageTypeDefinition<
        _conveyor_etl_job_ListRunsRequest,
        _conveyor_etl_job_ListRunsRequest__Output
      >;
      ListRunsResponse: MessageTypeDefinition<
        _conveyor_etl_job_ListRunsResponse,
        _conveyor_etl_job_ListRunsResponse__Output
      >;
      PauseJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_PauseJobRequest,
        _conveyor_etl_job_PauseJobRequest__Output
      >;
      PauseJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_PauseJobResponse,
        _conveyor_etl_job_PauseJobResponse__Output
      >;
      Period: MessageTypeDefinition<_conveyor_etl_job_Period, _conveyor_etl_job_Period__Output>;
      PutJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_PutJobRequest,
        _conveyor_etl_job_PutJobRequest__Output
      >;
      PutJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_PutJobResponse,
        _conveyor_etl_job_PutJobResponse__Output
      >;
      ResumeJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_ResumeJobRequest,
        _conveyor_etl_job_ResumeJobRequest__Output
      >;
      ResumeJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_ResumeJobResponse,
        _conveyor_etl_job_ResumeJobResponse__Output
      >;
      Run: MessageTypeDefinition<_conveyor_etl_job_Run, _conveyor_etl_job_Run__Output>;
      RunJobRequest: MessageTypeDefinition<
        _conveyor_etl_job_RunJobRequest,
        _conveyor_etl_job_RunJobRequest__Output
      >;
      RunJobResponse: MessageTypeDefinition<
        _conveyor_etl_job_RunJobResponse,
        _conveyor_etl_job_RunJobResponse__Output
      >;
      RunMark: MessageTypeDefinition<_conveyor_etl_job_RunMark, _conveyor_etl_job_RunMark__Output>;
      RunTable: MessageTypeDefinition<
        _conveyor_etl_job_RunTable,
        _conveyor_etl_job_RunTable__Output
      >;
      Schedule: MessageTypeDefinition<
        _conveyor_etl_job_Schedule,
        _conveyor_etl_job_Schedule__Output
      >;
      SkippedSlots: MessageTypeDefinition<
        _conveyor_etl_job_SkippedSlots,
        _conveyor_etl_job_SkippedSlots__Output
      >;
      Upstream: MessageTypeDefinition<
        _conveyor_etl_job_Upstream,
        _conveyor_etl_job_Upstream__Output
      >;
    };
    router: {
      AddNodeRequest: MessageTypeDefinition<
        _conveyor_etl_router_AddNodeRequest,
        _conveyor_etl_router_AddNodeRequest__Output
      >;
      AddNodeResponse: MessageTypeDefinition<
        _conveyor_etl_router_AddNodeResponse,
        _conveyor_etl_router_AddNodeResponse__Output
      >;
      AndCondition: MessageTypeDefinition<
        _conveyor_etl_router_AndCondition,
        _conveyor_etl_router_AndCondition__Output
      >;
      Batch: MessageTypeDefinition<_conveyor_etl_router_Batch, _conveyor_etl_router_Batch__Output>;
      ClusterHealth: EnumTypeDefinition;
      Condition: MessageTypeDefinition<
        _conveyor_etl_router_Condition,
        _conveyor_etl_router_Condition__Output
      >;
      CreatePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_CreatePipelineRequest,
        _conveyor_etl_router_CreatePipelineRequest__Output
      >;
      CreatePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_CreatePipelineResponse,
        _conveyor_etl_router_CreatePipelineResponse__Output
      >;
      CutoverEvent: MessageTypeDefinition<
        _conveyor_etl_router_CutoverEvent,
        _conveyor_etl_router_CutoverEvent__Output
      >;
      CutoverMissing: MessageTypeDefinition<
        _conveyor_etl_router_CutoverMissing,
        _conveyor_etl_router_CutoverMissing__Output
      >;
      CutoverRequest: MessageTypeDefinition<
        _conveyor_etl_router_CutoverRequest,
        _conveyor_etl_router_CutoverRequest__Output
      >;
      CutoverResult: MessageTypeDefinition<
        _conveyor_etl_router_CutoverResult,
        _conveyor_etl_router_CutoverResult__Output
      >;
      CutoverStep: MessageTypeDefinition<
        _conveyor_etl_router_CutoverStep,
        _conveyor_etl_router_CutoverStep__Output
      >;
      DeadLetter: MessageTypeDefinition<
        _conveyor_etl_router_DeadLetter,
        _conveyor_etl_router_DeadLetter__Output
      >;
      DeadLetterReason: MessageTypeDefinition<
        _conveyor_etl_router_DeadLetterReason,
        _conveyor_etl_router_DeadLetterReason__Output
      >;
      DeadRecord: MessageTypeDefinition<
        _conveyor_etl_router_DeadRecord,
        _conveyor_etl_router_DeadRecord__Output
      >;
      DeletePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_DeletePipelineRequest,
        _conveyor_etl_router_DeletePipelineRequest__Output
      >;
      DeletePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_DeletePipelineResponse,
        _conveyor_etl_router_DeletePipelineResponse__Output
      >;
      DisablePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_DisablePipelineRequest,
        _conveyor_etl_router_DisablePipelineRequest__Output
      >;
      DisablePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_DisablePipelineResponse,
        _conveyor_etl_router_DisablePipelineResponse__Output
      >;
      DiscardDeadRecordsRequest: MessageTypeDefinition<
        _conveyor_etl_router_DiscardDeadRecordsRequest,
        _conveyor_etl_router_DiscardDeadRecordsRequest__Output
      >;
      DiscardDeadRecordsResponse: MessageTypeDefinition<
        _conveyor_etl_router_DiscardDeadRecordsResponse,
        _conveyor_etl_router_DiscardDeadRecordsResponse__Output
      >;
      DismissNoticesRequest: MessageTypeDefinition<
        _conveyor_etl_router_DismissNoticesRequest,
        _conveyor_etl_router_DismissNoticesRequest__Output
      >;
      DismissNoticesResponse: MessageTypeDefinition<
        _conveyor_etl_router_DismissNoticesResponse,
        _conveyor_etl_router_DismissNoticesResponse__Output
      >;
      Edge: MessageTypeDefinition<_conveyor_etl_router_Edge, _conveyor_etl_router_Edge__Output>;
      EnablePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_EnablePipelineRequest,
        _conveyor_etl_router_EnablePipelineRequest__Output
      >;
      EnablePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_EnablePipelineResponse,
        _conveyor_etl_router_EnablePipelineResponse__Output
      >;
      GetClusterStatusRequest: MessageTypeDefinition<
        _conveyor_etl_router_GetClusterStatusRequest,
        _conveyor_etl_router_GetClusterStatusRequest__Output
      >;
      GetClusterStatusResponse: MessageTypeDefinition<
        _conveyor_etl_router_GetClusterStatusResponse,
        _conveyor_etl_router_GetClusterStatusResponse__Output
      >;
      GetMetricsRequest: MessageTypeDefinition<
        _conveyor_etl_router_GetMetricsRequest,
        _conveyor_etl_router_GetMetricsRequest__Output
      >;
      GetMetricsResponse: MessageTypeDefinition<
        _conveyor_etl_router_GetMetricsResponse,
        _conveyor_etl_router_GetMetricsResponse__Output
      >;
      GetPipelineHistoryRequest: MessageTypeDefinition<
        _conveyor_etl_router_GetPipelineHistoryRequest,
        _conveyor_etl_router_GetPipelineHistoryRequest__Output
      >;
      GetPipelineHistoryResponse: MessageTypeDefinition<
        _conveyor_etl_router_GetPipelineHistoryResponse,
        _conveyor_etl_router_GetPipelineHistoryResponse__Output
      >;
      GetPipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_GetPipelineRequest,
        _conveyor_etl_router_GetPipelineRequest__Output
      >;
      GetPipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_GetPipelineResponse,
        _conveyor_etl_router_GetPipelineResponse__Output
      >;
      HeldPartition: MessageTypeDefinition<
        _conveyor_etl_router_HeldPartition,
        _conveyor_etl_router_HeldPartition__Output
      >;
      HistoryEvent: MessageTypeDefinition<
        _conveyor_etl_router_HistoryEvent,
        _conveyor_etl_router_HistoryEvent__Output
      >;
      HistoryPoint: MessageTypeDefinition<
        _conveyor_etl_router_HistoryPoint,
        _conveyor_etl_router_HistoryPoint__Output
      >;
      Ledger: MessageTypeDefinition<
        _conveyor_etl_router_Ledger,
        _conveyor_etl_router_Ledger__Output
      >;
      ListDeadLetterReasonsRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListDeadLetterReasonsRequest,
        _conveyor_etl_router_ListDeadLetterReasonsRequest__Output
      >;
      ListDeadLetterReasonsResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListDeadLetterReasonsResponse,
        _conveyor_etl_router_ListDeadLetterReasonsResponse__Output
      >;
      ListDeadRecordsRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListDeadRecordsRequest,
        _conveyor_etl_router_ListDeadRecordsRequest__Output
      >;
      ListDeadRecordsResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListDeadRecordsResponse,
        _conveyor_etl_router_ListDeadRecordsResponse__Output
      >;
      ListPipelineSummariesRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListPipelineSummariesRequest,
        _conveyor_etl_router_ListPipelineSummariesRequest__Output
      >;
      ListPipelineSummariesResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListPipelineSummariesResponse,
        _conveyor_etl_router_ListPipelineSummariesResponse__Output
      >;
      ListPipelinesRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListPipelinesRequest,
        _conveyor_etl_router_ListPipelinesRequest__Output
      >;
      ListPipelinesResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListPipelinesResponse,
        _conveyor_etl_router_ListPipelinesResponse__Output
      >;
      ListProblemsRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListProblemsRequest,
        _conveyor_etl_router_ListProblemsRequest__Output
      >;
      ListProblemsResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListProblemsResponse,
        _conveyor_etl_router_ListProblemsResponse__Output
      >;
      ListWaitingRecordsRequest: MessageTypeDefinition<
        _conveyor_etl_router_ListWaitingRecordsRequest,
        _conveyor_etl_router_ListWaitingRecordsRequest__Output
      >;
      ListWaitingRecordsResponse: MessageTypeDefinition<
        _conveyor_etl_router_ListWaitingRecordsResponse,
        _conveyor_etl_router_ListWaitingRecordsResponse__Output
      >;
      LoadBalanceStrategy: EnumTypeDefinition;
      LogLag: MessageTypeDefinition<
        _conveyor_etl_router_LogLag,
        _conveyor_etl_router_LogLag__Output
      >;
      MetadataMatch: MessageTypeDefinition<
        _conveyor_etl_router_MetadataMatch,
        _conveyor_etl_router_MetadataMatch__Output
      >;
      NodeRole: EnumTypeDefinition;
      NodeStatus: MessageTypeDefinition<
        _conveyor_etl_router_NodeStatus,
        _conveyor_etl_router_NodeStatus__Output
      >;
      NotCondition: MessageTypeDefinition<
        _conveyor_etl_router_NotCondition,
        _conveyor_etl_router_NotCondition__Output
      >;
      OrCondition: MessageTypeDefinition<
        _conveyor_etl_router_OrCondition,
        _conveyor_etl_router_OrCondition__Output
      >;
      Ordering: EnumTypeDefinition;
      PartitionLag: MessageTypeDefinition<
        _conveyor_etl_router_PartitionLag,
        _conveyor_etl_router_PartitionLag__Output
      >;
      PausePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_PausePipelineRequest,
        _conveyor_etl_router_PausePipelineRequest__Output
      >;
      PausePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_PausePipelineResponse,
        _conveyor_etl_router_PausePipelineResponse__Output
      >;
      PipelineAlerts: MessageTypeDefinition<
        _conveyor_etl_router_PipelineAlerts,
        _conveyor_etl_router_PipelineAlerts__Output
      >;
      PipelineConfig: MessageTypeDefinition<
        _conveyor_etl_router_PipelineConfig,
        _conveyor_etl_router_PipelineConfig__Output
      >;
      PipelineStatus: MessageTypeDefinition<
        _conveyor_etl_router_PipelineStatus,
        _conveyor_etl_router_PipelineStatus__Output
      >;
      PipelineSummary: MessageTypeDefinition<
        _conveyor_etl_router_PipelineSummary,
        _conveyor_etl_router_PipelineSummary__Output
      >;
      Problem: MessageTypeDefinition<
        _conveyor_etl_router_Problem,
        _conveyor_etl_router_Problem__Output
      >;
      Rejection: MessageTypeDefinition<
        _conveyor_etl_router_Rejection,
        _conveyor_etl_router_Rejection__Output
      >;
      RemoveNodeRequest: MessageTypeDefinition<
        _conveyor_etl_router_RemoveNodeRequest,
        _conveyor_etl_router_RemoveNodeRequest__Output
      >;
      RemoveNodeResponse: MessageTypeDefinition<
        _conveyor_etl_router_RemoveNodeResponse,
        _conveyor_etl_router_RemoveNodeResponse__Output
      >;
      ReplayDeadRecordsRequest: MessageTypeDefinition<
        _conveyor_etl_router_ReplayDeadRecordsRequest,
        _conveyor_etl_router_ReplayDeadRecordsRequest__Output
      >;
      ReplayDeadRecordsResponse: MessageTypeDefinition<
        _conveyor_etl_router_ReplayDeadRecordsResponse,
        _conveyor_etl_router_ReplayDeadRecordsResponse__Output
      >;
      RereadTableRequest: MessageTypeDefinition<
        _conveyor_etl_router_RereadTableRequest,
        _conveyor_etl_router_RereadTableRequest__Output
      >;
      RereadTableResponse: MessageTypeDefinition<
        _conveyor_etl_router_RereadTableResponse,
        _conveyor_etl_router_RereadTableResponse__Output
      >;
      ResumePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_ResumePipelineRequest,
        _conveyor_etl_router_ResumePipelineRequest__Output
      >;
      ResumePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_ResumePipelineResponse,
        _conveyor_etl_router_ResumePipelineResponse__Output
      >;
      RouterAdmin:
        & SubtypeConstructor<typeof grpc.Client, _conveyor_etl_router_RouterAdminClient>
        & { service: _conveyor_etl_router_RouterAdminDefinition };
      RoutingRule: MessageTypeDefinition<
        _conveyor_etl_router_RoutingRule,
        _conveyor_etl_router_RoutingRule__Output
      >;
      RowDifference: MessageTypeDefinition<
        _conveyor_etl_router_RowDifference,
        _conveyor_etl_router_RowDifference__Output
      >;
      SearchCounts: MessageTypeDefinition<
        _conveyor_etl_router_SearchCounts,
        _conveyor_etl_router_SearchCounts__Output
      >;
      SearchDeadRecordsRequest: MessageTypeDefinition<
        _conveyor_etl_router_SearchDeadRecordsRequest,
        _conveyor_etl_router_SearchDeadRecordsRequest__Output
      >;
      SearchDeadRecordsResponse: MessageTypeDefinition<
        _conveyor_etl_router_SearchDeadRecordsResponse,
        _conveyor_etl_router_SearchDeadRecordsResponse__Output
      >;
      ServiceSelector: MessageTypeDefinition<
        _conveyor_etl_router_ServiceSelector,
        _conveyor_etl_router_ServiceSelector__Output
      >;
      Stage: MessageTypeDefinition<_conveyor_etl_router_Stage, _conveyor_etl_router_Stage__Output>;
      StageProblem: MessageTypeDefinition<
        _conveyor_etl_router_StageProblem,
        _conveyor_etl_router_StageProblem__Output
      >;
      StageStatus: MessageTypeDefinition<
        _conveyor_etl_router_StageStatus,
        _conveyor_etl_router_StageStatus__Output
      >;
      StageType: EnumTypeDefinition;
      TapEvent: MessageTypeDefinition<
        _conveyor_etl_router_TapEvent,
        _conveyor_etl_router_TapEvent__Output
      >;
      TapPipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_TapPipelineRequest,
        _conveyor_etl_router_TapPipelineRequest__Output
      >;
      TapResult: EnumTypeDefinition;
      TransferLeadershipRequest: MessageTypeDefinition<
        _conveyor_etl_router_TransferLeadershipRequest,
        _conveyor_etl_router_TransferLeadershipRequest__Output
      >;
      TransferLeadershipResponse: MessageTypeDefinition<
        _conveyor_etl_router_TransferLeadershipResponse,
        _conveyor_etl_router_TransferLeadershipResponse__Output
      >;
      UpdatePipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_UpdatePipelineRequest,
        _conveyor_etl_router_UpdatePipelineRequest__Output
      >;
      UpdatePipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_UpdatePipelineResponse,
        _conveyor_etl_router_UpdatePipelineResponse__Output
      >;
      VanishedInput: MessageTypeDefinition<
        _conveyor_etl_router_VanishedInput,
        _conveyor_etl_router_VanishedInput__Output
      >;
      VerifiedTable: MessageTypeDefinition<
        _conveyor_etl_router_VerifiedTable,
        _conveyor_etl_router_VerifiedTable__Output
      >;
      VerifyPipelineRequest: MessageTypeDefinition<
        _conveyor_etl_router_VerifyPipelineRequest,
        _conveyor_etl_router_VerifyPipelineRequest__Output
      >;
      VerifyPipelineResponse: MessageTypeDefinition<
        _conveyor_etl_router_VerifyPipelineResponse,
        _conveyor_etl_router_VerifyPipelineResponse__Output
      >;
      WaitingRecord: MessageTypeDefinition<
        _conveyor_etl_router_WaitingRecord,
        _conveyor_etl_router_WaitingRecord__Output
      >;
      WhenFull: EnumTypeDefinition;
    };
  };
  google: {
    protobuf: {
      Timestamp: MessageTypeDefinition<
        _google_protobuf_Timestamp,
        _google_protobuf_Timestamp__Output
      >;
    };
  };
}
