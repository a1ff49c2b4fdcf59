/**
 * scheduler: runs the jobs of the replicated state.
 *
 * In:  the jobs, the time, and what the process of an attempt reports.
 * Out: the commands that open runs and start, renew and end attempts; processes, through a `RunHost`.
 * Owns: the leases of this node's attempts.
 * Never: starts a process before its attempt is committed, or extends a lease that the cluster has not renewed.
 */
export type * from "./run_host.ts";
export type { SchedulerOptions } from "./options.ts";
export { Scheduler } from "./scheduler.ts";
