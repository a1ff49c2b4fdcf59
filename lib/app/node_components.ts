/** Composes a node: starts its components in order, and stops them. */
import { dirname, isSamePath, join, resolve } from "../base/paths/mod.ts";
import { type FatalError, MIB, type Problem, STOP_GRACE_MS } from "../base/mod.ts";
import { readThreadTimes } from "../base/thread/mod.ts";
import { systemClock, systemRng, systemTimers } from "../base/system.ts";
import { commandLine, type VersionInfo } from "./cli/mod.ts";
import type { Config } from "../base/config/mod.ts";
import {
  findGrowthLimits,
  freeMemoryForSteps,
  MemoryGuard,
  memoryLimit,
  memoryUse,
} from "../base/memory/mod.ts";
import { knownDescriptorLimit } from "../base/descriptors/mod.ts";
import { Ports } from "../base/ports/mod.ts";
import {
  cleanUpSource,
  Dispatcher,
  findDiskProblems,
  findMissingRecords,
  KeyFiles,
  NodeKeys,
  PipelineStatsReader,
  RecordRouter,
  SourceManager,
} from "../engine/mod.ts";
import {
  Balancer,
  ClusterRecords,
  deleteAbandonedOffsets,
  departWorker,
  handOverHistory,
  takeReadings,
} from "../engine/node_services.ts";
import { History, HistoryFiles, HistoryRecorder } from "../engine/history/mod.ts";
import { NodeTrials } from "../engine/trial/mod.ts";
import { collectStartupGarbage, Metrics, readNodeUsage } from "../api/metrics/mod.ts";
import { startGrpcServer } from "../api/grpc/mod.ts";
import {
  ClockMonitor,
  warnOfClocks,
  warnOfFutureTokens,
  warnOfStateSize,
} from "../cluster/node/mod.ts";
import type { Components } from "./components.ts";
import { AllDeadLetters } from "./job_letters/mod.ts";
import { openNodeAccess } from "./node_access.ts";
import { createPostRoutes, startHttp } from "./node_http.ts";
import { startScheduler } from "./node_jobs.ts";
import { startMember } from "./node_member.ts";
import { findOversized, startCarefully } from "./node_memory.ts";
import { PipelineFiles } from "./pipeline_files/mod.ts";
import { AllowedFiles, type AllowedFolders } from "../formats/mod.ts";
import { ON_NODE } from "../steps/mod.ts";
import { Mirrors } from "../engine/catalog/mod.ts";
import { FILE_NAMES, openCrashCounter } from "../cluster/storage/mod.ts";
import { type Env, type Logger, openTracing, type Tracing } from "../base/telemetry/mod.ts";
import { openOwnerCheck, type OwnerCheck } from "./owner_check.ts";

const system = { clock: systemClock, timers: systemTimers, rng: systemRng };

function allowedFolders(
  { node, steps, tls, security }: Config,
  owner: OwnerCheck,
  logger: Logger,
): AllowedFolders {
  // The default of a systemd unit.
  const here = resolve(".");
  const isInRoot = dirname(here) === here;
  if (isInRoot && steps.paths.length === 0) {
    logger.warn(`steps may use no files, since the working directory is ${here}; set steps.paths`);
  }
  if (isSamePath(node.dataDir, here)) {
    logger.warn(
      "steps may use no relative paths, since the working directory is the data directory",
    );
  }
  const ports = Object.values(tls);
  const trustFiles = ports.flatMap((port) => [port?.key, port?.ca]);
  const others = [
    ...ports.map((port) => port?.cert),
    security.adminTokenFile,
    security.settingsFile,
    owner.files?.secretPath,
  ];
  return {
    folders: isInRoot ? steps.paths : [".", ...steps.paths],
    dataDir: node.dataDir,
    pipelinesDir: node.pipelinesDir,
    credentials: [...trustFiles, ...others].filter((file) => file !== undefined),
    trustFiles: trustFiles.filter((file) => file !== undefined),
  };
}

async function createTracing(
  { version, traces = true }: VersionInfo,
  logger: Logger,
): Promise<Tracing | undefined> {
  const tracing = await openTracing(Deno.env.toObject(), version);
  if (traces || tracing === undefined) return tracing;
  logger.warn(
    "OTEL_DENO is set, but traces are not exported: the binary was built without --traces",
  );
  return undefined;
}

