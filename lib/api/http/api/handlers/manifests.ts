import { ConveyorError } from "../../../../base/mod.ts";
import { loadProtos } from "../../../grpc/rpc/protos.ts";
import { tagOf } from "../../../operations/apply_guard.ts";
import {
  applyManifests,
  type ApplyResult,
  formatResult,
} from "../../../operations/apply_manifests.ts";
import { formatJobManifest, formatManifest } from "../../../operations/format_manifest.ts";
import { loadPipelines } from "../../../operations/load_pipelines.ts";
import { required } from "../../../table/mod.ts";
import type { Output, PipelineChange } from "../contract.ts";
import type { ApiCaller, Handlers, Parameters } from "../handler.ts";

export const MANIFEST_HANDLERS = {
  "GET /api/pipelines/{id}/manifest": async ({ id: pipeline_id }, { grpc }) => {
    const { config, status } = await grpc.call(loadProtos().admin.GetPipeline, { pipeline_id });
    if (config === null) {
      throw new ConveyorError("not_found", `pipeline ${JSON.stringify(pipeline_id)} not found`);
    }
    const version = Number(required(status).version);
    return { manifest: formatManifest(config) ?? null, version, tag: tagOf(version, config) };
  },
  "GET /api/jobs/{id}/manifest": async ({ id: job_id }, { grpc }) => {
    const { config, status } = await grpc.call(loadProtos().jobs.GetJob, { job_id });
    const { version } = required(status);
    const manifest = formatJobManifest(required(config)) ?? null;
    return { manifest, version, tag: tagOf(version, config) };
  },
  "POST /api/manifests/validate": (input, { grpc }) => applyText(grpc, input, true),
  "POST /api/manifests/apply": (input, { grpc }) => applyText(grpc, input, false),
} satisfies Partial<Handlers>;

async function applyText(
  grpc: ApiCaller,
  { manifest: content, versions = {} }: Parameters<"POST /api/manifests/apply">,
  isDryRun: boolean,
): Promise<Output<"POST /api/manifests/apply">> {
  const { pipelines, jobs, errors } = await loadPipelines([{ name: "manifest", content }]);
  const located = (findings: typeof errors) =>
    findings.map(({ line, path, message }) => ({ line, path, message }));
  const warnings = located([...pipelines, ...jobs].flatMap(({ warnings }) => warnings));
  if (errors.length > 0) {
    const message = errors.map(({ line, message }) => `line ${line}: ${message}`).join("\n");
    return { errors: located(errors), warnings, pipelines: [], message };
  }
  const results = await applyManifests(grpc, { pipelines, jobs }, {
    isDryRun,
    versions: new Map(Object.entries(versions).map(([id, version]) => [id, String(version)])),
    describeFailure: (error) => {
      if (error instanceof ConveyorError) return error.message;
      throw error;
    },
  });
  const message = results.map((result) => formatResult(result, isDryRun)).join("\n");
  return { errors: [], warnings, pipelines: results.map(toChange), message };
}

function toChange(result: ApplyResult): PipelineChange {
  const { kind, id, action, version, tag, edits, effects, error } = result;
  return {
    pipeline_id: id,
    ...(kind === "job" && { is_job: true as const }),
    action,
    version: Number(version),
    tag,
    edits: [...edits],
    effects: [...effects],
    error,
  };
}
