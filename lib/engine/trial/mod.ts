/** Runs the transforms of a pipeline on sample records, without a node. Sinks are not called. */
export { PipelineTrial, type RecordTrial, type TrialStep } from "./pipeline_trial.ts";
export type { Answer } from "./fixed_answers.ts";
export { readSample, sampleEncoder } from "./read_sample.ts";
export { readPastedRows } from "./pasted_rows.ts";
export { TrialError } from "./trial_error.ts";
export { NodeTrials } from "./node_trials.ts";
