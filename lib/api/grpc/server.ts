import "../../base/runtime/patch_http2.ts";
import "../../base/runtime/patch_http_status.ts";
import { logVerbosity, Server, ServerCredentials, setLogVerbosity } from "@grpc/grpc-js";
import {
  type Admission,
  ADMIT_ALL,
  type Cancel,
  ConveyorError,
  GRPC_LIMITS,
  type Millis,
  REQUEST_LIMITS,
  type Timers,
} from "../../base/mod.ts";
import type { PushRouter } from "../../engine/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { BackupFiles } from "../../cluster/storage/mod.ts";
import { type LogEnv, rateLimited, type Tracing } from "../../base/telemetry/mod.ts";
import type { GrpcAccess } from "./access/grpc_access.ts";
import type { OffsetChanges } from "./checkpoints/checkpoint_service.ts";
import type { DeadRecordAccess } from "./records/dead_records.ts";
import type { HistoryAccess } from "./pipelines/history.ts";
import type { SearchAccess } from "./records/search.ts";
import type { TapAccess } from "./records/tap.ts";
import type { RemoveNode } from "./cluster/members.ts";
import { registerServices } from "./register_services.ts";
import { AdmissionControl } from "./rpc/server/admission_control.ts";
import {
  type CallObserver,
  type HandlerContext,
  type MetricValues,
  NO_PROGRESS,
  type PipelineProgress,
} from "./rpc/handler_context.ts";
import { CallGuard } from "./rpc/call_guard.ts";
import { LocalCalls } from "./rpc/local_calls.ts";
import { AnonymousBudget } from "./rpc/server/anonymous_budget.ts";
import { admitArrivingMessages } from "./rpc/server/arriving_messages.ts";
import type { PortShare } from "../../base/ports/mod.ts";
import { ConnectionListener } from "./rpc/server/listener.ts";
import { OpenStreams } from "./rpc/streams.ts";
import { UnreadLimit } from "./rpc/server/unread_limit.ts";

export type GrpcSettings = {
  /** In bytes, for received messages. */
  readonly maxMessageSize: number;
  /** Interval of pings that detect dead connections. */
  readonly keepaliveIntervalSecs: number;
  /** Connections beyond this limit are closed at once. */
  readonly maxConnections?: number;
  /** Open calls per connection; the client queues further calls. */
  readonly maxStreamsPerConnection?: number;
  /** Watches beyond this limit fail with RESOURCE_EXHAUSTED. */
  readonly maxWatches?: number;
  /** What all watches may hold for clients that do not read. */
  readonly maxUnreadBytes?: number;
  /** Expected interval of sidecar heartbeats; a lease lasts three intervals. */
  readonly sidecarHeartbeatIntervalMs?: Millis;
};

export type GrpcServerOptions = LogEnv & {
  /** `host:port`; port 0 selects a free one. */
  readonly listenAddr: string;
  readonly portShare?: PortShare;
  /** False while a port of the node is dead. */
  readonly isLive?: () => boolean;
  readonly settings: GrpcSettings;
  /** Program version, for GetClusterStatus. */
  readonly version: string;
  readonly plane: ControlPlane;
  readonly intake: PushRouter;
  readonly observer?: CallObserver;
  /** For grpc.health.v1. Without it, the cluster always has a leader. */
  readonly hasLeader?: () => boolean;
  /** Without it, the server never considers itself overloaded. */
  readonly admission?: Admission;
  /** Undefined if tracing is off. */
  readonly tracing?: Tracing | undefined;
  /** For GetMetrics. */
  readonly metrics?: MetricValues;
  readonly progress?: PipelineProgress;
  readonly problems?: HandlerContext["problems"];
  readonly mirrors?: HandlerContext["mirrors"];
  readonly cleanUpSource?: HandlerContext["cleanUpSource"];
  /** Without it, every client has full access. */
  readonly access?: GrpcAccess;
  /** Without it, the methods for dead letters are unimplemented. */
  readonly deadRecords?: DeadRecordAccess;
  /** Without it, the methods that find records are unimplemented. */
  readonly search?: SearchAccess;
  /** Without it, GetPipelineHistory is unimplemented. */
  readonly history?: HistoryAccess;
  /** Without it, TapPipeline is unimplemented. */
  readonly taps?: TapAccess;
  /** Without it, BackupService is unimplemented. */
  readonly backups?: BackupFiles;
  /** By default, only offsets of partitions without owner can be changed. */
  readonly offsets?: OffsetChanges;
  /** By default, nodes hand over no records before they are removed. */
  readonly removeNode?: RemoveNode;
};

