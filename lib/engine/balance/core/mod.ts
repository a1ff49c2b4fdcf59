/**
 * balance/core: decides which node gets which partition, and when a partition can leave its node.
 *
 * In:    the nodes and the partitions with their owners; the facts about a partition that is to leave.
 * Out:   assignments and moves; the next step of a departure.
 * Owns:  nothing.
 * Never: reads the replicated state or a clock.
 */
export {
  type DeliveryState,
  type DepartureCause,
  type DepartureFacts,
  nextDepartureStep,
} from "./departure_rules.ts";
export { type Placement, type Plan, planCluster, type PlannedPartition } from "./plan.ts";
