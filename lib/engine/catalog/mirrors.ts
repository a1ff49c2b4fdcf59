/** The mirrors of a node: `reread`, `verify`, and what their sources and sinks need of each other. */
import { ConveyorError, STEP_LIMITS } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { StepRecord } from "../../model/record/mod.ts";
import { openSource } from "./open_step.ts";
import {
  describeShortcuts,
  findObstacles,
  findUnusedConversions,
  listNames,
  newVerdict,
  type ReaderOptions,
  select,
  sendRequests,
  type Verdict,
  Verification,
} from "../../databases/mod.ts";
import {
  fromStageConfig,
  type HostContext,
  type MirrorAccess,
  type MirroredTable,
  type MirrorSource,
  type ReadRequest,
  type SourceKind,
  StageNotices,
  StepUnavailableError,
  type TargetTable,
  type TargetTables,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { PipelineTargetTables, replicasOf, sourceOfChanges } from "./target_tables.ts";
import { openPosition } from "./position_envelope.ts";

type Committed = {
  readonly offset: bigint;
  readonly position?: { readonly bytes: Uint8Array } | undefined;
};

export type MirrorsOptions = {
  /** The replicated state, as this node has it. */
  readonly state: () => {
    readonly pipelines: {
      get(
        id: string,
      ): {
        readonly spec: PipelineSpec;
        readonly version: number;
        readonly createdRevision?: number | undefined;
      } | undefined;
      values(): Iterable<{ readonly spec: PipelineSpec }>;
    };
    readonly offsets: { get(sourceId: string): ReadonlyMap<number, Committed> | undefined };
  };
  readonly nodeId: number;
  readonly context: Omit<HostContext, "pipelineId" | "stageId" | "status">;
};

export type TableVerdict = Readonly<Verdict> & { readonly table: string; readonly stageId: string };

/** For a cut-over. */
export type OpenMirror = {
  readonly spec: PipelineSpec;
  readonly mirrorSource: MirrorSource;
  readonly copies: TargetTables;
  readonly contextOf: (stage: Stage) => HostContext;
  /** The committed one of the source. */
  readonly offset: () => bigint | undefined;
  /** Waits for all changes so far, and all rows of the table. False if the mirror stalls. */
  readonly catchUp: (table: MirroredTable) => Promise<boolean>;
};

const POLL_MS = 50;

export class Mirrors implements MirrorAccess {
  constructor(private readonly options: MirrorsOptions) {}

  /** Returns the name of the table once the request is durable. */
  async reread(pipelineId: string, name: string, signal: AbortSignal): Promise<string> {
    const spec = this.#mirror(pipelineId);
    return await this.#withMirrorSource(spec, signal, async (mirrorSource) => {
      const [table] = choose(mirrorSource, await mirrorSource.tables(), name) as [MirroredTable];
      await mirrorSource.request({ schema: table.schema, name: table.name });
      return table.sqlName;
    }).catch(throwForClient);
  }

  /** `name`: of one table; empty for all. Of a table in `keysByTable`, only these rows are compared. */
  async verify(
    pipelineId: string,
    name: string,
    repairs: boolean,
    signal: AbortSignal,
    keysByTable?: ReadonlyMap<string, readonly string[]>,
  ): Promise<readonly TableVerdict[]> {
    const spec = this.#mirror(pipelineId);
    const replicas = this.#checkReplicas(spec);
    await using copies = this.openTargetTables(pipelineId, signal);
    return await this.#withMirrorSource(spec, signal, async (mirrorSource) => {
      const verdicts: TableVerdict[] = [];
      const stall: { error?: Error } = {};
      const tables = await mirrorSource.tables();
      const all = (await Promise.all(tables.map((it) => copies.of(it)))).flat();
      const isMerged = ({ stageId, table }: TargetTable) =>
        all.filter((it) => typeof it !== "string" && it.stageId === stageId && it.table === table)
          .length > 1;
      for (const table of choose(mirrorSource, tables, name)) {
        const keys = keysByTable?.get(table.sqlName);
        const catchUp = () => this.#catchUp(spec, mirrorSource, table, stall, signal);
        for (const [i, found] of (await copies.of(table)).entries()) {
          const copy = typeof found !== "string" && isMerged(found)
            ? `other tables write to table ${found.table} too`
            : found;
          const verification = typeof copy === "string"
            ? undefined
            : new Verification({ pipelineId, mirrorSource, table, copy, repairs, keys, catchUp });
          const verdict = verification?.verdict ?? newVerdict(String(copy));
          await verification?.run().catch((error: Error) => {
            signal.throwIfAborted();
            verdict.problem = error.message;
          });
          verdicts.push({ ...verdict, table: table.sqlName, stageId: replicas[i]?.id ?? "" });
        }
      }
      const { skipped, whyHidden } = mirrorSource;
      const hidden = whyHidden === undefined
        ? []
        : [{ sqlName: "other tables", problem: whyHidden }];
      for (const { sqlName, problem } of name === "" ? [...skipped, ...hidden] : []) {
        verdicts.push({ ...newVerdict(problem), table: sqlName, stageId: replicas[0]?.id ?? "" });
      }
      return verdicts;
    }).catch(throwForClient);
  }

  async withMirror<T>(
    pipelineId: string,
    signal: AbortSignal,
    task: (mirror: OpenMirror) => Promise<T>,
  ): Promise<T> {
    const spec = this.#mirror(pipelineId);
    await using copies = this.openTargetTables(pipelineId, signal);
    return await this.#withMirrorSource(spec, signal, (mirrorSource) => {
      const catchUp = async (table: MirroredTable) => {
        const stall: { error?: Error } = {};
        await this.#catchUp(spec, mirrorSource, table, stall, signal).catch((error: unknown) => {
          if (error !== stall.error) throw error;
        });
        return stall.error === undefined;
      };
      const contextOf = (stage: Stage) => this.#contextOf(spec, stage);
      const sourceId = sourceOfChanges(spec)?.selector.serviceName ?? "";
      const offset = () => this.options.state().offsets.get(sourceId)?.get(0)?.offset;
      return task({ spec, mirrorSource, copies, contextOf, offset, catchUp });
    }).catch(throwForClient);
  }

  /** Lists what would stop a mirror, which need not be stored. Other pipelines have no obstacles. */
  async listObstacles(spec: PipelineSpec, signal: AbortSignal): Promise<string[]> {
    const source = sourceOfChanges(spec);
    if (source === undefined || replicasOf(spec).length === 0) return [];
    this.#checkReplicas(spec);
    const isNew =
      this.options.state().offsets.get(source.selector.serviceName)?.get(0) === undefined;
    const { targetRows } = readerOptionsOf(source);
    await using copies = this.#openTargetTables(spec, signal);
    return await this.#withMirrorSource(spec, signal, async (it) => {
      const mirror = { tables: await it.tables(), reader: it.reader, copies, targetRows, isNew };
      const obstacles = await findObstacles(mirror);
      return [
        ...it.skipped.map(({ problem }) => problem),
        ...obstacles.map(({ text }) => text),
        ...await findUnusedConversions(mirror),
        ...describeShortcuts(obstacles),
      ];
    });
  }

  versionOf(pipelineId: string): string {
    const pipeline = this.options.state().pipelines.get(pipelineId);
    return `${pipeline?.createdRevision}.${pipeline?.version}`;
  }

  exclusionOf(sourceId: string): ReturnType<MirrorAccess["exclusionOf"]> {
    const spec = this.#readBy(sourceId);
    const { exclude } = spec ? readerOptionsOf(sourceOfChanges(spec) as Stage) : {};
    if (!Array.isArray(exclude)) return undefined;
    // Only the running source knows the value of a reference.
    return select({ exclude: exclude.filter((it) => typeof it === "string") }, []).isExcluded;
  }

  sinksOf(pipelineId: string): ReturnType<MirrorAccess["sinksOf"]> {
    const spec = this.#specOf(pipelineId);
    const logs = (spec?.stages ?? []).filter(({ stageType }) => stageType === "sink")
      .map(({ builtin, config }) => findStep("sink", builtin)?.target?.logsChanges?.(config));
    return {
      hasReplica: spec !== undefined && replicasOf(spec).length > 0,
      hasLog: logs.includes(true),
      hasPlainFiles: logs.includes(false),
    };
  }

  openTargetTables(pipelineId: string, signal: AbortSignal): TargetTables {
    return this.#openTargetTables(this.#mirror(pipelineId), signal);
  }

  #openTargetTables(spec: PipelineSpec, signal: AbortSignal): TargetTables {
    const others = () =>
      Array.from(this.options.state().pipelines.values(), (it) => it.spec)
        .filter((other) => other.id !== spec.id && !isPredecessor(other, spec));
    return new PipelineTargetTables(spec, others, (stage) => this.#contextOf(spec, stage), signal);
  }

  isReplayed({ sourceId, partition, sequenceNumber }: StepRecord): boolean {
    const committed = this.options.state().offsets.get(sourceId)?.get(partition);
    return sequenceNumber <= (committed?.offset ?? -1n) && this.#readBy(sourceId) !== undefined;
  }

  async request(
    sourceId: string,
    requests: readonly ReadRequest[],
    signal: AbortSignal,
  ): Promise<void> {
    await this.withMirrorSource(sourceId, signal, (it) => sendRequests(it, requests));
  }

  async withMirrorSource<T>(
    sourceId: string,
    signal: AbortSignal,
    task: (mirrorSource: MirrorSource) => Promise<T>,
  ): Promise<T | undefined> {
    const spec = this.#readBy(sourceId);
    return spec && await this.#withMirrorSource(spec, signal, task);
  }

  /** `stall` keeps the other tables from waiting as well. */
  async #catchUp(
    spec: PipelineSpec,
    mirrorSource: MirrorSource,
    table: MirroredTable,
    stall: { error?: Error },
    signal: AbortSignal,
  ): Promise<void> {
    if (stall.error !== undefined) throw stall.error;
    const { clock, timers } = this.options.context;
    const sourceId = sourceOfChanges(spec)?.selector.serviceName ?? "";
    const isReached = await mirrorSource.barrier(table);
    const startMs = clock.monotonic();
    for (let [offset, movedMs] = [-1n, startMs];; await sleep(timers, POLL_MS, signal)) {
      const committed = this.options.state().offsets.get(sourceId)?.get(0);
      if (
        committed?.position !== undefined && isReached(openPosition(committed.position.bytes).state)
      ) return;
      const nowMs = clock.monotonic();
      if (committed && committed.offset !== offset) [offset, movedMs] = [committed.offset, nowMs];
      const { verifyStallMs, verifyWaitMs } = STEP_LIMITS;
      if (nowMs - movedMs < verifyStallMs && nowMs - startMs < verifyWaitMs) continue;
      throw stall.error = new Error(
        `it differs, and the mirror does not catch up; see \`describe pipeline ${spec.id}\``,
      );
    }
  }

  #checkReplicas(spec: PipelineSpec): Stage[] {
    const replicas = replicasOf(spec);
    const isLocal = replicas.some(({ builtin }) => findStep("sink", builtin)?.files?.isLocal);
    const problem = replicas.length === 0
      ? "has no SQL sink with deletes, so there is nothing to compare"
      : isLocal && spec.nodeId > 0 && spec.nodeId !== this.options.nodeId
      ? `writes to a file of node ${spec.nodeId}; send the request to that node`
      : undefined;
    if (problem === undefined) return replicas;
    throw new ConveyorError(
      "failed_precondition",
      `pipeline ${JSON.stringify(spec.id)} ${problem}`,
    );
  }

  #withMirrorSource<T>(
    spec: PipelineSpec,
    signal: AbortSignal,
    task: (mirrorSource: MirrorSource) => Promise<T>,
  ): Promise<T> {
    const stage = sourceOfChanges(spec) as Stage;
    const kind = findStep("source", stage.builtin) as SourceKind;
    const source = openSource(kind, fromStageConfig(stage.config), this.#contextOf(spec, stage));
    return source.use((it) => it.withMirrorSource(signal, task));
  }

  #contextOf({ id: pipelineId }: PipelineSpec, { id: stageId }: Stage): HostContext {
    const { context } = this.options;
    return { ...context, pipelineId, stageId, status: new StageNotices(context.clock) };
  }

  #mirror(pipelineId: string): PipelineSpec {
    const [spec, name] = [this.#specOf(pipelineId), JSON.stringify(pipelineId)];
    if (spec === undefined) throw new ConveyorError("not_found", `pipeline ${name} not found`);
    if (sourceOfChanges(spec) !== undefined) return spec;
    throw new ConveyorError(
      "failed_precondition",
      `pipeline ${name} is not a mirror: it has no source such as postgres_changes`,
    );
  }

  #readBy(sourceId: string): PipelineSpec | undefined {
    const spec = this.#specOf(sourceId.slice(0, sourceId.lastIndexOf("/")));
    return spec && sourceOfChanges(spec)?.selector.serviceName === sourceId ? spec : undefined;
  }

  #specOf(pipelineId: string): PipelineSpec | undefined {
    return this.options.state().pipelines.get(pipelineId)?.spec;
  }
}

