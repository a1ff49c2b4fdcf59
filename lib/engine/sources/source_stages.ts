import type { Pipeline, ReplicatedState } from "../../cluster/state/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { findStep, localSteps } from "../catalog/mod.ts";

/** A stage with a built-in source. */
export type SourceStage = {
  readonly pipelineId: string;
  /** See `Pipeline.createdRevision`; 0 if the pipeline has none. */
  readonly createdRevision: number;
  readonly stage: Stage;
  /** The pipeline has steps that belong to one machine. */
  readonly isLocal: boolean;
  /** Otherwise the source only reports what the other system retains for it. */
  readonly isEnabled: boolean;
};

/** Finds the built-in sources of the pipelines that have changed. */
export class SourceStages {
  readonly #known = new Set<Pipeline>();

  /** The stages since the last call, by source id; undefined for a source that is gone. */
  takeChanges({ pipelines }: ReplicatedState): Map<string, SourceStage | undefined> {
    const changes = new Map<string, SourceStage | undefined>();
    for (const pipeline of this.#known) {
      if (pipelines.get(pipeline.spec.id) === pipeline) continue;
      this.#known.delete(pipeline);
      for (const { stage } of stagesOf(pipeline)) {
        changes.set(stage.selector.serviceName, undefined);
      }
    }
    for (const pipeline of pipelines.values()) {
      if (this.#known.has(pipeline)) continue;
      this.#known.add(pipeline);
      for (const found of stagesOf(pipeline)) changes.set(found.stage.selector.serviceName, found);
    }
    return changes;
  }
}

function stagesOf({ spec, createdRevision = 0 }: Pipeline): SourceStage[] {
  const { id: pipelineId, enabled: isEnabled } = spec;
  const isLocal = localSteps(spec).length > 0;
  return spec.stages
    .filter(({ stageType, builtin }) => stageType === "source" && builtin !== "")
    .filter(({ builtin }) => isEnabled || findStep("source", builtin)?.remoteState)
    .map((stage) => ({ pipelineId, createdRevision, stage, isLocal, isEnabled }));
}

/** Whether a source can keep running after a change of its pipeline. */
export function isSameSource(a: SourceStage, b: SourceStage): boolean {
  const { builtin, config } = a.stage;
  return a.isLocal === b.isLocal && a.isEnabled === b.isEnabled &&
    a.createdRevision === b.createdRevision && builtin === b.stage.builtin &&
    config.size === b.stage.config.size &&
    [...config].every(([name, value]) => b.stage.config.get(name) === value);
}
