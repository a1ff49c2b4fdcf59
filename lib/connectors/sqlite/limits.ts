/** Limits of the steps for SQLite. */
export const SQLITE_LIMITS = {
  /** Columns of a table in SQLite. */
  columns: 2_000,
} as const;
