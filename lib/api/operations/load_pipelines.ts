import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { toPipelineConfig } from "../grpc/pipelines/pipeline_config.ts";
import {
  type CompiledPipeline,
  loadManifests,
  type ManifestError,
  type ManifestFile,
  type Manifests,
} from "../../model/manifest/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";

/** Compiles the pipelines and jobs in manifests, which can refer to steps of `served` pipelines. */
export async function loadPipelines(
  files: readonly ManifestFile[],
  served: readonly PipelineSpec[] = [],
): Promise<Manifests> {
  const manifests = loadManifests(files, MANIFEST_STEPS, served);
  const all = [...manifests.pipelines, ...manifests.jobs];
  const sizeErrors = (await Promise.all(all.map(checkSize))).flat();
  return { ...manifests, errors: [...manifests.errors, ...sizeErrors] };
}

/** The server limits the size of the encoded pipeline. */
async function checkSize({ spec, location }: CompiledPipeline): Promise<ManifestError[]> {
  const config = toPipelineConfig(spec);
  // Loading the protos is slow. A character of the JSON is at most three bytes of protobuf.
  if (3 * JSON.stringify(config).length <= PIPELINE_LIMITS.bytes) return [];
  const { loadProtos } = await import("../grpc/rpc/protos.ts");
  const { requestSerialize } = loadProtos().admin.CreatePipeline;
  const byteCount = requestSerialize({ config }).length;
  if (byteCount <= PIPELINE_LIMITS.bytes) return [];
  const message = `pipeline is ${byteCount} bytes, the limit is ${PIPELINE_LIMITS.bytes}`;
  return [{ ...location, path: "", message }];
}
