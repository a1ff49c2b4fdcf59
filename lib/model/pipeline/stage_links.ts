import { cycles, type Graph, reachableFrom, reversed } from "./graph.ts";
import { type PipelineErrors, quote } from "./pipeline_errors.ts";
import type { PipelineSpec, Stage, StageType } from "./spec.ts";

/** Connection between two stages: an edge, or a target of a routing rule. */
export type StageLink = {
  readonly from: string;
  readonly to: string;
  readonly fromPath: string;
  readonly toPath: string;
};

/** The graph of stages. Of several stages with the same id it contains the first. */
export class StageLinks {
  readonly #indexById = new Map<string, number>();
  readonly #targets: Set<number>[];

  constructor(private readonly stages: readonly Stage[]) {
    this.#targets = stages.map(() => new Set());
    stages.forEach(({ id }, i) => {
      if (!this.#indexById.has(id)) this.#indexById.set(id, i);
    });
  }

  /** Adds a link to the graph unless one of its stages is unknown or both are the same. */
  add(errors: PipelineErrors, { from, to, fromPath, toPath }: StageLink): void {
    const source = this.#find(errors, fromPath, from);
    const target = this.#find(errors, toPath, to);
    if (source === undefined || target === undefined) return;
    if (source === target) return errors.add(toPath, `connects ${quote(from)} to itself`);
    if (this.stages[source]?.stageType === "sink") {
      errors.add(fromPath, `sink ${quote(from)} cannot have outgoing edges`);
    }
    if (this.stages[target]?.stageType === "source") {
      errors.add(toPath, `source ${quote(to)} cannot have incoming edges`);
    }
    this.#targets[source]?.add(target);
  }

  get graph(): Graph {
    return this.#targets.map((targets) => [...targets]);
  }

  #find(errors: PipelineErrors, path: string, id: string): number | undefined {
    const index = this.#indexById.get(id);
    if (id === "") errors.add(path, "is missing");
    else if (index === undefined) errors.add(path, `unknown stage ${quote(id)}`);
    return id === "" ? undefined : index;
  }
}

/** The stages of a valid pipeline, connected by edges and routing rules. */
export function stageGraph({ stages, edges }: PipelineSpec): Graph {
  const indexes = new Map(stages.map(({ id }, i) => [id, i]));
  const targets = stages.map(({ routingRules }) =>
    new Set(routingRules.flatMap(({ targetStages }) => targetStages))
  );
  for (const { fromStage, toStage } of edges) targets[indexes.get(fromStage) ?? -1]?.add(toStage);
  return targets.map((ids) => [...ids].flatMap((id) => indexes.get(id) ?? []));
}

/** Finds cycles, and stages that are not on a path from a source to a sink. */
export function checkGraph(
  errors: PipelineErrors,
  root: string,
  stages: readonly Stage[],
  links: StageLinks,
): void {
  const { graph } = links;
  const idOf = (index: number) => quote(stages[index]?.id ?? "");
  for (const cycle of cycles(graph)) {
    const ids = [...cycle, ...cycle.slice(0, 1)].map(idOf);
    errors.add(`${root}.edges`, `form a cycle: ${formatPath(ids)}`);
  }
  const [sources, sinks] = [indexesOf(stages, "source"), indexesOf(stages, "sink")];
  if (sources.length === 0) errors.add(`${root}.stages`, "must include a source");
  if (sinks.length === 0) errors.add(`${root}.stages`, "must include a sink");
  const reachedBySource = reachableFrom(graph, sources);
  const reachingSink = reachableFrom(reversed(graph), sinks);
  stages.forEach((_, i) => {
    const path = `${root}.stages[${i}]`;
    if (sources.length > 0 && !reachedBySource.has(i)) {
      errors.add(path, `${idOf(i)} is not reachable from a source`);
    }
    if (sinks.length > 0 && !reachingSink.has(i)) {
      errors.add(path, `${idOf(i)} has no path to a sink`);
    }
  });
}

const MAX_SHOWN_STAGES = 12;

function formatPath(ids: readonly string[]): string {
  if (ids.length <= MAX_SHOWN_STAGES) return ids.join(" → ");
  const [start, end] = [ids.slice(0, MAX_SHOWN_STAGES - 2), ids.slice(-2)];
  return [...start, `… ${ids.length - MAX_SHOWN_STAGES} more …`, ...end].join(" → ");
}

function indexesOf(stages: readonly Stage[], type: StageType): number[] {
  return [...stages.keys()].filter((i) => stages[i]?.stageType === type);
}
