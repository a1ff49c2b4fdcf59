import type { Pipeline, ReplicatedState } from "../../cluster/state/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import { findStep, hidingFrom, localSteps, readsTables } from "../catalog/mod.ts";
import { PipelineChanges } from "../routing/watch_changes.ts";

/** A stage with a built-in source. */
export type SourceStage = {
  readonly pipelineId: string;
  /** See `Pipeline.createdRevision`; 0 if the pipeline has none. */
  readonly createdRevision: number;
  readonly stage: Stage;
  /** The pipeline has steps that belong to one machine. */
  readonly isLocal: boolean;
  /** The names that are checked against the tables of the source. It starts again when they change. */
  readonly hidden: string;
  /** Otherwise the source only reports what the other system retains for it. */
  readonly isEnabled: boolean;
};

/** Finds the built-in sources of the pipelines that have changed. */
export class SourceStages {
  readonly #changes = new PipelineChanges();
  readonly #known = new Map<string, Pipeline>();

  /** The stages since the last call, by source id; undefined for a source that is gone. */
  takeChanges({ pipelines }: ReplicatedState): Map<string, SourceStage | undefined> {
    const ids = this.#changes.take(pipelines) ??
      [...this.#known.keys(), ...Array.from(pipelines.values(), ({ spec }) => spec.id)];
    const changes = new Map<string, SourceStage | undefined>();
    for (const id of ids) {
      const before = this.#known.get(id);
      const current = pipelines.get(id);
      if (before === current) continue;
      if (current === undefined) this.#known.delete(id);
      else this.#known.set(id, current);
      for (const { stage } of before ? stagesOf(before) : []) {
        changes.set(stage.selector.serviceName, undefined);
      }
      for (const found of current ? stagesOf(current) : []) {
        changes.set(found.stage.selector.serviceName, found);
      }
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
    .map((stage) => {
      const names = hidingFrom(spec, stage.id).map(({ names }) => names);
      const hidden = names.length > 0 && readsTables(stage) ? JSON.stringify(names) : "";
      return { pipelineId, createdRevision, stage, isLocal, hidden, isEnabled };
    });
}

/** Whether a source can keep running after a change of its pipeline. */
export function isSameSource(a: SourceStage, b: SourceStage): boolean {
  const { builtin, config } = a.stage;
  return a.isLocal === b.isLocal && a.isEnabled === b.isEnabled && a.hidden === b.hidden &&
    a.createdRevision === b.createdRevision && builtin === b.stage.builtin &&
    config.size === b.stage.config.size &&
    [...config].every(([name, value]) => b.stage.config.get(name) === value);
}
