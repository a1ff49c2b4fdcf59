import { type NodeId, PARTITION_BATCH_LIMITS } from "../../base/mod.ts";
import type { Partition, RecordBuffer } from "../buffer/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import { COPIES_VERSION, type FinishedCounts } from "../../cluster/state/mod.ts";

export type ReplicatedCountsOptions = {
  readonly nodeId: NodeId;
  readonly plane: Pick<ControlPlane, "localState">;
  readonly buffer: RecordBuffer;
};

const NONE = { delivered: 0, filtered: 0, dead: 0 } as const;

/** Tracks which ledgers of this node differ from their copy in the replicated state. */
export class ReplicatedCounts {
  /** A follower's own state can be behind what it has committed. */
  readonly #committed = new Map<string, FinishedCounts>();

  constructor(private readonly options: ReplicatedCountsOptions) {}

  /** Returns the counts to commit with these offsets, as many as fit into one command. */
  findChanged(offsets: Iterable<readonly [Partition, bigint]>): readonly FinishedCounts[] {
    const { nodeId, buffer, plane: { localState: { pipelines, finishedCounts, featureVersion } } } =
      this.options;
    const changed: FinishedCounts[] = [];
    for (const [pipelineId, totals] of buffer.totalsAfter(offsets)) {
      if (pipelines.get(pipelineId) === undefined) continue;
      const { delivered, filtered } = totals;
      // Negative after a replay of a removed node's dead letters, or before the offset has passed a record.
      const dead = featureVersion < COPIES_VERSION ? Math.max(0, totals.dead) : totals.dead;
      const known = this.#committed.get(pipelineId) ??
        finishedCounts.get(pipelineId)?.get(nodeId) ?? NONE;
      if (known.delivered !== delivered || known.filtered !== filtered || known.dead !== dead) {
        changed.push({ pipelineId, delivered, filtered, dead });
      }
    }
    return changed.slice(0, PARTITION_BATCH_LIMITS.pipelines);
  }

  onCommitted(counts: readonly FinishedCounts[]): void {
    for (const one of counts) this.#committed.set(one.pipelineId, one);
  }
}
