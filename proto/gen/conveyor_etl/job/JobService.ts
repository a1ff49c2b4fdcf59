// Original file: job.proto

import type * as grpc from "@grpc/grpc-js";
import type { MethodDefinition } from "@grpc/proto-loader";
import type {
  BackfillJobRequest as _conveyor_etl_job_BackfillJobRequest,
  BackfillJobRequest__Output as _conveyor_etl_job_BackfillJobRequest__Output,
} from "../../conveyor_etl/job/BackfillJobRequest.ts";
import type {
  BackfillJobResponse as _conveyor_etl_job_BackfillJobResponse,
  BackfillJobResponse__Output as _conveyor_etl_job_BackfillJobResponse__Output,
} from "../../conveyor_etl/job/BackfillJobResponse.ts";
import type {
  CancelJobRequest as _conveyor_etl_job_CancelJobRequest,
  CancelJobRequest__Output as _conveyor_etl_job_CancelJobRequest__Output,
} from "../../conveyor_etl/job/CancelJobRequest.ts";
import type {
  CancelJobResponse as _conveyor_etl_job_CancelJobResponse,
  CancelJobResponse__Output as _conveyor_etl_job_CancelJobResponse__Output,
} from "../../conveyor_etl/job/CancelJobResponse.ts";
import type {
  DeleteJobRequest as _conveyor_etl_job_DeleteJobRequest,
  DeleteJobRequest__Output as _conveyor_etl_job_DeleteJobRequest__Output,
} from "../../conveyor_etl/job/DeleteJobRequest.ts";
import type {
  DeleteJobResponse as _conveyor_etl_job_DeleteJobResponse,
  DeleteJobResponse__Output as _conveyor_etl_job_DeleteJobResponse__Output,
} from "../../conveyor_etl/job/DeleteJobResponse.ts";
import type {
  GetJobRequest as _conveyor_etl_job_GetJobRequest,
  GetJobRequest__Output as _conveyor_etl_job_GetJobRequest__Output,
} from "../../conveyor_etl/job/GetJobRequest.ts";
import type {
  GetJobResponse as _conveyor_etl_job_GetJobResponse,
  GetJobResponse__Output as _conveyor_etl_job_GetJobResponse__Output,
} from "../../conveyor_etl/job/GetJobResponse.ts";
import type {
  GetRunRequest as _conveyor_etl_job_GetRunRequest,
  GetRunRequest__Output as _conveyor_etl_job_GetRunRequest__Output,
} from "../../conveyor_etl/job/GetRunRequest.ts";
import type {
  GetRunResponse as _conveyor_etl_job_GetRunResponse,
  GetRunResponse__Output as _conveyor_etl_job_GetRunResponse__Output,
} from "../../conveyor_etl/job/GetRunResponse.ts";
import type {
  ListJobsRequest as _conveyor_etl_job_ListJobsRequest,
  ListJobsRequest__Output as _conveyor_etl_job_ListJobsRequest__Output,
} from "../../conveyor_etl/job/ListJobsRequest.ts";
import type {
  ListJobsResponse as _conveyor_etl_job_ListJobsResponse,
  ListJobsResponse__Output as _conveyor_etl_job_ListJobsResponse__Output,
} from "../../conveyor_etl/job/ListJobsResponse.ts";
import type {
  ListRunsRequest as _conveyor_etl_job_ListRunsRequest,
  ListRunsRequest__Output as _conveyor_etl_job_ListRunsRequest__Output,
} from "../../conveyor_etl/job/ListRunsRequest.ts";
import type {
  ListRunsResponse as _conveyor_etl_job_ListRunsResponse,
  ListRunsResponse__Output as _conveyor_etl_job_ListRunsResponse__Output,
} from "../../conveyor_etl/job/ListRunsResponse.ts";
import type {
  PauseJobRequest as _conveyor_etl_job_PauseJobRequest,
  PauseJobRequest__Output as _conveyor_etl_job_PauseJobRequest__Output,
} from "../../conveyor_etl/job/PauseJobRequest.ts";
import type {
  PauseJobResponse as _conveyor_etl_job_PauseJobResponse,
  PauseJobResponse__Output as _conveyor_etl_job_PauseJobResponse__Output,
} from "../../conveyor_etl/job/PauseJobResponse.ts";
import type {
  PutJobRequest as _conveyor_etl_job_PutJobRequest,
  PutJobRequest__Output as _conveyor_etl_job_PutJobRequest__Output,
} from "../../conveyor_etl/job/PutJobRequest.ts";
import type {
  PutJobResponse as _conveyor_etl_job_PutJobResponse,
  PutJobResponse__Output as _conveyor_etl_job_PutJobResponse__Output,
} from "../../conveyor_etl/job/PutJobResponse.ts";
import type {
  ResumeJobRequest as _conveyor_etl_job_ResumeJobRequest,
  ResumeJobRequest__Output as _conveyor_etl_job_ResumeJobRequest__Output,
} from "../../conveyor_etl/job/ResumeJobRequest.ts";
import type {
  ResumeJobResponse as _conveyor_etl_job_ResumeJobResponse,
  ResumeJobResponse__Output as _conveyor_etl_job_ResumeJobResponse__Output,
} from "../../conveyor_etl/job/ResumeJobResponse.ts";
import type {
  RunJobRequest as _conveyor_etl_job_RunJobRequest,
  RunJobRequest__Output as _conveyor_etl_job_RunJobRequest__Output,
} from "../../conveyor_etl/job/RunJobRequest.ts";
import type {
  RunJobResponse as _conveyor_etl_job_RunJobResponse,
  RunJobResponse__Output as _conveyor_etl_job_RunJobResponse__Output,
} from "../../conveyor_etl/job/RunJobResponse.ts";

