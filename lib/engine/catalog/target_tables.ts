/** Finds the tables that the sinks of a pipeline keep for a table of its source. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { type Field, NO_SHAPE, type Shape } from "../../model/record/mod.ts";
import { type OpenStep, openStep } from "./open_step.ts";
import { type OtherSink, sharesTarget } from "../../databases/mod.ts";
import {
  type FoundTable,
  fromStageConfig,
  type HostContext,
  type MirroredTable,
  type ReplicaOptions,
  type SentTable,
  type SinkKind,
  type TargetLayout,
  type TargetTable,
  type TargetTables,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { reshapeOf, skipsTable } from "./trace_tables.ts";

export function sourceOfChanges({ stages }: PipelineSpec): Stage | undefined {
  return stages.find(({ stageType, builtin }) =>
    stageType === "source" && findStep("source", builtin)?.changes
  );
}

/** The sinks that apply changes. */
export function replicasOf({ stages }: PipelineSpec): Stage[] {
  return stages.filter(isReplica);
}

export function isReplica(stage: Stage): boolean {
  const deletes = replicaOptionsOf(stage)?.deletes;
  return deletes === "yes" || deletes === "reference";
}

/** Undefined unless the stage is a sink that can apply changes. */
export function replicaOptionsOf(stage: Stage): ReplicaOptions | undefined {
  const kind = stage.stageType === "sink" ? findStep("sink", stage.builtin) : undefined;
  return kind?.replica?.readOptions(stage.config);
}

function foundIn(
  target: TargetTable,
  sourceFields: readonly Field[],
  { table, exists, fields, computed }: TargetLayout,
): FoundTable {
  const own = Array.from(target.names, ([name, sent]) => ({ name, sent, ...fields.get(sent) }));
  const found: FoundTable = {
    ...target,
    table,
    exists,
    computed,
    sourceTypes: new Map(sourceFields.map(({ name, type }) => [name, type])),
    names: new Map(own.map(({ name, sent, column }) => [name, column?.name ?? sent])),
    columns: new Map(own.flatMap(({ name, column }) => column ? [[name, column]] : [])),
    conversions: new Map(own.flatMap((it) => it.conversion ? [[it.name, it.conversion]] : [])),
    find: () => Promise.resolve(found),
  };
  return found;
}

export class PipelineTargetTables implements TargetTables {
  readonly #steps = new Map<string, OpenStep>();
  /** By stage. */
  readonly #otherSinks = new Map<string, Promise<readonly OtherSink[]>>();

  /** `others`: the other pipelines. */
  constructor(
    private readonly spec: PipelineSpec,
    private readonly others: () => Iterable<PipelineSpec>,
    private readonly contextOf: (stage: Stage) => HostContext,
    private readonly signal: AbortSignal,
  ) {}