/** A disabled mirror of the same tables. Any other pipeline has rows of its own in a target, also while it is disabled. */
function isPredecessor(other: PipelineSpec, mirror: PipelineSpec): boolean {
  const theirs = sourceOfChanges(other);
  const own = sourceOfChanges(mirror);
  return !other.enabled && theirs !== undefined &&
    ["url", "tables", "exclude"].every((it) => theirs.config.get(it) === own?.config.get(it));
}

function readerOptionsOf({ builtin, config }: Stage): Partial<ReaderOptions> {
  return writtenOptions(findStep("source", builtin) as SourceKind, config) as Partial<
    ReaderOptions
  >;
}

/** All tables for an empty name. */
function choose(
  { skipped }: MirrorSource,
  tables: readonly MirroredTable[],
  name: string,
): readonly MirroredTable[] {
  if (name === "") return tables;
  const found = tables.filter((it) =>
    [it.name, it.sqlName, `${it.schema}.${it.name}`].includes(name)
  );
  if (found.length === 1) return found;
  const left = skipped.find(({ sqlName }) => `.${sqlName}`.endsWith(`.${name}`));
  if (left !== undefined) throw new ConveyorError("failed_precondition", left.problem);
  const names = listNames(found.length > 0 ? found : tables);
  const problem = found.length > 0 ? "several tables are named" : "the source reads no table";
  throw new ConveyorError(
    "invalid_argument",
    `${problem} ${JSON.stringify(name)}; use one of ${names}`,
  );
}

/** Another node would fare no better. */
function throwForClient(error: unknown): never {
  if (!(error instanceof StepUnavailableError)) throw error;
  throw new ConveyorError("failed_precondition", error.message);
}
