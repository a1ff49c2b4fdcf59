export const DNS_LIMITS = {
  /** A larger query is dropped. */
  queryBytes: 1_232,
  /** Size of a response over UDP to a client without EDNS; RFC 1035. */
  plainUdpBytes: 512,
  /** Size of a response over UDP, if the client offers as much. HAProxy never retries by TCP. */
  udpBytes: 16_384,
  tcpBytes: 65_535,
  /** Wait for a majority, beyond the time of an election. */
  readMs: 1_000,
  /** The whole wait with `dns.allow_stale`. */
  staleReadMs: 250,
  /** Age at which the addresses of a host name are looked up again, and at which a query waits for that. */
  hostRefreshMs: 5_000,
  hostExpiryMs: 30_000,
  hostWaitMs: 500,
  /** Lookups of host names at a time. Each takes a thread. */
  hostLookups: 8,
  /** Queries that wait for a majority. Further ones are answered as without one. */
  waitingQueries: 4_096,
  /** UDP packets after which the node turns to its other work. */
  packetsPerTurn: 128,
  /** Above it, the connection that has been idle longest is closed. */
  connections: 256,
  /** Queries of a connection whose responses are not sent yet. Further ones are read later. */
  pipelinedQueries: 8,
  /** A connection without a complete query for this long is closed. */
  idleMs: 10_000,
  /** Names whose encoded records are kept. */
  cachedNames: 4_096,
  /** Different warnings about services that a node logs. */
  warnings: 1_000,
} as const;
