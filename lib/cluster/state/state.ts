import type { Token } from "../../base/auth/mod.ts";
import { FatalError, type Millis, type NodeId, type Revision } from "../../base/mod.ts";
import { applyCommand, type ApplyResult } from "./apply_command.ts";
import { StateParts } from "./state_parts.ts";
import type { FrozenCheckpoints, ReadonlyCheckpointTable } from "./checkpoints/checkpoint_table.ts";
import type { Watermark } from "./checkpoints/commands.ts";
import type { FrozenSource } from "./checkpoints/partition_table.ts";
import type { ReadonlyWatermarkTable } from "./checkpoints/watermark_table.ts";
import type { StampedCommand } from "./command.ts";
import { rulesOf } from "./version_rules.ts";
import type { ConsumerGroup } from "./groups/group.ts";
import type { FrozenGroupOffsets, ReadonlyGroupOffsetTable } from "./groups/group_offset_table.ts";
import type { ReadonlyGroupTable } from "./groups/group_table.ts";
import type { Job } from "./jobs/job.ts";
import type { ReadonlyJobTable } from "./jobs/job_table.ts";
import type { Alert, PipelineLosses } from "./problems/stored_problems.ts";
import type { PipelineNotices } from "./notices/notices.ts";
import type { Pipeline } from "./pipelines/pipeline.ts";
import type { ReadonlyPipelineTable } from "./pipelines/pipeline_table.ts";
import type { FrozenRetention, ReadonlyRetention } from "./retention/retention.ts";
import type { Service } from "./services/service.ts";
import type { ReadonlyServiceTable } from "./services/service_table.ts";
import type { FrozenSidecar, ReadonlySidecarTable } from "./sidecars/sidecar_table.ts";
import type { PipelineCounts, ReadonlyFinishedCountTable } from "./sources/finished_counts.ts";
import type { FrozenTombstones, ReadonlyTombstones } from "./sources/tombstones.ts";
import type { Presences } from "./sources/presence.ts";
import type { FrozenRemovedNodes, ReadonlyRemovedNodes } from "./sources/removed_nodes.ts";
import type { ReadonlySourceOffsetTable, SourceOffset } from "./sources/source_offset_table.ts";
import type { ReadonlyTokenTable } from "./tokens/token_table.ts";

/** The state at one revision, unaffected by later commands. Sorted by id in code-unit order. */
export type FrozenState = {
  readonly revision: Revision;
  readonly time: Millis;
  readonly services: readonly Service[];
  readonly pipelines: readonly Pipeline[];
  readonly jobs: readonly Job[];
  readonly notices: readonly PipelineNotices[];
  readonly losses: readonly PipelineLosses[];
  readonly alerts: readonly Alert[];
  readonly lastRecordTimes: readonly (readonly [pipelineId: string, at: Millis])[];
  readonly offsets: readonly FrozenSource<SourceOffset>[];
  readonly watermarks: readonly FrozenSource<Watermark>[];
  readonly groupOffsets: readonly FrozenGroupOffsets[];
  readonly groups: readonly ConsumerGroup[];
  readonly checkpoints: FrozenCheckpoints;
  readonly sidecars: readonly FrozenSidecar[];
  readonly removedNodes: FrozenRemovedNodes;
  readonly finishedCounts: readonly PipelineCounts[];
  readonly tombstones: FrozenTombstones;
  readonly presences: Presences;
  readonly diskStamps: readonly (readonly [NodeId, number])[];
  readonly tokens: readonly Token[];
  readonly retention: FrozenRetention;
  readonly featureVersion: number;
  readonly contentKeysAt: Millis | undefined;
};

