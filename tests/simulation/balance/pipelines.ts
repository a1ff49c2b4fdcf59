import { MANIFEST_STEPS } from "../../../lib/engine/catalog/mod.ts";
import { loadManifests } from "../../../lib/model/manifest/mod.ts";
import type { PipelineSpec } from "../../../lib/model/pipeline/mod.ts";
import type { Random } from "../random.ts";

/** `backlog` is a topic whose sink cannot keep up. `busy` needs half a core, and `endless` always has more to read. */
export type Input = "topic" | "backlog" | "busy" | "endless" | "ending" | "webhook" | "service";

export type Pipeline = {
  readonly id: string;
  readonly input: Input;
  readonly partitionCount: number;
  /** 0 unless it is pinned. */
  readonly node: number;
  /** Whether a second sink holds its records for an object. */
  readonly hasHolds: boolean;
  /** Whether its first sink needs the variable `AUTH`. */
  readonly hasSecret?: boolean;
  readonly hasSourceSecret?: boolean;
  readonly hasSecondSink?: boolean;
};

/** The CPU time of a record of a `busy` or `endless` pipeline. */
export const RECORD_MS = 30;
const PASSWORD = { password: { env: "AUTH" } } as const;
const BATCHES: Partial<Record<Input, number>> = { backlog: 10, busy: 25, endless: 25 };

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
  const { id: name, input, node, hasHolds, hasSecret, hasSecondSink } = pipeline;
  const callMs = input === "backlog" ? 1_500 : 20;
  const recordMs = input === "busy" || input === "endless" ? RECORD_MS : 0;
  const secret = hasSecret && PASSWORD;
  const sinks = [
    { id: "table", simulated: { name: "table", callMs, holds: false, recordMs, ...secret } },
    ...hasSecondSink ? [{ id: "log", simulated: { name: "log", callMs, holds: false } }] : [],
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

function sourceOf({ id, input, partitionCount: partitions, hasSourceSecret }: Pipeline): object {
  if (input === "service") return { service: id };
  if (input === "webhook") return { posted: {} };
  const batch = BATCHES[input] ?? 1;
  return {
    counter: {
      partitions,
      batch,
      ends: input === "ending",
      waits: input !== "endless",
      ...hasSourceSecret && PASSWORD,
    },
  };
}
