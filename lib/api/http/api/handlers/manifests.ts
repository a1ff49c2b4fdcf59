import { ConveyorError } from "../../../../base/mod.ts";
import { applyJob } from "../../../operations/apply_job.ts";
import {
  type AppliedPipeline,
  type ApplyOptions,
  applyPipeline,
} from "../../../operations/apply_pipeline.ts";
import { loadPipelines } from "../../../operations/load_pipelines.ts";
import type { Output, PipelineChange } from "../contract.ts";
import type { ApiCaller, Handlers } from "../handler.ts";

export const MANIFEST_HANDLERS = {
  "POST /api/manifests/validate": ({ manifest }, { grpc }) =>
    applyManifest(grpc, manifest, () => ({ isDryRun: true })),
  "POST /api/manifests/apply": ({ manifest, versions = {} }, { grpc }) =>
    applyManifest(grpc, manifest, (id) => {
      return { isDryRun: false, expectedVersion: versions[id]?.toString() };
    }),
} satisfies Partial<Handlers>;

/** Pipelines and jobs fail independently; with an error in a manifest, none is applied. */
async function applyManifest(
  grpc: ApiCaller,
  content: string,
  optionsOf: (pipelineId: string) => ApplyOptions,
): Promise<Output<"POST /api/manifests/apply">> {
  const { pipelines, jobs, errors } = await loadPipelines([{ name: "manifest", content }]);
  const located = (findings: typeof errors) =>
    findings.map(({ line, path, message }) => ({ line, path, message }));
  const warnings = located([...pipelines, ...jobs].flatMap(({ warnings }) => warnings));
  if (errors.length > 0) return { errors: located(errors), warnings, pipelines: [] };
  const changes: PipelineChange[] = [];
  for (const pipeline of pipelines) {
    const { id } = pipeline.spec;
    changes.push(await toChange(id, applyPipeline(grpc, pipeline, optionsOf(id))));
  }
  for (const job of jobs) {
    const { id } = job.spec;
    const applying = applyJob(grpc, job, { ...optionsOf(id), siblings: jobs });
    changes.push({ ...await toChange(id, applying), is_job: true });
  }
  return { errors: [], warnings, pipelines: changes };
}

async function toChange(
  pipeline_id: string,
  applying: Promise<AppliedPipeline>,
): Promise<PipelineChange> {
  try {
    const { action, version, edits, effects } = await applying;
    const result = { pipeline_id, action, version: Number(version) };
    return { ...result, edits: [...edits], effects: [...effects], error: "" };
  } catch (error) {
    if (!(error instanceof ConveyorError)) throw error;
    const nothing = { edits: [], effects: [] };
    return { pipeline_id, action: "failed", version: 0, ...nothing, error: error.message };
  }
}