/** The tables of `StateParts` as their readers see them. */
type ReadonlyTables = {
  readonly services: ReadonlyServiceTable;
  readonly pipelines: ReadonlyPipelineTable;
  readonly jobs: ReadonlyJobTable;
  readonly notices: ReadonlyMap<string, PipelineNotices>;
  readonly losses: ReadonlyMap<string, PipelineLosses>;
  readonly alerts: ReadonlyMap<string, Alert>;
  readonly lastRecordTimes: ReadonlyMap<string, Millis>;
  readonly offsets: ReadonlySourceOffsetTable;
  readonly watermarks: ReadonlyWatermarkTable;
  readonly groupOffsets: ReadonlyGroupOffsetTable;
  readonly groups: ReadonlyGroupTable;
  readonly checkpoints: ReadonlyCheckpointTable;
  readonly sidecars: ReadonlySidecarTable;
  readonly removedNodes: ReadonlyRemovedNodes;
  readonly finishedCounts: ReadonlyFinishedCountTable;
  readonly tombstones: ReadonlyTombstones;
  readonly diskStamps: ReadonlyMap<NodeId, number>;
  readonly tokens: ReadonlyTokenTable;
  readonly retention: ReadonlyRetention;
};

/**
 * The replicated state machine: every replica that applies the same commands at the same revisions
 * has the same state, outcomes and events. Records are immutable; changes replace them.
 */
class StateMachine extends StateParts {
  /** Takes ownership of `parts`. */
  constructor(parts?: StateParts) {
    super();
    Object.assign(this, parts);
  }

  /**
   * Applies the command at the log index `revision`. A refusal is an outcome; no command throws.
   * Takes O(1) in the size of the state, except for the groups, sidecars and partitions that are
   * affected, and for the removal of a node.
   * Throws FatalError if `revision` is not higher than the last one.
   */
  apply({ at, command }: StampedCommand, revision: Revision): ApplyResult {
    if (!(revision > this.revision)) {
      throw new FatalError(`cannot apply log entry ${revision} after entry ${this.revision}`);
    }
    this.revision = revision;
    setTime(this, { at, command });
    return applyCommand(this, command);
  }

  /** O(n), but copies only pointers: a few milliseconds for 200,000 services. */
  freeze(): FrozenState {
    return {
      revision: this.revision,
      time: this.time,
      services: this.services.toArray(),
      pipelines: this.pipelines.toArray(),
      jobs: this.jobs.toArray(),
      losses: [...this.losses.values()].sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1),
      alerts: [...this.alerts.values()].sort((a, b) => a.id < b.id ? -1 : 1),
      lastRecordTimes: [...this.lastRecordTimes].sort(([a], [b]) => a < b ? -1 : 1),
      notices: [...this.notices.values()].sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1),
      offsets: this.offsets.freeze(),
      watermarks: this.watermarks.freeze(),
      groupOffsets: this.groupOffsets.freeze(),
      groups: this.groups.toArray(),
      checkpoints: this.checkpoints.freeze(),
      sidecars: this.sidecars.freeze(),
      removedNodes: this.removedNodes.freeze(),
      finishedCounts: this.finishedCounts.toArray(),
      tombstones: this.tombstones.freeze(),
      presences: this.presences,
      diskStamps: [...this.diskStamps].sort(([a], [b]) => a - b),
      tokens: this.tokens.toArray(),
      retention: this.retention.freeze(),
      featureVersion: this.featureVersion,
      contentKeysAt: this.contentKeysAt,
    };
  }
}

/** Only `apply` changes the state. */
export type ReplicatedState = Readonly<Omit<StateMachine, keyof ReadonlyTables>> & ReadonlyTables;

export const ReplicatedState: {
  new (parts?: StateParts): ReplicatedState;
  readonly prototype: ReplicatedState;
} = StateMachine;

function setTime(parts: StateParts, { at, command }: StampedCommand): void {
  const raisedTo = command.type === "raise_feature_version" ? command.version : 0;
  const { followsClock } = rulesOf(Math.max(parts.featureVersion, raisedTo));
  if (followsClock || at > parts.time) parts.time = at;
  // Later pipelines must not look older than the upgrade.
  if (parts.contentKeysAt !== undefined && at < parts.contentKeysAt) parts.contentKeysAt = at;
}
