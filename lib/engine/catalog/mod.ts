/**
 * catalog: the table of all built-in steps, and what it says about a whole pipeline.
 *
 * In:  pipelines; options as in a manifest or in a stage's config; a `HostContext`.
 * Out: `STEPS`; errors and warnings of a pipeline; mirrors; open steps, which the engine calls in the
 *      same way as gRPC services.
 * Never: knows a step by name, or lets the value of a reference out.
 */
export { PLACES } from "../../connectors/mod.ts";
export { filesOf } from "./pipeline_files.ts";
export { type EditEffect, findEditEffects } from "./edit_effects.ts";
export { recordChecker, targetFinder } from "./check_records.ts";
export { findNewerFeature, requireFeatures } from "./features.ts";
export { findMissingReference, hasReferences, type ReferenceAccess } from "./missing_reference.ts";
export { identitiesOf } from "./identify_stages.ts";
export { type OpenSource, openSource, type OpenStep, openStep } from "./open_step.ts";
export { findPathOwners, hasPushPath, listPushPaths, validatePushPaths } from "./push_paths.ts";
export { usesNodeRights } from "./node_rights.ts";
export { fillReferences, referencesOf } from "./service_references.ts";
export { findWay, reshapeOf, skipsTable, traceTables } from "./trace_tables.ts";
export { conceal, concealNotice } from "./conceal.ts";
export { findExposures, hidesAny } from "./exposures.ts";
export {
  describeLost,
  findNewSimilar,
  findRenamesInTables,
  listNeededFields,
  nameInSink,
} from "./lost_fields.ts";
export { listHiddenColumns } from "./similar_columns.ts";
export {
  hidingFrom,
  hidingStagesOf,
  type OfferKind,
  offerOf,
  readsTables,
  showsDeadLetters,
} from "./hiding_stages.ts";
export { type Inspection, inspectPipeline } from "./inspect_pipeline.ts";
export { MaskedColumns } from "./masked_columns.ts";
export { checkPeriodTargets } from "./period_targets.ts";
export { findReplayHazard } from "./replay_hazard.ts";
export { withoutPasswords } from "./stored_passwords.ts";
export { inCurrentSpelling, keepSpellings, toReplacement } from "./stored_spellings.ts";
export {
  canReadAgain,
  findSinkKey,
  keyOfSink,
  replacedBy,
  sinksOf,
  withCurrentNames,
} from "./sinks.ts";
export { findStep, runsInPass, STEPS } from "./steps.ts";
export { MANIFEST_STEPS } from "./manifest_steps.ts";
export {
  checkSteps,
  localSteps,
  stageWarnings,
  validateForNodes,
  validateNode,
  validateSteps,
  whyRefused,
} from "./validate_steps.ts";
export type { CutoverAction, CutoverOutcome, CutoverRequest } from "./cutover.ts";
export { Mirrors, type TableVerdict } from "./mirrors.ts";
export { readsQueue } from "./reads_queue.ts";
export { findBuiltInSource, inputOf, partsVersionOf, splitVersionOf } from "./delivery_ids.ts";
export { openPosition, sealPosition, stateFor } from "./position_envelope.ts";
export { isReplica } from "./target_tables.ts";
export { sourceOfChanges } from "./target_tables.ts";
export { listKeyScopes } from "./key_scopes.ts";
export { describeJobTraits, type JobTraits, storesRows } from "./job_traits.ts";
export { bindJobValues, bindTrialValues, type JobValues, usesPeriod } from "./job_values.ts";
export { toJobSpec, withHomeNode } from "./job_spec.ts";
export { findNodeNeeds, standardInputOf } from "./node_needs.ts";
export { findReplaceConflict } from "./replace_conflicts.ts";
export { validateJob } from "./validate_job.ts";