export async function start(
  config: Config,
  info: VersionInfo,
  logger: Logger,
  components: Components,
  stopping: AbortSignal,
  onFatal: (error: FatalError) => void,
  onRemoved: (message: string) => void,
): Promise<void> {
  const { node, buffer, grpc } = config;
  const { version, commit = "" } = info;
  const env: Env = { ...system, logger };
  const metrics = new Metrics({ ...system, build: { version, commit } });
  components.metrics = metrics;
  const ports = new Ports({ ...env, descriptorLimit: knownDescriptorLimit() ?? Infinity });
  components.ports = ports;
  metrics.attach({ resources: { dataDir: node.dataDir, ports } });
  collectStartupGarbage();
  const admission = new MemoryGuard(config.limits.memoryThreshold, systemClock);
  components.stopWatchingMemory = admission.watch(systemTimers);
  const owner = components.owner = openOwnerCheck(config, components.socketOwners);
  const access = openNodeAccess(config, owner, () => components.node?.controlPlane, logger);
  components.access = access;
  metrics.attach({ certificates: access.certificateExpiries });
  metrics.attach({ logs: { node: components.log, audit: access.audit } });
  const posts = components.posts = createPostRoutes(components);
  const warning = await startHttp(config, components, {
    version,
    logger,
    metrics,
    stopping,
    posts,
    admission,
    ports,
  });
  const tracing = await createTracing(info, logger);
  const { dir, member } = await startMember(config, components, {
    logger,
    access,
    metrics,
    portShare: ports.share("raft"),
    tracing,
    stopping,
    onFatal,
    onRemoved,
    // If the directory is in use, that is the reason for both.
    onDirOpened: () => warning !== undefined && logger.warn(warning),
  });
  components.node = member;
  const { nodeId, clusterId = "", isWorker } = dir.identity.get();
  components.notifier?.attach({ plane: member.controlPlane, clusterId });
  const historyFiles = new HistoryFiles(join(dir.path, FILE_NAMES.history), logger);
  const savedHistory = await historyFiles.load();
  metrics.attach({ node: components.node });
  const plane = components.node.controlPlane;
  const parts = { ...env, nodeId, plane };
  const clocks = components.clocks = new ClockMonitor({
    ...system,
    // Workers would ask each other in numbers that grow with their square.
    peers: () =>
      plane.localMembers.filter(({ id, worker }) =>
        id !== nodeId && !(worker && node.id === undefined)
      ).map(({ id }) => id),
    askClock: (peer) => plane.askClock(peer),
  });
  metrics.attach({ clocks });
  const carefulStart = components.carefulStart = startCarefully(dir.path, plane, logger);
  const findOwnProblems = (): Problem[] => [
    ...plane.versionGate.problems,
    ...access.problems(),
    ...findOversized(carefulStart),
    ...components.notifier?.problems ?? [],
    ...components.pipelineFiles?.problems ?? [],
    ...warnOfClocks(nodeId, clocks.offsets),
    ...warnOfFutureTokens(plane.localState, systemClock.wall()),
    ...warnOfStateSize(plane.localState, config.limits.maxStateBytes),
  ];
  components.records = await RecordRouter.start({
    ...parts,
    settings: buffer,
    admission,
    gauge: admission,
    startGate: carefulStart,
    makesCopies: config.records.copies > 1,
    ownerTimeoutMs: config.records.ownerTimeoutSecs * 1_000,
    store: dir.records,
    onFatal,
  });
  const files = allowedFolders(config, owner, logger);
  const lent = {
    files: new AllowedFiles(files),
    http: posts,
    listenAddresses: config.steps.listen,
    mode: ON_NODE,
    spoolDir: config.node.dataDir,
    env: (name: string) => Deno.env.get(name),
    freeMemoryBytes: () => freeMemoryForSteps(config.limits.memoryThreshold),
  };
  const context = { ...lent, ...env };
  const mirrors = new Mirrors({ state: () => plane.localState, nodeId, context });
  components.trials = new NodeTrials({ ...lent, mirrors });
  const onLoss = (pipelineId: string): void => components.clusterRecords?.onLoss(pipelineId);
  const stepAccess = { ...lent, mirrors, onLoss };
  const keyFiles = await KeyFiles.open(join(dir.path, FILE_NAMES.keys));
  components.dispatcher = Dispatcher.start({
    keys: new NodeKeys({ ...parts, files: keyFiles, clusterId }),
    stepAccess,
    ...parts,
    records: components.records,
    certificates: access.serviceCertificates,
    limits: {
      ...findGrowthLimits(memoryUse()),
      storedDeadLetterBytes: config.records.maxDeadLetterBytes,
      deadLettersInARow: config.records.maxDeadLettersInARow,
    },
  });
  const { records, dispatcher } = components;
  components.sources = SourceManager.start({
    ...parts,
    records,
    stepAccess,
    held: dispatcher.held,
    retention: { nodeId, retentionMs: config.retention.filesMs },
  });
  const balancer = components.balancer = Balancer.start({
    ...parts,
    records,
    sources: components.sources,
    stepAccess,
    movesPartitions: config.records.balance,
    prefersWorkers: config.records.preferWorkers,
    dispatcher,
    readThreadTimes,
    crashCounter: openCrashCounter(dir.path),
  });
  const stats = new PipelineStatsReader(records, dispatcher);
  const { buffer: recordBuffer, intake } = records;
  metrics.attach({
    balancer,
    records: {
      buffer: recordBuffer,
      intake,
      pipelines: () => stats.all(),
      missing: () => findMissingRecords(plane.localState, records),
    },
  });
  const history = components.history = new HistoryRecorder({
    ...parts,
    history: new History(nodeId, savedHistory),
    files: historyFiles,
    takeReadings: () => {
      // Both visit every pipeline, so they share one sample.
      const pipelines = stats.all();
      void components.clusterRecords?.localProblems.keepLosses(pipelines);
      return takeReadings(pipelines);
    },
  });
  const httpUrl = httpUrlOf(config, components);
  const clusterRecords = new ClusterRecords({
    ...parts,
    records,
    dispatcher,
    balancer,
    stats,
    history,
    manifestFileOf: (id) => components.pipelineFiles?.fileOf(id),
    findOldestUnfinished: () => components.sources?.findOldestUnfinished() ?? new Map(),
    readUsage: async () => {
      const usage = await readNodeUsage(node.dataDir);
      return {
        version,
        httpUrl,
        problems: [...findOwnProblems(), ...findDiskProblems(dir.records, usage)],
        sendsAlerts: config.alerts.url !== undefined,
        ...usage,
      };
    },
  }, config.alerts.afterMs);
  components.clusterRecords = clusterRecords;
  const { offsets, problems } = clusterRecords;
  const listProblems = async (): Promise<readonly Problem[]> => (await problems.survey()).problems;
  if (!isWorker) metrics.attach({ problems: { clusterId, listProblems } });
  components.notifier?.attach({ plane, clusterId, listProblems });
  components.stopDeletingOffsets = deleteAbandonedOffsets({ ...parts, offsets });
  const deadLetters = new AllDeadLetters(parts, clusterRecords);
  components.grpc = await startGrpcServer({
    ...parts,
    listenAddr: node.listenAddr.hostPort,
    portShare: ports.share("grpc"),
    isLive: () => ports.dead.length === 0,
    settings: {
      ...grpc,
      sidecarHeartbeatIntervalMs: config.sidecars.heartbeatIntervalSecs * 1_000,
    },
    version,
    hasLeader: () => components.node?.hasLeader === true,
    intake: components.records.pushes,
    progress: clusterRecords.progress,
    problems,
    deadRecords: deadLetters,
    search: deadLetters,
    taps: clusterRecords,
    history: clusterRecords,
    offsets: clusterRecords.offsets,
    mirrors,
    cleanUpSource: (id, stage) => cleanUpSource({ ...env, stepAccess }, id, stage),
    removeNode: (id, force, options) => clusterRecords.removal.remove(id, force, options),
    backups: dir.backups,
    access: access.grpc,
    observer: metrics.grpc,
    metrics: () => metrics.values(),
    admission,
    tracing,
  });
  if (owner.isOwner !== undefined) {
    await owner.files?.publishToken(node.listenAddr.host, components.grpc.port);
  }
  metrics.attach({ grpc: components.grpc });
  if (config.dns !== undefined) {
    const { startDnsServer } = await import("../api/dns/mod.ts");
    components.dns = await startDnsServer({
      ...parts,
      config: config.dns,
      electionTimeoutMs: config.cluster.electionTimeoutMs,
      portShare: ports.share("dns"),
      hasLeader: () => components.node?.hasLeader === true,
    });
    metrics.attach({ dns: components.dns });
  }
  const { launcher } = components;
  if (launcher) {
    components.scheduler = startScheduler(config, { ...parts, launcher, files, version });
  }
  metrics.attach({ jobs: () => plane.localState.jobs });
  const { pipelinesDir } = node;
  if (pipelinesDir !== "") {
    components.pipelineFiles = PipelineFiles.start({ ...parts, dir: pipelinesDir });
  }
}

