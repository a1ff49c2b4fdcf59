/**
 * runs: the processes in which a node runs the attempts of its jobs.
 *
 * In:  a job and its run; leases.
 * Out: progress, output, dead letters and the result of an attempt; the packed data directory of a job.
 * Owns: the launcher, the pipes to the processes, and the folder `jobs` in the data directory.
 * Never: starts another program than this one.
 */
export type { Launcher } from "./launcher.ts";
export { ProcessHost } from "./process_host.ts";
