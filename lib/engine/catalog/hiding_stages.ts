/** The stages of a pipeline that hide data, and their places among the others. */
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import {
  type ConfiguredStep,
  type HiddenNames,
  type SourceKind,
  writtenOptions,
} from "../../steps/mod.ts";
import { findStep } from "./steps.ts";

export type HidingStage = {
  readonly stage: Stage;
  readonly names: HiddenNames;
  /** See `Hides`. */
  readonly needsFields: boolean;
  /** The names of the other such stages on the same branch. */
  readonly others: readonly HiddenNames[];
};

/** Every batch asks, and the options are parsed for the answer. */
const FOUND = new WeakMap<PipelineSpec, readonly HidingStage[]>();

export function hidingStagesOf(spec: PipelineSpec): readonly HidingStage[] {
  return FOUND.getOrInsertComputed(spec, () => findHidingStages(spec));
}

/** Returns the hiding stages that a record in this stage has yet to pass, also that stage itself. */
export function hidingFrom(spec: PipelineSpec, stageId: string): readonly HidingStage[] {
  const all = hidingStagesOf(spec);
  if (all.length === 0) return all;
  const reached = new Set(spec.stages.filter(({ id }) => id === stageId));
  for (const stage of reached) nextOf(spec, stage).forEach((it) => reached.add(it));
  return all.filter(({ stage }) => reached.has(stage));
}

/** Whether the `dlq` would print or post the values that a step hides. It then gets stars, and the letter is kept. */
export function showsDeadLetters(spec: PipelineSpec): boolean {
  const sink = findStep("sink", spec.deadLetter?.builtIn?.builtin ?? "");
  return sink?.target?.showsRecords === true && hidingStagesOf(spec).length > 0;
}

/** Whether the source reads a database, and so knows all columns of its rows. */
export function readsTables({ builtin, config }: ConfiguredStep): boolean {
  const offer = offerOf({ builtin, config });
  return findStep("source", builtin)?.changes === true || offer === "table" || offer === "tables";
}

export type OfferKind = ReturnType<NonNullable<SourceKind["loads"]>>;

/** Returns what a source offers to a job; undefined if it is a stream. */
export function offerOf({ builtin, config }: Pick<Stage, "builtin" | "config">): OfferKind {
  const kind = findStep("source", builtin);
  return kind?.loads?.(writtenOptions(kind, config));
}

export function nextOf({ stages, edges }: PipelineSpec, { id, routingRules }: Stage): Stage[] {
  const ids = [
    ...edges.filter(({ fromStage }) => fromStage === id).map(({ toStage }) => toStage),
    ...routingRules.flatMap(({ targetStages }) => targetStages),
  ];
  return stages.filter((it) => ids.includes(it.id));
}

export function previousOf(spec: PipelineSpec, stage: Stage): Stage[] {
  return spec.stages.filter((it) => nextOf(spec, it).includes(stage));
}

function findHidingStages(spec: PipelineSpec): HidingStage[] {
  const found = spec.stages.flatMap((stage) => {
    const kind = stage.stageType === "transform" ? findStep("transform", stage.builtin) : undefined;
    if (kind?.hides === undefined) return [];
    const { namesOf, needsFields } = kind.hides;
    return { stage, names: namesOf(writtenOptions(kind, stage.config)), needsFields };
  });
  return found.map((own) => {
    const branch = [
      ...follow(own.stage, (it) => previousOf(spec, it)),
      ...follow(own.stage, (it) => nextOf(spec, it)),
    ];
    const others = found.filter(({ stage }) => branch.includes(stage)).map(({ names }) => names);
    return { ...own, others };
  });
}

/** Returns the stages up to the first fork. */
function follow(start: Stage, step: (stage: Stage) => readonly Stage[]): Stage[] {
  const [next, other] = step(start);
  return next === undefined || other !== undefined ? [] : [next, ...follow(next, step)];
}
