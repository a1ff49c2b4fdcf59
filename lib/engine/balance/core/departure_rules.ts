import { BALANCE_LIMITS, type Millis } from "../../../base/mod.ts";

export type DepartureCause =
  | "balance"
  /** This node cannot run the partition, so it leaves with its backlog. */
  | "rescue"
  /** The node leaves the cluster, or the pipeline names another node. The partition cannot stay. */
  | "eviction"
  /** The node stops, and its delivery has ended. */
  | "stop";

/** `busy`: a batch or an object with records of the partition is being written. */
export type DeliveryState = "idle" | "busy" | "blocked";

export type DepartureFacts = {
  readonly elapsedMs: Millis;
  /** Time since the delivery was last busy. */
  readonly stalledMs: Millis;
  readonly delivery: DeliveryState;
  readonly isPushed: boolean;
  /** `untouched`: all records are stored, and no sink has any of them. */
  readonly backlog: "none" | "untouched" | "begun";
  /** Whether its source has a position that the next owner would not get. */
  readonly hasLocalPosition: boolean;
};

export type DepartureStep =
  /** Accept no records, and deliver the backlog. */
  | "drain"
  /** Finish only the batches that have started. */
  | "halt"
  /** The next owner repeats nothing. */
  | "leave"
  /** Leave, although the next owner may repeat records. */
  | "force"
  | "stay";

export function nextDepartureStep(cause: DepartureCause, facts: DepartureFacts): DepartureStep {
  if (facts.backlog === "none" && !facts.hasLocalPosition) return "leave";
  switch (cause) {
    case "balance":
      return stepForBalance(facts);
    case "rescue":
      return facts.delivery === "blocked" ? stepForRescue(facts) : stepForBalance(facts);
    case "eviction":
      return stepForEviction(facts);
    case "stop":
      // A restart within the timeout continues a backlog that a sink has begun, and repeats none of it.
      return facts.backlog === "begun" ? "stay" : "leave";
  }
}

function stepForRescue({ backlog, hasLocalPosition, elapsedMs }: DepartureFacts): DepartureStep {
  if (hasLocalPosition || elapsedMs >= BALANCE_LIMITS.rescueMs) return "stay";
  return backlog === "untouched" ? "leave" : "halt";
}

function stepForBalance(facts: DepartureFacts): DepartureStep {
  if (facts.delivery === "blocked" || facts.stalledMs >= BALANCE_LIMITS.stallMs) return "stay";
  if (facts.elapsedMs < BALANCE_LIMITS.drainMs) return "drain";
  // Pushes would wait for the hand-over of the backlog, and a stream that has resumed would end.
  if (facts.isPushed) return "stay";
  if (facts.hasLocalPosition) return "drain";
  return isAtRest(facts) ? "leave" : "halt";
}

function stepForEviction(facts: DepartureFacts): DepartureStep {
  const { drainMs, stallMs, blockedMs, evictionMs } = BALANCE_LIMITS;
  if (isAtRest(facts)) return "leave";
  const patienceMs = facts.delivery === "blocked" ? blockedMs : stallMs;
  if (facts.stalledMs >= patienceMs || facts.elapsedMs >= evictionMs) return "force";
  return facts.elapsedMs < drainMs ? "drain" : "halt";
}

function isAtRest({ delivery, backlog }: DepartureFacts): boolean {
  return delivery === "idle" && backlog === "untouched";
}
