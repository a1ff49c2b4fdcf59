/** Finds the names in `fields` that a table has lost, by the columns of its targets. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import {
  type Exposure,
  findStarts,
  fromStageConfig,
  type HostContext,
  type Replica,
  type TableColumns,
} from "../../steps/mod.ts";
import { type SourceTables, subjectOf } from "./exposures.ts";
import { hidingFrom } from "./hiding_stages.ts";
import { openStep } from "./open_step.ts";
import { findStep } from "./steps.ts";
import { reshapeOf } from "./trace_tables.ts";

type Source = Pick<SourceTables, "spec" | "sourceId" | "tables">;

/** A name in `fields` that a table must not lose. */
export type NeededField = {
  readonly table: TableColumns;
  readonly stageId: string;
  readonly path: string;
  readonly isPresent: boolean;
};

export function listNeededFields({ spec, sourceId, tables }: Source): NeededField[] {
  return hidingFrom(spec, sourceId).filter(({ needsFields }) => needsFields)
    .flatMap(({ stage: { id: stageId }, names: { fields } }) =>
      tables.flatMap((table) =>
        fields.map((path) => {
          return { table, stageId, path, isPresent: findStarts(table.columns, path).length > 0 };
        })
      )
    );
}

/** `witness` says what shows that the table had the column. */
export function describeLost({ table, stageId, path }: NeededField, witness: string): string {
  return `${subjectOf(table)} has lost ${path}, which stage ${stageId} masks and ${witness}; ` +
    "after a rename it would pass in clear, so name each column with its table in `columns`, or " +
    `remove ${path} from \`fields\``;
}

/**
 * Returns the name under which a sink would get the field if its table had it. Undefined if a step makes or drops such a
 * field, or a route lies between: a column of the target then proves nothing.
 */
export function nameInSink(
  spec: PipelineSpec,
  sinkId: string,
  { table: { metadata }, stageId, path }: NeededField,
): string | undefined {
  const stages = chainTo(spec, sinkId);
  if (!stages.some(({ id }) => id === stageId)) return undefined;
  const field = { name: path, id: 0, type: { kind: "json" }, isNullable: true } as const;
  let shape: Shape | undefined = { fields: [field], key: [] };
  for (const stage of stages.filter(({ stageType }) => stageType === "transform")) {
    const keepsFields = findStep("transform", stage.builtin)?.rows?.keepsTables?.(stage.config);
    if (stage.id === stageId && shape?.fields[0]?.name !== path) return undefined;
    if (stage.id !== stageId && !keepsFields) shape &&= reshapeOf(stage)?.(shape, metadata);
  }
  return shape?.fields.find(({ id }) => id === field.id)?.name;
}

/** Asks each SQL sink for its columns. Throws what the sink throws. */
export async function findLostInTables(
  source: Source,
  context: HostContext,
  signal: AbortSignal,
): Promise<Exposure[]> {
  const needed = listNeededFields(source);
  const exposures: Exposure[] = [];
  for (const { id: stageId, stageType, builtin, config } of source.spec.stages) {
    const kind = stageType === "sink" ? findStep("sink", builtin) : undefined;
    if (kind?.replica === undefined || needed.every((it) => it.isPresent)) continue;
    const sink = openStep(kind, fromStageConfig(config), { ...context, stageId });
    const find = (replica: Replica) => findLostIn(replica, source.spec, stageId, needed, signal);
    exposures.push(...await sink.withReplica(find).finally(sink.close));
  }
  return exposures;
}

async function findLostIn(
  replica: Replica,
  spec: PipelineSpec,
  sinkId: string,
  needed: readonly NeededField[],
  signal: AbortSignal,
): Promise<Exposure[]> {
  const exposures: Exposure[] = [];
  const byTarget = Map.groupBy(needed, ({ table }) => replica.locate(table.metadata));
  for (const [target, fields] of byTarget) {
    // Another table of the source can fill the same target.
    const filled = new Set(fields.filter((it) => it.isPresent).map(({ path }) => path));
    const absent = fields.filter(({ path }) => !filled.has(path));
    if (target === undefined || absent.length === 0) continue;
    const columns = [...(await replica.reader(signal).columns(target)).keys()];
    for (const field of absent) {
      const name = nameInSink(spec, sinkId, field);
      if (name === undefined || findStarts(columns, name).length === 0) continue;
      exposures.push({ text: describeLost(field, `its target ${target} has`) });
    }
  }
  return exposures;
}

/** Returns the stages from the source to this one; none if a route or a merge lies between. */
function chainTo(spec: PipelineSpec, stageId: string): Stage[] {
  const stage = spec.stages.find(({ id }) => id === stageId);
  if (stage === undefined || stage.routingRules.length > 0) return [];
  if (stage.stageType === "source") return [stage];
  const [edge, other] = spec.edges.filter(({ toStage }) => toStage === stageId);
  const isPlain = edge !== undefined && edge.condition === undefined && other === undefined;
  const before = isPlain ? chainTo(spec, edge.fromStage) : [];
  return before.length === 0 ? [] : [...before, stage];
}
