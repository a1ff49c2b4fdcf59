/**
 * steps: the interface of built-in steps, and the helpers that all of them share.
 *
 * In:  options as in a manifest or in a stage's config; records; what the node lends a step
 *      (`StepContext`).
 * Out: `StepKind` with its traits; validation and JSON Schema of options.
 * Never: knows a format, a transform or a connector, or lets the value of a reference out.
 *
 * Connectors import the parts that they need directly, so that large ones are loaded on first use.
 */
export * from "./step.ts";
export type {
  FoundTable,
  MirrorAccess,
  MirroredTable,
  MirrorSource,
  ReadRequest,
  Replica,
  SentTable,
  TargetLayout,
  TargetTable,
  TargetTables,
} from "./capabilities/mirror_ports.ts";

export { baseNumber } from "./numbering.ts";
export { type Advice, adviceOf, STEP_ADVICE } from "./advice.ts";
export * from "./column_entries.ts";
export { lettersOf, matchesPattern } from "./names.ts";
export { STARS, withoutQuoted } from "./quoted_values.ts";
export { isSimilarName } from "./similar_names.ts";
export { type Hold, holdOf } from "./hold.ts";
export { inSlices, Slices } from "./in_slices.ts";
export { LoadJournal } from "./journal/load_journal.ts";
export { LoadList } from "./journal/load_list.ts";
export * from "./loads.ts";
export * from "./ranges.ts";
export * from "./read_again.ts";
export { withTimeLimit } from "./time_limit.ts";
export { keepState } from "./keep_state.ts";
export { KEY_BYTES, restartRemedy } from "./job.ts";
export {
  annotatedSchema,
  DEFINITIONS,
  type JsonSchema,
  optionsSchema,
  stepSchema,
  typesOf,
} from "./options/json_schema.ts";
export {
  checkOptions,
  findSecrets,
  OptionsError,
  optionsWithoutValues,
  resolveOptions,
  validateOptions,
  withShorthand,
  writtenOptions,
} from "./options/parse_options.ts";
export type { LoadChecks } from "./options/load_checks.ts";
export { literalPasswords } from "./options/literal_secrets.ts";
export { findMisplacedLists } from "./options/misplaced_lists.ts";
export { formatPeriodOption, type Period } from "./options/period.ts";
export {
  checkVariableName,
  fillPlaceholders,
  listPlaceholders,
  type Placeholder,
  readVariable,
  renderPeriod,
} from "./options/placeholders.ts";
export { Redactor } from "./options/redactor.ts";
export {
  asReference,
  fileUseOf,
  type Reference,
  referenceError,
  resolveReference,
} from "./options/reference.ts";
export { ReferencedValues } from "./options/referenced_values.ts";
export { fromStageConfig, toStageConfig } from "./options/stage_config.ts";
export { parseTemplate } from "./options/template.ts";
export type { TargetRules } from "./options/value_rule.ts";
export * from "./places/place.ts";
export { NO_PLAN } from "./plan/plan.ts";
export { MissingFields } from "./missing_fields.ts";
export { StageNotices } from "./stage_notices.ts";
export {
  listWarnings,
  NO_PROBLEMS,
  SHOWN_ADVICE,
  type StageProblem,
  StageProblems,
  type StageWarning,
} from "./stage_problems.ts";
