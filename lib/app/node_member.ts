/** Opens the data directory and the Raft port, and makes the node a member of its cluster. */
import { Notifier } from "../engine/node_services.ts";
import { WaitingNotice } from "../api/grpc/mod.ts";
import { type Metrics, timedLogStore } from "../api/metrics/mod.ts";
import type { Config } from "../base/config/mod.ts";
import { FatalError, type Incarnation, type NodeId } from "../base/mod.ts";
import type { PortShare } from "../base/ports/mod.ts";
import { randomHex, systemClock, systemRng, systemTimers } from "../base/system.ts";
import { type Logger, rateLimited, type Tracing } from "../base/telemetry/mod.ts";
import {
  enrollWorker,
  type Node,
  RemovedWorkerError,
  startNode,
  UNENROLLED,
} from "../cluster/node/mod.ts";
import { type DataDir, type Identity, prepareWorkerDir } from "../cluster/storage/mod.ts";
import { openRaftPort, type RaftPort } from "../cluster/transport/mod.ts";
import type { Components } from "./components.ts";
import { openMigratedDataDir } from "./migration/mod.ts";
import type { NodeAccess } from "./node_access.ts";
import { findRestoredBackup } from "./restore/mod.ts";

export type MemberOptions = {
  readonly logger: Logger;
  readonly access: NodeAccess;
  readonly metrics: Metrics;
  readonly portShare: PortShare;
  readonly tracing: Tracing | undefined;
  readonly stopping: AbortSignal;
  readonly onFatal: (error: FatalError) => void;
  readonly onRemoved: (message: string) => void;
  readonly onDirOpened: () => void;
};

type Started = { readonly dir: DataDir; readonly member: Node };
type Own = Pick<Identity, "nodeId" | "incarnation">;

/** Any client can cause these events on the Raft port. */
const TRANSPORT_LOG_INTERVAL_MS = 10_000;

const system = { clock: systemClock, timers: systemTimers, rng: systemRng };

export async function startMember(
  config: Config,
  components: Components,
  options: MemberOptions,
): Promise<Started> {
  const { id, dataDir } = config.node;
  if (id !== undefined) return await startWithId(id, config, components, options);
  for (;;) {
    const id = await prepareWorkerDir(dataDir, () => enroll(config, options));
    // A failure makes the supervisor start the worker again.
    const onRemoved = (): void => {
      if (components.node === undefined || options.stopping.aborted) return;
      const message =
        `worker ${id} was removed from its cluster; its next start joins with a new id`;
      options.onFatal(new FatalError(message));
    };
    try {
      return await startWithId(id, config, components, { ...options, onRemoved });
    } catch (error) {
      if (!(error instanceof RemovedWorkerError)) throw error;
      options.logger.info(`${error.message}; joining with a new id`);
      await components.port?.close();
      components.dir?.identity.update({ clusterId: undefined });
      components.dir?.close();
    }
  }
}

function createIncarnation(): Incarnation {
  return randomHex(8) as Incarnation;
}

async function enroll(config: Config, options: MemberOptions): Promise<Own> {
  const { logger, access: { adminTokenHash }, stopping: signal } = options;
  const incarnation = createIncarnation();
  const peers = config.node.peers.map(({ hostPort }) => hostPort);
  const port = await openPort({ nodeId: UNENROLLED, incarnation }, config, options);
  try {
    const joinOptions = { ...system, port, peers, logger, signal, adminTokenHash };
    return { nodeId: await enrollWorker(joinOptions, incarnation), incarnation };
  } finally {
    await port.close();
  }
}

function openPort(
  { nodeId, incarnation }: Own,
  { node }: Config,
  { logger, access, metrics, portShare, onFatal }: MemberOptions,
): Promise<RaftPort> {
  return openRaftPort({
    ...system,
    listen: node.raftAddr.hostPort,
    advertise: node.raftAdvertiseAddr?.hostPort,
    nodeId,
    incarnation,
    sockets: access.sockets,
    portShare,
    log: rateLimited(logger, { clock: systemClock, intervalMs: TRANSPORT_LOG_INTERVAL_MS }),
    metrics: metrics.peers,
    onFailure: (error) =>
      onFatal(error instanceof FatalError ? error : new FatalError(`unexpected error: ${error}`)),
  });
}

async function startWithId(
  id: NodeId,
  config: Config,
  components: Components,
  options: MemberOptions,
): Promise<Started> {
  const { node, cluster } = config;
  const { logger, metrics } = options;
  const backup = await findRestoredBackup(node.dataDir);
  const dir = await openMigratedDataDir(node.dataDir, id, createIncarnation, logger);
  components.dir = dir;
  options.onDirOpened();
  const port = await openPort(dir.identity.get(), config, options);
  components.port = port;
  // The start waits for the other nodes, which may never come.
  components.notifier?.stop();
  components.notifier = new Notifier({ ...system, ...config.alerts, nodeId: id, logger });
  const notice = new WaitingNotice(node.listenAddr.hostPort, options.access.grpc, systemTimers);
  const member = await startNode({
    ...system,
    stores: { ...dir, log: timedLogStore(dir.log, systemClock, (took) => metrics.onCommit(took)) },
    port,
    peers: node.peers.map(({ hostPort }) => hostPort),
    adminTokenHash: options.access.adminTokenHash,
    backup,
    settings: {
      electionTimeout: cluster.electionTimeoutMs,
      heartbeatInterval: cluster.heartbeatIntervalMs,
      snapshotInterval: cluster.snapshotInterval,
    },
    logger,
    onFatal: options.onFatal,
    onRemoved: options.onRemoved,
    signal: options.stopping,
    maxStateBytes: config.limits.maxStateBytes,
    retention: config.retention,
    ownerTimeoutMs: config.records.ownerTimeoutSecs * 1_000,
    tracing: options.tracing,
    onMissingPeers: (report) => notice.show(report),
  }).finally(() => notice.close());
  return { dir, member };
}
