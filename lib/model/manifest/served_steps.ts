import { changedOptions, type PipelineSpec, type Stage, type StageType } from "../pipeline/mod.ts";
import { pipelineId } from "./pipeline_id.ts";

type Entry = { readonly stage: Stage; readonly pipelines: string[] };

/** Steps with a name of their own in the pipelines of a server. Other pipelines can use them too. */
export class ServedSteps {
  readonly #pipelines: readonly PipelineSpec[];

  constructor(pipelines: Iterable<PipelineSpec>) {
    this.#pipelines = [...pipelines];
  }

  /** More than one if pipelines have different steps of this name. */
  find(stageType: StageType, namespace: string, name: string): readonly Entry[] {
    const found = new Map<string, Entry>();
    for (const { id, name: pipeline, stages } of this.#pipelines) {
      if (id !== pipelineId(pipeline, namespace)) continue;
      for (const stage of stages) {
        if (stage.id !== name || stage.stageType !== stageType || !isNamed(stage)) continue;
        const key = definitionOf(stage);
        const entry = found.get(key);
        if (entry === undefined) found.set(key, { stage, pipelines: [id] });
        else entry.pipelines.push(id);
      }
    }
    return [...found.values()];
  }
}

/** Built-in steps without a name are called `source`, `filter`, `filter-2` and so on. */
function isNamed({ id, builtin, stageType }: Stage): boolean {
  const [, automatic] = /^(.*?)(?:-\d+)?$/.exec(id) ?? [];
  return builtin === "" || (automatic !== builtin && automatic !== stageType);
}

function definitionOf(stage: Stage): string {
  const { builtin, config, endpoint, selector } = stage;
  // The source id of a built-in source contains its pipeline.
  const service = builtin === "" ? { ...selector, labels: [...selector.labels].sort() } : undefined;
  return JSON.stringify([builtin, [...config].sort(), endpoint, service, changedOptions(stage)]);
}
