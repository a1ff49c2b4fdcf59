/** What the replicated log carries: commands, and the outcomes of applying them. */
import type { ErrorCode, Millis, Revision } from "../../base/mod.ts";
import type {
  CheckpointCommand,
  SavedCheckpoint,
  WatermarkReport,
} from "./checkpoints/commands.ts";
import type { RaiseFeatureVersion } from "./features/commands.ts";
import type { GroupCommand, GroupMembership } from "./groups/commands.ts";
import type { JobCommand } from "./jobs/commands.ts";
import type { ProblemCommand } from "./problems/commands.ts";
import type { NoticeCommand } from "./notices/commands.ts";
import type { PipelineCommand, PipelineVersion } from "./pipelines/commands.ts";
import type { RetentionCommand } from "./retention/commands.ts";
import type { ServiceCommand, ServiceRegistration } from "./services/commands.ts";
import type { SidecarCommand, SidecarRegistration } from "./sidecars/commands.ts";
import type { RestoreState } from "./snapshot/commands.ts";
import type { DeletedOffsets, PartitionResults, SourceCommand } from "./sources/commands.ts";
import type { TokenCommand } from "./tokens/commands.ts";

export type Command =
  | CheckpointCommand
  | GroupCommand
  | JobCommand
  | NoticeCommand
  | ProblemCommand
  | PipelineCommand
  | RaiseFeatureVersion
  | RestoreState
  | RetentionCommand
  | ServiceCommand
  | SidecarCommand
  | SourceCommand
  | TokenCommand;

export type CommandType = Command["type"];

/** Replicas read no clock: they use the wall-clock time of the leader that proposed the command. */
export type StampedCommand<C extends Command = Command> = {
  readonly at: Millis;
  readonly command: C;
};

/** Where in the log a command is applied, and the state's time at that point. */
export type ApplyContext = { readonly revision: Revision; readonly time: Millis };

/** Result of most commands: false if the state was already as requested. */
export type ChangeResult = { readonly changed: boolean };

/** Every kind of result, by a field that no other kind has. */
type ResultsByField = {
  readonly accepted: WatermarkReport;
  readonly applied: PartitionResults;
  readonly changed: ChangeResult;
  readonly checkpointId: SavedCheckpoint;
  readonly deletedPartitions: DeletedOffsets;
  readonly partitions: GroupMembership;
  readonly pipelineVersion: PipelineVersion;
  readonly registrationId: ServiceRegistration;
  readonly sidecarRegistrationId: SidecarRegistration;
};

/**
 * The number and the kind of result of each command type. Logs store the numbers: never change one. A new
 * type gets the next one.
 */
export const COMMAND_TYPES = {
  register: { number: 0, result: "registrationId" },
  deregister: { number: 1, result: "changed" },
  report_health: { number: 2, result: "changed" },
  expire_lease: { number: 3, result: "changed" },
  renew_lease: { number: 4, result: "changed" },
  remove_expired_service: { number: 5, result: "changed" },
  commit_offset: { number: 6, result: "changed" },
  commit_group_offset: { number: 7, result: "changed" },
  report_watermark: { number: 8, result: "accepted" },
  stage_checkpoint: { number: 9, result: "changed" },
  save_checkpoint: { number: 10, result: "checkpointId" },
  drop_upload: { number: 11, result: "changed" },
  drain_service: { number: 12, result: "changed" },
  end_drain: { number: 13, result: "changed" },
  join_group: { number: 14, result: "partitions" },
  leave_group: { number: 15, result: "changed" },
  acknowledge_revokes: { number: 16, result: "changed" },
  rebalance_group: { number: 17, result: "changed" },
  create_pipeline: { number: 18, result: "pipelineVersion" },
  update_pipeline: { number: 19, result: "pipelineVersion" },
  delete_pipeline: { number: 20, result: "changed" },
  set_pipeline_enabled: { number: 21, result: "pipelineVersion" },
  register_sidecar: { number: 22, result: "sidecarRegistrationId" },
  deregister_sidecar: { number: 23, result: "changed" },
  report_sidecar: { number: 24, result: "changed" },
  expire_sidecar_lease: { number: 25, result: "changed" },
  renew_sidecar_lease: { number: 26, result: "changed" },
  remove_sidecar: { number: 27, result: "changed" },
  claim_partitions: { number: 28, result: "applied" },
  commit_partition_offsets: { number: 29, result: "applied" },
  settle_partitions: { number: 30, result: "applied" },
  release_partitions: { number: 31, result: "applied" },
  reset_partition_offset: { number: 32, result: "changed" },
  forget_node: { number: 33, result: "changed" },
  clear_lost: { number: 34, result: "applied" },
  delete_offsets: { number: 35, result: "deletedPartitions" },
  delete_checkpoint: { number: 36, result: "changed" },
  pause_pipeline: { number: 37, result: "changed" },
  resume_pipeline: { number: 38, result: "changed" },
  restore_state: { number: 39, result: "changed" },
  set_copies: { number: 40, result: "applied" },
  report_presence: { number: 41, result: "changed" },
  add_notice: { number: 42, result: "changed" },
  dismiss_notices: { number: 43, result: "changed" },
  stamp_disk: { number: 44, result: "changed" },
  enroll_worker: { number: 45, result: "changed" },
  confirm_worker: { number: 46, result: "changed" },
  count_repeats: { number: 50, result: "changed" },
  create_token: { number: 60, result: "changed" },
  revoke_token: { number: 61, result: "changed" },
  raise_feature_version: { number: 70, result: "changed" },
  age_state: { number: 80, result: "changed" },
  delete_group_offsets: { number: 81, result: "deletedPartitions" },
  retire_partitions: { number: 82, result: "applied" },
  evict_member: { number: 83, result: "changed" },
  keep_losses: { number: 90, result: "changed" },
  dismiss_losses: { number: 91, result: "changed" },
  update_alerts: { number: 92, result: "changed" },
  put_job: { number: 100, result: "changed" },
  delete_job: { number: 101, result: "changed" },
  pause_job: { number: 102, result: "changed" },
  dismiss_job_loss: { number: 103, result: "changed" },
  start_backfill: { number: 104, result: "changed" },
  cancel_run: { number: 105, result: "changed" },
  open_run: { number: 106, result: "changed" },
  start_attempt: { number: 107, result: "changed" },
  renew_attempt: { number: 108, result: "changed" },
  end_attempt: { number: 109, result: "changed" },
  expire_attempt: { number: 110, result: "changed" },
  add_job_letters: { number: 111, result: "changed" },
  change_job_letters: { number: 112, result: "changed" },
} as const satisfies Record<CommandType, { number: number; result: keyof ResultsByField }>;

export type ResultOf<C extends Command> =
  ResultsByField[(typeof COMMAND_TYPES)[C["type"]]["result"]];

/** A command that the rules did not allow: it changed nothing. `message` is for the client. */
export type CommandRefusal = {
  readonly ok: false;
  readonly code: ErrorCode;
  readonly message: string;
};

export type Outcome<C extends Command = Command> =
  | { readonly ok: true; readonly result: ResultOf<C> }
  | CommandRefusal;

/** Narrows an outcome whose command is only known at run time, such as one from the leader. */
export function isOutcomeOf<C extends Command>(
  type: C["type"],
  outcome: Outcome,
): outcome is Outcome<C> {
  return !outcome.ok || COMMAND_TYPES[type].result in outcome.result;
}

export function refuse(code: ErrorCode, message: string): CommandRefusal {
  return { ok: false, code, message };
}

/** Quotes an id for the message of a refusal. */
export function quote(id: string): string {
  return JSON.stringify(id);
}
