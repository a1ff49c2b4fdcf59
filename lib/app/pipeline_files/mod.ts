/**
 * pipeline_files: applies the manifests of a directory to the cluster, at start and when they change.
 *
 * In:  the directory of `--pipelines`.
 * Out: commands that create and update pipelines.
 * Never: deletes a pipeline. One whose manifest is gone stays, with a warning.
 */
export { PipelineFiles } from "./pipeline_files.ts";
