/** Which of the tables that a source declares reach a sink, and with which fields. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import type { Shape } from "../../model/record/mod.ts";
import {
  fromStageConfig,
  type InputTable,
  resolveOptions,
  type TransformKind,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";

/** Undefined if the transform does not say what it does to a shape. */
export async function reshapeOf(
  { builtin, config }: Stage,
): Promise<((shape: Shape) => Shape | undefined) | undefined> {
  const kind: TransformKind | undefined = findStep("transform", builtin);
  if (kind?.rows?.reshape === undefined || kind.rows.hasReshape?.(config) === false) {
    return undefined;
  }
  // The values of references do not decide which fields change.
  const options = await resolveOptions(kind, fromStageConfig(config), () => Promise.resolve("x"))
    .catch(() => writtenOptions(kind, config));
  return (shape) => kind.rows?.reshape?.(shape, options);
}

/** By sink. A table does not pass a route, or a transform that can be meant to keep it from the sink. */
export async function traceTables(
  spec: PipelineSpec,
  stageId: string,
  tables: readonly InputTable[],
): Promise<Map<string, readonly InputTable[]>> {
  const stage = spec.stages.find(({ id }) => id === stageId);
  if (stage?.stageType === "sink") return new Map([[stageId, tables]]);
  if (stage === undefined || stage.routingRules.length > 0) return new Map();
  const passed = stage.stageType === "source" ? tables : await transform(stage, tables);
  const found = new Map<string, readonly InputTable[]>();
  for (const { fromStage, toStage, condition } of passed.length === 0 ? [] : spec.edges) {
    if (fromStage !== stageId || condition !== undefined) continue;
    for (const [id, some] of await traceTables(spec, toStage, passed)) found.set(id, some);
  }
  return found;
}

async function transform(
  stage: Stage,
  tables: readonly InputTable[],
): Promise<readonly InputTable[]> {
  if (findStep("transform", stage.builtin)?.rows?.keepsTables?.(stage.config)) return tables;
  const reshape = await reshapeOf(stage);
  return tables.flatMap((table) => {
    const shape = reshape?.(table.shape);
    return shape === undefined ? [] : { metadata: table.metadata, shape, isTransformed: true };
  });
}
