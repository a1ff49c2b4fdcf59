/**
 * A step without an `id` is named by its position. When a manifest replaces a stored pipeline, each such
 * step takes the id of the stage that it was, so that pauses, counts and dead letters stay with it.
 */
import { definitionOf, type PipelineSpec, type Stage } from "../pipeline/mod.ts";
import type { CompiledPipeline } from "./compile.ts";

type Pair = { readonly before: Stage; readonly after: Stage; readonly likeness: number };

/** Of a definition that is compared with others. */
const COMPARED_CHARS = 2_000;

export function keepStageIds(
  { spec, unnamedIds }: Pick<CompiledPipeline, "spec" | "unnamedIds">,
  stored: PipelineSpec | undefined,
): PipelineSpec {
  if (stored === undefined) return spec;
  // The id of a source is that of its offsets, and never depends on its position.
  const isOpen = ({ id, stageType }: Stage) => stageType !== "source" && unnamedIds.has(id);
  const unnamed = spec.stages.filter(isOpen);
  const taken = new Set(spec.stages.filter((stage) => !isOpen(stage)).map(({ id }) => id));
  const candidates = stored.stages.filter((stage) => baseOf(stage) !== undefined);
  const ids = new Map<string, string>();
  const assign = (stage: Stage, id: string) => {
    if (ids.has(stage.id) || taken.has(id)) return;
    ids.set(stage.id, id);
    taken.add(id);
  };
  for (const { before, after } of pairsOf(candidates, stored, unnamed, spec)) {
    assign(after, before.id);
  }
  for (const stage of unnamed) assign(stage, stage.id);
  for (const stage of unnamed) {
    for (let number = 2; !ids.has(stage.id); number++) {
      const id = `${baseOf(stage)}-${number}`;
      if (!candidates.some((it) => it.id === id)) assign(stage, id);
    }
  }
  return withIds(spec, ids);
}

/** `set` for the stage `set-2`; undefined if the id is not one that a step gets by its position. */
function baseOf({ id, stageType, builtin }: Stage): string | undefined {
  const base = stageType === "transform" ? builtin || stageType : stageType;
  return id.replace(/-\d+$/, "") === base ? base : undefined;
}

/** Stages of the same kind, the most alike first. Equal ones stay in their order. */
function pairsOf(
  candidates: readonly Stage[],
  stored: PipelineSpec,
  unnamed: readonly Stage[],
  spec: PipelineSpec,
): Pair[] {
  const befores = candidates.map((stage) => describe(stage, stored));
  return unnamed.map((stage) => describe(stage, spec)).flatMap((after) =>
    befores.filter(({ kind }) => kind === after.kind).map((before) => ({
      before: before.stage,
      after: after.stage,
      likeness: before.definition === after.definition
        ? 2 + Number(before.conditions === after.conditions)
        : overlap(before.words, after.words),
    }))
  ).sort((a, b) => b.likeness - a.likeness);
}

function describe(stage: Stage, { edges }: PipelineSpec) {
  const definition = definitionOf(stage);
  const incoming = edges.filter(({ toStage }) => toStage === stage.id);
  const conditions = JSON.stringify(incoming[0]?.condition) ?? "";
  const words = new Set(
    `${definition.slice(0, COMPARED_CHARS)} ${conditions}`.split(/[^\p{L}\d]+/u),
  );
  return { stage, kind: `${stage.stageType} ${stage.builtin}`, definition, conditions, words };
}

/** From 0 to 1. */
function overlap(a: ReadonlySet<string>, b: ReadonlySet<string>): number {
  let shared = 0;
  for (const word of a) if (b.has(word)) shared++;
  return shared / (a.size + b.size - shared);
}

function withIds(spec: PipelineSpec, ids: ReadonlyMap<string, string>): PipelineSpec {
  const idOf = (id: string) => ids.get(id) ?? id;
  const stages = spec.stages.map((stage): Stage => {
    const id = idOf(stage.id);
    if (id === stage.id) return stage;
    const serviceName = stage.builtin === "" ? id : "";
    return { ...stage, id, name: id, selector: { ...stage.selector, serviceName } };
  });
  const edges = spec.edges.map((edge) => ({
    ...edge,
    fromStage: idOf(edge.fromStage),
    toStage: idOf(edge.toStage),
  }));
  return { ...spec, stages, edges };
}
