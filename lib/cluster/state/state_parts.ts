import type { Millis, NodeId, Revision } from "../../base/mod.ts";
import { CheckpointTable } from "./checkpoints/checkpoint_table.ts";
import { WatermarkTable } from "./checkpoints/watermark_table.ts";
import { FIRST_FEATURE_VERSION } from "./features/feature_version.ts";
import { GroupOffsetTable } from "./groups/group_offset_table.ts";
import { GroupTable } from "./groups/group_table.ts";
import { JobTable } from "./jobs/job_table.ts";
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
export class StateParts {
  /** The log index of the last applied command; 0 before the first. */
  revision: Revision = 0;
  /** The leader's clock at the last command. Before feature version 6, the latest time of all commands. */
  time: Millis = 0;
  readonly services = new ServiceTable();
  readonly pipelines = new PipelineTable();
  readonly jobs = new JobTable();
  /** By pipeline. */
  readonly notices: NoticeTable = new Map();
  /** By pipeline. */
  readonly losses = new Map<string, PipelineLosses>();
  readonly alerts = new Map<string, Alert>();
  /** When a node last committed a finished record, by pipeline. */
  readonly lastRecordTimes = new Map<string, Millis>();
  readonly offsets = new SourceOffsetTable();
  readonly watermarks = new WatermarkTable();
  readonly groupOffsets = new GroupOffsetTable();
  readonly groups = new GroupTable();
  readonly checkpoints = new CheckpointTable();
  readonly sidecars = new SidecarTable();
  readonly removedNodes = new RemovedNodes();
  readonly finishedCounts = new FinishedCountTable();
  readonly tombstones = new Tombstones();
  presences: Presences = [];
  /** By node; see `StampDisk`. */
  readonly diskStamps = new Map<NodeId, number>();
  readonly tokens = new TokenTable();
  readonly retention = new Retention();
  /** All members support what it allows to write. */
  featureVersion: number = FIRST_FEATURE_VERSION;
  /** When the cluster reached feature version 6. */
  contentKeysAt: Millis | undefined = undefined;
}
