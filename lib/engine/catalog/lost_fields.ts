/** Finds renames of hidden columns by the columns of the targets: a lost name of `fields`, or a new similar one. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import {
  type Advice,
  type Exposure,
  findStarts,
  fromStageConfig,
  type HostContext,
  lettersOf,
  type Replica,
  type TableColumns,
} from "../../steps/mod.ts";
import { type SourceTables, subjectOf } from "./exposures.ts";
import { hidingFrom } from "./hiding_stages.ts";
import { openStep } from "./open_step.ts";
import { describeSimilar, type HiddenColumn, listHiddenColumns } from "./similar_columns.ts";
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
  { table: { metadata }, stageId, path }: Omit<NeededField, "isPresent">,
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

/** Returns an exposure for each similar column that a target lacks. `stored` is empty if the target is new. */
export function findNewSimilar(
  { spec, advice }: { readonly spec: PipelineSpec; readonly advice: Advice },
  sinkId: string,
  hidden: HiddenColumn,
  stored: readonly string[],
): Exposure[] {
  const known = new Set(stored.map(lettersOf));
  return hidden.similar.flatMap((path) => {
    const name = nameInSink(spec, sinkId, { ...hidden, path });
    const isNew = name !== undefined && known.size > 0 && !known.has(lettersOf(name));
    return isNew ? describeSimilar(hidden, path, advice) : [];
  });
}

/** Asks each SQL sink for its columns. Throws what the sink throws. */
export async function findRenamesInTables(
  source: SourceTables,
  context: HostContext,
  signal: AbortSignal,
): Promise<Exposure[]> {
  const needed = listNeededFields(source);
  const doubtful = listHiddenColumns(source).filter(({ similar }) => similar.length > 0);
  if (doubtful.length === 0 && needed.every((it) => it.isPresent)) return [];
  const exposures: Exposure[] = [];
  for (const { id: stageId, stageType, builtin, config } of source.spec.stages) {
    const kind = stageType === "sink" ? findStep("sink", builtin) : undefined;
    if (kind?.replica === undefined) continue;
    const sink = openStep(kind, fromStageConfig(config), { ...context, stageId });
    await sink.withReplica(async (replica) => {
      exposures.push(...await findLostIn(replica, source.spec, stageId, needed, signal));
      for (const hidden of doubtful) {
        const target = replica.locate(hidden.table.metadata);
        if (target === undefined) continue;
        const stored = await replica.reader(signal).columns(target);
        exposures.push(...findNewSimilar(source, stageId, hidden, [...stored.keys()]));
      }
    }).finally(sink.close);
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
