/** The faults that the simulator injects. */
export const FAULT_KINDS = [
  /** A process crashes. */
  "crash",
  /** A process crashes between two effects of one step. */
  "crash_between_effects",
  /** All processes crash. */
  "crash_all",
  /** A process shuts down gracefully. */
  "restart",
  /** The network splits into two parts. */
  "partition",
  /** Links fail in one direction: all from one machine, all to it, or a single one. */
  "one_way_partition",
  /** The leader loses its connections. */
  "isolated_leader",
  /** An owner of records loses its connections for so long that it can be replaced. */
  "isolated_owner",
  /** Messages are lost, duplicated and delayed more often than usual. */
  "unreliable_network",
  "slow_disk",
  /** A disk finishes no write for some seconds. */
  "hung_disk",
  /** A write fails, and the process must stop; the data may be on disk. */
  "disk_failure",
  /** A process stops running for a while. */
  "pause",
  "wall_clock_jump",
  /** A machine restarts with an empty disk; it must not rejoin the cluster. */
  "lost_disk",
  /** An operator changes the cluster. */
  "add_node",
  "remove_node",
  "transfer_leadership",
] as const;

export type FaultKind = (typeof FAULT_KINDS)[number];
