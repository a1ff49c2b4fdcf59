/** Finds what keeps a job from replacing its targets, before it starts. */
import { isSamePath } from "../../base/paths/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { filesOf } from "./pipeline_files.ts";
import { readsQueue } from "./reads_queue.ts";
import { replacedBy } from "./sinks.ts";
import { findStep } from "./steps.ts";

/** Why the job cannot replace its targets; undefined if it can, or has none. */
export function findReplaceConflict(
  specs: readonly PipelineSpec[],
  readsAll: boolean,
): string | undefined {
  const written = specs.flatMap((spec) => filesOf(spec).written);
  for (const spec of specs) {
    const conflict = whyCannotReplace(spec, written) ??
      (readsAll ? undefined : whyFlagsConflict(spec));
    if (conflict !== undefined) return `pipeline ${spec.id}: ${conflict}`;
  }
  return undefined;
}

/** `written` has the files of all pipelines that run together. */
export function whyCannotReplace(
  { stages, deadLetter }: PipelineSpec,
  written: readonly string[],
): string | undefined {
  for (const { builtin, config } of stages.filter(replacedBy)) {
    const path = findStep("sink", builtin)?.files?.outputPath?.(config);
    if (path === undefined || written.filter((it) => isSamePath(it, path)).length < 2) continue;
    return `replacing ${path} would lose what another sink writes to it; give each sink its own file`;
  }
  if (deadLetter?.builtIn && replacedBy(deadLetter.builtIn)) {
    return "its dlq cannot have replace, since a job with dead letters replaces nothing";
  }
  const replacing = stages.find(replacedBy);
  if (replacing === undefined || !stages.some(readsQueue)) return undefined;
  return `${replacedBy(replacing)} would lose the messages of the last run, ` +
    "which a queue does not deliver again; remove replace, or use requireEmpty";
}

export function needsEmptyTarget({ builtin, config }: Stage): boolean {
  return findStep("sink", builtin)?.target?.mustBeEmpty?.(config) === true;
}

function whyFlagsConflict({ stages }: PipelineSpec): string | undefined {
  if (stages.some(needsEmptyTarget)) {
    return "--data-dir and --replay continue an earlier run, whose data requireEmpty would refuse; " +
      "remove that option";
  }
  const replacing = stages.find(replacedBy);
  return replacing && `${replacedBy(replacing)} would be replaced by a part of the input; ` +
      "with --data-dir add --from-start, and do not use --replay";
}
