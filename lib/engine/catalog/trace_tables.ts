/** Which of the tables that a source declares reach a sink, and with which fields. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import { type InputTable, optionsWithoutValues, type TransformKind } from "../../steps/mod.ts";
import { findStep } from "./steps.ts";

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
  return kind?.rows?.skips?.(optionsOf(kind, stage), metadata) === true;
}

/** Parsing compiles expressions, and each table and dead letter asks. */
const OPTIONS = new WeakMap<Stage, unknown>();

/** The values of references do not decide which fields change. */
function optionsOf(kind: TransformKind, stage: Stage): unknown {
  if (!OPTIONS.has(stage)) OPTIONS.set(stage, optionsWithoutValues(kind, stage.config));
  return OPTIONS.get(stage);
}

/** By sink. A table does not pass a route, or a transform that can be meant to keep it from the sink. */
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
    if (fromStage !== stageId || condition !== undefined) continue;
    for (const [id, some] of traceTables(spec, toStage, passed)) found.set(id, some);
  }
  return found;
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