  of(table: MirroredTable): Promise<readonly (TargetTable | string)[]> {
    return Promise.all(replicasOf(this.spec).map((stage) => this.#targetIn(stage, table)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#steps.values().map((step) => step.close()));
  }

  async #targetIn(stage: Stage, table: MirroredTable): Promise<TargetTable | string> {
    const kind = findStep("sink", stage.builtin) as SinkKind;
    const step = this.#steps.get(stage.id) ??
      openStep(kind, fromStageConfig(stage.config), this.contextOf(stage));
    this.#steps.set(stage.id, step);
    const metadata = new Map([["schema", table.schema], ["table", table.name]]);
    const target = await step.withReplica((replica) =>
      Promise.resolve({ table: replica.locate(metadata), creates: replica.creates })
    ).catch((error: Error) => `stage ${stage.id}: ${error.message}`);
    if (typeof target === "string") return target;
    if (target.table === undefined) {
      return `the table of stage ${stage.id} depends on more than the source's table`;
    }
    const { shape, isDirect, obstacle } = this.#trace(stage, table.shape, metadata);
    const names = new Map(table.shape.fields.flatMap(({ name, id }) => {
      const field = shape?.fields.find((it) => it.id === id);
      return field === undefined ? [] : [[name, field.name]];
    }));
    const own = {
      sink: stage,
      table,
      target: target.table,
      normalize: kind.replica?.normalizeTable,
    };
    const read: TargetTable["read"] = (task) =>
      step.withReplica((it) => task(it.reader(this.signal)));
    const others = this.#otherSinks.get(stage.id) ?? this.#findOtherSinks(stage, step);
    this.#otherSinks.set(stage.id, others);
    const shares = (await others).map((it) => ({ ...it, shares: sharesTarget(own, it) }));
    const unknown = shares.find((it) => it.shares === "unknown");
    // No pipeline has rows in a table that does not exist.
    const exists = () => read((it) => it.columns(own.target)).then((it) => it.size > 0, () => true);
    const sharedWith = shares.find((it) => it.shares === true)?.pipelineId ??
      (unknown && await exists() ? unknown.pipelineId : undefined);
    const readSent = async (): Promise<SentTable> => {
      const traced = this.#trace(
        stage,
        { ...table.shape, fields: await table.readFields() },
        metadata,
      );
      return {
        sqlName: table.sqlName,
        metadata,
        shape: traced.shape ?? NO_SHAPE,
        isTransformed: !isDirect,
      };
    };
    const targetTable: TargetTable = {
      ...{ stageId: stage.id, table: target.table, creates: target.creates, names, isDirect },
      sharedWith,
      obstacle: obstacle ?? (sharedWith && `pipeline ${sharedWith} writes to the same table`),
      read,
      plan: () => step.withReplica((it) => it.plan(metadata, readSent, this.signal)),
      findUnused: async () => {
        const findIn = (sent: SentTable) =>
          step.withReplica((it) => Promise.resolve(it.findUnused(sent)));
        // A table without columns leaves all keys unused. Most sinks have none, which saves reading the types.
        const all = await findIn({ sqlName: "", metadata, shape: NO_SHAPE, isTransformed: false });
        return all.length === 0 ? [] : await findIn(await readSent());
      },
      find: async () => {
        const fields = await table.readFields();
        const sent = this.#trace(stage, { ...table.shape, fields }, metadata).shape ?? NO_SHAPE;
        const found = await step.withReplica((it) => it.describe(metadata, sent, this.signal));
        return foundIn(targetTable, fields, found);
      },
    };
    return targetTable;
  }

  /** A mirror with `create` records its tables in the database, if its role may. */
  async #findOtherSinks(own: Stage, step: OpenStep): Promise<OtherSink[]> {
    const others = Array.from(this.others()).flatMap((spec) =>
      spec.stages.filter((it) => it.stageType === "sink" && it.builtin === own.builtin)
        .map((sink) => ({ pipelineId: spec.id, sink, source: sourceOfChanges(spec) }))
    );
    const recording = others.filter((it) => it.source && replicaOptionsOf(it.sink)?.creates);
    const asked = [...recording, { pipelineId: this.spec.id, sink: own }]
      .map(({ pipelineId, sink }) => ({ pipelineId, table: replicaOptionsOf(sink)?.table ?? "" }));
    // The sink reports its own errors.
    const tables = recording.length === 0
      ? []
      : await step.withReplica((it) => it.tablesOf(asked, this.signal)).catch(() => []);
    const hasNotes = tables.some((it) => it.length > 0);
    return others.map((it) => ({
      ...it,
      filled: hasNotes ? tables[recording.indexOf(it)] : undefined,
    }));
  }

  /** Follows the shape from the source to `stage`. A transform that says nothing is taken to keep the names. */
  #trace(
    stage: Stage,
    given: Shape,
    metadata: ReadonlyMap<string, string>,
  ): { readonly shape: Shape | undefined } & Pick<TargetTable, "isDirect" | "obstacle"> {
    const { stages, edges } = this.spec;
    const [edge, ...more] = edges.filter(({ toStage }) => toStage === stage.id);
    const from = stages.find(({ id }) => id === edge?.fromStage);
    if (from === undefined) return { shape: given, isDirect: true, obstacle: undefined };
    const before = this.#trace(from, given, metadata);
    const isRouted = more.length > 0 || edge?.condition !== undefined ||
      from.routingRules.length > 0;
    const traced = isRouted
      ? {
        ...before,
        isDirect: false,
        obstacle: `a route decides which rows reach stage ${stage.id}`,
      }
      : before;
    if (stage.stageType !== "transform" || skipsTable(stage, metadata)) return traced;
    const reshape = reshapeOf(stage);
    if (reshape === undefined) {
      return {
        ...traced,
        isDirect: false,
        obstacle: `transform ${stage.id} can drop or change rows`,
      };
    }
    const shape = traced.shape && reshape(traced.shape, metadata);
    const replaces = shape === undefined ? `transform ${stage.id} replaces the payload` : undefined;
    return { shape, isDirect: false, obstacle: traced.obstacle ?? replaces };
  }
}
