import { PIPELINE_LIMITS } from "../../base/mod.ts";
import { toPipelineConfig } from "../grpc/pipelines/pipeline_config.ts";
import { loadProtos } from "../grpc/rpc/protos.ts";
import {
  type CompiledPipeline,
  loadManifests,
  type ManifestError,
  type ManifestFile,
  type Manifests,
} from "../../model/manifest/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { MANIFEST_STEPS } from "../../engine/catalog/mod.ts";

/** Compiles the pipelines in manifests, which can refer to steps of `served` pipelines. */
export function loadPipelines(
  files: readonly ManifestFile[],
  served: readonly PipelineSpec[] = [],
): Manifests {
  const manifests = loadManifests(files, MANIFEST_STEPS, served);
  const sizeErrors = manifests.pipelines.flatMap(checkSize);
  return { ...manifests, errors: [...manifests.errors, ...sizeErrors] };
}

/** The server limits the size of the encoded pipeline. */
function checkSize({ spec, location }: CompiledPipeline): ManifestError[] {
  const { requestSerialize } = loadProtos().admin.CreatePipeline;
  const byteCount = requestSerialize({ config: toPipelineConfig(spec) }).length;
  if (byteCount <= PIPELINE_LIMITS.bytes) return [];
  const message = `pipeline is ${byteCount} bytes, the limit is ${PIPELINE_LIMITS.bytes}`;
  return [{ ...location, path: "", message }];
}
