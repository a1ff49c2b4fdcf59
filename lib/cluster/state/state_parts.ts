import type { Millis, NodeId, Revision } from "../../base/mod.ts";
import { CheckpointTable } from "./checkpoints/checkpoint_table.ts";
import { WatermarkTable } from "./checkpoints/watermark_table.ts";
import { FIRST_FEATURE_VERSION } from "./features/feature_version.ts";
import { GroupOffsetTable } from "./groups/group_offset_table.ts";
import { GroupTable } from "./groups/group_table.ts";
import type { NoticeTable } from "./notices/notices.ts";
import { PipelineTable } from "./pipelines/pipeline_table.ts";
import type { Alert, PipelineLosses } from "./problems/stored_problems.ts";
import { Retention } from "./retention/retention.ts";
import { ServiceTable } from "./services/service_table.ts";
import { SidecarTable } from "./sidecars/sidecar_table.ts";
import { FinishedCountTable } from "./sources/finished_counts.ts";
import { Tombstones } from "./sources/tombstones.ts";
import type { Presences } from "./sources/presence.ts";
import { RemovedNodes } from "./sources/removed_nodes.ts";
import { SourceOffsetTable } from "./sources/source_offset_table.ts";
import { TokenTable } from "./tokens/token_table.ts";

/** All that the state consists of. One object has them at a time: first a decoder, then its state. */
export type StateParts = {
  revision: Revision;
  time: Millis;
  readonly services: ServiceTable;
  readonly pipelines: PipelineTable;
  readonly notices: NoticeTable;
  readonly losses: Map<string, PipelineLosses>;
  readonly alerts: Map<string, Alert>;
  readonly lastRecordTimes: Map<string, Millis>;
  readonly offsets: SourceOffsetTable;
  readonly watermarks: WatermarkTable;
  readonly groupOffsets: GroupOffsetTable;
  readonly groups: GroupTable;
  readonly checkpoints: CheckpointTable;
  readonly sidecars: SidecarTable;
  readonly removedNodes: RemovedNodes;
  readonly finishedCounts: FinishedCountTable;
  readonly tombstones: Tombstones;
  presences: Presences;
  readonly diskStamps: Map<NodeId, number>;
  readonly tokens: TokenTable;
  readonly retention: Retention;
  featureVersion: number;
  contentKeysAt: Millis | undefined;
};

export function emptyParts(): StateParts {
  return {
    revision: 0,
    time: 0,
    services: new ServiceTable(),
    pipelines: new PipelineTable(),
    notices: new Map(),
    losses: new Map(),
    alerts: new Map(),
    lastRecordTimes: new Map(),
    offsets: new SourceOffsetTable(),
    watermarks: new WatermarkTable(),
    groupOffsets: new GroupOffsetTable(),
    groups: new GroupTable(),
    checkpoints: new CheckpointTable(),
    sidecars: new SidecarTable(),
    removedNodes: new RemovedNodes(),
    finishedCounts: new FinishedCountTable(),
    tombstones: new Tombstones(),
    presences: [],
    diskStamps: new Map(),
    tokens: new TokenTable(),
    retention: new Retention(),
    featureVersion: FIRST_FEATURE_VERSION,
    contentKeysAt: undefined,
  };
}
