/** Stages are compared by what they do, since an edit can change their ids and positions. */
import { hash } from "node:crypto";
import { reversed, topologicalPositions } from "./graph.ts";
import type { PipelineSpec, Stage } from "./spec.ts";
import { stageGraph } from "./stage_links.ts";

/** The options that say which system a source or sink uses. */
export type TargetOptions = (stage: Stage) => readonly string[];

/** Hashes that describe a stage within one version of a pipeline. They are stored with dead letters. */
export type StageIdentity = {
  readonly stage: Stage;
  /** The stages that send records to it. */
  readonly previous: readonly StageIdentity[];
  /** What a transform does, or where a sink writes. Unique in the pipeline. */
  readonly key: string;
  /** The transforms that a record has passed when it arrives. */
  readonly before: string;
  /** The transforms that it has yet to pass, with the stage itself. */
  readonly after: string;
  /** As `before`, with the conditions on the way: it changes if other records can arrive. */
  readonly input: string;
};

/** Equal for stages that do the same to a record. */
export function definitionOf(
  stage: Stage,
  options: Iterable<string> = stage.config.keys(),
): string {
  const { stageType, builtin, endpoint, config, selector: { serviceName, groupId, labels } } =
    stage;
  // The service name of a stage with an address or a built-in step follows its id.
  const processor = builtin ||
    (endpoint ? [endpoint.host, endpoint.port] : [serviceName, groupId, [...labels].sort()]);
  const values = [...options].sort().map((name) => [name, config.get(name)]);
  return JSON.stringify([stageType, processor, values]);
}

/** By stage id, for a valid pipeline. */
export function identifyStages(
  spec: PipelineSpec,
  targetOptions: TargetOptions,
): ReadonlyMap<string, StageIdentity> {
  const graph = stageGraph(spec);
  const sources = reversed(graph);
  const order = [...topologicalPositions(graph).keys()];
  const keys = keysOf(spec.stages, targetOptions);
  const edges = Map.groupBy(spec.edges, ({ toStage }) => toStage);
  const effects = spec.stages.map((it) =>
    it.stageType === "transform" ? digest(definitionOf(it)) : ""
  );
  const after: string[] = [];
  for (const i of order.toReversed()) {
    after[i] = digest(effects[i], distinct(graph[i]?.map((next) => after[next])));
  }
  const identities: StageIdentity[] = [];
  /** `before` and `input` of the records that leave each stage. */
  const outputs: { readonly before: string; readonly input: string }[] = [];
  for (const i of order) {
    const stage = spec.stages[i] as Stage;
    const from = sources[i] ?? [];
    const conditions = edges.get(stage.id)?.map(({ condition }) => JSON.stringify(condition));
    const before = digest(distinct(from.map((it) => outputs[it]?.before)));
    const input = digest(distinct(from.map((it) => outputs[it]?.input)), conditions);
    outputs[i] = {
      before: digest(before, effects[i]),
      input: digest(input, effects[i], stage.routingRules),
    };
    const previous = from.flatMap((it) => identities[it] ?? []);
    identities[i] = { stage, previous, key: keys[i] ?? "", before, after: after[i] ?? "", input };
  }
  return new Map(identities.map((identity) => [identity.stage.id, identity]));
}

function keysOf(stages: readonly Stage[], targetOptions: TargetOptions): string[] {
  const keys = stages.map((stage) =>
    stage.stageType === "transform"
      ? definitionOf(stage)
      : definitionOf(stage, targetOptions(stage))
  );
  const equals = Map.groupBy(keys, (key) => key);
  return stages.map((stage, i) =>
    equals.get(keys[i] ?? "")?.length === 1
      ? digest(keys[i])
      : digest(definitionOf(stage), stage.id)
  );
}

function distinct(hashes: readonly (string | undefined)[] = []): (string | undefined)[] {
  return [...new Set(hashes)].sort();
}

/** 66 bits. */
function digest(...parts: readonly unknown[]): string {
  return hash("sha256", JSON.stringify(parts), "base64url").slice(0, 11);
}
