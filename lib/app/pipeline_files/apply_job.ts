import { ConveyorError } from "../../base/mod.ts";
import type { CompiledJob } from "../../model/manifest/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import {
  isSameJobSpec,
  JOBS_VERSION,
  type PutJob,
  type ReplicatedState,
  requireFeatureVersion,
} from "../../cluster/state/mod.ts";
import {
  requireFeatures,
  toJobSpec,
  toReplacement,
  validateNode,
  withHomeNode,
} from "../../engine/catalog/mod.ts";

export type JobOutcome =
  | { readonly action: "created" | "updated" | "unchanged" }
  /** `postponed`: it can succeed later without a change of its manifest. */
  | { readonly action: "refused" | "postponed"; readonly reason: string };

/** Throws the errors of the cluster that are no refusal of this job. */
export async function applyJob(plane: ControlPlane, job: CompiledJob): Promise<JobOutcome> {
  const command = await plane.read((state) => toCommand(state, job, plane.localMembers), {
    consistency: "linearizable",
  });
  if (command === undefined) return { action: "unchanged" };
  const [error] = validateNode(command.spec.pipeline, (await plane.status()).members);
  if (error !== undefined) return { action: "refused", reason: `spec.node: ${error.message}` };
  const missing = findMissing(plane.localState, command);
  if (missing !== undefined) return { action: "postponed", reason: missing };
  try {
    await plane.propose(command);
    return { action: command.expectedVersion === 0 ? "created" : "updated" };
  } catch (error) {
    const isRefused = error instanceof ConveyorError && error.code === "failed_precondition";
    if (!isRefused) throw error;
    return { action: "refused", reason: error.message };
  }
}

/** Returns undefined if the job is stored already. */
function toCommand(
  { jobs }: ReplicatedState,
  job: CompiledJob,
  members: ControlPlane["localMembers"],
): PutJob | undefined {
  const current = jobs.get(job.spec.id);
  const stored = current?.spec.pipeline;
  const pipeline = toReplacement(job, stored);
  const { enabled } = job.setsEnabled ? pipeline : stored ?? pipeline;
  const spec = withHomeNode(
    toJobSpec({ ...pipeline, enabled }, job.settings),
    members,
    current?.spec,
  );
  if (current !== undefined && isSameJobSpec(current.spec, spec)) return undefined;
  return { type: "put_job", spec, expectedVersion: current?.version ?? 0 };
}

/** The folder of another node can have a job of `after`. */
function findMissing(
  { jobs, featureVersion }: ReplicatedState,
  { spec }: PutJob,
): string | undefined {
  try {
    requireFeatureVersion(JOBS_VERSION, featureVersion);
    requireFeatures(spec.pipeline, featureVersion);
  } catch (error) {
    if (error instanceof ConveyorError) return error.message;
    throw error;
  }
  const unknown = spec.settings.after.find(({ jobId }) => jobs.get(jobId) === undefined);
  return unknown && `after: job ${JSON.stringify(unknown.jobId)} not found`;
}
