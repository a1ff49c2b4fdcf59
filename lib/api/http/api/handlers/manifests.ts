import { ConveyorError } from "../../../../base/mod.ts";
import { type ApplyOptions, applyPipeline } from "../../../operations/apply_pipeline.ts";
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

/** Pipelines fail independently; with an error in a manifest, none is applied. */
async function applyManifest(
  grpc: ApiCaller,
  content: string,
  optionsOf: (pipelineId: string) => ApplyOptions,
): Promise<Output<"POST /api/manifests/apply">> {
  const { pipelines, errors } = await loadPipelines([{ name: "manifest", content }]);
  const located = (findings: typeof errors) =>
    findings.map(({ line, path, message }) => ({ line, path, message }));
  const warnings = located(pipelines.flatMap(({ warnings }) => warnings));
  if (errors.length > 0) return { errors: located(errors), warnings, pipelines: [] };
  const changes: PipelineChange[] = [];
  for (const pipeline of pipelines) {
    const pipeline_id = pipeline.spec.id;
    try {
      const { action, version, edits, effects } = await applyPipeline(
        grpc,
        pipeline,
        optionsOf(pipeline_id),
      );
      const result = { pipeline_id, action, version: Number(version) };
      changes.push({ ...result, edits: [...edits], effects: [...effects], error: "" });
    } catch (error) {
      if (!(error instanceof ConveyorError)) throw error;
      const { message } = error;
      const nothing = { edits: [], effects: [] };
      changes.push({ pipeline_id, action: "failed", version: 0, ...nothing, error: message });
    }
  }
  return { errors: [], warnings, pipelines: changes };
}
