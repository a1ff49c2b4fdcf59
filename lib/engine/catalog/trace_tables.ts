/** Which of the tables that a source declares reach a sink, and with which fields. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import { type InputTable, optionsWithoutValues, type TransformKind } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";
import { decideByTable } from "./table_conditions.ts";

type Metadata = ReadonlyMap<string, string>;

/** Undefined if the transform does not say what it does to a shape. */
export function reshapeOf(
  stage: Stage,
): ((shape: Shape, metadata: Metadata) => Shape | undefined) | undefined {
  const kind: TransformKind | undefined = findStep("transform", stage.builtin);
  if (kind?.rows?.reshape === undefined || kind.rows.hasReshape?.(stage.config) === false) {
    return undefined;
  }
  return (shape, metadata) => kind.rows?.reshape?.(shape, optionsOf(kind, stage), metadata);
}

/** Whether the stage is a transform that leaves the rows of a table as they are. */
export function skipsTable(stage: Stage, metadata: Metadata): boolean {
  const kind = stage.stageType === "transform" ? findStep("transform", stage.builtin) : undefined;
  const expression = kind?.rows?.passesIf?.(stage.config);
  if (expression !== undefined) {
    return decideByTable({ type: "expression", expression }, metadata) === true;
  }
  return kind?.rows?.skips?.(optionsOf(kind, stage), metadata) === true;
}

/** Parsing compiles expressions, and each table and dead letter asks. */
const OPTIONS = new WeakMap<Stage, unknown>();

/** The values of references do not decide which fields change. */
function optionsOf(kind: TransformKind, stage: Stage): unknown {
  if (!OPTIONS.has(stage)) OPTIONS.set(stage, optionsWithoutValues(kind, stage.config));
  return OPTIONS.get(stage);
}

/** By sink. A table passes a condition, or a transform that can be meant to keep it from the sink, only if its name decides that. */
export function traceTables(
  spec: PipelineSpec,
  stageId: string,
  tables: readonly InputTable[],
): Map<string, readonly InputTable[]> {
  const stage = spec.stages.find(({ id }) => id === stageId);
  if (stage?.stageType === "sink") return new Map([[stageId, tables]]);
  if (stage === undefined || stage.routingRules.length > 0) return new Map();
  const passed = stage.stageType === "source" ? tables : transform(stage, tables);
  const found = new Map<string, readonly InputTable[]>();
  for (const { fromStage, toStage, condition } of passed.length === 0 ? [] : spec.edges) {
    if (fromStage !== stageId) continue;
    const taken = passed.filter(({ metadata }) => decideByTable(condition, metadata));
    for (const [id, some] of taken.length === 0 ? [] : traceTables(spec, toStage, taken)) {
      // Branches can meet again. The tables keep their order.
      const all = new Map([...found.get(id) ?? [], ...some].map((it) => [it.metadata, it]));
      found.set(
        id,
        found.has(id) ? tables.flatMap(({ metadata }) => all.get(metadata) ?? []) : some,
      );
    }
  }
  return found;
}

/** Returns the stages that all rows of a table pass, up to their only sink; undefined if they can take several ways. */
export function findWay(
  spec: PipelineSpec,
  stageId: string,
  metadata: Metadata,
): Stage[] | undefined {
  const stage = spec.stages.find(({ id }) => id === stageId) as Stage;
  if (stage.stageType === "sink") return [stage];
  const [edge, other] = spec.edges.filter(({ fromStage, condition }) =>
    fromStage === stageId && decideByTable(condition, metadata) !== false
  );
  const isOnly = edge && !other && decideByTable(edge.condition, metadata) &&
    stage.routingRules.length === 0;
  const rest = isOnly ? findWay(spec, edge.toStage, metadata) : undefined;
  return rest && [stage, ...rest];
}

function transform(
  stage: Stage,
  tables: readonly InputTable[],
): readonly InputTable[] {
  if (findStep("transform", stage.builtin)?.rows?.keepsTables?.(stage.config)) return tables;
  const reshape = reshapeOf(stage);
  const kind = findStep("transform", stage.builtin);
  const isComplete = kind?.rows?.listsAllFields?.(optionsOf(kind, stage)) === true;
  const added = isComplete ? [] : kind?.rows?.addedFields?.(optionsOf(kind, stage));
  return tables.flatMap((table) => {
    if (skipsTable(stage, table.metadata)) return table;
    const shape = reshape?.(table.shape, table.metadata);
    const isTransformed = table.isTransformed === true || !isComplete;
    if (shape === undefined) return [];
    const earlier = table.isTransformed ? table.untypedFields : [];
    const untypedFields = earlier && added &&
      [...earlier, ...added, ...table.shape.fields.map(({ name }) => name)]
        .filter((name) => shape.fields.every((it) => it.name !== name));
    return { metadata: table.metadata, shape, isTransformed, untypedFields };
  });
}
