import { MIB } from "./units.ts";

/** For the log and for the audit log, each. */
export const LOG_LIMITS = {
  /** Bytes that wait to be written; further lines are dropped. */
  waitingBytes: 4 * MIB,
  /** Time that an exit waits for them. */
  flushMs: 2_000,
} as const;
