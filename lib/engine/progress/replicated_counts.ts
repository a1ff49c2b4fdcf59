import { type NodeId, PARTITION_BATCH_LIMITS, type Revision } from "../../base/mod.ts";
import type { Partition, RecordBuffer } from "../buffer/mod.ts";
import type { ControlPlane } from "../../cluster/node/api.ts";
import type { FinishedCounts } from "../../cluster/state/mod.ts";

export type ReplicatedCountsOptions = {
  readonly nodeId: NodeId;
  readonly plane: Pick<ControlPlane, "localState">;
  readonly buffer: RecordBuffer;
};

export type ChangedCounts = {
  /** The fields of `commit_partition_offsets`. */
  readonly fields: {
    readonly counts: readonly FinishedCounts[];
    readonly knownRevision?: Revision;
  };
  readonly onCommitted: () => void;
};

const NONE = { delivered: 0, filtered: 0, dead: 0 } as const;

/** Tracks which ledgers of this node differ from their copy in the replicated state. */
export class ReplicatedCounts {
  constructor(private readonly options: ReplicatedCountsOptions) {}

  /** Returns the counts to commit with these offsets, as many as fit into one command. */
  findChanged(offsets: Iterable<readonly [Partition, bigint]>): ChangedCounts {
    const { nodeId, buffer, plane: { localState } } = this.options;
    const { pipelines, finishedCounts, revision } = localState;
    const changed: FinishedCounts[] = [];
    for (const [pipelineId, totals] of buffer.totalsAfter(offsets)) {
      const pipeline = pipelines.get(pipelineId);
      const backlog = buffer.backlog(pipelineId);
      if (pipeline === undefined) continue;
      if ((pipeline.createdRevision ?? 0) > backlog.ledger.createdRevision) continue;
      // `dead` is negative after a replay of a removed node's dead letters, or before the offset has passed a record.
      const { delivered, filtered, dead } = totals;
      const known = backlog.committedCounts ??
        finishedCounts.get(pipelineId)?.get(nodeId) ?? NONE;
      if (known.delivered !== delivered || known.filtered !== filtered || known.dead !== dead) {
        changed.push({ pipelineId, delivered, filtered, dead });
      } else buffer.uncommittedTotals.delete(pipelineId);
    }
    const counts = changed.slice(0, PARTITION_BATCH_LIMITS.pipelines);
    const backlogs = counts.map(({ pipelineId }) => buffer.backlog(pipelineId));
    return {
      fields: counts.length > 0 ? { counts, knownRevision: revision } : { counts },
      onCommitted: () => backlogs.forEach((backlog, i) => backlog.committedCounts = counts[i]),
    };
  }
}
