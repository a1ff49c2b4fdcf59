import type { NodeUsage } from "../../../engine/mod.ts";

/** Why the plan avoids nodes. `maySee` says whether the client may know of a pipeline. */
export function findNodeWarnings(
  usage: readonly Pick<NodeUsage, "nodeId" | "problems">[],
  maySee: (pipelineId: string) => boolean,
): string[] {
  const warnings: string[] = [];
  for (const { nodeId, problems } of usage.toSorted((a, b) => a.nodeId - b.nodeId)) {
    if (problems === undefined) continue;
    const { crashCount, waitMs, unfit } = problems;
    if (waitMs > 0) {
      const wait = `other nodes get its partitions for another ${Math.ceil(waitMs / 1_000)} s`;
      warnings.push(`node ${nodeId} has crashed ${crashCount} times in a row; ${wait}`);
    }
    const [first, ...others] = unfit.filter(([pipelineId]) => maySee(pipelineId));
    if (first === undefined) continue;
    const [pipelineId, reason] = first;
    const more = others.length > 0 ? ` (and ${others.length} more)` : "";
    warnings.push(`node ${nodeId} cannot run pipeline ${pipelineId}${more}: ${reason}`);
  }
  return warnings;
}
