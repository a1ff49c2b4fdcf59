import { MANIFEST_STEPS } from "../../../lib/engine/catalog/mod.ts";
import { loadManifests } from "../../../lib/model/manifest/mod.ts";
import type { PipelineSpec } from "../../../lib/model/pipeline/mod.ts";
import type { Random } from "../random.ts";

/** `backlog` is a topic whose sink cannot keep up. */
export type Input = "topic" | "backlog" | "ending" | "webhook" | "service";

export type Pipeline = {
  readonly id: string;
  readonly input: Input;
  readonly partitionCount: number;
  /** 0 unless it is pinned. */
  readonly node: number;
  /** Whether a second sink holds its records for an object. */
  readonly hasHolds: boolean;
};

const INPUTS: readonly Input[] = ["topic", "topic", "backlog", "ending", "webhook", "service"];

export function drawPipeline(random: Random, number: number): Pipeline {
  const input = random.pick(INPUTS);
  return {
    id: `${input}-${number}`,
    input,
    partitionCount: input === "topic" ? random.pick([1, 1, 4]) : 1,
    node: input === "topic" && random.chance(0.15) ? 1 : 0,
    hasHolds: random.chance(0.25),
  };
}

export function sourceIdOf({ id, input }: Pipeline): string {
  return input === "service" ? id : `${id}/input`;
}

/** `changes` replace fields of the manifest's `spec`. */
export function specOf(pipeline: Pipeline, changes: object = {}): PipelineSpec {
  const { id: name, input, node, hasHolds } = pipeline;
  const callMs = input === "backlog" ? 1_500 : 20;
  const sinks = [
    { id: "table", simulated: { name: "table", callMs, holds: false } },
    ...hasHolds ? [{ id: "lake", simulated: { name: "lake", callMs: 5, holds: true } }] : [],
  ];
  const content = JSON.stringify({
    apiVersion: "conveyor.etl/v1",
    kind: "Pipeline",
    metadata: { name },
    spec: { node, source: { id: "input", ...sourceOf(pipeline) }, sinks, ...changes },
  });
  const { pipelines: [loaded], errors } = loadManifests([{ name: "", content }], MANIFEST_STEPS);
  if (loaded === undefined) throw new Error(JSON.stringify(errors));
  return loaded.spec;
}

function sourceOf({ id, input, partitionCount: partitions }: Pipeline): object {
  if (input === "service") return { service: id };
  if (input === "webhook") return { posted: {} };
  return { counter: { partitions, batch: input === "backlog" ? 10 : 1, ends: input === "ending" } };
}
