/**
 * manifest: compiles YAML manifests of services and pipelines into pipeline specifications.
 *
 * Input is the content of files. All errors are reported together, with file, line and path; the
 * folder never throws on user input and does not access the disk.
 */
export * from "./compile.ts";
export { toManifestSchema } from "./json_schema.ts";
export * from "./load.ts";
export * from "./manifest_error.ts";
export { keepStageIds } from "./keep_stage_ids.ts";
export { DEFAULT_NAMESPACE } from "./pipeline_id.ts";
