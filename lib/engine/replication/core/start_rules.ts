import type { Revision } from "../../../base/mod.ts";

export type StartPhase =
  /** The start is not in the log yet. */
  | { readonly name: "reporting" }
  /** The node recovers what its disk has lost, other than records: those are handed over. */
  | { readonly name: "recovering"; readonly revision: Revision }
  /** `revision` is 0 if the start was not reported. */
  | { readonly name: "running"; readonly revision: Revision }
  | { readonly name: "stopped" };

/** What a node knows about itself, from its disk and from the replicated state. */
export type NodeFacts = {
  /** Whether there are other members, and all know starts and stops. */
  readonly isReporting: boolean;
  /** Its last event in the log. */
  readonly presence: { readonly startedAt: Revision; readonly isAway: boolean } | undefined;
  readonly isLearner: boolean;
  readonly isRemoved: boolean;
  readonly ownsPartitions: boolean;
  /** Whether the record store has the note that it was used in a cluster. */
  readonly hasJoined: boolean;
  /** Whether the record store has a lower stamp than the log. */
  readonly isOlderCopy: boolean;
};

/** `first`: the node has never had records. `emptied` and `older`: it has lost some. */
export type StoreCondition = "first" | "intact" | "emptied" | "older";

/** The note `hasJoined` precedes the node's first event, so a store without it is not the one that it had. */
export function conditionOf(facts: NodeFacts): StoreCondition {
  if (facts.hasJoined) return facts.isOlderCopy ? "older" : "intact";
  if (facts.presence === undefined) return "first";
  // Others can report a node as absent before its first report. Only voters hold copies.
  const isNew = facts.isLearner && facts.presence.startedAt === 0 && !facts.ownsPartitions;
  return isNew ? "first" : "emptied";
}

/** After an `empty_start`, every gap waits for all nodes. */
export function startEventOf(condition: StoreCondition): "start" | "empty_start" {
  return condition === "emptied" || condition === "older" ? "empty_start" : "start";
}

/** Whether the log has to learn that the node runs. */
export function mustReportReturn(phase: StartPhase, facts: NodeFacts): boolean {
  return phase.name === "running" && facts.isReporting && facts.presence?.isAway !== false;
}

export function mustReportStop(facts: NodeFacts): boolean {
  return facts.isReporting && facts.hasJoined && !facts.isRemoved;
}
