/** Limits of the steps for PostgreSQL. */
export const POSTGRES_LIMITS = {
  /** Bytes of the name of a table or column in PostgreSQL. */
  nameBytes: 63,
  /** Columns of a table in PostgreSQL. */
  columns: 1_600,
  /** Time that a statement waits for a lock in PostgreSQL. */
  lockWaitMs: 20_000,
  /** Time for a statement of the PostgreSQL source, up to which `callTimeoutMs` is doubled. */
  readMs: 3_600_000,
  /** Tables that a job locks at its start. The server has a limited number of locks. */
  lockedTables: 500,
  /** Time that `postgres_changes` waits for a slot that is in use, before it says so. */
  slotWaitMs: 3_000,
  /** Times that `postgres_changes` creates a slot while other tables are being created or rewritten. */
  slotTries: 7,
  /** Time after which either side ends a replication connection on which the node reads nothing. */
  senderMs: 20_000,
  /** Time without a message on a replication connection. The server is silent while it decodes. */
  silenceMs: 120_000,
} as const;
