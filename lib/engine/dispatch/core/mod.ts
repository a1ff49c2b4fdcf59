/**
 * dispatch/core: decides which records of a pipeline go to which stage, and when.
 *
 * In:  `PipelineCore.step(now, input)`: the plan of the pipeline, new records, and the results of effects.
 * Out: effects: take, load, call, route, settle. `deadline` says when the core needs the input `tick`.
 * Owns: the batches in progress, their order, retries, and the state of each stage.
 * Never: reads a record, waits, or finishes a record without a result from every stage that it entered.
 */
export { PipelineCore } from "./pipeline_core.ts";
export * from "./protocol.ts";
export { describeRepeat, type Doubt } from "./repeat_reasons.ts";
export type { StageStatus } from "./stage_status.ts";
