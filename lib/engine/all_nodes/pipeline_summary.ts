import { type Millis, type NodeId, nodeId } from "../../base/mod.ts";
import {
  findAwaitedNodes,
  findLostRecords,
  type Pipeline,
  publicSourceOf,
  type ReplicatedState,
} from "../../cluster/state/mod.ts";
import { findStep } from "../catalog/mod.ts";
import type { PipelineStats } from "../dispatch/pipeline_stats.ts";
import type { RecordRouter } from "../record_router.ts";
import type { HeldPartition } from "./stranded_partitions.ts";
import {
  addNumbers,
  EMPTY_LEDGER,
  type PipelineSummary,
  type StageProblem,
} from "./pipeline_progress.ts";

export const EMPTY_SUMMARY: PipelineSummary = { ledger: EMPTY_LEDGER, oldestWaiting: 0, dead: 0 };

/** Leaves out pauses: operators know of them, and the replicated state has them. */
export function findBlocks({ stages }: PipelineStats): StageProblem[] {
  return stages.flatMap(({ stageId, blockedBy: message, blockedSince: at = 0, isPaused }) =>
    message === undefined || isPaused ? [] : { stageId, message, at }
  );
}

export function summarize(pipeline: PipelineStats): PipelineSummary {
  const { ledger, onOneDisk, stages } = pipeline;
  const errors = stages.flatMap(({ stageId, lastError: message, lastErrorAt: at = 0 }) =>
    message === undefined ? [] : { stageId, message, at }
  );
  return {
    ledger,
    onOneDisk,
    oldestWaiting: Math.max(0, ...stages.map(({ oldestBuffered }) => oldestBuffered)),
    dead: stages.reduce((sum, stage) => sum + stage.dead, 0),
    blocked: findBlocks(pipeline).reduce(earlier, undefined),
    lastError: errors.reduce(later, undefined),
    finishedSources: stages.filter(({ isFinished }) => isFinished).map(({ stageId }) => stageId),
  };
}

/** Sums up what all nodes report of a pipeline. */
export function addSummaries(a: PipelineSummary, b: PipelineSummary): PipelineSummary {
  return {
    ledger: addNumbers(a.ledger, b.ledger),
    oldestWaiting: Math.max(a.oldestWaiting, b.oldestWaiting),
    onOneDisk: (a.onOneDisk ?? 0) + (b.onOneDisk ?? 0),
    dead: a.dead + b.dead,
    blocked: b.blocked === undefined ? a.blocked : earlier(a.blocked, b.blocked),
    lastError: b.lastError === undefined ? a.lastError : later(a.lastError, b.lastError),
    finishedSources: [...a.finishedSources ?? [], ...b.finishedSources ?? []],
    problems: [...a.problems ?? [], ...b.problems ?? []],
    sourceLag: Math.max(a.sourceLag ?? 0, b.sourceLag ?? 0),
    slowestNode: (lagOf(b) > lagOf(a) ? b : a).slowestNode,
  };
}

/** The age of the oldest unfinished record, in the buffer or in the source. */
export function lagOf(summary: PipelineSummary | undefined): Millis {
  return Math.max(summary?.oldestWaiting ?? 0, summary?.sourceLag ?? 0);
}

/** Names the node that has sent the summary. */
export function withNode(summary: PipelineSummary, nodeId: NodeId): PipelineSummary {
  return { ...summary, slowestNode: lagOf(summary) > 0 ? nodeId : undefined };
}

function earlier(a: StageProblem | undefined, b: StageProblem): StageProblem {
  return a === undefined || b.at < a.at ? b : a;
}

function later(a: StageProblem | undefined, b: StageProblem): StageProblem {
  return a === undefined || b.at > a.at ? b : a;
}

/** Records of a pipeline that its nodes do not have at the moment. */
export type MissingRecords = {
  /** Absent nodes that may have some. */
  readonly heldBy: ReadonlySet<NodeId>;
  /** Partitions with records that only a removed node had. */
  readonly lostPartitions: number;
  /** The removed nodes that had them. */
  readonly lostWith?: ReadonlySet<NodeId>;
  /** The only node that may run the pipeline, if it does not respond. */
  readonly awaitedNode?: NodeId | undefined;
};

/** The node that an enabled pipeline is pinned to, unless it has responded. */
export function findAwaitedNode(
  { spec }: Pipeline,
  responders: readonly NodeId[],
): NodeId | undefined {
  if (!spec.enabled || spec.nodeId === 0) return undefined;
  const pinned = nodeId(spec.nodeId);
  return responders.includes(pinned) ? undefined : pinned;
}

