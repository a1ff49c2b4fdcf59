import type { PipelineSpec } from "../../model/pipeline/mod.ts";
import { isReplica, replicaOptionsOf, sourceOfChanges } from "./target_tables.ts";

/** Undefined unless a sink of the pipeline updates rows. A mirror reads the row of a replay again instead. */
export function findReplayHazard(spec: PipelineSpec, hasSourceKey = false): string | undefined {
  const hasChanges = sourceOfChanges(spec) !== undefined;
  const sink = spec.stages.find((stage) =>
    isReplica(stage)
      ? !hasChanges
      : replicaOptionsOf(stage)?.hasKey || (hasSourceKey && stage.config.has("createKey"))
  );
  return sink &&
    `sink "${sink.id}" updates rows by their key, so a replayed record can overwrite ` +
      "a newer row";
}
