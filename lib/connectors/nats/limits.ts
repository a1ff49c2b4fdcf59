/** Limits of the `nats` steps. */
export const NATS_LIMITS = {
  /** UTF-16 units of a subject. A server closes the connection at a protocol line of 4,096 bytes. */
  subjectChars: 1_000,
  /** The shortest `inactive_threshold` of a consumer that the source can keep alive. */
  minInactiveMs: 1_000,
} as const;