/** Adds the pipelines that wait for their node, whether or not it has records of them. */
export function withAwaitedNodes(
  missing: ReadonlyMap<string, MissingRecords>,
  { pipelines }: ReplicatedState,
  responders: readonly NodeId[],
): ReadonlyMap<string, MissingRecords> {
  const all = new Map(missing);
  for (const pipeline of pipelines.values()) {
    const awaitedNode = findAwaitedNode(pipeline, responders);
    if (awaitedNode === undefined) continue;
    const { id } = pipeline.spec;
    // The nodes that respond only wait to hand over to that one.
    const heldBy = new Set(missing.get(id)?.heldBy).difference(new Set(responders));
    all.set(id, { lostPartitions: 0, ...missing.get(id), heldBy, awaitedNode });
  }
  return all;
}

/** Returns a test for an absent node: whether no other node reads its records of the source again by itself. */
function dependsOn(
  state: ReplicatedState,
  { pipelines, copies: { placement } }: RecordRouter,
  sourceId: string,
): (id: NodeId) => boolean {
  if (placement.needsCopies(sourceId) || placement.isBoundToOwner(sourceId)) return () => true;
  const fixed = pipelines.nodeFor(state, sourceId);
  const readsFiles = fixed !== undefined &&
    pipelines.pipelinesOf(state, sourceId).some((id) =>
      pipelines.get(id)?.spec.stages.some(({ stageType, builtin, selector }) =>
        selector.serviceName === sourceId && findStep(stageType, builtin)?.files?.isLocal
      )
    );
  return (id) => readsFiles || id === fixed;
}

/** Leaves out the partitions that another node reads again. */
export function unlessReadAgain(
  state: ReplicatedState,
  records: RecordRouter,
  partitions: readonly HeldPartition[],
): HeldPartition[] {
  return [...Map.groupBy(partitions, ({ sourceId }) => sourceId)].flatMap(([sourceId, some]) => {
    const isNeeded = dependsOn(state, records, sourceId);
    return some.filter(({ nodeId }) => isNeeded(nodeId));
  });
}

/** Losses of removed nodes. */
export function findLosses(state: ReplicatedState, records: RecordRouter): HeldPartition[] {
  return unlessReadAgain(state, records, findLostRecords(state));
}

/** By pipeline; without pipelines that miss none. `stranded` are partitions of absent owners. */
export function findMissingRecords(
  state: ReplicatedState,
  records: RecordRouter,
  stranded: readonly HeldPartition[] = [],
): ReadonlyMap<string, MissingRecords> {
  const { pipelines } = records;
  const found = new Map<
    string,
    { heldBy: Set<NodeId>; lostPartitions: number; lostWith?: Set<NodeId> }
  >();
  const entriesOf = (sourceId: string) =>
    pipelines.pipelinesOf(state, publicSourceOf(sourceId)).map((id) => {
      return found.getOrInsertComputed(id, () => ({ heldBy: new Set(), lostPartitions: 0 }));
    });
  // Every status runs this, so it makes no object per partition.
  for (const { sourceId, partitions } of state.offsets.hasUnsettled ? state.offsets.values() : []) {
    const nodeIds = new Set<NodeId>();
    for (const { ownership } of partitions.values()) {
      if (ownership === undefined) continue;
      for (const nodeId of findAwaitedNodes(state, ownership)) nodeIds.add(nodeId);
    }
    for (
      const nodeId of nodeIds.size === 0
        ? []
        : [...nodeIds].filter(dependsOn(state, records, sourceId))
    ) {
      for (const { heldBy } of entriesOf(sourceId)) heldBy.add(nodeId);
    }
  }
  for (const [sourceId, held] of Map.groupBy(stranded, ({ sourceId }) => sourceId)) {
    for (const { heldBy } of entriesOf(sourceId)) for (const { nodeId } of held) heldBy.add(nodeId);
  }
  const losses = findLosses(state, records);
  for (const [sourceId, lost] of Map.groupBy(losses, ({ sourceId }) => sourceId)) {
    const partitions = new Set(lost.map(({ partition }) => partition)).size;
    for (const entry of entriesOf(sourceId)) {
      entry.lostPartitions += partitions;
      entry.lostWith = new Set([...entry.lostWith ?? [], ...lost.map(({ nodeId }) => nodeId)]);
    }
  }
  return found;
}