/** URL of the HTTP port for other hosts. */
function httpUrlOf({ http, tls }: Config, { http: server }: Components): string | undefined {
  if (server === undefined || http.publicHost === undefined) return undefined;
  const [port] = /\d+$/.exec(server.address) ?? [];
  return `${tls.http === undefined ? "http" : "https"}://${http.publicHost}:${port}`;
}

export function logAddresses(
  { node, tls, security }: Config,
  logger: Logger,
  { dir, grpc, port, http, dns }: Components,
): void {
  const { bytes, origin } = memoryLimit();
  logger.info(`the memory limit is ${Math.round(bytes / MIB)} MiB`, { bytes, origin });
  const data = Deno.realPathSync(node.dataDir);
  logger.info("serving", {
    node: dir?.identity.get().nodeId,
    grpc: grpc?.address ?? "",
    raft: port?.address ?? "",
    http: http?.address ?? "",
    ...(dns && { dns: dns.address }),
    data,
  });
  // Calls of other nodes need credentials, which do not belong into a log.
  if (tls.grpc !== undefined || security.adminTokenFile !== undefined) return;
  logger.info(`try it: ${commandLine(`status --server ${grpc?.address}`)}`);
}

/** Says how the node's user opens the web page, if that takes a token. `showsToken` is false for a log that others may read. */
export function logPageLink(
  { tls }: Config,
  logger: Logger,
  { http, owner }: Components,
  showsToken: boolean,
): void {
  const files = owner?.files;
  if (http === undefined || files?.tokenPath === undefined) return;
  const link = `${tls.http === undefined ? "http" : "https"}://${http.address}/#token=`;
  logger.info(
    showsToken
      ? `open the web page: ${link}${files.token}`
      : `open the web page: ${link}TOKEN, with the token in ${files.tokenPath}`,
  );
}

