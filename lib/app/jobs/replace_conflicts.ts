/** Finds what keeps a job from replacing its targets, before it starts. */
import { isSamePath } from "../../base/paths/mod.ts";
import { filesOf, findStep, readsQueue, replacedBy } from "../../engine/catalog/mod.ts";
import type { PipelineSpec } from "../../model/pipeline/mod.ts";

/** Why the job cannot replace its targets; undefined if it can, or has none. */
export function findReplaceConflict(
  specs: readonly PipelineSpec[],
  readsAll: boolean,
): string | undefined {
  const written = specs.flatMap((spec) => filesOf(spec).written);
  for (const { id, stages, deadLetter } of specs) {
    for (const { builtin, config } of stages.filter(replacedBy)) {
      const path = findStep("sink", builtin)?.files?.outputPath?.(config);
      if (path === undefined || written.filter((it) => isSamePath(it, path)).length < 2) continue;
      return `pipeline ${id}: replacing ${path} would lose what another sink writes to it; ` +
        "give each sink its own file";
    }
    if (deadLetter?.builtIn && replacedBy(deadLetter.builtIn)) {
      return `pipeline ${id}: its dlq cannot have replace, since a job with dead letters replaces nothing`;
    }
    const replacing = stages.find(replacedBy);
    if (replacing !== undefined && stages.some(readsQueue)) {
      return `pipeline ${id}: ${replacedBy(replacing)} would lose the messages of the last run, ` +
        "which a queue does not deliver again; remove replace, or use requireEmpty";
    }
    if (readsAll) continue;
    if (stages.some((it) => findStep("sink", it.builtin)?.target?.mustBeEmpty?.(it.config))) {
      return `pipeline ${id}: --data-dir and --replay continue an earlier run, whose data requireEmpty ` +
        "would refuse; remove that option";
    }
    if (replacing === undefined) continue;
    return `pipeline ${id}: ${replacedBy(replacing)} would be replaced by a part of the input; ` +
      "with --data-dir add --from-start, and do not use --replay";
  }
  return undefined;
}
