/** Says where a pipeline runs, and on which node each of its problems is. */
import type { NodeId } from "../../base/mod.ts";
import { getPause, type Pipeline, publicSourceOf } from "../../cluster/state/mod.ts";
import { findUsedPartitions } from "../balance/mobility.ts";
import type { RecordRouter } from "../record_router.ts";
import type {
  PipelineProgress,
  PipelineSummary,
  StageProblem,
  StageProgress,
} from "./pipeline_progress.ts";

/** The owners of the pipeline's partitions, ascending. O(sources). */
export function findPipelineNodes(
  { state, pipelines }: RecordRouter,
  pipelineId: string,
): NodeId[] {
  const owners = new Set<NodeId>();
  for (const { sourceId } of state.offsets.values()) {
    if (!pipelines.allPipelinesOf(state, publicSourceOf(sourceId)).includes(pipelineId)) continue;
    for (const [, { ownership }] of findUsedPartitions(state, sourceId)) {
      if (ownership?.owner !== undefined) owners.add(ownership.owner);
    }
  }
  return [...owners].sort((a, b) => a - b);
}

export function nameNodeInProgress(
  progress: PipelineProgress,
  id: NodeId,
  pipeline: Pipeline | undefined,
): PipelineProgress {
  const stages = Object.entries(progress.stages).map(
    ([stageId, stage]): [string, StageProgress] => {
      const { blockedBy, lastError } = stage;
      // A pause holds on all nodes.
      const isPaused = pipeline !== undefined && getPause(pipeline, stageId) !== undefined;
      return [stageId, {
        ...stage,
        ...blockedBy && !isPaused && { blockedBy: nameNode(blockedBy, id) },
        ...lastError && { lastError: nameNode(lastError, id) },
      }];
    },
  );
  return { ...progress, stages: Object.fromEntries(stages) };
}

export function nameNodeInSummary(summary: PipelineSummary, id: NodeId): PipelineSummary {
  const name = (it: StageProblem): StageProblem => ({ ...it, message: nameNode(it.message, id) });
  return {
    ...summary,
    ...summary.blocked && { blocked: name(summary.blocked) },
    ...summary.lastError && { lastError: name(summary.lastError) },
  };
}

function nameNode(problem: string, id: NodeId): string {
  return `${problem} (on node ${id})`;
}