export interface GrpcServer {
  /** `host:port` with the actual port. */
  readonly address: string;
  readonly port: number;
  /** Calls from within the process. */
  readonly calls: Pick<LocalCalls, "call" | "stream">;
  readonly counts: {
    /** Open connections. */
    readonly connections: number;
    /** Connections closed because of `maxConnections`, since the start. */
    readonly connectionsRefused: number;
    /** Open streams. */
    readonly streams: number;
  };
  /** Sets the status reported by grpc.health.v1; initially SERVING. */
  setServing(serving: boolean): void;
  /**
   * Rejects new connections and calls, ends streams with UNAVAILABLE, and waits up to `graceMs` for
   * running calls before it closes their connections.
   */
  stop(graceMs: Millis): Promise<void>;
  /** Closes all connections at once, also during `stop`. */
  forceStop(): void;
}

/** Failed calls are logged at most this often; repeated lines are counted. */
const ERROR_LOG_INTERVAL_MS = 1_000;

/** The part of a stop's grace period in which clients can read the rest of their streams. */
const UNREAD_SHARE_OF_GRACE = 0.8;

/** Starts serving. Throws ConveyorError if it cannot listen on the address. */
export async function startGrpcServer(options: GrpcServerOptions): Promise<GrpcServer> {
  // grpc-js would write to the console.
  setLogVerbosity(logVerbosity.NONE);
  const { listenAddr, logger, settings, timers, access } = options;
  const context = handlerContext(options);
  const interceptors = access?.authenticator.isEnabled
    ? [new AnonymousBudget(context.guard).interceptor]
    : [];
  interceptors.push(admitArrivingMessages(context.admission.memory));
  const server = new Server({ ...channelOptions(settings), interceptors });
  const streams = new OpenStreams();
  const calls = new LocalCalls(server);
  const health = registerServices(server, calls, streams, context, {
    ...options,
    metrics: options.metrics ?? (() => Promise.resolve(new Map())),
    offsets: options.offsets ?? changesOf(options.plane),
    removeNode: options.removeNode ?? removerOf(options.plane),
    maxMessageSize: settings.maxMessageSize,
    sidecarHeartbeatIntervalMs: settings.sidecarHeartbeatIntervalMs ??
      REQUEST_LIMITS.heartbeatIntervalDefaultMs,
  });
  const connections = server.createConnectionInjector(ServerCredentials.createInsecure());
  const listener = await ConnectionListener.listen(
    listenAddr,
    timers,
    (socket) => connections.injectConnection(socket),
    (error) => logger.error("cannot accept a connection", { error }),
    settings.maxConnections,
    access?.tls,
    options.portShare,
  );
  const stopChecks = startChecks(streams, health, options, context);
  const { port } = listener;

  return {
    calls,
    address: listenAddr.replace(/:\d+$/, `:${port}`),
    port,
    get counts() {
      const { size: connections, refused: connectionsRefused } = listener;
      return { connections, connectionsRefused, streams: streams.size };
    },
    setServing: (serving) => health.setServing(serving),
    async stop(graceMs) {
      stopChecks();
      health.setServing(false);
      const closed = listener.close();
      // A client that has not read its status by the end would get CANCELLED, and not retry.
      streams.resetAllAfter(graceMs * UNREAD_SHARE_OF_GRACE);
      streams.endAll(new ConveyorError("unavailable", "the node is stopping"));
      connections.drain(graceMs);
      const cancels = [
        timers.after(graceMs, () => {
          logger.warn("closing connections with unfinished calls", { connections: listener.size });
        }),
        // Sessions ended by `drain` get time to notify their clients.
        timers.after(graceMs + GRPC_LIMITS.lingerMs, () => listener.destroyAll()),
      ];
      await closed;
      for (const cancel of cancels) cancel();
      server.forceShutdown();
    },
    forceStop() {
      stopChecks();
      void listener.close();
      server.forceShutdown();
      listener.destroyAll();
    },
  };
}

