/**
 * node: one member of the cluster.
 *
 * In:  commands, reads, heartbeats and watches from the folders above; messages and requests from
 *      other members.
 * Out: results, service and assignment events, stats.
 * Owns: the Raft driver, pending proposals and reads, leases, the event history for watches, snapshot
 *      transfers.
 * Never: depends on gRPC, or changes the state other than by applying committed entries.
 */
export { isAwaited } from "../raft/mod.ts";
export * from "./api.ts";
export { ClockMonitor } from "./clock_monitor.ts";
export type { Node } from "./node.ts";
export type { ClusterSettings, NodeOptions } from "./node_options.ts";
export { applyUncommitted, recoverNode } from "./recovery.ts";
export { startNode } from "./start_node.ts";
export * from "./state_warnings.ts";
export type * from "./stats.ts";
export { enrollWorker, RemovedWorkerError, UNENROLLED } from "./worker_join.ts";
