export const DNS_LIMITS = {
  /** A larger query is dropped. */
  queryBytes: 1_232,
  /** Size of a response over UDP to a client without EDNS; RFC 1035. */
  plainUdpBytes: 512,
  /** Size of a response over UDP that fits into one IPv6 packet on every link. */
  udpBytes: 1_232,
  tcpBytes: 65_535,
  /** Wait for a majority, before SERVFAIL. Resolvers give up on a server after about 2 s. */
  readMs: 1_000,
  /** Queries that wait for a majority. Further ones get SERVFAIL. */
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
