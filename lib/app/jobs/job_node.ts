/** The components of a node that a job needs. */
import { join } from "../../base/paths/mod.ts";
import { FatalError, type Incarnation, nodeId, STOP_GRACE_MS } from "../../base/mod.ts";
import { randomHex, systemClock, systemRng, systemTimers } from "../../base/system.ts";
import type { Config } from "../../base/config/mod.ts";
import type { Certificates, Reloaded } from "../../base/credentials/mod.ts";
import {
  Dispatcher,
  Feed,
  PipelineStatsReader,
  RecordRouter,
  SourceManager,
  type StepAccess,
  type StepService,
} from "../../engine/mod.ts";
import type { JobStores } from "../../loads/mod.ts";
import type { CompiledPipeline } from "../../model/manifest/mod.ts";
import {
  findGrowthLimits,
  freeMemoryForSteps,
  MemoryGuard,
  memoryUse,
} from "../../base/memory/mod.ts";
import { openMigratedDataDir } from "../migration/mod.ts";
import { type ControlPlane, startNode } from "../../cluster/node/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import {
  type Command,
  findUnchanged,
  type StoreCommand,
  WHOLE_PIPELINE,
} from "../../cluster/state/mod.ts";
import { AllowedFiles, type AllowedFolders, StandardInput } from "../../formats/mod.ts";
import { Mirrors, toReplacement } from "../../engine/catalog/mod.ts";
import {
  createMemoryDir,
  type DataDir,
  FILE_NAMES,
  type MemoryDir,
} from "../../cluster/storage/mod.ts";
import { silentLogger } from "../../base/telemetry/mod.ts";
import { portWithoutPeers } from "../../cluster/transport/without_peers.ts";
import {
  makePrivateFolder,
  PRIVATE_FILE_MODE,
  restrictEntries,
} from "../../base/private_files/mod.ts";

type Pipeline = Pick<CompiledPipeline, "spec" | "unnamedIds">;

export type BatchLimits = {
  readonly bulkFactor: number;
  readonly batchBytes: number;
  readonly unstoredSourceBytes: number;
};

export type JobNodeOptions = {
  readonly pipelines: readonly Pipeline[];
  /** The path of the data directory, or the result of `createJobMemory`. */
  readonly storage: string | MemoryDir;
  readonly config: Pick<Config, "buffer" | "cluster" | "limits" | "retention" | "records">;
  /** For calls to services over TLS. */
  readonly certificates: Reloaded<Certificates> | undefined;
  /** The limits of a node. Without them, steps may use all files. */
  readonly files?: AllowedFolders | undefined;
  /** Larger batches than those of a node. */
  readonly batchLimits?: BatchLimits | undefined;
  readonly onFatal: (error: FatalError) => void;
};

export type JobNode = JobStores & {
  readonly dataDir: string | undefined;
  readonly standardInput: StandardInput;
  start(
    access: Pick<StepAccess, "mode" | "journals" | "jobKeys" | "onNotice" | "beforeWrite">,
  ): Delivery;
  /** Stops sources and delivery, and commits the offsets. The records stay readable. */
  finish(): Promise<void>;
  close(): Promise<void>;
};

export type Delivery = {
  readonly stats: PipelineStatsReader;
  /** The built-in transforms and sinks, by pipeline and stage. */
  readonly steps: ReadonlyMap<string, ReadonlyMap<string, StepService>>;
  readonly held: Dispatcher["held"];
  readonly audit: Dispatcher["audit"];
  openFeed(pipelineId: string, source: Stage, signal: AbortSignal): Feed;
  /** Runs the sources with these ids as a node does. */
  startSources(only: ReadonlySet<string>): SourceManager;
};

const ID = nodeId(1);
/** Marks the data directories of jobs. A job disables other pipelines and deletes dead letters. */
const MARK = "once";

/** What a job keeps in its data directory, beside the files of a node. */
const JOB_ENTRIES =
  /^(once|from-start|types|dedupe|(copy|loads-.+)\.json|(deleted|rejects)\.jsonl)$/;
const system = { clock: systemClock, timers: systemTimers, rng: systemRng };
const logger = silentLogger();
const newIncarnation = (): Incarnation => randomHex(8) as Incarnation;

export const createJobMemory = (): Promise<MemoryDir> => createMemoryDir(ID, newIncarnation());

