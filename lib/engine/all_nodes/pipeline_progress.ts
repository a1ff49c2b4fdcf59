import type { Millis, NodeId, Problem } from "../../base/mod.ts";
import type { LedgerCounts, ReplayCounts } from "../buffer/mod.ts";
import type { ReplicatedState } from "../../cluster/state/mod.ts";
import type { DeadLetterCount } from "../../cluster/storage/mod.ts";
import type { Reliance } from "../replication/nodes/messages.ts";
import { addNumbers, addStages, type StageProgress } from "../dispatch/stage_progress.ts";

export { addNumbers, type StageProgress };

export type NodeCopies = {
  /** What is on one disk too, unless its holders confirm that they run. */
  readonly reliances?: readonly Reliance[] | undefined;
  /** The node has not got back yet what its disk may have lost. */
  readonly isStarting?: true | undefined;
};

/** State of a pipeline on one node. Nodes exchange this type as JSON. */
export type PipelineProgress = NodeCopies & {
  readonly stages: Readonly<Record<string, StageProgress>>;
  readonly ledger: LedgerCounts;
  /** As in `PipelineStats`; omitted if there are none. */
  readonly unacceptedCount?: number | undefined;
  readonly replays: ReplayCounts;
  /** Waiting records without a copy. Omitted by a node that makes no copies. */
  readonly onOneDisk?: number | undefined;
  /** Set if the node applies the pipeline from its directory of manifests. */
  readonly manifestFile?: string | undefined;
};

export type StageProblem = {
  readonly stageId: string;
  readonly message: string;
  /** Wall-clock time. */
  readonly at: Millis;
};

/** State of a pipeline without its stages. Nodes exchange this type as JSON. */
export type PipelineSummary = NodeCopies & {
  readonly ledger: LedgerCounts;
  /** Age of the oldest unfinished record; 0 without any. */
  readonly oldestWaiting: Millis;
  /** Waiting records without a copy. Omitted by a node that makes no copies. */
  readonly onOneDisk?: number | undefined;
  /** Dead letters in the store. */
  readonly dead: number;
  /** The stage that has been blocked the longest, other than by a pause. */
  readonly blocked?: StageProblem | undefined;
  /** The most recent error. */
  readonly lastError?: StageProblem | undefined;
  /** Source stages that have read their input to the end. */
  readonly finishedSources?: readonly string[] | undefined;
  readonly problems?: readonly Problem[] | undefined;
  /** The age that the oldest unfinished record has by the time of its source. */
  readonly sourceLag?: Millis | undefined;
  /** The node with the highest lag, if any has one. */
  readonly slowestNode?: NodeId | undefined;
};

export const EMPTY_LEDGER: LedgerCounts = {
  accepted: 0,
  delivered: 0,
  filtered: 0,
  dead: 0,
  waiting: 0,
};

const IDLE_STAGE: StageProgress = {
  processed: 0,
  buffered: 0,
  errors: 0,
  inFlight: 0,
  dead: 0,
  oldestBuffered: 0,
  averageLatency: 0,
};

const NO_REPLAYS: ReplayCounts = { waiting: 0, failed: 0 };

/** Sums up what all nodes report of a pipeline. */
export function sumProgress(nodes: readonly PipelineProgress[]): {
  readonly stages: ReadonlyMap<string, StageProgress>;
  readonly ledger: LedgerCounts;
  readonly replays: ReplayCounts;
} {
  const stages = new Map<string, StageProgress>();
  for (const [stageId, progress] of nodes.flatMap((node) => Object.entries(node.stages))) {
    const sum = stages.get(stageId);
    stages.set(stageId, sum === undefined ? progress : addStages(sum, progress));
  }
  const ledger = nodes.reduce((sum, node) => addNumbers(sum, node.ledger), EMPTY_LEDGER);
  const replays = nodes.reduce((sum, node) => addNumbers(sum, node.replays), NO_REPLAYS);
  return { stages, ledger, replays };
}

/** Adds what the nodes other than `responders` had finished before they failed or were removed. */
export function withAbsentNodes(
  ledger: LedgerCounts,
  { finishedCounts }: ReplicatedState,
  pipelineId: string,
  responders: readonly NodeId[],
): LedgerCounts {
  let sum = ledger;
  for (const [nodeId, { delivered, filtered, dead }] of finishedCounts.get(pipelineId) ?? []) {
    if (responders.includes(nodeId)) continue;
    const accepted = delivered + filtered + dead;
    sum = addNumbers(sum, { accepted, delivered, filtered, dead, waiting: 0 });
  }
  // Dead letters can outlive the counts of their node. Replayed, they are new to the ledger.
  return sum.dead < 0 ? { ...sum, accepted: sum.accepted - sum.dead, dead: 0 } : sum;
}

/** Adds the dead letters of absent nodes. */
export function withDeadLetters(
  stages: ReadonlyMap<string, StageProgress>,
  counts: readonly DeadLetterCount[],
): ReadonlyMap<string, StageProgress> {
  const sum = new Map(stages);
  for (const { stageId, count } of counts) {
    const stage = sum.get(stageId) ?? IDLE_STAGE;
    sum.set(stageId, { ...stage, dead: stage.dead + count });
  }
  return sum;
}
