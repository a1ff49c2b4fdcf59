/**
 * core: the decisions about the runs of jobs.
 *
 * In:  the replicated jobs, the time, and what a node knows of the members.
 * Out: the commands that open, start and expire runs; what a job waits for; the problems of jobs.
 * Never: reads a clock, waits, or changes a job.
 */
export { findClaimDelay, type Placement } from "./claims.ts";
export { ExpiryWatch } from "./expiry_watch.ts";
export { findJobProblems } from "./job_problems.ts";
export { findNextRun, requestRun } from "./next_run.ts";
export { findOutlook, type JobOutlook } from "./outlook.ts";
export { COUNTED_SLOTS, pendingSlotOf } from "./slots.ts";
