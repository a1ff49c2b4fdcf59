/** What needs attention comes first. */
import type { PipelineState, PipelineSummary } from "../../../../http/api/contract.ts";
import { formatCode } from "../../format.ts";

const URGENCY: readonly PipelineState[] = [
  "blocked",
  "held",
  "paused",
  "lost",
  "dead",
  "degraded",
  "flowing",
  "finished",
  "off",
];

export function byUrgency(a: PipelineSummary, b: PipelineSummary): number {
  return URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state) || (a.id < b.id ? -1 : 1);
}

export function stateText({ state, held_by: nodes, problems }: PipelineSummary): string {
  switch (state) {
    case "flowing":
      return "Flowing";
    case "finished":
      return "Finished";
    case "blocked":
      return "Blocked";
    case "paused":
      return "Paused";
    case "dead":
      return "Dead letters";
    case "held":
      return `Held by node ${nodes.join(", ")}`;
    case "lost":
      return "Records lost";
    case "degraded":
      return formatCode(problems[0]?.code ?? state);
    case "off":
      return "Disabled";
    default: {
      const rest: never = state;
      return rest;
    }
  }
}

/** Whether name, state or labels contain each word of the filter. */
export function matches(pipeline: PipelineSummary, filter: string): boolean {
  const labels = Object.entries(pipeline.metadata).map(([name, value]) => `${name}=${value}`);
  const text = [pipeline.id, pipeline.name, stateText(pipeline), ...labels].join("\n")
    .toLowerCase();
  return filter.toLowerCase().split(/\s+/).every((word) => text.includes(word));
}
