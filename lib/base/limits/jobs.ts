import { KIB, MIB } from "./units.ts";

const MINUTE_MS = 60_000;

/** Limits of scheduled jobs. */
export const JOB_LIMITS = {
  jobs: 10_000,
  /** Entries of `after`. */
  upstreamJobs: 100,
  retries: 100,
  backoffMs: 60 * MINUTE_MS,
  timeoutMs: 7 * 24 * 60 * MINUTE_MS,
  /** A process takes about 130 MiB before its first record. */
  minMemoryBytes: 192 * MIB,
  /** Finished runs of one job. The oldest are dropped beyond either limit. */
  historyRuns: 200,
  historyBytes: 256 * KIB,
  /** Characters of the log of a run, and of its error. */
  logLength: 16 * KIB,
  errorLength: 2 * KIB,
  /** Tables and files that the report of a run lists. */
  reportTables: 500,
  /** Ranges in a list of periods, such as those without a successful run. Beyond it, the oldest two are joined. */
  missingRanges: 100,
  /** Dead letters of one job. Beyond either limit, a run fails. */
  deadLetters: 50_000,
  deadLetterBytes: 32 * MIB,
  /** Compressed data directory of a job. A larger one stays on its node. */
  stateBytes: 64 * MIB,
  /** Jobs or runs per page of a list: the default, and the limit. */
  pageSize: 100,
  maxPageSize: 1_000,
  /** Runs whose status a list of jobs has for each. */
  listedRuns: 100,
  /** A run that cannot start for this long is late. */
  startDelayMs: 5 * MINUTE_MS,
} as const;
