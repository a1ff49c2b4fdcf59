/**
 * jobs: runs pipelines on a node without ports until their sources end.
 *
 * In:  pipelines, a data directory or memory, signals.
 * Out: progress, problems and dead letters while it runs; the outcome and the ledgers at its end.
 * Owns: the node, the keys of `dedupe` between runs, and the decision that a job has ended.
 * Never: deletes a dead letter that its listener has not stored or printed, or reads a file or table itself.
 */
export type { JobListener, JobOptions, JobResult, PipelineResult } from "./job_options.ts";
export type { JobProgress } from "./job_state.ts";
export { runJob } from "./run_job.ts";
export { findChainConflict, findRejectsConflict } from "./shared_files.ts";
export { isStream } from "./streams.ts";
export { dismissVanished } from "./vanished_input.ts";
