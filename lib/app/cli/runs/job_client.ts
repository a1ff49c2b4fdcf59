/** Reads jobs and runs in the form of the HTTP API. */
import { loadProtos } from "../../../api/grpc/rpc/protos.ts";
import {
  type JobData,
  required,
  type RunData,
  toJobData,
  toRunData,
} from "../../../api/table/mod.ts";
import type { ClusterClient } from "../client.ts";

export type LoggedRun = RunData & { readonly log: string };

export async function getJob(client: ClusterClient, job_id: string): Promise<JobData> {
  const { status } = await client.call(loadProtos().jobs.GetJob, { job_id });
  return toJobData(required(status));
}

export async function getRun(
  client: ClusterClient,
  job_id: string,
  number: number,
): Promise<LoggedRun> {
  const { run, log } = await client.call(loadProtos().jobs.GetRun, { job_id, number });
  return { ...toRunData(required(run)), log };
}
