/** Decides which problems a pipeline has, from the replicated state and the reports of all nodes. */
import {
  createProblem,
  formatAge,
  formatDuration,
  type Millis,
  type NodeId,
  nodeId,
  type Problem,
} from "../../base/mod.ts";
import {
  type KeptLoss,
  type Pipeline,
  type PipelineNotices,
  WHOLE_PIPELINE,
  withLosses,
} from "../../cluster/state/mod.ts";
import { describePartition } from "../dispatch/pipeline_pauses.ts";

export type PipelineFacts = {
  readonly pipeline: Pipeline;
  readonly notices: PipelineNotices | undefined;
  readonly losses: readonly KeptLoss[];
  /** What the nodes have found by themselves. */
  readonly reported: readonly Problem[];
  /** When the last record was finished. */
  readonly lastRecordAt: Millis | undefined;
  readonly waitingCount: number;
  /** The age of the oldest unfinished record, in the buffer or in the source. */
  readonly lagMs: Millis;
  /** The node with that record, or else one that runs the pipeline. */
  readonly findNode: () => NodeId | undefined;
  readonly onOneDisk: number;
  /** Absent nodes that may have records. */
  readonly heldBy: Iterable<NodeId>;
  /** The pipeline's `node`, if it does not respond. */
  readonly awaitedNode: NodeId | undefined;
  readonly isNodeRemoved: boolean;
  /** Removed nodes that may have had the only copy of records. */
  readonly lostWith: Iterable<NodeId>;
};

/** `quietMs`: a problem that consists of single events ends after this time without one. */
export function findPipelineProblems(
  facts: PipelineFacts,
  now: Millis,
  quietMs: Millis,
): Problem[] {
  const current = [
    ...findRepeats(facts.notices),
    ...findMissingNodes(facts),
    ...facts.reported.filter(({ effect }) => effect !== "loss"),
    ...findPauses(facts.pipeline),
    ...findPartitionPauses(facts.pipeline),
    ...findDelays(facts, now),
  ].filter(({ lastAt = now }) => now - lastAt < quietMs);
  const pipelineId = facts.pipeline.spec.id;
  return [...findLosses(facts), ...findLostRecords(facts), ...current].map((problem) => ({
    ...problem,
    pipelineId,
  }));
}

function findLostRecords({ lostWith }: PipelineFacts): Problem[] {
  const text = "records may have been lost with a removed node";
  return Array.from(lostWith, (id) => createProblem("records_lost", { nodeId: id, text }));
}

/** The losses that stay listed until they are dismissed. */
function findLosses({ notices, losses, reported }: PipelineFacts): Problem[] {
  const { listed = [], count = 0 } = notices ?? {};
  const found = listed.map(({ stageId, message: text, at: since }) =>
    createProblem("input_vanished", { stageId, since, text })
  );
  if (count > listed.length) {
    const text = `earlier notices, whose text is not kept: ${count - listed.length}`;
    found.push(createProblem("input_vanished", { stageId: listed[0]?.stageId, text }));
  }
  const all = withLosses(losses, reported.filter(({ effect }) => effect === "loss"), Infinity);
  found.push(...all.flatMap(({ problem, isDismissed }) => isDismissed ? [] : problem));
  return found.map((it) => ({ ...it, remedy: `${it.remedy}; then run "dismiss PIPELINE"` }));
}

/** The repeats of moves that are not dismissed. */
export function findRepeats(notices: PipelineNotices | undefined): Problem[] {
  const { total = 0, dismissed = 0, at = 0 } = notices?.repeats ?? {};
  const count = total - dismissed;
  if (count === 0) return [];
  const text =
    `up to ${count} ${count === 1 ? "record is" : "records are"} delivered a second time: ` +
    "a partition has moved, or its worker has stopped, before all its records were finished, last at " +
    `${new Date(at).toISOString()}; "dismiss" clears this warning`;
  return [createProblem("move_repeated", { since: at, lastAt: at, text })];
}

function findMissingNodes(facts: PipelineFacts): Problem[] {
  const { pipeline: { spec }, isNodeRemoved, awaitedNode, heldBy, onOneDisk } = facts;
  const found: Problem[] = [];
  if (isNodeRemoved) {
    const text =
      `belongs to node ${spec.nodeId}, which was removed; its records wait until you set "node" to another one`;
    found.push(createProblem("pipeline_without_node", { nodeId: nodeId(spec.nodeId), text }));
  } else if (awaitedNode !== undefined) {
    const text = `held: its node ${awaitedNode} does not respond`;
    found.push(createProblem("records_held", { nodeId: awaitedNode, text }));
  }
  for (const id of heldBy) {
    if (id === awaitedNode) continue;
    const text = `records may wait on node ${id}`;
    found.push(createProblem("records_held", { nodeId: id, text }));
  }
  if (onOneDisk > 0) {
    const text = `waiting records on one disk only: ${onOneDisk}`;
    found.push(createProblem("records_on_one_disk", { nodeId: facts.findNode(), text }));
  }
  return found;
}

/** Only a stage that pauses itself gives a reason. */
function findPauses({ pauses }: Pipeline): Problem[] {
  return Array.from(pauses, ([id, { reason, since }]) => {
    const pause = { stageId: id === WHOLE_PIPELINE ? undefined : id, since, text: "paused" };
    return reason === ""
      ? createProblem("pipeline_paused", pause)
      : createProblem("stage_halted", { ...pause, detail: reason });
  });
}

function findPartitionPauses({ partitionPauses = [] }: Pipeline): Problem[] {
  return partitionPauses.map((pause) => {
    const { sourceId, partition, stageId, since, reason: detail } = pause;
    const key = `${partition} ${sourceId}`;
    const text = `paused for ${describePartition(pause)}`;
    return createProblem("stage_halted", { stageId, key, since, text, detail });
  });
}

function findDelays(facts: PipelineFacts, now: Millis): Problem[] {
  const { pipeline: { spec, updatedAt }, lastRecordAt = 0, waitingCount, lagMs } = facts;
  if (spec.alerts === undefined || !spec.enabled) return [];
  const { alerts } = spec;
  const found: Problem[] = [];
  // A pipeline that was just enabled or changed gets the whole time for its first record.
  const silentMs = now - Math.max(lastRecordAt, updatedAt);
  if (alerts.silenceMs > 0 && silentMs > alerts.silenceMs && waitingCount === 0) {
    found.push(createProblem("pipeline_silent", {
      nodeId: facts.findNode(),
      since: now - silentMs + alerts.silenceMs,
      text: `no record for ${formatAge(silentMs)}; the limit is ${
        formatDuration(alerts.silenceMs)
      }`,
    }));
  }
  if (alerts.lagMs > 0 && lagMs > alerts.lagMs) {
    found.push(createProblem("pipeline_behind", {
      nodeId: facts.findNode(),
      since: Math.max(updatedAt, now - lagMs + alerts.lagMs),
      text: `the lag is ${formatAge(lagMs)}; the limit is ${formatDuration(alerts.lagMs)}`,
    }));
  }
  return found;
}