async function stopDelivery(components: Components): Promise<void> {
  components.ports?.stop();
  components.pipelineFiles?.stop();
  components.stopDeletingOffsets?.();
  components.balancer?.stop();
  await components.dns?.stop();
  await Promise.all([
    components.grpc?.stop(STOP_GRACE_MS),
    components.posts?.stop(STOP_GRACE_MS, systemTimers),
  ]);
  await components.clusterRecords?.keepLosses();
  await components.sources?.stop();
  await components.dispatcher?.stop(STOP_GRACE_MS);
  const { dir, node, history } = components;
  if (dir?.identity.get().isWorker && node && history) {
    await handOverHistory(node.controlPlane, history, systemTimers);
  }
  await history?.stop();
  await components.records?.stop();
}

export async function stop(components: Components, logger: Logger): Promise<void> {
  const { dir, node, records } = components;
  components.notifier?.stop();
  components.owner?.files?.withdrawToken();
  await components.scheduler?.stop();
  if (dir?.identity.get().isWorker && node && records) {
    const options = {
      ...system,
      nodeId: records.nodeId,
      plane: node.controlPlane,
      records,
      logger,
    };
    await departWorker(options, () => stopDelivery(components));
  } else await stopDelivery(components);
  components.clocks?.stop();
  await components.node?.stop();
  await components.port?.close();
  await components.http?.drain();
  await components.http?.stop();
  components.metrics?.stop();
  components.stopWatchingMemory?.();
  components.carefulStart?.stop();
  components.dir?.close();
  await components.access?.stop();
  logger.info("stopped");
}
