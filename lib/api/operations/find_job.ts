import type { GetJobResponse__Output } from "../../../proto/gen/conveyor_etl/job/GetJobResponse.ts";
import type { GrpcCaller } from "../grpc/mod.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";

/** NOT_FOUND as a client of a cluster reports it, and as a node that calls itself does. */
const NOT_FOUND_CODES: readonly unknown[] = [5, "not_found"];

/** A node of 0.8.0 has no JobService. */
const UNIMPLEMENTED = 12;

/** Returns undefined if the job does not exist. */
export function findJob(
  caller: GrpcCaller,
  jobId: string,
): Promise<GetJobResponse__Output | undefined> {
  return caller.call(loadProtos().jobs.GetJob, { job_id: jobId })
    .catch((error) => error?.code === UNIMPLEMENTED ? undefined : ignoreNotFound(error));
}

export function ignoreNotFound(error: unknown): undefined {
  if (!(error instanceof Error && "code" in error && NOT_FOUND_CODES.includes(error.code))) {
    throw error;
  }
}