function handlerContext(options: GrpcServerOptions): HandlerContext {
  const { plane, clock, settings } = options;
  const { observer = {}, progress = NO_PROGRESS } = options;
  const logger = rateLimited(options.logger, { clock, intervalMs: ERROR_LOG_INTERVAL_MS });
  const admission = new AdmissionControl(
    options.admission ?? ADMIT_ALL,
    settings.maxWatches ?? Infinity,
  );
  const guard = new CallGuard(options.access?.authenticator, plane);
  const audit = options.access?.audit;
  const unreadEvents = new UnreadLimit(settings.maxUnreadBytes ?? GRPC_LIMITS.unreadBytes);
  const unreadResponses = new UnreadLimit(GRPC_LIMITS.unreadResponseBytes);
  return {
    ...options,
    logger,
    observer,
    progress,
    admission,
    guard,
    audit,
    unreadEvents,
    unreadResponses,
  };
}

/** Ends streams whose client has lost its access or does not read, and updates the health. Returns a function that stops it. */
function startChecks(
  streams: OpenStreams,
  health: { setHasLeader(hasLeader: boolean): void; setIsLive(isLive: boolean): void },
  { hasLeader, isLive = () => true }: GrpcServerOptions,
  { guard, timers, unreadEvents, unreadResponses }: HandlerContext,
): Cancel {
  const revalidate = () => streams.endInvalid((identity) => guard.isValid(identity));
  const cancels = [repeat(timers, GRPC_LIMITS.revalidationIntervalMs, revalidate)];
  for (const limit of [unreadEvents, unreadResponses]) {
    cancels.push(repeat(timers, GRPC_LIMITS.unreadCheckMs, () => limit.enforce()));
  }
  if (hasLeader !== undefined) {
    const update = () => {
      health.setHasLeader(hasLeader());
      health.setIsLive(isLive());
    };
    update();
    cancels.push(repeat(timers, GRPC_LIMITS.healthIntervalMs, update));
  }
  return () => cancels.forEach((cancel) => cancel());
}

function repeat(timers: Timers, intervalMs: Millis, action: () => void): Cancel {
  let cancel: Cancel = () => {};
  const schedule = () => {
    cancel = timers.after(intervalMs, () => {
      action();
      schedule();
    });
  };
  schedule();
  return () => cancel();
}

function channelOptions(settings: GrpcSettings) {
  const { maxMessageSize, keepaliveIntervalSecs } = settings;
  const { maxStreamsPerConnection = GRPC_LIMITS.concurrentStreams } = settings;
  return {
    "grpc.max_receive_message_length": maxMessageSize,
    "grpc.max_concurrent_streams": maxStreamsPerConnection,
    "grpc.keepalive_time_ms": keepaliveIntervalSecs * 1_000,
    "grpc.keepalive_timeout_ms": GRPC_LIMITS.keepaliveTimeoutMs,
    // Channelz statistics take a tenth of a call's time, and nothing reads them.
    "grpc.enable_channelz": 0,
  };
}

function removerOf(plane: ControlPlane): RemoveNode {
  return async (id, _force, options) => {
    await plane.changeMembers({ type: "remove", id }, options);
    return 0;
  };
}

function changesOf(plane: ControlPlane): OffsetChanges {
  return {
    releaseAll: () => Promise.resolve(),
    resetOffset: async (command, options) => void await plane.propose(command, options),
    deleteOffsets: async (sourceId, partition, options) => {
      const { result } = await plane.propose(
        { type: "delete_offsets", sourceId, partition },
        options,
      );
      return result.deletedPartitions;
    },
  };
}
