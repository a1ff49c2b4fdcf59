/** The limits of MongoDB, which the sink checks so that one document does not fail a whole write. */
export const MONGODB_LIMITS = {
  /** Bytes of a write as BSON. It leaves room for an `_id` and the fields of the command. */
  documentBytes: 16 * 1024 * 1024 - 1024,
  /** Objects and lists within each other. */
  depth: 100,
} as const;
