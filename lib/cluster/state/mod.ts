/**
 * state: the replicated state machine.
 *
 * In:  committed commands with the leader's wall clock, in log order; snapshots.
 * Out: the outcome, event and assignment changes of each command; queries; snapshots; the encoded
 *      form of commands and outcomes.
 * Owns: services, consumer groups, pipelines, jobs, sidecars and their assignments, committed offsets and
 *      owners of source partitions, watermarks, checkpoints and tokens, and the rules by which
 *      commands change them.
 * Never: reads a clock, uses randomness, waits, or throws on a command. Leases expire by commands of
 *      the leader; watches live in `node/`.
 */
export type { Checkpoint } from "./checkpoints/checkpoint_table.ts";
export type * from "./checkpoints/commands.ts";
export type { CommittedOffset } from "./checkpoints/offset_table.ts";
export {
  findPipelineIds,
  getPipelineCheckpoints,
  type PipelineCheckpoints,
} from "./checkpoints/pipeline_checkpoints.ts";
export * from "./checkpoints/pages.ts";
export * from "./checkpoints/queries.ts";
export { SortedRecords } from "./collections/sorted_records.ts";
export * from "./command.ts";
export { decodeCommand, decodeProposal, encodeCommand, stampCommand } from "./command_codec.ts";
export { decodeOutcome, encodeOutcome } from "./outcome_codec.ts";
export * from "./event.ts";
export type * from "./features/commands.ts";
export {
  FEATURE_VERSION,
  requireFeatureVersion,
  WORKING_VERSION,
} from "./features/feature_version.ts";
export { rulesOf } from "./version_rules.ts";
export type * from "./groups/commands.ts";
export type { ConsumerGroup, ConsumerGroupMember } from "./groups/group.ts";
export * from "./groups/queries.ts";
export type { TimedRevoke } from "./groups/timed_revokes.ts";
export * from "./jobs/commands.ts";
export * from "./jobs/job.ts";
export { checkPutJob, isSameJobSpec } from "./jobs/job_rules.ts";
export type { ReadonlyJobTable } from "./jobs/job_table.ts";
export * from "./jobs/run.ts";
export { MAKE_REPEATABLE } from "./jobs/run_rules.ts";
export type * from "./pipelines/commands.ts";
export type { PausePipeline } from "./pipelines/commands.ts";
export {
  getPause,
  getStagePauses,
  type NamedPartition,
  type PartitionPause,
  type Pipeline,
  WHOLE_PIPELINE,
} from "./pipelines/pipeline.ts";
export { checkPipelineCommand, findUnchanged, type StoreCommand } from "./pipelines/rules.ts";
export type * from "./retention/commands.ts";
export { findExpiredTokens, findIdleGroups } from "./retention/rules.ts";
export * from "./state_size.ts";
export { hashAddress, isSameAddress, NO_ADDRESS } from "./services/addresses.ts";
export type * from "./services/commands.ts";
export * from "./services/filter.ts";
export {
  getHeartbeatCommands,
  type HeartbeatCommand,
  type HeartbeatCommands,
} from "./groups/heartbeat_commands.ts";
export { allOwnedPartitions, ownedPartitionsIn } from "./services/owned_partitions.ts";
export * from "./services/queries.ts";
export * from "./services/service_names.ts";
export { isSameHealth } from "./services/rules.ts";
export * from "./services/service.ts";
export type { ReadonlyServiceTable } from "./services/service_table.ts";
export type { ServiceCount } from "./services/service_counts.ts";
export { isSameAssignment } from "./sidecars/assignment_entries.ts";
export { planAssignments } from "./sidecars/assignment_planner.ts";
export type * from "./sidecars/commands.ts";
export {
  explainStage,
  type Hindrance,
  type StageExplanation,
  type StageQuery,
  type TargetExplanation,
} from "./sidecars/explain_stage.ts";
export { takeFitting } from "./sidecars/fitting_assignments.ts";
export * from "./sidecars/queries.ts";
export type { SidecarChanges } from "./sidecars/rules.ts";
export { toSentAssignment } from "./sidecars/sent_assignment.ts";
export * from "./sidecars/sidecar.ts";
export { SnapshotDecoder } from "./snapshot/decoder.ts";
export { encodeSnapshot } from "./snapshot/encoder.ts";
export { estimateEventBytes, type EventHistory } from "./snapshot/event_history.ts";
export { nextState } from "./snapshot/next_state.ts";
export { restoredState } from "./snapshot/restored_state.ts";
export { fingerprint } from "./snapshot/fingerprint.ts";
export { inPartitionBatches } from "./sources/batches.ts";
export type * from "./sources/commands.ts";
export type { FinishedCounts } from "./sources/finished_counts.ts";
export { type FinishedReplays, isInSpans, mergeReplays } from "./sources/tombstones.ts";
export type { Ownership } from "./sources/ownership.ts";
export { findPresence, isAbsent, type PresenceEvent } from "./sources/presence.ts";
export * from "./sources/queries.ts";
export * from "./checkpoints/unnumbered.ts";
export { witnessIdOf } from "./checkpoints/witness.ts";
export type { SourceOffset, SourcePosition } from "./sources/source_offset_table.ts";
export { getNotices, type PipelineNotices } from "./notices/notices.ts";
export type * from "./tokens/commands.ts";
export type { ApplyResult } from "./apply_command.ts";
export { type FrozenState, ReplicatedState } from "./state.ts";
export * as codec from "./encoding/codec.ts";
export { DecodeError, FieldReader } from "./encoding/record_codec.ts";
export { NODE } from "./sources/codec.ts";
export {
  countRemovedWorkers,
  findWorker,
  hasHadWorkers,
  isRemovedWorker,
  isReservedId,
  isWorker,
} from "./sources/workers.ts";
export { updateAlerts } from "./problems/rules.ts";
export { type Alert, alertIdOf, type KeptLoss, withLosses } from "./problems/stored_problems.ts";
