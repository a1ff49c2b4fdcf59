/**
 * steps: built-in sources, transforms and sinks, which a node runs itself.
 *
 * In:  options as in a manifest or in a stage's config; records; what the node lends a step
 *      (`StepContext`).
 * Out: the step table `STEPS`; validation, JSON Schema and open steps, which delivery calls in the same
 *      way as gRPC services.
 * Owns: connections to other systems. Packages for them are loaded when a step needs them.
 * Never: keeps progress (a source gets it with `run`), or lets the value of a reference out.
 *
 * A step is one file in `sources/`, `transforms/` or `sinks/`, and an entry of the table.
 */
export { AllowedFiles, type AllowedFolders } from "../../steps/files/allowed_files.ts";
export { wouldRead } from "../../connectors/file/file_pattern.ts";
export { filesOf } from "./pipeline_files.ts";
export { type EditEffect, findEditEffects } from "./edit_effects.ts";
export { recordChecker, targetFinder } from "./check_records.ts";
export { findNewerFeature } from "./features.ts";
export { identitiesOf } from "./identify_stages.ts";
export { openSource, openStep } from "./open_step.ts";
export {
  annotatedSchema,
  DEFINITIONS,
  type JsonSchema,
  optionsSchema,
  stepSchema,
} from "../../steps/options/json_schema.ts";
export {
  OptionsError,
  validateOptions,
  withShorthand,
  writtenOptions,
} from "../../steps/options/parse_options.ts";
export { fromStageConfig, toStageConfig } from "../../steps/options/stage_config.ts";
export { JsonObject } from "../../model/record/mod.ts";
export { hasPushPath, validatePushPaths } from "./push_paths.ts";
export { type PassCounts, type PassOptions, runPass } from "../../steps/transforms/pass.ts";
export { RecordList, StepRecord } from "../../model/record/mod.ts";
export { StageNotices, type Wait } from "../../steps/stage_notices.ts";
export * from "../../steps/step.ts";
export { findStep, STEPS } from "./steps.ts";
export { MANIFEST_STEPS } from "./manifest_steps.ts";
export {
  checkSteps,
  localSteps,
  sourceIdOf,
  stageWarnings,
  validateNode,
  validateSteps,
} from "./validate_steps.ts";
export { sourceErrorOf } from "../../model/record/mod.ts";
export { isStandardInput, StandardInput } from "../../steps/files/standard_input.ts";
export { KEY_BYTES } from "../../steps/job.ts";
export { Slices } from "../../steps/in_slices.ts";
export { type Hold, holdOf } from "../../steps/hold.ts";
export { Mirrors, type TableVerdict } from "./mirrors.ts";