/** Throws FatalError if the directory cannot be used. */
export async function openJobNode(options: JobNodeOptions): Promise<JobNode> {
  const { pipelines, storage, config, certificates, onFatal } = options;
  const dataDir = typeof storage === "string" ? storage : undefined;
  const dir = typeof storage === "string" ? await openJobDir(storage) : storage();
  const port = portWithoutPeers("127.0.0.1:0");
  const node = await startNode({
    ...{ ...system, stores: dir, port, peers: [], logger, onFatal },
    settings: {
      electionTimeout: config.cluster.electionTimeoutMs,
      heartbeatInterval: config.cluster.heartbeatIntervalMs,
      snapshotInterval: config.cluster.snapshotInterval,
    },
    signal: new AbortController().signal,
  });
  const plane = node.controlPlane;
  const earlierSpecs = await applyPipelines(plane, pipelines);
  const common = { ...system, nodeId: ID, plane, logger };
  const guard = new MemoryGuard(config.limits.memoryThreshold, systemClock);
  const records = await RecordRouter.start({
    ...{ ...common, onFatal },
    ...{ settings: config.buffer, store: dir.records },
    admission: guard,
    gauge: guard,
    hasLateWrites: dataDir !== undefined,
    unstoredSourceBytes: options.batchLimits?.unstoredSourceBytes,
    batchBytes: options.batchLimits?.batchBytes,
  });
  const standardInput = new StandardInput(Deno.stdin, systemTimers);
  let stopDelivery = async () => {};
  let finished: Promise<void> | undefined;
  const finish = () => finished ??= stopDelivery().then(() => records.stop());
  return {
    ...{ dataDir, earlierSpecs, plane, records, standardInput, finish, store: dir.records },
    specs: pipelines.map(({ spec }) => plane.localState.pipelines.get(spec.id)?.spec ?? spec),
    start(access) {
      const lent = {
        files: new AllowedFiles(options.files ?? { folders: "all", dataDir }),
        http: { add: () => () => {} },
        env: (name: string) => Deno.env.get(name),
        freeMemoryBytes: () => freeMemoryForSteps(config.limits.memoryThreshold),
        mode: access.mode,
        spoolDir: dataDir ?? options.files?.dataDir,
      };
      const mirrors = new Mirrors({
        state: () => plane.localState,
        nodeId: 0,
        context: { ...common, ...lent },
      });
      const stepAccess = { ...lent, ...access, mirrors };
      const dispatcher = Dispatcher.start({
        ...{ ...common, records, stepAccess, certificates },
        limits: {
          ...findGrowthLimits(memoryUse()),
          storedDeadLetterBytes: config.records.maxDeadLetterBytes,
          deadLettersInARow: Infinity,
          ...options.batchLimits,
        },
      });
      const steps = dispatcher.openPipelines(pipelines.map(({ spec }) => spec.id));
      const retention = { nodeId: ID, retentionMs: config.retention.filesMs };
      const reading = { ...common, records, stepAccess, held: dispatcher.held };
      let sources: SourceManager | undefined;
      stopDelivery = async () => {
        await sources?.stop();
        await dispatcher.stop(STOP_GRACE_MS);
      };
      return {
        steps,
        stats: new PipelineStatsReader(records, dispatcher),
        held: dispatcher.held,
        openFeed: (pipelineId, source, signal) =>
          new Feed(pipelineId, source, { ...reading, signal }),
        startSources: (only) =>
          sources = SourceManager.start({ ...reading, retention, steps, only }),
        audit: () => dispatcher.audit(),
      };
    },
    async close() {
      await finish();
      await node.stop();
      await port.close();
      dir.close();
    },
  };
}

async function openJobDir(path: string): Promise<DataDir> {
  await markDirectory(path);
  restrictEntries(path, (name) => JOB_ENTRIES.test(name));
  return await openMigratedDataDir(path, ID, newIncarnation, logger);
}

export function hasStores(path: string): Promise<boolean> {
  return Deno.stat(join(path, FILE_NAMES.identity)).then(() => true, () => false);
}

/** Throws FatalError for the directory of a node. */
async function markDirectory(path: string): Promise<void> {
  if (await Deno.stat(join(path, MARK)).catch(() => undefined)) return;
  if (await hasStores(path)) {
    throw new FatalError(`${path} is the data directory of a node; give the job one of its own`);
  }
  try {
    makePrivateFolder(path);
    await Deno.writeTextFile(join(path, MARK), "", { mode: PRIVATE_FILE_MODE });
  } catch (error) {
    throw new FatalError(`cannot write to data directory ${path}: ${(error as Error).message}`);
  }
}

/**
 * Pipelines of earlier runs that are not among `given` keep their offsets and waiting records. They are
 * paused, since a disabled pipeline still delivers. Returns the pipelines as they were before, by id.
 */
async function applyPipelines(
  plane: ControlPlane,
  given: readonly Pipeline[],
): Promise<ReadonlyMap<string, PipelineSpec>> {
  const earlier = new Map<string, PipelineSpec>();
  const commands = await plane.read(({ pipelines }) => {
    for (const { spec } of pipelines.values()) earlier.set(spec.id, spec);
    const specs = given.map((it) => toReplacement(it, earlier.get(it.spec.id)));
    const others = [...pipelines.values()].filter(({ spec }) =>
      !specs.some(({ id }) => id === spec.id)
    );
    const wanted = [
      ...others.map(({ spec }) => ({ ...spec, enabled: false })),
      ...specs.map((spec) => ({ ...spec, nodeId: 0 })),
    ];
    const pauses = [...pipelines.values()].flatMap((pipeline): Command[] => {
      const whole = { pipelineId: pipeline.spec.id, stageId: WHOLE_PIPELINE };
      const isOther = others.includes(pipeline);
      if (isOther === pipeline.pauses.has(WHOLE_PIPELINE)) return [];
      return isOther
        ? [{ type: "pause_pipeline", ...whole, reason: "" }]
        : [{ type: "resume_pipeline", ...whole }];
    });
    const changes = wanted.map((spec): StoreCommand => {
      const current = pipelines.get(spec.id);
      return current === undefined
        ? { type: "create_pipeline", spec }
        : { type: "update_pipeline", spec, expectedVersion: BigInt(current.version) };
    }).filter((command) => findUnchanged(pipelines, command) === undefined);
    return [...changes, ...pauses];
  }, { consistency: "linearizable" });
  for (const command of commands) await plane.propose(command);
  return earlier;
}
