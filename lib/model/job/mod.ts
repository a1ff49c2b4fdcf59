/**
 * job: what a scheduled job is, apart from its runs.
 *
 * In:  cron expressions, time zones and times.
 * Out: slots and periods; the order of jobs, or their cycle.
 * Never: reads a clock.
 */
export * from "./job_spec.ts";
export * from "./order.ts";
export * from "./periods.ts";
export * from "./schedule.ts";
