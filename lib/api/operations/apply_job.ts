import type { GrpcCaller } from "../grpc/mod.ts";
import { toWireSettings } from "../grpc/jobs/job_settings.ts";
import { parsePipelineConfig } from "../grpc/pipelines/requests.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import type { CompiledJob } from "../../model/manifest/mod.ts";
import { localSteps, toReplacement } from "../../engine/catalog/mod.ts";
import { required } from "../table/mod.ts";
import { requireVersion, tagOf } from "./apply_guard.ts";
import { type AppliedPipeline, type ApplyOptions, warnOfManifest } from "./apply_pipeline.ts";
import { describeJobEdits } from "./describe_edits.ts";
import { findJob } from "./find_job.ts";
import { toStoredPipeline } from "./proto_pipeline.ts";

export type ApplyJobOptions = Omit<ApplyOptions, "listsObstacles"> & {
  /** The jobs that are applied together with this one. A dry run has not created them. */
  readonly siblings: readonly CompiledJob[];
};

/** Creates or updates a job, unless it is stored already. */
export async function applyJob(
  caller: GrpcCaller,
  job: CompiledJob,
  { isDryRun, expectedVersion, onRead, siblings }: ApplyJobOptions,
): Promise<AppliedPipeline> {
  const { admin, jobs } = loadProtos();
  const current = await findJob(caller, job.spec.id);
  const before = current && required(current.config);
  const stored = before?.pipeline ?? undefined;
  const spec = toReplacement(job, stored && parsePipelineConfig(stored));
  const { enabled } = job.setsEnabled ? spec : stored ?? spec;
  const pipeline = toStoredPipeline(admin, { ...spec, enabled });
  const version = String(current?.status?.version ?? 0);
  const tag = tagOf(version, before);
  onRead?.(tag);
  requireVersion(expectedVersion, tag);
  const { changed, manifest_files } = await caller.call(jobs.PutJob, {
    config: { pipeline, settings: toWireSettings(job.settings) },
    // Fails if another client has changed the job since it was read.
    expected_version: Number(version),
    validate_only: isDryRun,
    assumed_jobs: job.settings.after.map(({ jobId }) => jobId)
      .filter((jobId) => siblings.some((it) => it.spec.id === jobId)),
  });
  const result = { version, tag, edits: [], effects: [] };
  if (!changed) return { ...result, action: "unchanged" };
  if (before === undefined) return { ...result, action: "created" };
  // A job with local files stays on its node, although its manifest names none.
  const keepsNode = spec.nodeId === 0 && localSteps(spec).length > 0;
  const placed = keepsNode ? { ...pipeline, node_id: required(before.pipeline).node_id } : pipeline;
  const edits = describeJobEdits(before, placed, job.settings);
  const effects = manifest_files.map((file) => warnOfManifest("job", file));
  return { ...result, action: "updated", edits, effects };
}
