/** The sinks that add a row twice if its record is read again. */
import { keyOfSink, storesRows } from "../../engine/catalog/mod.ts";
import type { Load } from "../../loads/mod.ts";
import { isExactlyOnce, type PipelineSpec, type Stage } from "../../model/pipeline/mod.ts";
import type { JobResult } from "./job_options.ts";

export function listUnkeyedSinks({ stages }: PipelineSpec): Stage[] {
  return stages.filter((it) =>
    it.stageType === "sink" && storesRows(it) && keyOfSink(it).length === 0 && !isExactlyOnce(it)
  );
}

/** Returns those that rely on the data directory to get each record once. */
export function findExposedSinks(
  specs: readonly PipelineSpec[],
  loads: readonly Load[],
): JobResult["unkeyedSinks"] {
  return specs.flatMap((spec) => {
    const guarded = loads.filter(({ source, list }) =>
      source.spec.id === spec.id &&
      (list?.kept.isInTarget || source.rules.updates || source.rules.syncs)
    );
    const sources = spec.stages.filter(({ stageType }) => stageType === "source");
    if (guarded.length === sources.length) return [];
    return listUnkeyedSinks(spec).map(({ id }) => ({ pipelineId: spec.id, stageId: id }));
  });
}
