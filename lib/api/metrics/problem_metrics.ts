import { Gauge } from "prom-client";
import type { Problem } from "../../base/mod.ts";
import type { MetricFamilies } from "./metric_families.ts";

export type ProblemSource = {
  readonly clusterId: string;
  readonly listProblems: () => Promise<readonly Problem[]>;
};

export function addProblemMetrics(
  families: MetricFamilies,
  getSource: () => ProblemSource | undefined,
): void {
  families.gauge({
    name: "conveyor_cluster_info",
    help: "Always 1. Each voter names its cluster.",
    labels: ["cluster_id"],
    read: () => {
      const source = getSource();
      return source === undefined ? [] : [[{ cluster_id: source.clusterId }, 1]];
    },
  });
  new Gauge({
    name: "conveyor_problems",
    help: "Problems of the whole cluster. Each voter reports all of them.",
    labelNames: ["cluster_id", "code", "effect", "pipeline", "stage", "node_id"],
    registers: [families.registry],
    async collect(): Promise<void> {
      const source = getSource();
      if (source === undefined) return;
      const problems = await source.listProblems();
      this.reset();
      for (const { code, effect, pipelineId = "", stageId = "", nodeId = "" } of problems) {
        const place = { pipeline: pipelineId, stage: stageId, node_id: nodeId };
        this.inc({ cluster_id: source.clusterId, code, effect, ...place });
      }
    },
  });
}
