import { MIB } from "../../base/mod.ts";

/** Limits of the steps for MySQL. */
export const MYSQL_LIMITS = {
  /** Characters of the name of a table or column in MySQL. */
  nameChars: 64,
  /** Columns of an InnoDB table. */
  columns: 1_017,
  /** Time that a statement waits for a lock in MySQL. */
  lockWaitMs: 20_000,
  /** Time for a statement that reads or alters a whole table in MySQL. */
  readMs: 3_600_000,
  /** Bytes of the binary log that `mysql_changes` holds: prepared XA transactions, or an unpacked one. */
  binlogHeldBytes: 128 * MIB,
  /** The highest `wait_timeout` that the server allows. */
  maxIdleSecs: 2_147_483,
} as const;
