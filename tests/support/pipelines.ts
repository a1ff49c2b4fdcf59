// Pipeline definitions from a list of edges.

import {
  type Condition,
  PIPELINE_DEFAULTS,
  type PipelineSpec,
  type Stage,
  STAGE_DEFAULTS,
} from "../../lib/model/pipeline/mod.ts";

export type Edge = readonly [from: string, to: string, condition?: Condition];

/**
 * Returns a pipeline with these edges. A stage without incoming edge is a source and selects the
 * source of its name, one without outgoing edge is a sink.
 */
export function pipelineOf(id: string, edges: readonly Edge[], parallelism = 0): PipelineSpec {
  const ids = [...new Set(edges.flatMap(([from, to]) => [from, to]))];
  const stages = ids.map((stageId): Stage => ({
    id: stageId,
    name: stageId,
    stageType: !edges.some(([, to]) => to === stageId)
      ? "source"
      : !edges.some(([from]) => from === stageId)
      ? "sink"
      : "transform",
    selector: {
      serviceName: stageId,
      groupId: "",
      labels: new Map(),
      loadBalance: "round_robin",
    },
    routingRules: [],
    parallelism,
    config: new Map(),
    endpoint: undefined,
    ...STAGE_DEFAULTS,
  }));

  return {
    id,
    name: id,
    description: "",
    stages,
    edges: edges.map(([fromStage, toStage, condition]) => ({ fromStage, toStage, condition })),
    enabled: true,
    metadata: new Map(),
    deadLetter: undefined,
    ...PIPELINE_DEFAULTS,
  };
}
