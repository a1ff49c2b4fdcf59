/**
 * steps: the interface of built-in steps, the transforms, and the parts that connectors share.
 *
 * In:  options as in a manifest or in a stage's config; records; what the node lends a step
 *      (`StepContext`).
 * Out: `StepKind` with its traits; `TRANSFORMS`; validation and JSON Schema of options.
 * Never: knows a connector, or lets the value of a reference out.
 *
 * Connectors import the parts that they need directly, so that large ones are loaded on first use.
 */
export * from "./step.ts";
export type {
  Copy,
  FoundTable,
  MirrorAccess,
  MirroredTable,
  MirrorSource,
  ReadRequest,
  Replica,
  TargetTable,
  TargetTables,
} from "./capabilities/mirror_ports.ts";

export { STEP_ADVICE, type StepAdvice } from "./advice.ts";
export { listNames } from "../databases/changes/selection.ts";
export { CutoverRefused } from "../databases/cutover/apply.ts";
export { cutOver, prepare, review } from "../databases/cutover/cutover.ts";
export type { Move, MovingPipeline } from "../databases/cutover/move.ts";
export type { Plan } from "../databases/cutover/plan/draft.ts";
export type { Mapping } from "../databases/cutover/plan/pair.ts";
export { sendRequests } from "../databases/mirror/requests.ts";
export { type OtherSink, sharesTarget } from "../databases/mirror/shared_target.ts";
export { newVerdict, type Verdict, Verification } from "../databases/mirror/verify.ts";
export { whyNotExactlyOnce } from "../databases/sql/exactly_once/check.ts";
export { AllowedFiles, type AllowedFolders } from "../formats/files/allowed_files.ts";
export { isStandardInput, StandardInput } from "../formats/files/standard_input.ts";
export { wouldRead } from "../formats/files/would_read.ts";
export { type Hold, holdOf } from "./hold.ts";
export { Slices } from "./in_slices.ts";
export { keepState } from "./keep_state.ts";
export { KEY_BYTES, restartRemedy } from "./job.ts";
export {
  annotatedSchema,
  DEFINITIONS,
  type JsonSchema,
  optionsSchema,
  stepSchema,
} from "./options/json_schema.ts";
export {
  checkOptions,
  OptionsError,
  resolveOptions,
  validateOptions,
  withShorthand,
  writtenOptions,
} from "./options/parse_options.ts";
export { literalPasswords } from "./options/literal_secrets.ts";
export { Redactor } from "./options/redactor.ts";
export { asReference, fileUseOf, resolveReference } from "./options/reference.ts";
export { ReferencedValues } from "./options/referenced_values.ts";
export { fromStageConfig, toStageConfig } from "./options/stage_config.ts";
export { parseTemplate } from "./options/template.ts";
export type { TargetRules } from "./options/value_rule.ts";
export { isReadByName } from "../formats/known_names.ts";
export { readOptionsOf } from "../formats/options/file_names.ts";
export * from "./places/place.ts";
export { NO_PLAN } from "./plan/plan.ts";
export { MissingFields } from "./missing_fields.ts";
export { StageNotices, type Wait } from "./stage_notices.ts";
export { type PassCounts, type PassOptions, runPass } from "../transforms/pass.ts";
export { declareLookup } from "../transforms/lookup.ts";
export { TRANSFORMS } from "../transforms/transforms.ts";
