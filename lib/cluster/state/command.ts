/** What the replicated log carries: commands, and the outcomes of applying them. */
import type { ErrorCode, Millis, Revision } from "../../base/mod.ts";
import type {
  CheckpointCommand,
  SavedCheckpoint,
  WatermarkReport,
} from "./checkpoints/commands.ts";
import type { RaiseFeatureVersion } from "./features/commands.ts";
import type { GroupCommand, GroupMembership } from "./groups/commands.ts";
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

/** The kind of result of each command type. */
const RESULT_FIELDS = {
  register: "registrationId",
  deregister: "changed",
  drain_service: "changed",
  end_drain: "changed",
  report_health: "changed",
  expire_lease: "changed",
  renew_lease: "changed",
  remove_expired_service: "changed",
  join_group: "partitions",
  leave_group: "changed",
  acknowledge_revokes: "changed",
  evict_member: "changed",
  rebalance_group: "changed",
  commit_offset: "changed",
  commit_group_offset: "changed",
  report_watermark: "accepted",
  stage_checkpoint: "changed",
  save_checkpoint: "checkpointId",
  drop_upload: "changed",
  create_pipeline: "pipelineVersion",
  update_pipeline: "pipelineVersion",
  delete_pipeline: "changed",
  set_pipeline_enabled: "pipelineVersion",
  register_sidecar: "sidecarRegistrationId",
  deregister_sidecar: "changed",
  report_sidecar: "changed",
  expire_sidecar_lease: "changed",
  renew_sidecar_lease: "changed",
  remove_sidecar: "changed",
  claim_partitions: "applied",
  commit_partition_offsets: "applied",
  settle_partitions: "applied",
  release_partitions: "applied",
  reset_partition_offset: "changed",
  forget_node: "changed",
  clear_lost: "applied",
  set_copies: "applied",
  report_presence: "changed",
  stamp_disk: "changed",
  enroll_worker: "changed",
  confirm_worker: "changed",
  delete_offsets: "deletedPartitions",
  delete_checkpoint: "changed",
  pause_pipeline: "changed",
  resume_pipeline: "changed",
  add_notice: "changed",
  count_repeats: "changed",
  dismiss_notices: "changed",
  keep_losses: "changed",
  dismiss_losses: "changed",
  update_alerts: "changed",
  restore_state: "changed",
  create_token: "changed",
  revoke_token: "changed",
  raise_feature_version: "changed",
  age_state: "changed",
  delete_group_offsets: "deletedPartitions",
  retire_partitions: "applied",
} as const satisfies Record<CommandType, keyof ResultsByField>;

export type ResultOf<C extends Command> = ResultsByField[(typeof RESULT_FIELDS)[C["type"]]];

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
  return !outcome.ok || RESULT_FIELDS[type] in outcome.result;
}

export function refuse(code: ErrorCode, message: string): CommandRefusal {
  return { ok: false, code, message };
}
