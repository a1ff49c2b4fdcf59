import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { formatJobManifest } from "../../../operations/format_manifest.ts";
import { required } from "../../../table/mod.ts";
import type { Handlers } from "../handler.ts";

/** The other routes of jobs are rows of the table of operations. */
export const JOB_HANDLERS = {
  "GET /api/jobs/{id}/manifest": async ({ id: job_id }, { grpc }) => {
    const { config, status } = await grpc.call(loadProtos().jobs.GetJob, { job_id });
    return {
      manifest: formatJobManifest(required(config)) ?? null,
      version: required(status).version,
    };
  },
} satisfies Partial<Handlers>;
