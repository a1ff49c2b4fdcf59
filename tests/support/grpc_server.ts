// A gRPC server with an in-memory control plane, and a client connected to it.

import type { Client } from "@grpc/grpc-js";
import { ADMIT_ALL, nodeId } from "../../lib/base/mod.ts";
import { systemClock, systemTimers } from "../../lib/base/system.ts";
import {
  type CallReport,
  type DeadRecordAccess,
  type GrpcServer,
  type MetricValues,
  type PipelineProgress,
  startGrpcServer,
  type TapAccess,
} from "../../lib/api/grpc/mod.ts";
import { RecordRouter } from "../../lib/engine/mod.ts";
import { loadProtos, type Protos } from "../../lib/api/grpc/rpc/protos.ts";
import type { BackupFiles } from "../../lib/cluster/storage/mod.ts";
import { MemoryRecordDisk, MemoryRecordStore } from "./storage/memory/mod.ts";
import { type Logger, silentLogger } from "../../lib/base/telemetry/mod.ts";
import { eventually } from "./eventually.ts";
import { connect, GrpcClient } from "./grpc_client.ts";
import { MemoryPlane } from "./memory_plane.ts";

export { eventually };

export class TestGrpcServer extends GrpcClient {
  constructor(
    readonly plane: MemoryPlane,
    readonly server: GrpcServer,
    readonly protos: Protos,
    readonly reports: CallReport[],
    readonly records: RecordRouter,
    readonly disk: MemoryRecordDisk,
  ) {
    super(server.address);
  }

  /** Opens another connection. The caller closes it. */
  connect(): Client {
    return connect(this.server.address);
  }

  /** Finished calls in order, as `package.Service/Method CODE`. */
  finishedCalls(): string[] {
    return this.reports.map(({ method, code }) => `${method} ${code}`);
  }
}

export type TestGrpcServerOptions = {
  readonly maxMessageSize?: number;
  readonly logger?: Logger;
  readonly progress?: PipelineProgress;
  readonly deadRecords?: DeadRecordAccess;
  readonly taps?: TapAccess;
  readonly metrics?: MetricValues;
  readonly backups?: BackupFiles;
  readonly maxConnections?: number;
  readonly maxWatches?: number;
  readonly maxUnreadBytes?: number;
  readonly maxStreamsPerConnection?: number;
  readonly overloadReason?: () => string | undefined;
  /** Capacity of the buffer, and of each stage. */
  readonly maxRecords?: number;
};

/** Runs `body` with a new server and stops the server afterwards. */
export async function withGrpcServer(
  body: (grpc: TestGrpcServer) => Promise<void>,
  options: TestGrpcServerOptions = {},
): Promise<void> {
  const plane = new MemoryPlane();
  const reports: CallReport[] = [];
  const logger = options.logger ?? silentLogger();
  const disk = new MemoryRecordDisk();
  const records = await RecordRouter.start({
    settings: {
      maxTotalRecords: options.maxRecords ?? 100_000,
      maxPerStage: options.maxRecords ?? 100_000,
      backpressureThreshold: 0.8,
    },
    nodeId: nodeId(1),
    plane,
    store: new MemoryRecordStore(disk),
    logger,
    clock: systemClock,
    timers: systemTimers,
    onFatal: (error) => logger.error("fatal", { error }),
  });
  // Ignore the reads of the startup.
  await eventually("the node may deliver records", () => records.mayCall);
  plane.reads.length = 0;
  const server = await startGrpcServer({
    listenAddr: "127.0.0.1:0",
    settings: {
      maxMessageSize: options.maxMessageSize ?? 1 << 20,
      keepaliveIntervalSecs: 30,
      maxConnections: options.maxConnections ?? 10_000,
      maxWatches: options.maxWatches ?? 10_000,
      ...(options.maxUnreadBytes && { maxUnreadBytes: options.maxUnreadBytes }),
      maxStreamsPerConnection: options.maxStreamsPerConnection ?? 1_024,
    },
    ...(options.overloadReason &&
      { admission: { ...ADMIT_ALL, overloadReason: options.overloadReason } }),
    version: "1.2.3",
    plane,
    intake: records.pushes,
    logger,
    clock: systemClock,
    timers: systemTimers,
    observer: { onCall: (report) => reports.push(report) },
    ...(options.metrics && { metrics: options.metrics }),
    ...(options.backups && { backups: options.backups }),
    ...(options.progress && { progress: options.progress }),
    ...(options.deadRecords && { deadRecords: options.deadRecords }),
    ...(options.taps && { taps: options.taps }),
  });
  const grpc = new TestGrpcServer(plane, server, loadProtos(), reports, records, disk);
  try {
    await body(grpc);
  } finally {
    grpc.channel.close();
    server.forceStop();
    await records.stop();
  }
}
