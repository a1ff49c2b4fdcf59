/** Turns the model of a pipeline into its specification. */
import type { Endpoint } from "../../../lib/base/mod.ts";
import type { PipelineSpec, Stage } from "../../../lib/model/pipeline/mod.ts";
import { toStageConfig } from "../../../lib/steps/options/stage_config.ts";
import { type Edge, pipelineOf } from "../../support/pipelines.ts";
import {
  DEAD_LETTER_SINK,
  GENERATE,
  GENERATED_COUNT,
  type Graph,
  isService,
  kindOf,
} from "./graph.ts";

const CONDITIONS = {
  even: "record.json.n % 2 == 0",
  odd: "record.json.n % 2 == 1",
  fragile: "record.json.n % 19 != 0 || record.json.missing",
};

const STEP_OPTIONS: Readonly<Record<string, Record<string, unknown>>> = {
  filter: { where: "record.json.n % 23 == 0 ? record.json.missing : record.json.n % 5 != 0" },
  set: { seen: "true" },
  split: {
    field: "items",
    set: { stream: "record.json.stream", n: "record.json.n", items: "record.json.items" },
  },
};

export function endpointOf(pipelineId: string, stageId: string): Endpoint {
  return { host: `${pipelineId}.${stageId}`, port: 1, useTls: false };
}

export function specOf(id: string, graph: Graph, description: string): PipelineSpec {
  const edges = graph.edges.map(({ from, to, when }): Edge =>
    when === "always" ? [from, to] : [from, to, {
      type: "expression",
      expression: CONDITIONS[when],
    }]
  );
  const spec = pipelineOf(id, edges);
  const hasSink = graph.deadLetterSink !== "none";
  return {
    ...spec,
    description,
    stages: spec.stages.map((stage) => configure(stage, id, graph)),
    deadLetter: {
      serviceName: hasSink ? DEAD_LETTER_SINK : "",
      endpoint: hasSink ? endpointOf(id, DEAD_LETTER_SINK) : undefined,
      keep: graph.deadLetterSink === "keep",
      maxRetries: graph.maxRetries,
      initialBackoff: 20,
      maxBackoff: 200,
    },
    maxBufferedRecords: graph.maxBufferedRecords,
    whenFull: graph.overflows ? "dead_letter" : "pause",
    nodeId: graph.nodeId,
  };
}

function configure(stage: Stage, pipelineId: string, graph: Graph): Stage {
  if (stage.id === GENERATE) return generator(stage, pipelineId, graph);
  const model = graph.stages.find(({ id }) => id === stage.id);
  if (model === undefined) return stage;
  const { id, isOrdered, parallelism, maxRecords, maxWaitMs, maxRecordsPerSecond } = model;
  return {
    ...stage,
    ...isService(id) ? { endpoint: endpointOf(pipelineId, id) } : {
      builtin: kindOf(id),
      config: toStageConfig(STEP_OPTIONS[kindOf(id)]!),
      selector: { ...stage.selector, serviceName: "" },
    },
    ordering: isOrdered ? "partition" : "none",
    parallelism,
    batch: { maxRecords, maxWaitMs },
    maxRecordsPerSecond,
  };
}

function generator(stage: Stage, pipelineId: string, { generated }: Graph): Stage {
  const template = {
    stream: JSON.stringify(generated),
    n: "record.sequence_number",
    part: "0",
    items: '[{"part": 1}, {"part": 2}]',
  };
  return {
    ...stage,
    builtin: GENERATE,
    config: toStageConfig({ rate: 10, count: GENERATED_COUNT, template }),
    selector: { ...stage.selector, serviceName: `${pipelineId}/${GENERATE}` },
  };
}
