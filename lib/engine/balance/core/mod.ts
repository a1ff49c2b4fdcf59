/**
 * balance/core: decides which node gets which partition, and when a partition can leave its node.
 *
 * In:    the nodes and the partitions with their owners and loads; the facts about a partition that is to leave.
 * Out:   assignments and moves; the next step of a departure.
 * Owns:  the loads of partitions that have just moved.
 * Never: reads the replicated state or a clock.
 */
export {
  type DeliveryState,
  type DepartureCause,
  type DepartureFacts,
  nextDepartureStep,
} from "./departure_rules.ts";
export { LoadMemory } from "./load_memory.ts";
export {
  averageLoad,
  findBaseLoad,
  hasLoadChanged,
  type LoadSample,
  NO_LOAD,
  type NodeLoad,
} from "./load_window.ts";
export { countNeededNodes } from "./needed_nodes.ts";
export { planCluster } from "./plan.ts";
export type { Placement, PlannedNode, PlannedPartition } from "./shares.ts";
export {
  afterCrashes,
  afterReturn,
  countRecent,
  type Failures,
  findStanding,
  NO_FAILURES,
  type Standing,
} from "./standing.ts";
