import { KIB, MIB } from "./units.ts";

/** Limits of the HTTP server. */
export const HTTP_LIMITS = {
  /** Twice the streams of open web pages, so that health checks get through. */
  connections: 2_000,
  headerBytes: 8 * KIB,
  /** Time to receive the headers of a request. */
  requestMs: 5_000,
  /** Time to receive the body of a request. */
  bodyMs: 60_000,
  /** Time a connection stays open without a request. */
  idleMs: 15_000,
  /** How often these timeouts are checked. */
  timeoutCheckIntervalMs: 1_000,
  /** Bytes of a refused body that are read, so that its sender gets the response. */
  discardedBytes: 16 * MIB,
  /** How long a stopping node keeps a sender's connection open for its next request. */
  drainMs: 1_000,
  readinessTimeoutMs: 1_000,
} as const;

/** Limits of sessions of the web page. */
export const SESSION_LIMITS = {
  /** Above it, the oldest session of the client with the most ends. */
  sessions: 1_000,
  /** A session ends this long after signing in, whatever happens in it. */
  durationMs: 12 * 3_600_000,
} as const;
