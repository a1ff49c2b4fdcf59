import type { DnsServer } from "../api/dns/mod.ts";
import type { GrpcServer } from "../api/grpc/mod.ts";
import type { HttpServer, PostRoutes } from "../api/http/mod.ts";
import type { Metrics } from "../api/metrics/mod.ts";
import type { CarefulStart } from "../base/memory/mod.ts";
import type { SocketOwners } from "../base/owner/mod.ts";
import type { Ports } from "../base/ports/mod.ts";
import type { LineBuffer } from "../base/telemetry/mod.ts";
import type { ClockMonitor, Node } from "../cluster/node/mod.ts";
import type { DataDir } from "../cluster/storage/mod.ts";
import type { RaftPort } from "../cluster/transport/mod.ts";
import type { HistoryRecorder } from "../engine/history/mod.ts";
import type {
  Balancer,
  ClusterRecords,
  Dispatcher,
  Notifier,
  RecordRouter,
  SourceManager,
} from "../engine/mod.ts";
import type { NodeTrials } from "../engine/trial/mod.ts";
import type { Scheduler } from "../scheduler/mod.ts";
import type { NodeAccess } from "./node_access.ts";
import type { OwnerCheck } from "./owner_check.ts";
import type { PipelineFiles } from "./pipeline_files/mod.ts";
import type { Launcher } from "./runs/mod.ts";

/** Running components, in the order in which they start. */
export type Components = {
  readonly log: LineBuffer;
  /** Undefined on a system that does not tell the user of a socket. */
  readonly socketOwners: SocketOwners | undefined;
  /** Without it, the node runs no job. */
  readonly launcher: Launcher | undefined;
  owner?: OwnerCheck;
  ports?: Ports;
  stopWatchingMemory?: () => void;
  carefulStart?: CarefulStart;
  access?: NodeAccess;
  posts?: PostRoutes;
  dir?: DataDir;
  port?: RaftPort;
  node?: Node;
  clocks?: ClockMonitor;
  records?: RecordRouter;
  dispatcher?: Dispatcher;
  sources?: SourceManager;
  balancer?: Balancer;
  stopDeletingOffsets?: () => void;
  history?: HistoryRecorder;
  notifier?: Notifier;
  clusterRecords?: ClusterRecords;
  pipelineFiles?: PipelineFiles;
  scheduler?: Scheduler;
  trials?: NodeTrials;
  grpc?: GrpcServer;
  dns?: DnsServer;
  http?: HttpServer;
  metrics?: Metrics;
};