export interface JobServiceClient extends grpc.Client {
  /**
   * Runs the periods of a range in order, and does not wait for them.
   */
  BackfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  BackfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  BackfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  BackfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Runs the periods of a range in order, and does not wait for them.
   */
  backfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  backfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  backfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  backfillJob(
    argument: _conveyor_etl_job_BackfillJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_BackfillJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Ends the run and the backfill of a job.
   */
  CancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  CancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  CancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  CancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Ends the run and the backfill of a job.
   */
  cancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  cancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  cancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  cancelJob(
    argument: _conveyor_etl_job_CancelJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_CancelJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Deletes a job with its history, state and dead letters.
   */
  DeleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  DeleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Deletes a job with its history, state and dead letters.
   */
  deleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  deleteJob(
    argument: _conveyor_etl_job_DeleteJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_DeleteJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Fails with NOT_FOUND if there is no such job.
   */
  GetJob(
    argument: _conveyor_etl_job_GetJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetJob(
    argument: _conveyor_etl_job_GetJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetJob(
    argument: _conveyor_etl_job_GetJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetJob(
    argument: _conveyor_etl_job_GetJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Fails with NOT_FOUND if there is no such job.
   */
  getJob(
    argument: _conveyor_etl_job_GetJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  getJob(
    argument: _conveyor_etl_job_GetJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  getJob(
    argument: _conveyor_etl_job_GetJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  getJob(
    argument: _conveyor_etl_job_GetJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_GetJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Fails with NOT_FOUND if the history does not have the run.
   */
  GetRun(
    argument: _conveyor_etl_job_GetRunRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetRun(
    argument: _conveyor_etl_job_GetRunRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetRun(
    argument: _conveyor_etl_job_GetRunRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  GetRun(
    argument: _conveyor_etl_job_GetRunRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Fails with NOT_FOUND if the history does not have the run.
   */
  getRun(
    argument: _conveyor_etl_job_GetRunRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  getRun(
    argument: _conveyor_etl_job_GetRunRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  getRun(
    argument: _conveyor_etl_job_GetRunRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;
  getRun(
    argument: _conveyor_etl_job_GetRunRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_GetRunResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists jobs by id.
   */
  ListJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists jobs by id.
   */
  listJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listJobs(
    argument: _conveyor_etl_job_ListJobsRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ListJobsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Lists runs without their logs, the newest first.
   */
  ListRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  ListRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Lists runs without their logs, the newest first.
   */
  listRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;
  listRuns(
    argument: _conveyor_etl_job_ListRunsRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ListRunsResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Stops the schedule. A run that has started ends as usual.
   */
  PauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Stops the schedule. A run that has started ends as usual.
   */
  pauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  pauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  pauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  pauseJob(
    argument: _conveyor_etl_job_PauseJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_PauseJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Creates or updates a job.
   */
  PutJob(
    argument: _conveyor_etl_job_PutJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PutJob(
    argument: _conveyor_etl_job_PutJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PutJob(
    argument: _conveyor_etl_job_PutJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  PutJob(
    argument: _conveyor_etl_job_PutJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Creates or updates a job.
   */
  putJob(
    argument: _conveyor_etl_job_PutJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  putJob(
    argument: _conveyor_etl_job_PutJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  putJob(
    argument: _conveyor_etl_job_PutJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  putJob(
    argument: _conveyor_etl_job_PutJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_PutJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  ResumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  ResumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  resumeJob(
    argument: _conveyor_etl_job_ResumeJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_ResumeJobResponse__Output>,
  ): grpc.ClientUnaryCall;

  /**
   * Opens a run now, and does not wait for it. Fails with FAILED_PRECONDITION if the job has one.
   */
  RunJob(
    argument: _conveyor_etl_job_RunJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  RunJob(
    argument: _conveyor_etl_job_RunJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  RunJob(
    argument: _conveyor_etl_job_RunJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  RunJob(
    argument: _conveyor_etl_job_RunJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  /**
   * Opens a run now, and does not wait for it. Fails with FAILED_PRECONDITION if the job has one.
   */
  runJob(
    argument: _conveyor_etl_job_RunJobRequest,
    metadata: grpc.Metadata,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  runJob(
    argument: _conveyor_etl_job_RunJobRequest,
    metadata: grpc.Metadata,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  runJob(
    argument: _conveyor_etl_job_RunJobRequest,
    options: grpc.CallOptions,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
  runJob(
    argument: _conveyor_etl_job_RunJobRequest,
    callback: grpc.requestCallback<_conveyor_etl_job_RunJobResponse__Output>,
  ): grpc.ClientUnaryCall;
}

export interface JobServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Runs the periods of a range in order, and does not wait for them.
   */
  BackfillJob: grpc.handleUnaryCall<
    _conveyor_etl_job_BackfillJobRequest__Output,
    _conveyor_etl_job_BackfillJobResponse
  >;

  /**
   * Ends the run and the backfill of a job.
   */
  CancelJob: grpc.handleUnaryCall<
    _conveyor_etl_job_CancelJobRequest__Output,
    _conveyor_etl_job_CancelJobResponse
  >;

  /**
   * Deletes a job with its history, state and dead letters.
   */
  DeleteJob: grpc.handleUnaryCall<
    _conveyor_etl_job_DeleteJobRequest__Output,
    _conveyor_etl_job_DeleteJobResponse
  >;

  /**
   * Fails with NOT_FOUND if there is no such job.
   */
  GetJob: grpc.handleUnaryCall<
    _conveyor_etl_job_GetJobRequest__Output,
    _conveyor_etl_job_GetJobResponse
  >;

  /**
   * Fails with NOT_FOUND if the history does not have the run.
   */
  GetRun: grpc.handleUnaryCall<
    _conveyor_etl_job_GetRunRequest__Output,
    _conveyor_etl_job_GetRunResponse
  >;

  /**
   * Lists jobs by id.
   */
  ListJobs: grpc.handleUnaryCall<
    _conveyor_etl_job_ListJobsRequest__Output,
    _conveyor_etl_job_ListJobsResponse
  >;

  /**
   * Lists runs without their logs, the newest first.
   */
  ListRuns: grpc.handleUnaryCall<
    _conveyor_etl_job_ListRunsRequest__Output,
    _conveyor_etl_job_ListRunsResponse
  >;

  /**
   * Stops the schedule. A run that has started ends as usual.
   */
  PauseJob: grpc.handleUnaryCall<
    _conveyor_etl_job_PauseJobRequest__Output,
    _conveyor_etl_job_PauseJobResponse
  >;

  /**
   * Creates or updates a job.
   */
  PutJob: grpc.handleUnaryCall<
    _conveyor_etl_job_PutJobRequest__Output,
    _conveyor_etl_job_PutJobResponse
  >;

  ResumeJob: grpc.handleUnaryCall<
    _conveyor_etl_job_ResumeJobRequest__Output,
    _conveyor_etl_job_ResumeJobResponse
  >;

  /**
   * Opens a run now, and does not wait for it. Fails with FAILED_PRECONDITION if the job has one.
   */
  RunJob: grpc.handleUnaryCall<
    _conveyor_etl_job_RunJobRequest__Output,
    _conveyor_etl_job_RunJobResponse
  >;
}

export interface JobServiceDefinition extends grpc.ServiceDefinition {
  BackfillJob: MethodDefinition<
    _conveyor_etl_job_BackfillJobRequest,
    _conveyor_etl_job_BackfillJobResponse,
    _conveyor_etl_job_BackfillJobRequest__Output,
    _conveyor_etl_job_BackfillJobResponse__Output
  >;
  CancelJob: MethodDefinition<
    _conveyor_etl_job_CancelJobRequest,
    _conveyor_etl_job_CancelJobResponse,
    _conveyor_etl_job_CancelJobRequest__Output,
    _conveyor_etl_job_CancelJobResponse__Output
  >;
  DeleteJob: MethodDefinition<
    _conveyor_etl_job_DeleteJobRequest,
    _conveyor_etl_job_DeleteJobResponse,
    _conveyor_etl_job_DeleteJobRequest__Output,
    _conveyor_etl_job_DeleteJobResponse__Output
  >;
  GetJob: MethodDefinition<
    _conveyor_etl_job_GetJobRequest,
    _conveyor_etl_job_GetJobResponse,
    _conveyor_etl_job_GetJobRequest__Output,
    _conveyor_etl_job_GetJobResponse__Output
  >;
  GetRun: MethodDefinition<
    _conveyor_etl_job_GetRunRequest,
    _conveyor_etl_job_GetRunResponse,
    _conveyor_etl_job_GetRunRequest__Output,
    _conveyor_etl_job_GetRunResponse__Output
  >;
  ListJobs: MethodDefinition<
    _conveyor_etl_job_ListJobsRequest,
    _conveyor_etl_job_ListJobsResponse,
    _conveyor_etl_job_ListJobsRequest__Output,
    _conveyor_etl_job_ListJobsResponse__Output
  >;
  ListRuns: MethodDefinition<
    _conveyor_etl_job_ListRunsRequest,
    _conveyor_etl_job_ListRunsResponse,
    _conveyor_etl_job_ListRunsRequest__Output,
    _conveyor_etl_job_ListRunsResponse__Output
  >;
  PauseJob: MethodDefinition<
    _conveyor_etl_job_PauseJobRequest,
    _conveyor_etl_job_PauseJobResponse,
    _conveyor_etl_job_PauseJobRequest__Output,
    _conveyor_etl_job_PauseJobResponse__Output
  >;
  PutJob: MethodDefinition<
    _conveyor_etl_job_PutJobRequest,
    _conveyor_etl_job_PutJobResponse,
    _conveyor_etl_job_PutJobRequest__Output,
    _conveyor_etl_job_PutJobResponse__Output
  >;
  ResumeJob: MethodDefinition<
    _conveyor_etl_job_ResumeJobRequest,
    _conveyor_etl_job_ResumeJobResponse,
    _conveyor_etl_job_ResumeJobRequest__Output,
    _conveyor_etl_job_ResumeJobResponse__Output
  >;
  RunJob: MethodDefinition<
    _conveyor_etl_job_RunJobRequest,
    _conveyor_etl_job_RunJobResponse,
    _conveyor_etl_job_RunJobRequest__Output,
    _conveyor_etl_job_RunJobResponse__Output
  >;
}
