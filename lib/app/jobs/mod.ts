/**
 * jobs: runs pipelines on a node without ports until their sources end.
 *
 * In:  pipelines, a data directory or memory, signals.
 * Out: progress, problems and dead letters while it runs; the outcome and the ledgers at its end.
 * Owns: the node, the lists of loads, the keys of `dedupe` and the detected types between runs, and the decision that a job has ended.
 * Never: deletes a dead letter that its listener has not stored or printed, or lists a row that is neither finished nor stored.
 */
export { findNodeNeeds, standardInputOf } from "./check_pipelines.ts";
export type { JobDeadLetter } from "./dead_letters.ts";
export type { JobListener } from "./job_listener.ts";
export { formatProblem, type NamedOptions } from "./job_problems.ts";
export type { JobProgress } from "./job_state.ts";
export type { RejectedRecord } from "./replay.ts";
export type { JobInput, JobOptions, JobResult, Rejects } from "./job_options.ts";
export { runJob } from "./run_job.ts";
export { findChainConflict, findRejectsConflict } from "./shared_files.ts";
export { findReplaceConflict } from "./job_outputs.ts";
export { dismissVanished } from "./vanished_input.ts";
export { readState, statePathOf } from "./loads/state_file.ts";
