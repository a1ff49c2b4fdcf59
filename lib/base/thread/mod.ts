/**
 * thread: how long the main thread has run, and how long it has waited for a core.
 *
 * In:    the statistics of the operating system.
 * Out:   totals since the start of the process.
 * Owns:  one open file of `/proc`.
 * Never: fails. Only Linux reports the waits.
 */
export { openThreadTimes, readThreadTimes } from "./thread_times.ts";
