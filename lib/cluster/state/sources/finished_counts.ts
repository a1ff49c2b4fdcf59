import type { NodeId } from "../../../base/mod.ts";
import { SortedRecords } from "../collections/sorted_records.ts";

/** Records of a pipeline that one node has finished, and that no other node will count. */
export type FinishedCounts = {
  readonly pipelineId: string;
  readonly delivered: number;
  readonly filtered: number;
  readonly dead: number;
};

export function totalOf(counts: FinishedCounts | undefined): number {
  return counts === undefined ? 0 : counts.delivered + counts.filtered + counts.dead;
}

export type PipelineCounts = {
  readonly pipelineId: string;
  readonly byNode: ReadonlyMap<NodeId, FinishedCounts>;
};

export interface ReadonlyFinishedCountTable {
  get(pipelineId: string): ReadonlyMap<NodeId, FinishedCounts> | undefined;
}

/** A copy of each node's ledger, which replaces it while the node is absent and after its removal. */
export class FinishedCountTable implements ReadonlyFinishedCountTable {
  readonly #byPipeline = new Map<string, PipelineCounts>();
  readonly #sorted = new SortedRecords<PipelineCounts>(({ pipelineId }) => pipelineId);

  get(pipelineId: string): ReadonlyMap<NodeId, FinishedCounts> | undefined {
    return this.#byPipeline.get(pipelineId)?.byNode;
  }

  put(nodeId: NodeId, counts: FinishedCounts): void {
    const { pipelineId } = counts;
    const record = { pipelineId, byNode: new Map(this.get(pipelineId)).set(nodeId, counts) };
    this.#byPipeline.set(pipelineId, record);
    this.#sorted.put(record);
  }

  /** Adds the counts of the nodes that match to those of `target`, and drops them. */
  merge(matches: (id: NodeId) => boolean, target: NodeId): void {
    for (const { pipelineId, byNode } of this.#byPipeline.values()) {
      const merged = [...byNode].filter(([id]) => id === target || matches(id));
      if (merged.every(([id]) => id === target)) continue;
      const sum = { pipelineId, delivered: 0, filtered: 0, dead: 0 };
      const rest = new Map(byNode);
      for (const [id, { delivered, filtered, dead }] of merged) {
        sum.delivered += delivered;
        sum.filtered += filtered;
        sum.dead += dead;
        rest.delete(id);
      }
      const record = { pipelineId, byNode: rest.set(target, sum) };
      this.#byPipeline.set(pipelineId, record);
      this.#sorted.put(record);
    }
  }

  remove(pipelineId: string): void {
    if (this.#byPipeline.delete(pipelineId)) this.#sorted.remove(pipelineId);
  }

  toArray(): readonly PipelineCounts[] {
    return this.#sorted.toArray();
  }
}
