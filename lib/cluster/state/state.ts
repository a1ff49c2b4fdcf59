import type { Token } from "../../base/auth/mod.ts";
import { FatalError, type Millis, type NodeId, type Revision } from "../../base/mod.ts";
import { applyCommand, type ApplyResult } from "./apply_command.ts";
import { emptyParts, type StateParts } from "./state_parts.ts";
import type { FrozenCheckpoints, ReadonlyCheckpointTable } from "./checkpoints/checkpoint_table.ts";
import type { Watermark } from "./checkpoints/commands.ts";
import type { FrozenSource } from "./checkpoints/partition_table.ts";
import type { ReadonlyWatermarkTable } from "./checkpoints/watermark_table.ts";
import type { StampedCommand } from "./command.ts";
import { rulesOf } from "./version_rules.ts";
import type { ConsumerGroup } from "./groups/group.ts";
import type { FrozenGroupOffsets, ReadonlyGroupOffsetTable } from "./groups/group_offset_table.ts";
import type { ReadonlyGroupTable } from "./groups/group_table.ts";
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

/**
 * The replicated state machine: every replica that applies the same commands at the same revisions
 * has the same state, outcomes and events. Records are immutable; changes replace them.
 */
export class ReplicatedState {
  /** Takes ownership of `parts`. */
  constructor(private readonly parts: StateParts = emptyParts()) {}

  /** The log index of the last applied command; 0 before the first. */
  get revision(): Revision {
    return this.parts.revision;
  }

  /** The leader's clock at the last command. Before feature version 6, the latest time of all commands. */
  get time(): Millis {
    return this.parts.time;
  }

  get services(): ReadonlyServiceTable {
    return this.parts.services;
  }

  get pipelines(): ReadonlyPipelineTable {
    return this.parts.pipelines;
  }

  /** By pipeline. */
  get notices(): ReadonlyMap<string, PipelineNotices> {
    return this.parts.notices;
  }

  /** By pipeline. */
  get losses(): ReadonlyMap<string, PipelineLosses> {
    return this.parts.losses;
  }

  get alerts(): ReadonlyMap<string, Alert> {
    return this.parts.alerts;
  }

  /** When a node last committed a finished record, by pipeline. */
  get lastRecordTimes(): ReadonlyMap<string, Millis> {
    return this.parts.lastRecordTimes;
  }

  get offsets(): ReadonlySourceOffsetTable {
    return this.parts.offsets;
  }

  get watermarks(): ReadonlyWatermarkTable {
    return this.parts.watermarks;
  }

  get groupOffsets(): ReadonlyGroupOffsetTable {
    return this.parts.groupOffsets;
  }

  get groups(): ReadonlyGroupTable {
    return this.parts.groups;
  }

  get checkpoints(): ReadonlyCheckpointTable {
    return this.parts.checkpoints;
  }

  get sidecars(): ReadonlySidecarTable {
    return this.parts.sidecars;
  }

  get removedNodes(): ReadonlyRemovedNodes {
    return this.parts.removedNodes;
  }

  get finishedCounts(): ReadonlyFinishedCountTable {
    return this.parts.finishedCounts;
  }

  get tombstones(): ReadonlyTombstones {
    return this.parts.tombstones;
  }

  get presences(): Presences {
    return this.parts.presences;
  }

  /** By node; see `StampDisk`. */
  get diskStamps(): ReadonlyMap<NodeId, number> {
    return this.parts.diskStamps;
  }

  get tokens(): ReadonlyTokenTable {
    return this.parts.tokens;
  }

  get retention(): ReadonlyRetention {
    return this.parts.retention;
  }

  /** All members support what it allows to write. */
  get featureVersion(): number {
    return this.parts.featureVersion;
  }

  /** When the cluster reached feature version 6. */
  get contentKeysAt(): Millis | undefined {
    return this.parts.contentKeysAt;
  }

  /**
   * Applies the command at the log index `revision`. A refusal is an outcome; no command throws.
   * Takes O(1) in the size of the state, except for the groups, sidecars and partitions that are
   * affected, and for the removal of a node.
   * Throws FatalError if `revision` is not higher than the last one.
   */
  apply({ at, command }: StampedCommand, revision: Revision): ApplyResult {
    const parts = this.parts;
    if (!(revision > parts.revision)) {
      throw new FatalError(`cannot apply log entry ${revision} after entry ${parts.revision}`);
    }
    parts.revision = revision;
    setTime(parts, { at, command });
    return applyCommand(parts, command);
  }

  /** O(n), but copies only pointers: a few milliseconds for 200,000 services. */
  freeze(): FrozenState {
    const parts = this.parts;
    return {
      revision: parts.revision,
      time: parts.time,
      services: parts.services.toArray(),
      pipelines: parts.pipelines.toArray(),
      losses: [...parts.losses.values()].sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1),
      alerts: [...parts.alerts.values()].sort((a, b) => a.id < b.id ? -1 : 1),
      lastRecordTimes: [...parts.lastRecordTimes].sort(([a], [b]) => a < b ? -1 : 1),
      notices: [...parts.notices.values()].sort((a, b) => a.pipelineId < b.pipelineId ? -1 : 1),
      offsets: parts.offsets.freeze(),
      watermarks: parts.watermarks.freeze(),
      groupOffsets: parts.groupOffsets.freeze(),
      groups: parts.groups.toArray(),
      checkpoints: parts.checkpoints.freeze(),
      sidecars: parts.sidecars.freeze(),
      removedNodes: parts.removedNodes.freeze(),
      finishedCounts: parts.finishedCounts.toArray(),
      tombstones: parts.tombstones.freeze(),
      presences: parts.presences,
      diskStamps: [...parts.diskStamps].sort(([a], [b]) => a - b),
      tokens: parts.tokens.toArray(),
      retention: parts.retention.freeze(),
      featureVersion: parts.featureVersion,
      contentKeysAt: parts.contentKeysAt,
    };
  }
}

function setTime(parts: StateParts, { at, command }: StampedCommand): void {
  const raisedTo = command.type === "raise_feature_version" ? command.version : 0;
  const { followsClock } = rulesOf(Math.max(parts.featureVersion, raisedTo));
  if (followsClock || at > parts.time) parts.time = at;
  // Later pipelines must not look older than the upgrade.
  if (parts.contentKeysAt !== undefined && at < parts.contentKeysAt) parts.contentKeysAt = at;
}
