/**
 * operations: what takes several calls of the gRPC interface, for commands and the HTTP API: applying
 * manifests, resetting offsets, finding dead letters.
 *
 * In:  a `GrpcCaller`: a client of a cluster, or a node that calls itself.
 * Out: results as data; ConveyorError for what the operation itself refuses, the caller's own errors
 *      for failed calls.
 * Never: prints, reads files, or retries.
 */
export type { AppliedPipeline, ApplyOptions } from "./apply_pipeline.ts";
export * from "./cutover.ts";
export * from "./dead_letter_changes.ts";
export {
  type DeadLetterId,
  formatDeadLetterIds,
  formatRecordId,
  hasMark,
  ID_FORMAT,
  indexByIds,
  parseDeadLetterId,
} from "./dead_letter_ids.ts";
export * from "./find_dead_letters.ts";
export { formatCondition } from "./format_condition.ts";
export { formatReset, resetOffsets } from "./reset_offsets.ts";
