/** Limits of the `kafka` source and sink. */
export const KAFKA_LIMITS = {
  /** Partitions of each of the `topics` of a Kafka source. Stored offsets depend on it. */
  partitions: 10_000,
  /** Schemas that a step keeps; it asks the registry again for others. */
  cachedSchemas: 1_000,
  /** Time after which a sink asks for the latest schema again. */
  latestSchemaMs: 60_000,
  /** Time that a source waits for a schema that the registry does not have. */
  unknownSchemaMs: 30_000,
} as const;
